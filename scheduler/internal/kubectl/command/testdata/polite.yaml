# A pod that must not preempt.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: polite}
value: 1000
preemptionPolicy: Never
---
apiVersion: v1
kind: Pod
metadata: {namespace: shop, name: polite}
spec:
  priorityClassName: polite
  preemptionPolicy: Never
  containers:
  - name: main
    image: registry.example.com/polite
    resources: {requests: {cpu: "2"}}
