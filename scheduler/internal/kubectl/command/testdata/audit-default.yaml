# A class of one's own, and none that is the default.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: important}
value: 1000
---
apiVersion: v1
kind: Pod
metadata: {namespace: shop, name: web-1, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: web, uid: d1, controller: true}]}
spec: {nodeName: n1, priority: 1000, priorityClassName: important, containers: [{name: a}]}
