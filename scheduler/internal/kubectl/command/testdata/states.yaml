# Pods in every state there is.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClassList
items:
- metadata: {name: high, uid: c1}
  value: 1000
- metadata: {name: low, uid: c2}
  value: 10
- metadata: {name: quiet, uid: c3}
  value: 500
  preemptionPolicy: Never
---
apiVersion: v1
kind: NamespaceList
items:
- metadata: {name: team}
- metadata: {name: ml}
- metadata: {name: ops}
---
apiVersion: v1
kind: NodeList
items:
- metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}
  status:
    allocatable: {cpu: "4", memory: 8Gi, pods: "20"}
    nodeInfo: {kubeletVersion: v1.37.1}
    conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2026-03-01T12:00:00Z"}]
- metadata: {name: n2, labels: {kubernetes.io/hostname: n2}}
  status: {allocatable: {cpu: "4", memory: 8Gi, pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
- metadata: {name: n3, labels: {kubernetes.io/hostname: n3}}
  status: {allocatable: {cpu: "4", memory: 8Gi, pods: "20"}, nodeInfo: {kubeletVersion: v1.36.4}}
- metadata: {name: n4, labels: {kubernetes.io/hostname: n4}}
  status: {allocatable: {cpu: "1", memory: 8Gi, pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
---
apiVersion: policy/v1
kind: PodDisruptionBudgetList
items:
- metadata: {namespace: team, name: web}
  spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
  status: {currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed: 0, expectedPods: 1}
---
apiVersion: v1
kind: PodList
items:
# n1 is being cleared for urgent: its victim has 20 s left.
- metadata: {namespace: team, name: victim, uid: victim, deletionTimestamp: "2026-03-01T12:00:20Z", deletionGracePeriodSeconds: 30}
  spec: {nodeName: n1, priority: 10, priorityClassName: low, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
  status:
    phase: Running
    startTime: "2026-02-01T12:00:00Z"
    conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler, lastTransitionTime: "2026-03-01T11:59:50Z"}]
- metadata: {namespace: team, name: urgent, uid: urgent, creationTimestamp: "2026-03-01T11:59:00Z", labels: {app: urgent}}
  spec: {priority: 1000, priorityClassName: high, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
  status: {phase: Pending, nominatedNodeName: n1}
# n2 was cleared for patient three hours ago; a finalizer holds the victim.
- metadata: {namespace: ops, name: held, uid: held, deletionTimestamp: "2026-03-01T09:00:00Z", finalizers: [example.com/backup]}
  spec: {nodeName: n2, priority: 10, priorityClassName: low, containers: [{name: a, resources: {requests: {cpu: 3500m}}}]}
  status:
    phase: Running
    startTime: "2026-02-01T12:00:00Z"
    conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler, lastTransitionTime: "2026-03-01T08:59:30Z"}]
- metadata: {namespace: ops, name: patient, uid: patient, creationTimestamp: "2026-03-01T08:59:00Z"}
  spec: {priority: 900, containers: [{name: a, resources: {requests: {cpu: 3500m}}}]}
  status: {phase: Pending, nominatedNodeName: n2}
# n3 has a pod that can be evicted, and one that keeps its place.
- metadata: {namespace: team, name: web-1, uid: web-1, labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: web, uid: ss, controller: true}]}
  spec: {nodeName: n3, priority: 10, priorityClassName: low, terminationGracePeriodSeconds: 30, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
  status: {phase: Running, startTime: "2026-02-01T12:00:00Z", conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-02-01T12:00:10Z"}]}
# One that fits on n4, and has not been told so.
- metadata: {namespace: team, name: small, uid: small, creationTimestamp: "2026-03-01T11:00:00Z"}
  spec: {priority: 10, containers: [{name: a, resources: {requests: {cpu: 500m}}}]}
  status:
    phase: Pending
    conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, lastTransitionTime: "2026-03-01T11:30:00Z", message: "0/4 nodes are available: 4 Insufficient cpu."}]
# One that preempts, one that is not helped, one that may not.
- metadata: {namespace: team, name: middle, uid: middle, creationTimestamp: "2026-03-01T11:10:00Z", labels: {app: middle}}
  spec: {priority: 100, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
  status: {phase: Pending}
- metadata: {namespace: team, name: giant, uid: giant, creationTimestamp: "2026-03-01T11:20:00Z"}
  spec: {priority: 1000, priorityClassName: high, containers: [{name: a, resources: {requests: {cpu: "9"}}}]}
  status: {phase: Pending}
- metadata: {namespace: team, name: polite, uid: polite, creationTimestamp: "2026-03-01T11:20:00Z"}
  spec: {priority: 500, priorityClassName: quiet, preemptionPolicy: Never, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
  status: {phase: Pending}
# Four that the scheduler does not try.
- metadata: {namespace: ml, name: gated, uid: gated}
  spec: {priority: 90, schedulingGates: [{name: example.com/quota}], containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
- metadata: {namespace: ml, name: foreign, uid: foreign}
  spec: {priority: 90, schedulerName: batch-scheduler, containers: [{name: a}]}
- metadata: {namespace: ml, name: leaving, uid: leaving, deletionTimestamp: "2026-03-01T11:00:00Z"}
  spec: {priority: 90, containers: [{name: a}]}
- metadata: {namespace: ml, name: devices, uid: devices}
  spec: {priority: 90, resourceClaims: [{name: gpu, resourceClaimName: gpu}], containers: [{name: a}]}
