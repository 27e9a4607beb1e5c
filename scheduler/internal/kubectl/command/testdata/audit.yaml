# One of each that audit finds, and neighbours that are fine.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClassList
items:
- metadata: {name: default-a}
  value: 100
  globalDefault: true
- metadata: {name: default-b}
  value: 200
  globalDefault: true
- metadata: {name: too-high}
  value: 1500000000
- metadata: {name: unused}
  value: 300
- metadata: {name: moved}
  value: 400
- metadata: {name: quiet}
  value: 500
  preemptionPolicy: Never
- metadata: {name: important}
  value: 1000
- metadata: {name: system-node-critical}
  value: 2000001000
---
apiVersion: v1
kind: NodeList
items:
- metadata: {name: n1}
  status:
    allocatable: {cpu: "4", pods: "20"}
    conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2026-03-01T12:00:00Z"}]
---
apiVersion: policy/v1
kind: PodDisruptionBudgetList
items:
- metadata: {namespace: shop, name: never}
  spec: {maxUnavailable: 0, selector: {matchLabels: {app: one}}}
  status: {currentHealthy: 2, desiredHealthy: 2, disruptionsAllowed: 0, expectedPods: 2}
- metadata: {namespace: shop, name: all-of-them}
  spec: {minAvailable: 100%, selector: {matchLabels: {app: two}}}
  status: {currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed: 0, expectedPods: 1}
- metadata: {namespace: shop, name: nobody}
  spec: {minAvailable: 1, selector: {matchLabels: {app: nosuch}}}
  status: {expectedPods: 0}
- metadata: {namespace: shop, name: database, ownerReferences: [{apiVersion: db.example.com/v1, kind: Database, name: orders, uid: o1}]}
  spec: {minAvailable: 1, selector: {matchLabels: {database: orders}}}
- metadata: {namespace: shop, name: second}
  spec: {maxUnavailable: 1, selector: {matchLabels: {tier: front}}}
  status: {currentHealthy: 2, desiredHealthy: 1, disruptionsAllowed: 1, expectedPods: 2}
- metadata: {namespace: shop, name: ill}
  spec: {minAvailable: 2, selector: {matchLabels: {app: ill}}}
  status:
    currentHealthy: 1
    desiredHealthy: 2
    disruptionsAllowed: 0
    expectedPods: 3
    conditions: [{type: DisruptionAllowed, status: "False", reason: InsufficientPods, lastTransitionTime: "2026-02-28T12:00:00Z"}]
- metadata: {namespace: shop, name: just-now}
  spec: {minAvailable: 1, selector: {matchLabels: {app: flapping}}}
  status:
    currentHealthy: 0
    desiredHealthy: 1
    disruptionsAllowed: 0
    expectedPods: 2
    conditions: [{type: DisruptionAllowed, status: "False", reason: InsufficientPods, lastTransitionTime: "2026-03-01T11:55:00Z"}]
- metadata: {namespace: batch, name: jobs}
  spec: {maxUnavailable: 1, selector: {}}
  status: {currentHealthy: 1, desiredHealthy: 0, disruptionsAllowed: 1, expectedPods: 1}
- metadata: {namespace: shop, name: broken}
  spec: {maxUnavailable: 1, selector: {matchExpressions: [{key: app, operator: Near, values: [x]}]}}
---
apiVersion: v1
kind: PodList
items:
- metadata: {namespace: shop, name: one-1, labels: {app: one, tier: front}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: one, uid: r1, controller: true}]}
  spec: {nodeName: n1, priority: 100, priorityClassName: default-a, containers: [{name: a}]}
- metadata: {namespace: shop, name: one-2, labels: {app: one, tier: front}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: one, uid: r1, controller: true}]}
  spec: {nodeName: n1, priority: 100, priorityClassName: default-a, containers: [{name: a}]}
- metadata: {namespace: shop, name: two-1, labels: {app: two}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: two, uid: r2, controller: true}]}
  spec: {nodeName: n1, priority: 1000, priorityClassName: important, containers: [{name: a}]}
- metadata: {namespace: shop, name: alone-1, labels: {app: alone}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: alone, uid: r3, controller: true}]}
  spec: {nodeName: n1, priority: 1000, priorityClassName: important, containers: [{name: a}]}
- metadata: {namespace: shop, name: ill-1, labels: {app: ill}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: ill, uid: r4, controller: true}]}
  spec: {nodeName: n1, priority: 300, priorityClassName: moved, containers: [{name: a}]}
- metadata: {namespace: shop, name: ill-2, labels: {app: ill}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: ill, uid: r4, controller: true}]}
  spec: {nodeName: n1, priority: 400, priorityClassName: moved, containers: [{name: a}]}
- metadata: {namespace: shop, name: flapping-1, labels: {app: flapping}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: flapping, uid: r5, controller: true}]}
  spec: {nodeName: n1, priority: 200, priorityClassName: default-b, containers: [{name: a}]}
- metadata: {namespace: shop, name: lost-1, labels: {app: lost}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: lost, uid: r6, controller: true}]}
  spec: {nodeName: n1, priority: 100, priorityClassName: deleted, containers: [{name: a}]}
- metadata: {namespace: shop, name: bare, labels: {app: bare}}
  spec: {nodeName: n1, priority: 500, priorityClassName: quiet, containers: [{name: a}]}
- metadata: {namespace: shop, name: top-1, labels: {app: top}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: top, uid: d1, controller: true}]}
  spec: {nodeName: n1, priority: 1500000000, priorityClassName: too-high, containers: [{name: a}]}
- metadata: {namespace: batch, name: job-1, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: job, uid: j1, controller: true}]}
  spec: {nodeName: n1, priority: -5, containers: [{name: a}]}
- metadata: {namespace: kube-system, name: dns-1, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: dns, uid: r7, controller: true}]}
  spec: {nodeName: n1, priority: 0, containers: [{name: a}]}
- metadata: {namespace: kube-system, name: proxy-n1, annotations: {kubernetes.io/config.mirror: x}}
  spec: {nodeName: n1, priority: 0, containers: [{name: a}]}
- metadata: {namespace: kube-system, name: etcd-n1, annotations: {kubernetes.io/config.mirror: x}}
  spec: {nodeName: n1, priority: 2000001000, priorityClassName: system-node-critical, containers: [{name: a}]}
