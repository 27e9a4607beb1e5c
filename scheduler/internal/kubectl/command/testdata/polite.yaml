# A pod that must not preempt.
apiVersion: v1
kind: Pod
metadata: {namespace: shop, name: polite}
spec:
  priorityClassName: urgent
  preemptionPolicy: Never
  containers:
  - name: main
    image: registry.example.com/polite
    resources: {requests: {cpu: "2"}}
