# What is left of preemptions: events of several releases, conditions, nominations.
apiVersion: v1
kind: PodList
items:
- metadata: {namespace: shop, name: web-7d9f8c6b5d-abcde, uid: web-1, deletionTimestamp: "2026-03-01T12:00:20Z", ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-7d9f8c6b5d, uid: rs, controller: true}]}
  spec: {nodeName: n1, priority: 10, priorityClassName: low, containers: [{name: a}]}
  status: {phase: Running, conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler, lastTransitionTime: "2026-03-01T11:59:50Z"}]}
- metadata: {namespace: shop, name: checkout, uid: 11111111-aaaa-bbbb-cccc-000000000001}
  spec: {priority: 1000, priorityClassName: high, containers: [{name: a}]}
  status: {phase: Pending, nominatedNodeName: n1}
- metadata: {namespace: ops, name: report, uid: report, deletionTimestamp: "2026-03-01T12:00:10Z"}
  spec: {nodeName: n2, priority: 0, containers: [{name: a}]}
  status: {phase: Running, conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler, lastTransitionTime: "2026-03-01T11:58:00Z"}]}
- metadata: {namespace: ops, name: waiting, uid: waiting}
  spec: {priority: 100, containers: [{name: a}]}
  status: {phase: Pending, nominatedNodeName: n2}
- metadata: {namespace: ops, name: squeezed, uid: squeezed}
  spec: {nodeName: n3, priority: 0, containers: [{name: a}]}
  status: {phase: Failed, reason: Preempting, message: Preempted in order to admit critical pod, conditions: [{type: DisruptionTarget, status: "True", reason: TerminationByKubelet, lastTransitionTime: "2026-03-01T11:50:00Z"}]}
- metadata: {namespace: ops, name: drained, uid: drained, deletionTimestamp: "2026-03-01T12:00:10Z"}
  spec: {nodeName: n2, priority: 0, containers: [{name: a}]}
  status: {phase: Running, conditions: [{type: DisruptionTarget, status: "True", reason: EvictionByEvictionAPI, lastTransitionTime: "2026-03-01T11:58:00Z"}]}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroupList
items:
- metadata: {namespace: ml, name: training, uid: 22222222-aaaa-bbbb-cccc-000000000002}
  spec: {priority: 500, priorityClassName: middle, schedulingPolicy: {gang: {minCount: 3}}}
---
apiVersion: v1
kind: EventList
items:
# 1.36 and later: by type and UID.
- metadata: {namespace: shop, name: e1}
  involvedObject: {kind: Pod, namespace: shop, name: web-7d9f8c6b5d-abcde, uid: web-1}
  reason: Preempted
  message: Preempted by pod 11111111-aaaa-bbbb-cccc-000000000001 on node n1
  eventTime: "2026-03-01T11:59:51.000000Z"
  reportingComponent: default-scheduler
# The victim and the preemptor are gone.
- metadata: {namespace: shop, name: e2}
  involvedObject: {kind: Pod, namespace: shop, name: web-7d9f8c6b5d-zzzzz, uid: web-0}
  reason: Preempted
  message: Preempted by pod 99999999-aaaa-bbbb-cccc-000000000009 on node n4
  firstTimestamp: "2026-03-01T11:30:00Z"
  lastTimestamp: "2026-03-01T11:30:00Z"
# By a group, over several nodes.
- metadata: {namespace: ml, name: e3}
  involvedObject: {kind: Pod, namespace: ml, name: batch-0, uid: batch-0}
  reason: Preempted
  message: Preempted by podgroup 22222222-aaaa-bbbb-cccc-000000000002 on node cluster
  eventTime: "2026-03-01T11:20:00.000000Z"
# Until 1.26: by name.
- metadata: {namespace: ops, name: e4}
  involvedObject: {kind: Pod, namespace: ops, name: old-1, uid: old-1}
  reason: Preempted
  message: Preempted by ops/waiting on node n5
  lastTimestamp: "2026-03-01T11:10:00Z"
# For a while: by nobody.
- metadata: {namespace: ops, name: e5}
  involvedObject: {kind: Pod, namespace: ops, name: old-2, uid: old-2}
  reason: Preempted
  message: Preempted by a pod on node n5
  lastTimestamp: "2026-03-01T11:05:00Z"
# Another event.
- metadata: {namespace: ops, name: e6}
  involvedObject: {kind: Pod, namespace: ops, name: old-2, uid: old-2}
  reason: FailedScheduling
  message: 0/4 nodes are available
  lastTimestamp: "2026-03-01T12:00:00Z"
---
apiVersion: events.k8s.io/v1
kind: EventList
items:
# A kubelet made room for a critical pod.
- metadata: {namespace: ops, name: e7}
  regarding: {kind: Pod, namespace: ops, name: squeezed, uid: squeezed}
  reason: Preempting
  note: Preempted in order to admit critical pod
  eventTime: "2026-03-01T11:50:01.000000Z"
