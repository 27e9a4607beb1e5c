package e2e

import "time"

const packing = `{"schedulerName": "default-scheduler", "plugins": {"score": {"disabled": [{"name": "NodeResourcesBalancedAllocation"}]}},
  "pluginConfig": [{"name": "NodeResourcesFit", "args": {"scoringStrategy": {"type": "MostAllocated"}}}]}`

func onDisruption(action string) string {
	return "podFailurePolicy: {rules: [{action: " + action + ", onPodConditions: [{type: DisruptionTarget, status: 'True'}]}]},"
}

// situations build a cluster while its scheduler is stopped.
var situations = map[string]func(*cluster, *question){
	"plain": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("web", "mid", 2), "a1 a1 b1 c1")
		c.running(deploy("batch", "low", 1), "b1 b1 c1 c1")
		c.add(deploy("api", "high", 2))
	},
	"placeholders": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("web", "mid", 2), "a1 b1 c1")
		c.running(app{name: "spare", class: "placeholder", cpu: 2, noGrace: true}, "a1 b1 c1")
		q.apply(deploy("api", "mid", 1).times(3))
	},
	"node_affinity_cascade": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("web", "mid", 3), "a1")
		c.running(deploy("batch", "low", 2), "b1 b1")
		c.running(deploy("core", "top", 2), "c1")
		q.apply(deploy("api", "high", 3).inZone("a"))
	},
	"pdb_percent": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("web", "low", 4), "a1 b1")
		c.running(deploy("cache", "mid", 4), "c1")
		c.pdb("web", "minAvailable: 60%")
		c.add(deploy("api", "high", 4))
	},
	"pdb_burst": func(c *cluster, q *question) {
		c.nodes("a1 a2 b1 b2 c1 c2", 4)
		c.running(deploy("batch", "low", 4), "c1 c2")
		c.running(deploy("web", "low", 4), "a1 a2 b1 b2")
		c.pdb("web", "maxUnavailable: 25%")
		q.apply(deploy("api", "high", 4).times(3))
	},
	"pdb_unready": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1 c2", 4)
		c.running(deploy("batch", "low", 4), "c2")
		c.running(deploy("web", "low", 4), "a1 b1 c1")
		c.unready("web", "a1")
		c.pdb("web", "minAvailable: 60%")
		c.add(deploy("api", "high", 4))
	},
	"pdb_over_job": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("train", "low", 4).as("Job", ""), "a1 b1")
		c.running(deploy("cache", "mid", 4).inZone("c"), "c1")
		c.pdb("train", "maxUnavailable: 1")
		c.add(deploy("api", "high", 4))
	},
	"pdb_cascade": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("web", "mid", 4), "a1")
		c.running(deploy("db", "low", 4), "b1")
		c.pdb("db", "minAvailable: 1")
		c.add(deploy("api", "high", 4).inZone("a"))
	},
	"anti_affinity_preemptor": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("batch", "low", 4), "b1 c1")
		q.count(deploy("api", "high", 1).times(4).apart())
	},
	"anti_affinity_victim": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("web", "mid", 2).apart(), "a1 b1 c1")
		c.add(deploy("api", "high", 3))
	},
	"topology_spread": func(c *cluster, q *question) {
		c.nodes("a1", 8)
		c.nodes("b1 c1", 4)
		c.running(deploy("batch", "low", 2), "b1 b1")
		c.running(deploy("core", "top", 3), "c1")
		q.count(deploy("api", "high", 1).times(6).spread())
	},
	"zonal_disk_victim": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.disks("a", "db")
		c.running(deploy("db", "mid", 3).as("StatefulSet", withDisk), "a1")
		c.add(deploy("api", "high", 3).inZone("a"))
	},
	"zonal_disk_preemptor": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.disks("b", "db")
		c.running(deploy("web", "mid", 2), "b1 b1")
		c.add(deploy("db", "high", 2).as("StatefulSet", withDisk))
	},
	"statefulset_claim_templates": func(c *cluster, q *question) {
		c.nodes("a1", 8)
		c.nodes("b1", 4)
		c.disks("bb", "")
		c.running(deploy("web", "mid", 2), "b1 b1")
		q.count(deploy("db", "high", 2).times(3).as("StatefulSet", withDisk))
	},
	"statefulset_order": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("db", "mid", 2).as("StatefulSet", ""), "a1 a1")
		c.running(deploy("core", "top", 4), "b1")
		c.add(deploy("api", "high", 4))
	},
	"statefulset_update": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("db", "high", 2).as("StatefulSet", ""), "a1 b1")
		c.running(deploy("batch", "low", 2), "a1 b1")
		q.apply(deploy("db", "high", 3).times(2).as("StatefulSet", ""))
	},
	"ephemeral_volume": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.disks("b", "")
		c.running(deploy("web", "mid", 2), "b1 b1")
		q.count(deploy("api", "high", 2).times(2).with("volumes: [{name: tmp, ephemeral: {volumeClaimTemplate: {" + claimSpec + "}}}],"))
	},
	"daemonset_rollout": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("web", "mid", 2), "a1 a1 b1 c1")
		c.running(deploy("batch", "low", 2), "b1")
		c.add(deploy("agent", "system-node-critical", 0.5).as("DaemonSet", ""))
	},
	"daemonset_update": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.add(deploy("agent", "top", 1).as("DaemonSet", ""))
		c.schedule("", time.Second)
		c.running(deploy("batch", "low", 3), "a1 b1")
		q.apply(deploy("agent", "top", 2).as("DaemonSet", ""))
	},
	"rolling_update_manifest": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("api", "high", 2).as("", surge), "a1 b1 c1")
		c.running(deploy("batch", "low", 2), "a1 b1")
		q.apply(deploy("api", "high", 2).times(3).as("", surge).newImage())
	},
	"rolling_update_under_way": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("api", "high", 2).as("", surge), "a1 b1 c1")
		c.running(deploy("batch", "low", 2), "a1 b1 c1")
		c.add(deploy("api", "high", 2).times(3).as("", surge).newImage())
	},
	"recreate": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("api", "high", 2).as("", recreate), "a1 b1")
		c.running(deploy("batch", "low", 2), "a1 b1")
		q.apply(deploy("api", "high", 2).times(2).as("", recreate).newImage())
	},
	"scale_up_manifest": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("api", "high", 2), "a1 b1 c1")
		c.running(deploy("batch", "low", 2), "a1 b1")
		q.apply(deploy("api", "high", 2).times(4))
	},
	"job_retries": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("train", "low", 2).as("Job", ""), "a1 a1 b1")
		c.add(deploy("api", "high", 2).inZone("a"))
		q.quiet = 12 * time.Second
	},
	"job_backoff_limit_zero": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("train", "low", 2).as("Job", "backoffLimit: 0,"), "a1 a1 b1")
		c.add(deploy("api", "high", 2).inZone("a"))
	},
	"job_ignores_disruption": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("train", "low", 2).as("Job", "backoffLimit: 0,"+onDisruption("Ignore")), "a1 a1 b1")
		c.add(deploy("api", "high", 2).inZone("a"))
		q.quiet = 12 * time.Second
	},
	"job_fails_on_disruption": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("train", "low", 2).as("Job", onDisruption("FailJob")), "a1 a1 b1")
		c.add(deploy("api", "high", 2).inZone("a"))
	},
	"job_completions": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("batch", "low", 4), "a1 b1")
		q.apply(deploy("train", "high", 4).times(3).as("Job", "completions: 1,"))
	},
	"quota_by_class": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("batch", "low", 2), "a1 a1 b1 b1")
		c.quota("high", 2)
		q.count(deploy("api", "high", 2).times(4))
	},
	"dra_preemptor": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.device("b1")
		c.running(deploy("web", "mid", 2), "b1 b1")
		q.count(deploy("train", "high", 2).times(2).with(withGPU))
	},
	"dra_victim": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.device("b1")
		c.add(deploy("train", "low", 3).with(withGPU))
		c.schedule("", 2*time.Second)
		c.add(deploy("api", "high", 3).inZone("b"))
	},
	"dra_device_taken": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.device("b1")
		c.add(deploy("lab", "low", 1).with(withGPU))
		c.schedule("", 2*time.Second)
		c.add(deploy("train", "high", 1).with(withGPU))
	},
	"sidecars": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("web", "mid", 0.5).with("initContainers: [{name: proxy, image: x, restartPolicy: Always, resources: {requests: {cpu: 500m}}}],"), "a1 a1 a1 b1 b1 b1 b1")
		c.apply(object("v1 LimitRange", "defaults", "spec: {limits: [{type: Container, defaultRequest: {cpu: 500m}}]}"))
		q.count(deploy("api", "high", 1).times(3).with("initContainers: [{name: proxy, image: x, restartPolicy: Always}, {name: migrate, image: x, resources: {requests: {cpu: 2}}}],"))
	},
	"drained": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("api", "high", 2), "a1 b1")
		c.running(deploy("web", "mid", 2), "a1 c1")
		c.running(deploy("batch", "low", 2), "b1 c1")
		c.drain("a1").ExitCode()
	},
	"what_if_drain": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("api", "high", 2), "a1 b1")
		c.running(deploy("web", "mid", 2), "a1 c1")
		c.running(deploy("batch", "low", 2), "b1 c1")
		q.Drain = "a1"
	},
	"what_if_drain_blocked": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("web", "mid", 2), "a1 a1")
		c.running(deploy("core", "top", 4), "b1")
		c.pdb("web", "maxUnavailable: 1")
		q.Drain, q.quiet = "a1", 7*time.Second
	},
	"zone_loss": func(c *cluster, _ *question) {
		c.nodes("a1 b1 c1", 4)
		c.running(deploy("api", "high", 2).with(impatient), "a1 b1")
		c.running(deploy("web", "mid", 2).with(impatient).spread(), "a1 b1 c1")
		c.running(deploy("batch", "low", 2), "c1")
		c.fail("a1")
	},
	"what_if_fail": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("api", "high", 2).with(impatient), "a1 b1")
		c.running(deploy("db", "high", 1).with(impatient).as("StatefulSet", ""), "a1")
		c.running(deploy("batch", "low", 2), "b1")
		c.pdb("db", "minAvailable: 1")
		q.Fail = "a1"
	},
	"least_allocated": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("batch", "low", 1), "a1 b1")
		c.add(deploy("api", "high", 1).times(2))
		c.add(deploy("big", "mid", 3))
	},
	"most_allocated": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("batch", "low", 1), "a1 b1")
		c.add(deploy("api", "high", 1))
		c.add(deploy("auth", "high", 1))
		c.add(deploy("big", "mid", 3))
		q.Profile = packing
	},
	"gpu_pool": func(c *cluster, q *question) {
		c.nodes("a1 b1 c1", 4)
		for _, node := range []string{"b1", "c1"} {
			c.patch("v1 Node", node, "spec: {taints: [{key: gpu, effect: NoSchedule}]}")
			c.patch("v1 Node", node, "status: {capacity: {example.com/gpu: 4}, allocatable: {example.com/gpu: 4}}", "status")
		}
		const tolerant = "tolerations: [{key: gpu, operator: Exists}],"
		c.running(app{name: "core", class: "top", gpus: 1, pod: tolerant}, "b1")
		c.running(app{name: "lab", class: "low", gpus: 1, pod: tolerant}, "b1 b1 c1 c1")
		q.count(app{name: "train", class: "high", gpus: 2, pod: tolerant, replicas: 4, kind: "Job"})
	},
	"host_port": func(c *cluster, q *question) {
		c.nodes("a1 b1", 4)
		c.running(app{name: "legacy", class: "low", cpu: 1, main: httpsPort}, "a1")
		q.count(app{name: "ingress", class: "high", cpu: 1, main: httpsPort, replicas: 3})
	},
	"never_class": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("batch", "low", 4), "a1 b1")
		c.add(deploy("report", "patient", 4))
		c.add(deploy("api", "high", 4))
	},

	// One for each rule that differs between 1.32, 1.33 and 1.34.
	"rule_above_allocatable": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.running(deploy("batch", "low", 2), "a1")
		c.add(deploy("api", "high", 6))
	},
	"rule_taint_reason": func(c *cluster, _ *question) {
		c.nodes("a1 b1", 4)
		c.patch("v1 Node", "a1", "spec: {taints: [{key: pool, value: gpu, effect: NoSchedule}, {key: other, effect: NoSchedule}]}")
		c.running(deploy("core", "top", 4), "b1")
		c.add(deploy("api", "high", 1))
	},
	"rule_claims_prefix": func(c *cluster, _ *question) {
		c.nodes("a1", 4)
		c.running(deploy("batch", "low", 4), "a1")
		c.add(deploy("report", "patient", 1))
	},
	"rule_sidecar_ports": func(c *cluster, _ *question) {
		c.nodes("a1", 4)
		c.running(deploy("legacy", "low", 1).with("initContainers: [{"+httpsPort+" name: proxy, image: x, restartPolicy: Always}],"), "a1")
		c.add(app{name: "ingress", class: "high", cpu: 1, main: httpsPort, replicas: 1})
	},
	"rule_container_statuses": func(c *cluster, _ *question) {
		c.nodes("a1", 4)
		c.running(deploy("core", "top", 3), "a1")
		c.running(deploy("batch", "low", 1), "a1")
		c.shrinking("core", "a1")
		c.add(deploy("api", "high", 1))
	},
	"rule_pod_level_requests": func(c *cluster, q *question) {
		c.nodes("a1", 4)
		c.running(deploy("batch", "low", 2), "a1")
		q.apply(deploy("api", "high", 1).with("resources: {requests: {cpu: 3}},"))
	},
	"rule_namespace_selector": func(c *cluster, _ *question) {
		c.nodes("a1", 4)
		c.running(deploy("web", "low", 1).as("Job", "backoffLimit: 0,"), "a1")
		c.add(deploy("api", "high", 1).with("affinity: {podAntiAffinity: {" + required + `: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}},
  namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [shop]}]}}]}},`))
	},
	"rule_terminating_victim": func(c *cluster, _ *question) {
		c.nodes("a1", 4)
		c.running(deploy("batch", "low", 4), "a1")
		c.add(deploy("api", "high", 2).times(2))
	},
}
