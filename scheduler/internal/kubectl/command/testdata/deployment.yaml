# Three pods that do not exist yet.
apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      priorityClassName: urgent
      containers:
      - name: main
        image: registry.example.com/api
        resources: {requests: {cpu: "1", memory: 1Gi}}
