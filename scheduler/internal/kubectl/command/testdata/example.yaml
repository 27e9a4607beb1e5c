apiVersion: preemption.example.com/v1
candidates:
- node: node-a
  pdbViolations: 1
  victims:
  - name: web-1
    namespace: shop
- node: node-b
  pdbViolations: 1
  victims:
  - name: web-2
    namespace: shop
- node: node-c
  pdbViolations: 0
  victims:
  - name: logs-node-c
    namespace: kube-system
  - name: search-2
    namespace: shop
decidedBy: fewest budget violations
details:
  node-gpu: taint gpu=only:NoSchedule
fitNodes: []
kind: Explanation
kubernetesVersion: "1.37"
longestGracePeriodSeconds: 30
message: '0/4 nodes are available: 1 node(s) had untolerated taint(s), 3 Insufficient
  cpu. preemption: found a potential placement for pod on node node-c, preempting
  2 victims'
node: node-c
outcome: preempt
pdbViolations: 0
pod:
  name: checkout
  namespace: shop
  preemptionPolicy: PreemptLowerPriority
  priority: 1000
  requests:
    cpu: 2500m
    memory: 4Gi
potentialNodes: 3
state: would-preempt
statuses:
  node-a: 'Unschedulable: Insufficient cpu'
  node-b: 'Unschedulable: Insufficient cpu'
  node-c: 'Unschedulable: Insufficient cpu'
  node-gpu: 'UnschedulableAndUnresolvable: node(s) had untolerated taint(s)'
victims:
- gracePeriodSeconds: 30
  name: logs-node-c
  namespace: kube-system
  node: node-c
  owner:
    kind: DaemonSet
    name: logs
  priority: 100
  requests:
    cpu: "1"
    memory: 1Gi
  startTime: "2026-02-10T09:00:00Z"
- budgets:
  - disruptionsAllowed: 1
    name: search
    namespace: shop
  gracePeriodSeconds: 30
  name: search-2
  namespace: shop
  node: node-c
  owner:
    kind: ReplicaSet
    name: search
  priority: 100
  requests:
    cpu: 1500m
    memory: 4Gi
  startTime: "2026-02-27T09:00:00Z"
warnings:
- 'victim kube-system/logs-node-c belongs to DaemonSet logs: it can go to no other
  node'
- the node stays busy for up to 30s, the longest grace period of its victims
- 'where the victims would go: shop/search-2 to node-a; nowhere: kube-system/logs-node-c;
  evictions that they cause in turn: 1'
- 'the replacement of kube-system/logs-node-c stays pending: 0/4 nodes are available:
  1 Insufficient cpu, 3 node(s) were not the pod''s target node; the pod requests
  1000m cpu, but the nodes that it could otherwise use have at most 500m free'
