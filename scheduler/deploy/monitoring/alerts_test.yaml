# Run by .ci/overlays, which makes rules.yaml from alerts.yaml. Samples are a minute apart.
rule_files: [rules.yaml]
tests:
- name: a failover is quiet; two standbys are not, whoever else leads
  interval: 1m
  input_series:
  - series: leader_election_master_status{job="preemption-scheduler", pod="a"}
    values: 1x9 0x30
  - series: leader_election_master_status{job="preemption-scheduler", pod="b"}
    values: 0x11 1x7 0x20
  - series: leader_election_master_status{job="kube-scheduler"}
    values: 1x40
  alert_rule_test:
  - {alertname: PreemptionSchedulerNotLeading, eval_time: 11m}
  - {alertname: PreemptionSchedulerNotLeading, eval_time: 19m}
  - alertname: PreemptionSchedulerNotLeading
    eval_time: 26m
    exp_alerts: &notLeading
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: No replica of preemption-scheduler is known to hold the lease.
        description: Its pods stay pending, or the default scheduler leads and protects no pod.

- name: all replicas are gone
  interval: 1m
  input_series:
  - series: leader_election_master_status{job="preemption-scheduler", pod="a"}
    values: 1x9 stale
  alert_rule_test:
  - {alertname: PreemptionSchedulerNotLeading, eval_time: 14m}
  - {alertname: PreemptionSchedulerNotLeading, eval_time: 16m, exp_alerts: *notLeading}

- name: a pod is held back for twenty minutes, with a standby at zero
  interval: 1m
  input_series:
  - series: preemption_plugin_held_back_oldest_seconds{job="preemption-scheduler", profile="p", pod="a"}
    values: 0+60x20 0x5
  - series: preemption_plugin_held_back_oldest_seconds{job="preemption-scheduler", profile="p", pod="b"}
    values: 0x26
  alert_rule_test:
  - {alertname: PreemptionPodHeldBack, eval_time: 15m}
  - alertname: PreemptionPodHeldBack
    eval_time: 16m
    exp_alerts:
    - exp_labels: {severity: warning, profile: p}
      exp_annotations:
        summary: A pod of p has been held back for 16m 0s.
        description: Its FailedScheduling event says why.
  - {alertname: PreemptionPodHeldBack, eval_time: 22m}

- name: one disagreement among agreements, and a restart
  interval: 1m
  input_series:
  - series: preemption_plugin_agreement_total{job="preemption-scheduler", profile="p", result="agreed"}
    values: 0+10x60
  - series: preemption_plugin_agreement_total{job="preemption-scheduler", profile="p", result="differs"}
    values: 0x9 1x34 0x15
  alert_rule_test:
  - {alertname: PreemptionDisagreesWithUpstream, eval_time: 9m}
  - alertname: PreemptionDisagreesWithUpstream
    eval_time: 11m
    exp_alerts:
    - exp_labels: {severity: warning, profile: p, result: differs}
      exp_annotations:
        summary: Upstream's check of a decision of p says "differs".
        description: Upstream's search decided instead. Report it with the scheduler's log.
  - {alertname: PreemptionDisagreesWithUpstream, eval_time: 50m}

- name: only lasting errors fire, not one error or the refusals during a drain
  interval: 1m
  input_series:
  - series: preemption_plugin_evictions_total{job="preemption-scheduler", profile="lasting", result="failed"}
    values: 0+1x20 20x20
  - series: preemption_plugin_evictions_total{job="preemption-scheduler", profile="once", result="failed"}
    values: 0 1x40
  - series: preemption_plugin_evictions_total{job="preemption-scheduler", profile="drain", result="refused"}
    values: 0+5x40
  alert_rule_test:
  - {alertname: PreemptionEvictionsFailing, eval_time: 9m}
  - alertname: PreemptionEvictionsFailing
    eval_time: 17m
    exp_alerts:
    - exp_labels: {severity: warning, profile: lasting}
      exp_annotations:
        summary: Evictions by lasting keep failing.
        description: The scheduler's log has the API server's errors.
  - {alertname: PreemptionEvictionsFailing, eval_time: 35m}
