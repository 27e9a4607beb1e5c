package command

import "testing"

func TestSparePinnedIsReadFromTheConfiguration(t *testing.T) {
	// kube-scheduler evicts the pod that started last, which is the DaemonSet's.
	cluster := nodeDoc("a1") + doc("v1 Pod", "p", podSpec(100, 2, "")) +
		withStatus(podDoc("web-1", "Deployment", "a1", 0, 2, ""), "startTime: '2026-01-01T00:00:00Z'") +
		withStatus(podDoc("agent-1", "DaemonSet", "a1", 0, 2, ""), "startTime: '2026-02-01T00:00:00Z'")
	with := func(args string) string {
		return " --scheduler-config " + manifest(t, "{apiVersion: kubescheduler.config.k8s.io/v1, "+
			"kind: KubeSchedulerConfiguration, profiles: [{plugins: {postFilter: {enabled: [{name: Preemption}], "+
			"disabled: [{name: DefaultPreemption}]}}, pluginConfig: [{name: Preemption, args: {"+args+"}}]}]}")
	}
	runCases(t, []commandCase{
		{"without it", cluster, "", "explain p -o name" + with(""), 0, "^pod/agent-1\n"},
		{"explain", cluster, "", "explain p -o name" + with("sparePinned: true"), 0, "^pod/web-1\n"},
		{"simulate", cluster, "", "simulate -o name" + with("sparePinned: true"), 0, "^pod/web-1\n"},
	})
}
