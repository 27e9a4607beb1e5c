# A pod that fits nowhere, whoever goes.
apiVersion: v1
kind: Pod
metadata:
  generateName: giant-
spec:
  priorityClassName: urgent
  containers:
  - name: main
    image: registry.example.com/giant
    resources:
      limits: {cpu: "6", memory: 4Gi} # requests default to limits
