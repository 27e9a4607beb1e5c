apiVersion: v1
kind: Service
metadata:
  name: preemption-scheduler # becomes the label job, which the alerts select
  namespace: kube-system
spec:
  clusterIP: None
  selector: {app: preemption-scheduler}
  ports:
  - {name: https-metrics, port: 10259}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: preemption-scheduler
  namespace: kube-system
spec:
  selector:
    matchLabels: {app: preemption-scheduler}
  endpoints:
  - port: https-metrics
    scheme: https
    interval: 30s
    # The scheduler signs its own certificate at each start. Since that cannot be verified, it is
    # sent a token that can only read metrics, and not Prometheus's own.
    tlsConfig: {insecureSkipVerify: true}
    authorization:
      credentials: {name: preemption-scheduler-metrics, key: token}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: preemption-scheduler-metrics
  namespace: kube-system
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: preemption-scheduler-metrics
  namespace: kube-system
  annotations: {kubernetes.io/service-account.name: preemption-scheduler-metrics}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: preemption-scheduler-metrics
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: preemption-scheduler-metrics
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: preemption-scheduler-metrics
subjects:
- kind: ServiceAccount
  name: preemption-scheduler-metrics
  namespace: kube-system
