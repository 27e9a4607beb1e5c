# A healthy database, whose operator covers the primary alone with a PDB.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {namespace: shop, name: db-primary}
spec: {minAvailable: 1, selector: {matchLabels: {role: primary}}}
---
apiVersion: v1
kind: PodList
items:
- metadata: {namespace: shop, name: db-1, labels: {role: primary}, ownerReferences: [{apiVersion: example.com/v1, kind: Cluster, name: db, controller: true}]}
  spec: {nodeName: n1, priority: 0, containers: [{name: a}]}
  status: {conditions: [{type: Ready, status: "True"}]}
- metadata: {namespace: shop, name: db-2, labels: {role: standby}, ownerReferences: [{apiVersion: example.com/v1, kind: Cluster, name: db, controller: true}]}
  spec: {nodeName: n2, priority: 0, containers: [{name: a}]}
  status: {conditions: [{type: Ready, status: "True"}]}
