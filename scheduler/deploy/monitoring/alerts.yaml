# .ci/overlays tests these rules with alerts_test.yaml. It reads all that follows "spec:".
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: preemption-scheduler
  namespace: kube-system
spec:
  groups:
  - name: preemption-scheduler
    rules:
    - alert: PreemptionSchedulerNotLeading
      expr: absent(leader_election_master_status{job="preemption-scheduler"} == 1)
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: No replica of preemption-scheduler is known to hold the lease.
        description: Its pods stay pending, or the default scheduler leads and protects no pod.
    - alert: PreemptionPodHeldBack
      expr: max by (profile) (preemption_plugin_held_back_oldest_seconds{job="preemption-scheduler"}) > 900
      labels: {severity: warning}
      annotations:
        summary: A pod of {{ $labels.profile }} has been held back for {{ $value | humanizeDuration }}.
        description: Its FailedScheduling event says why.
    - alert: PreemptionDisagreesWithUpstream
      expr: |
        sum by (profile, result) (
          increase(preemption_plugin_agreement_total{job="preemption-scheduler", result=~"refused|differs|worse"}[30m])
        ) > 0
      labels: {severity: warning}
      annotations:
        summary: Upstream's check of a decision of {{ $labels.profile }} says "{{ $labels.result }}".
        description: Upstream's search decided instead. Report it with the scheduler's log.
    # The wait is longer than the window, so that one error, which is retried, does not fire.
    - alert: PreemptionEvictionsFailing
      expr: |
        sum by (profile) (
          increase(preemption_plugin_evictions_total{job="preemption-scheduler", result="failed"}[10m])
        ) > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: Evictions by {{ $labels.profile }} keep failing.
        description: The scheduler's log has the API server's errors.
