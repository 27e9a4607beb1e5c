package command

import "testing"

func TestPodThatARolloutRemoves(t *testing.T) {
	old := waitingCluster + oldAPIPod("api-a", "Deployment")
	fixed := old + apiOf("Deployment", "", "high")
	next := func(node string) string {
		return podDoc("api-b", "Deployment", node, 1000, 3, "priorityClassName: high")
	}
	const starts = `1 pending pod: would preempt 1\..*removes: default/api-a`
	runCases(t, []commandCase{
		{
			name:    "a workload whose new pod is pending",
			cluster: fixed + next(""),
			args:    "explain Deployment/api", code: ExitYes, want: starts,
		},
		{
			name:    "all pending pods",
			cluster: fixed + next(""),
			args:    "explain --all-pending", code: ExitYes, want: starts,
		},
		{
			name:    "only the old pod is pending",
			cluster: fixed + nodeDoc("c1") + next("c1"),
			args:    "explain deploy/api", code: ExitYes, want: "^No pod stays pending",
		},
		{
			name:    "a rollout that stalls",
			cluster: old + deploymentOf("api", 1, 9, "priorityClassName: high"),
			args:    "explain deploy/api", code: ExitNo, want: "api-a +10 +no help",
		},
		{
			name:    "the answer for one cycle points to the rollout",
			cluster: fixed + next(""),
			args:    "explain api-a", code: ExitNo, want: "earlier revision: explain Deployment/api -n default",
		},
	})
	runSilentCases(t, []commandCase{
		{
			name:    "a pod of the current revision",
			cluster: old + apiOf("Deployment", "", "low"),
			args:    "explain api-a", code: ExitNo, want: "earlier revision",
		},
	})
}
