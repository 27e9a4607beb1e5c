package command

import "testing"

func TestRemarkOnTheSampleFollowsThePlugin(t *testing.T) {
	const asCheap, worse = "other victims that are as cheap", "may choose worse"
	config := func(args string) string { return withPluginArgs(t, args) + " -o wide" }
	urgent := podDoc("p", "Job", "", 100, 4, "")
	large, small := manyFullNodes(101)+urgent, manyFullNodes(3)+urgent
	runCases(t, []commandCase{
		{"kube-scheduler", large, "", "explain p", 0, worse},
		{"the plugin", large, "", "explain p" + config(""), 0, asCheap},
		{"a simulation", large, "", "simulate" + config(""), 0, asCheap},
		{"a small sample", small, "", "explain p" + config("minCandidateNodesAbsolute: 2"), 0, "about 2 candidates.*" + asCheap},
		{"only the sample", large, "", "explain p" + config("nodes: Sample"), 0, worse},
		{"shadow", large, "", "explain p" + config("shadow: true"), 0, worse},
	})
	for _, question := range []string{"explain p", "simulate"} {
		runSilentCases(t, []commandCase{
			{"few nodes", small, "", question + config(""), 0, asCheap + "|" + worse},
			{"all nodes", large, "", question + config("minCandidateNodesPercentage: 100"), 0, asCheap + "|" + worse},
		})
	}
}
