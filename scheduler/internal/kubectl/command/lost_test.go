package command

import (
	"regexp"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

func TestAPodThatStartsAndIsEvictedHasACause(t *testing.T) {
	const (
		drain = " --what-if 'node b1=drain'"
		lost  = "it starts, but is evicted from node a1 for default/urgent-0; nothing replaces it"
	)
	// The pod starts on a1. Then urgent-0 has left the drained b1, and its replacement evicts the pod.
	cluster := emptyNodes + podDoc("urgent-0", "StatefulSet", "b1", 100, 4, "")
	ownGroup := doc("scheduling.k8s.io/v1beta1 PodGroup", "early", "spec: {priority: 5, schedulingPolicy: {basic: {}}}")
	for name, c := range map[string]struct{ pod, cause, text string }{
		"without an owner": {podOrBare("early-0", "", "", 5, 4, ""), lost, "Pod default/early-0: " + lost},
		"in a group":       {ownGroup + podOrBare("early-0", "", "", 5, 4, inGroup("early")), lost, "Pod default/early-0: " + lost},
		"with an owner": {
			podDoc("early-0", "Deployment", "", 5, 4, ""),
			"it starts, but is evicted for default/urgent-0; its replacement does not run: 0/2 nodes are available: 1 Insufficient cpu",
			"Deployment default/early: 0/2 nodes are available: 1 Insufficient cpu",
		},
	} {
		t.Run(name, func(t *testing.T) {
			played, _, _ := ask[explanation.Simulation](t, cluster+c.pod, "simulate"+drain)
			list, _, _ := ask[explanation.List](t, cluster+c.pod, "explain --all-pending"+drain)
			own, _, _ := ask[explanation.Explanation](t, cluster+c.pod, "explain early-0"+drain)
			for _, e := range []explanation.Explanation{list.Items[0], own} {
				if e.Pod.Name != "early-0" || e.State != explanation.StateNoHelp || !strings.HasPrefix(e.Cause, c.cause) {
					t.Errorf("%s is %s because %q, want early-0, no-help and %q", e.Pod.Name, e.State, e.Cause, c.cause)
				}
			}
			if p := played.Pods[1]; !strings.HasPrefix(p.Cause, c.cause) {
				t.Errorf("simulate gives %s the cause %q, want %q", p.Name, p.Cause, c.cause)
			}
			runCases(t, []commandCase{
				{"simulate", cluster + c.pod, "", "simulate" + drain, ExitNo, regexp.QuoteMeta(c.text)},
				{"all pods", cluster + c.pod, "", "explain --all-pending" + drain, ExitNo, regexp.QuoteMeta(c.text)},
				{"the pod", cluster + c.pod, "", "explain early-0" + drain, ExitNo, "Cause: " + regexp.QuoteMeta(c.cause)},
				{"a manifest", cluster, c.pod, "simulate" + drain, ExitNo, "lack pods.*early"},
			})
		})
	}
}

func TestEachWayToLoseANodeHasACause(t *testing.T) {
	urgent := podDoc("urgent-0", "Deployment", "", 100, 4, "")
	onA1 := func(kind string) string { return nodeAtNoon("a1", 4) + podOrBare("own-0", kind, "a1", 5, 4, "") }
	// The drain moves own-0 to b1 first, and then urgent-0, which needs all of that node.
	twice := nodeAtNoon("a1", 8) + nodeDoc("b1") + podDoc("urgent-0", "StatefulSet", "a1", 100, 4, "") + podDoc("own-0", "Job", "a1", 5, 4, "")
	job := workloadDoc("Job", "own", "backoffLimit: 1,", "{metadata: {labels: {app: own}}, "+podSpec(5, 4, "")+"}")
	roomLater := emptyNodes + nodeDoc("c1") + podDoc("urgent-0", "StatefulSet", "a1", 100, 4, "") +
		dueAt("12:10:00", podOrBare("old-0", "", "c1", 1000, 4, "")) + createdAt("12:00:00", podDoc("own-0", "Deployment", "", 5, 4, ""))
	for name, c := range map[string]struct{ cluster, flags, want string }{
		"its replacement": {
			twice + job, " --what-if 'node a1=drain'", "its replacement is evicted from node b1 for default/urgent-0; the Job fails: it exceeds its backoffLimit",
		},
		"it starts, is evicted and runs again": {roomLater, " --what-if 'node a1=drain'", ""},
		"a victim":                             {onA1("") + urgent, "", "it is evicted from node a1 for default/urgent-0; nothing replaces it"},
		"a drain":                              {onA1(""), " --what-if 'node a1=drain'", "it is deleted (drain); nothing replaces it"},
		"a failed node":                        {onA1("StatefulSet"), " --what-if 'node a1=fail'", "it is deleted (node failure); its controller waits for pod default/own-0 to terminate"},
		"it is leaving":                        {nodeAtNoon("a1", 4) + dueAt("12:10:00", podOrBare("own-0", "", "a1", 5, 4, "")), "", "it is being deleted"},
		"it moves":                             {onA1("Deployment") + nodeDoc("b1"), " --what-if 'node a1=drain'", ""},
	} {
		played, _, _ := ask[explanation.Simulation](t, c.cluster, "simulate"+c.flags)
		if p := played.Pods[len(played.Pods)-1]; p.Name != "own-0" || p.Cause != c.want {
			t.Errorf("%s: %s has the cause %q, want %q", name, p.Name, p.Cause, c.want)
		}
	}
	// The victims are listed, and a pod without an owner is no workload that lacks pods.
	runSilentCases(t, []commandCase{{"an ordinary victim", onA1("") + urgent, "", "simulate", ExitYes, "lack pods"}})
}
