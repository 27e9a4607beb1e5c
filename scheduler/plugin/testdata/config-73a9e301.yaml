# The profile of the manual's section on waiting, with the extension points listed one by one.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {resourceName: preemption-scheduler}
profiles:
- schedulerName: preemption-scheduler
  plugins:
    multiPoint:
      disabled: [{name: DefaultPreemption}]
    preEnqueue:
      enabled: [{name: Preemption}]
    filter:
      enabled: [{name: Preemption}]
    postFilter:
      enabled: [{name: Preemption}]
  pluginConfig:
  - name: Preemption
    args: {spareLastReplicas: true, budgets: Respected, countNominees: true, waitForTerminating: 1m}
