package command

import "testing"

// withPluginArgs returns the flags for a profile that enables the plugin with these arguments.
func withPluginArgs(t *testing.T, args string) string {
	return " -o name --scheduler-config " + manifest(t, `
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}
  pluginConfig: [{name: Preemption, args: {`+args+`}}]
`)
}

// Without the argument the DaemonSet's pod is the victim: it comes last on its node, and its node first.
func TestSparePinnedIsReadFromTheConfiguration(t *testing.T) {
	config := func(args string) string { return withPluginArgs(t, args) }
	oneNode := nodeDoc("a1") + podDoc("api-1", "Deployment", "a1", 1, 2, "") +
		podDoc("logs-1", "DaemonSet", "a1", 1, 2, "") + podDoc("p", "Deployment", "", 100, 2, "")
	twoNodes := emptyNodes + podDoc("logs-1", "DaemonSet", "a1", 1, 4, "") +
		podDoc("api-1", "Deployment", "b1", 1, 4, "") + podDoc("p", "Deployment", "", 100, 4, "")
	runCases(t, []commandCase{
		{"one node by default", oneNode, "", "explain p" + config(""), 0, "^pod/logs-1\n"},
		{"one node", oneNode, "", "explain p" + config("sparePinned: true"), 0, "^pod/api-1\n"},
		{"the best victims", oneNode, "", "explain p" + config("sparePinned: true, victims: Best"), 0, "^pod/api-1\n"},
		{"two nodes by default", twoNodes, "", "explain p" + config(""), 0, "^pod/logs-1\n"},
		{"two nodes", twoNodes, "", "explain p" + config("sparePinned: true"), 0, "^pod/api-1\n"},
		{"the answer says so", oneNode, "", "explain p" + config("sparePinned: true"), 0, "the profile sets sparePinned"},
		{"a simulation", twoNodes, "", "simulate" + config("sparePinned: true"), 0, "^pod/api-1\n"},
	})
}

func TestArgumentsThatNoPluginReadsGetAWarning(t *testing.T) {
	config := func(plugins, name, args string) string {
		return "explain p --scheduler-config " + manifest(t, `
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {`+plugins+`}
  pluginConfig: [{name: `+name+`, args: {`+args+`}}]
`)
	}
	const ours = "multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}"
	cluster := fullNodes + podDoc("p", "Deployment", "", 100, 4, "")
	runCases(t, []commandCase{
		{"a misspelt name", cluster, "", config(ours, "Premption", "budgets: Respected"), 0, `"Premption" have no effect`},
		{"not enabled", cluster, "", config("", "Preemption", "sparePinned: true"), 0, `"Preemption" have no effect`},
	})
	runSilentCases(t, []commandCase{
		{"enabled", cluster, "", config(ours, "Preemption", "budgets: Respected"), 0, "no effect"},
		{"the defaults", cluster, "", config("", "Preemption", "budgets: AsUpstream"), 0, "no effect"},
		{"another plugin's", cluster, "", config(ours, "Other", "colour: red"), 0, "no effect"},
	})
}
