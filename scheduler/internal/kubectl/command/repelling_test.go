package command

import "testing"

// The only free node is a2. But db-1, which avoids web, is nominated to a1 in the same zone, where its victim terminates.
func TestNomineesRepelInThePluginsProfile(t *testing.T) {
	const avoidsWeb = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: web}}}]}}"
	const preempted = `conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}]`
	db := withStatus(podDoc("db-1", "Deployment", "", 100, 4, avoidsWeb), "nominatedNodeName: a1")
	base := nodeAtNoon("a1", 4) + nodeAtNoon("a2", 2) + withStatus(marked(podDoc("old-1", "Deployment", "a1", 1, 4, ""), inTwenty), preempted)
	web := func(priority int) string { return podDoc("web-1", "Deployment", "", priority, 1, "") }
	cluster, own := base+db+web(10), pluginProfile(t, "")
	withoutFilter := " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
		"profiles: [{plugins: {postFilter: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}}]")
	const explain = "explain web-1 -o jsonpath={.state},{.node}"
	const simulate = `simulate -o 'jsonpath={range .events[?(@.kind=="placed")]}{.pod.name} on {.node}, {end}'`
	runCases(t, []commandCase{
		{"the plugin", cluster, "", explain + own, 1, "^no-help,"},
		{"the reason", cluster, "", "explain web-1" + own, 1, "default/db-1 .* rule out topology.kubernetes.io/zone=a.*kube-scheduler would evict nobody: fits"},
		{"kube-scheduler", cluster, "", explain, 0, "^fits,a2"},
		{"shadow mode", cluster, "", explain + pluginProfile(t, "shadow: true"), 0, "^fits,a2"},
		{"the plugin without its Filter", cluster, "", explain + withoutFilter, 0, "^fits,a2"},
		{"an equal pod", base + db + web(100), "", explain + own, 0, "^fits,a2"},
		{"a nominee that is being deleted", base + marked(db, inTwenty) + web(10), "", explain + own, 0, "^fits,a2"},
		{"a simulation of the plugin", cluster, "", simulate + own, 1, "^db-1 on a1, ($|[^w])"},
		{"one of kube-scheduler", cluster, "", simulate, 1, "^web-1 on a2"},
	})
}
