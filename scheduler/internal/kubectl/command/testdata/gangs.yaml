# A gang of three that needs two, one that waits for more pods, and a group of pods
# that go one by one.
apiVersion: v1
kind: NodeList
items:
- metadata: {name: n1}
  status: {allocatable: {cpu: "4", pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
- metadata: {name: n2}
  status: {allocatable: {cpu: "4", pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroupList
items:
- metadata: {namespace: ml, name: training, uid: g1}
  spec: {priority: 100, schedulingPolicy: {gang: {minCount: 3}}}
- metadata: {namespace: ml, name: forming, uid: g2}
  spec: {priority: 100, schedulingPolicy: {gang: {minCount: 5}}}
- metadata: {namespace: ml, name: loose, uid: g3}
  spec: {priority: 100, schedulingPolicy: {basic: {}}}
- metadata: {namespace: ml, name: huge, uid: g4}
  spec: {priority: 100, schedulingPolicy: {gang: {minCount: 3}}}
---
apiVersion: v1
kind: PodList
items:
- metadata: {namespace: ml, name: v1, uid: v1}
  spec: {nodeName: n1, priority: 10, terminationGracePeriodSeconds: 30, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
  status: {startTime: "2026-02-01T12:00:00Z"}
- metadata: {namespace: ml, name: v2, uid: v2}
  spec: {nodeName: n2, priority: 20, terminationGracePeriodSeconds: 30, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
  status: {startTime: "2026-02-01T12:00:00Z"}
- metadata: {namespace: ml, name: t-1, uid: t1, creationTimestamp: "2026-02-02T12:00:00Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: training}, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
- metadata: {namespace: ml, name: t-2, uid: t2, creationTimestamp: "2026-02-02T12:00:01Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: training}, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
- metadata: {namespace: ml, name: t-3, uid: t3, creationTimestamp: "2026-02-02T12:00:02Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: training}, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
- metadata: {namespace: ml, name: f-1, uid: f1, creationTimestamp: "2026-02-02T12:00:03Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: forming}, containers: [{name: a, resources: {requests: {cpu: "1"}}}]}
- metadata: {namespace: ml, name: l-1, uid: l1, creationTimestamp: "2026-02-02T12:00:04Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: loose}, containers: [{name: a, resources: {requests: {cpu: "1"}}}]}
- metadata: {namespace: ml, name: h-1, uid: h1, creationTimestamp: "2026-02-02T12:00:05Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: huge}, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
- metadata: {namespace: ml, name: h-2, uid: h2, creationTimestamp: "2026-02-02T12:00:06Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: huge}, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
- metadata: {namespace: ml, name: h-3, uid: h3, creationTimestamp: "2026-02-02T12:00:07Z"}
  spec: {priority: 100, schedulingGroup: {podGroupName: huge}, containers: [{name: a, resources: {requests: {cpu: "3"}}}]}
