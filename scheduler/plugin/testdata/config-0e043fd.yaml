# A second scheduler beside the default one. Pods that name it,
# spec.schedulerName: preemption-scheduler, are scheduled as ever; only the node
# that is cleared for them when they fit nowhere is chosen by the plugin.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection:
  leaderElect: true
  resourceNamespace: kube-system
  resourceName: preemption-scheduler # a lease of its own
profiles:
- schedulerName: preemption-scheduler
  plugins:
    multiPoint:
      disabled:
      - name: DefaultPreemption
      enabled:
      - name: Preemption
  pluginConfig:
  - name: Preemption
    args:
      nodes: All       # or Sample: as many as kube-scheduler looks at
      crossCheck: None # or Full: its whole search runs beside every decision
      minCandidateNodesPercentage: 10
      minCandidateNodesAbsolute: 100
