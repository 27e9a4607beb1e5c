apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: preemption-scheduler
  namespace: kube-system
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: preemption-scheduler}
