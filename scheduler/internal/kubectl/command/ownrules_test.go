package command

import (
	"fmt"
	"testing"
)

// Eight workers of one cpu fit on two nodes. Eight nodes run an atomic job, and two others a Job of one pod each.
func TestAGangGetsThePluginsVictims(t *testing.T) {
	group := func(name string, priority int, more string) string {
		return doc("scheduling.k8s.io/v1beta1 PodGroup", name, fmt.Sprintf("spec: {priority: %d, schedulingPolicy: {gang: {minCount: 8}}, %s}", priority, more))
	}
	cluster := group("pretrain", 1, "disruptionMode: {all: {}}") + group("train", 100, "")
	for i := range 8 {
		node := fmt.Sprint("a", i)
		cluster += nodeDoc(node) + podDoc("pretrain-"+node, "Job", node, 1, 4, "schedulingGroup: {podGroupName: pretrain}") +
			podDoc("train-"+node, "Job", "", 100, 1, "schedulingGroup: {podGroupName: train}")
	}
	cluster += nodeDoc("b1") + podDoc("one-1", "Job", "b1", 1, 4, "") + nodeDoc("b2") + podDoc("two-1", "Job", "b2", 1, 4, "")
	for _, question := range []string{"explain train-a0", "simulate"} {
		runCases(t, []commandCase{
			{"the plugin", cluster, "", question + withPluginArgs(t, ""), 0, "^(pod/(one|two)-1\n){2}[^p]"},
			{"shadow mode", cluster, "", question + withPluginArgs(t, "shadow: true"), 0, "pod/pretrain"},
			{"kube-scheduler", cluster, "", question + " -o name", 0, "pod/pretrain"},
		})
	}
}

func TestThePluginSparesAgentsAndStaticPods(t *testing.T) {
	rest := emptyNodes + nodeDoc("c1") + podDoc("web-1", "Deployment", "b1", 1, 4, "") + podDoc("web-2", "Deployment", "c1", 1, 4, "") +
		podDoc("p", "Job", "", 100, 4, "")
	for kind, stockCode := range map[string]int{"DaemonSet": 0, "Node": 1} { // evicting a static pod frees nothing
		cluster := rest + podDoc("agent-1", kind, "a1", 1, 4, "")
		runCases(t, []commandCase{
			{kind + " with the plugin", cluster, "", "explain p" + withPluginArgs(t, ""), 0, "^pod/web-"},
			{kind + " with kube-scheduler", cluster, "", "explain p -o name", stockCode, "^pod/agent-1\n"},
		})
	}
}
