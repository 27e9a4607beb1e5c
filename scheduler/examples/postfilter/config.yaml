# A second scheduler, for pods with spec.schedulerName: example-scheduler.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection:
  kubeconfig: /path/to/kubeconfig
leaderElection:
  leaderElect: false
profiles:
- schedulerName: example-scheduler
  plugins:
    multiPoint:
      disabled:
      - name: DefaultPreemption
      enabled:
      - name: ExamplePreemption
