# Pod b must not share the zone with a. Its nomination counts only on its own node, so each
# replacement of a starts on the other node, and is evicted there.
apiVersion: v1
kind: NodeList
items:
- metadata: {name: n1, labels: {zone: z}}
  status: {allocatable: {cpu: "2", pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
- metadata: {name: n2, labels: {zone: z}}
  status: {allocatable: {cpu: "2", pods: "20"}, nodeInfo: {kubeletVersion: v1.37.1}}
---
apiVersion: v1
kind: PodList
items:
- metadata: {namespace: team, name: a, uid: a, labels: {app: a}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: a, uid: ra, controller: true}]}
  spec: {nodeName: n1, priority: 10, terminationGracePeriodSeconds: 30, containers: [{name: a, resources: {requests: {cpu: "2"}}}]}
  status: {startTime: "2026-02-01T12:00:00Z"}
- metadata: {namespace: team, name: b, uid: b, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: b, uid: rb, controller: true}]}
  spec:
    priority: 20
    affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {app: a}}}]}}
    containers: [{name: a, resources: {requests: {cpu: "2"}}}]
