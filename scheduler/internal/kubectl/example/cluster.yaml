# A small shop on an evening with too many customers. The nodes are full; the
# pod checkout is urgent and fits nowhere.
apiVersion: v1
kind: NamespaceList
items:
- metadata: {name: shop}
- metadata: {name: kube-system}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClassList
items:
- metadata: {name: batch, uid: c1}
  value: 10
- metadata: {name: standard, uid: c2}
  value: 100
  globalDefault: true
- metadata: {name: urgent, uid: c3}
  value: 1000
---
apiVersion: v1
kind: NodeList
items:
- metadata: {name: node-a, labels: {zone: east}}
  status:
    allocatable: {cpu: "4", memory: 16Gi, pods: "110"}
    conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2026-03-01T20:00:00Z"}]
- metadata: {name: node-b, labels: {zone: west}}
  status: {allocatable: {cpu: "4", memory: 16Gi, pods: "110"}}
- metadata: {name: node-c, labels: {zone: west}}
  status: {allocatable: {cpu: "4", memory: 16Gi, pods: "110"}}
- metadata: {name: node-gpu, labels: {zone: east}}
  spec: {taints: [{key: gpu, value: only, effect: NoSchedule}]}
  status: {allocatable: {cpu: "16", memory: 64Gi, pods: "110"}}
---
apiVersion: policy/v1
kind: PodDisruptionBudgetList
items:
- metadata: {namespace: shop, name: web}
  spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
  status: {currentHealthy: 2, desiredHealthy: 2, disruptionsAllowed: 0, expectedPods: 2}
- metadata: {namespace: shop, name: search}
  spec: {maxUnavailable: 1, selector: {matchLabels: {app: search}}}
  status: {currentHealthy: 2, desiredHealthy: 1, disruptionsAllowed: 1, expectedPods: 2}
---
apiVersion: v1
kind: PodList
items:
- metadata:
    namespace: shop
    name: web-1
    uid: web-1
    labels: {app: web}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: rs-web, controller: true}]
  spec:
    nodeName: node-a
    priority: 100
    terminationGracePeriodSeconds: 30
    containers: [{name: web, resources: {requests: {cpu: "2", memory: 4Gi}}}]
  status: {phase: Running, startTime: "2026-02-20T09:00:00Z"}
- metadata:
    namespace: shop
    name: report
    uid: report
    ownerReferences: [{apiVersion: batch/v1, kind: Job, name: report, uid: job-report, controller: true}]
  spec:
    nodeName: node-a
    priority: 10
    terminationGracePeriodSeconds: 600
    containers: [{name: report, resources: {requests: {cpu: "1", memory: 8Gi}}}]
  status: {phase: Running, startTime: "2026-03-01T18:30:00Z"}
- metadata:
    namespace: shop
    name: web-2
    uid: web-2
    labels: {app: web}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: rs-web, controller: true}]
  spec:
    nodeName: node-b
    priority: 100
    terminationGracePeriodSeconds: 30
    containers: [{name: web, resources: {requests: {cpu: "2", memory: 4Gi}}}]
  status: {phase: Running, startTime: "2026-02-20T09:00:00Z"}
- metadata:
    namespace: shop
    name: search-1
    uid: search-1
    labels: {app: search}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: search, uid: rs-search, controller: true}]
  spec:
    nodeName: node-b
    priority: 100
    terminationGracePeriodSeconds: 30
    containers: [{name: search, resources: {requests: {cpu: 1500m, memory: 4Gi}}}]
  status: {phase: Running, startTime: "2026-02-25T09:00:00Z"}
- metadata:
    namespace: shop
    name: search-2
    uid: search-2
    labels: {app: search}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: search, uid: rs-search, controller: true}]
  spec:
    nodeName: node-c
    priority: 100
    terminationGracePeriodSeconds: 30
    containers: [{name: search, resources: {requests: {cpu: 1500m, memory: 4Gi}}}]
  status: {phase: Running, startTime: "2026-02-27T09:00:00Z"}
- metadata:
    namespace: kube-system
    name: logs-node-c
    uid: logs-node-c
    ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: logs, uid: ds-logs, controller: true}]
  spec:
    nodeName: node-c
    priority: 100
    terminationGracePeriodSeconds: 30
    containers: [{name: logs, resources: {requests: {cpu: "1", memory: 1Gi}}}]
  status: {phase: Running, startTime: "2026-02-10T09:00:00Z"}
- metadata:
    namespace: shop
    name: payment
    uid: payment
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: payment, uid: rs-payment, controller: true}]
  spec:
    nodeName: node-c
    priority: 1000
    terminationGracePeriodSeconds: 30
    containers: [{name: payment, resources: {requests: {cpu: "1", memory: 2Gi}}}]
  status: {phase: Running, startTime: "2026-02-10T09:00:00Z"}
- metadata: {namespace: shop, name: checkout, uid: checkout, creationTimestamp: "2026-03-01T19:59:00Z"}
  spec:
    priorityClassName: urgent
    priority: 1000
    containers: [{name: checkout, resources: {requests: {cpu: 2500m, memory: 4Gi}}}]
  status: {phase: Pending}
- metadata: {namespace: shop, name: newsletter, uid: newsletter, creationTimestamp: "2026-03-01T19:58:00Z"}
  spec:
    priorityClassName: batch
    priority: 10
    containers: [{name: newsletter, resources: {requests: {cpu: 500m, memory: 1Gi}}}]
  status: {phase: Pending}
