# Two workloads in groups of priority 0. By the rules of 1.37 a member counts with
# its group's priority as a victim, and with its own as a preemptor.
apiVersion: v1
kind: NodeList
items:
- metadata: {name: n1}
  status: {allocatable: {cpu: "2", pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroupList
items:
- metadata: {namespace: team, name: a, uid: g1}
  spec: {priority: 0, schedulingPolicy: {basic: {}}}
- metadata: {namespace: team, name: b, uid: g2}
  spec: {priority: 0, schedulingPolicy: {basic: {}}}
---
apiVersion: v1
kind: PodList
items:
- metadata: {namespace: team, name: a, uid: a, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: a, uid: ra, controller: true}]}
  spec: {nodeName: n1, priority: 10, terminationGracePeriodSeconds: 30, schedulingGroup: {podGroupName: a}, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
  status: {startTime: "2026-02-01T12:00:00Z"}
- metadata: {namespace: team, name: b, uid: b, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: b, uid: rb, controller: true}]}
  spec: {priority: 20, terminationGracePeriodSeconds: 0, schedulingGroup: {podGroupName: b}, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
