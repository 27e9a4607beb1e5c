package command

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// web has the first three of seven equally good nodes, and old has the others.
func webAndOld() (cluster string) {
	for i, workload := range []string{"web", "web", "web", "old", "old", "old", "old"} {
		cluster += filledBy(workload, "Deployment", fmt.Sprint("a", i))
	}
	return cluster
}

func TestSimulationRemembersVictimsIfThePluginDoes(t *testing.T) {
	burst := webAndOld() + podDoc("p", "Job", "", 100, 4, "") + podDoc("q", "Job", "", 100, 4, "") + podDoc("r", "Job", "", 100, 4, "")
	const spread, down = `Deployment/web +0 +1 `, `Deployment/web +0 +3 `
	with := func(args string) string { return "simulate" + withPluginArgs(t, args) + " -o wide" }
	runCases(t, []commandCase{
		{"the plugin", burst, "", with(""), 0, spread},
		{"no UIDs", regexp.MustCompile(`uid: [\w-]+, `).ReplaceAllString(burst, ""), "", with(""), 0, spread},
		{"a sample", burst, "", with("nodes: Sample"), 0, spread},
		{"shadow mode", burst, "", with("shadow: true"), 0, down},
		{"kube-scheduler", burst, "", "simulate", 0, down},
	})
}

// One preemptor comes at once. The other is the replacement of a pod that tolerates its node's failure for a while.
func TestSimulationForgetsAVictimAfterAnHour(t *testing.T) {
	for minutes, want := range map[int]string{59: `Deployment/web +0 +1 `, 61: `Deployment/web +0 +2 `} {
		toleration := fmt.Sprintf("tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: %d}]", 60*minutes)
		cluster := webAndOld() + podDoc("p", "Job", "", 100, 4, "") + nodeDoc("b1") + podDoc("api-1", "Deployment", "b1", 100, 4, toleration)
		question := `simulate --what-if "node b1=fail"` + withPluginArgs(t, "") + " -o wide"
		runCases(t, []commandCase{{fmt.Sprint(minutes, " minutes"), cluster, "", question, 0, want}})
	}
}

// Two small preemptors wait for the same victim, so web has lost one pod of four and can lose another.
func TestSimulationCountsASharedVictimOnce(t *testing.T) {
	cluster := strings.Replace(webAndOld(), filledBy("old", "Deployment", "a3"), filledBy("web", "Deployment", "a3"), 1) +
		podDoc("p", "Job", "", 100, 2, "") + podDoc("q", "Job", "", 100, 2, "") + podDoc("r", "Job", "", 50, 4, "")
	runCases(t, []commandCase{{"", cluster, "", "simulate" + withPluginArgs(t, "") + " -o wide", 0, `Deployment/web +0 +2 `}})
}

// The kubelet evicts a pod of web for a critical pod. The plugin does not know that, and takes a second.
func TestSimulationDoesNotRememberAKubeletsVictim(t *testing.T) {
	critical := doc("v1 Pod", "agent", podSpec(2_000_000_000, 4, "nodeName: a0, priorityClassName: system-cluster-critical"))
	question := "simulate" + withPluginArgs(t, "") + " -o wide"
	runCases(t, []commandCase{{"", webAndOld() + podDoc("p", "Job", "", 100, 4, ""), critical, question, 0, `Deployment/web +0 +2 `}})
}
