package command

import (
	"strings"
	"testing"
)

func TestFailOnOutage(t *testing.T) {
	const strict = "simulate --fail-on-outage"
	high := doc("scheduling.k8s.io/v1 PriorityClass", "high", "value: 1000")
	urgent := deploymentOf("web", 1, 4, "priorityClassName: high") + high
	batch := podDoc("batch-1", "Deployment", "a1", 0, 3, "")
	full, roomy := nodeDoc("a1")+batch, emptyNodes+batch+podDoc("db-0", "StatefulSet", "b1", 2000, 1, "")
	two := emptyNodes + batch + podDoc("batch-2", "Deployment", "b1", 0, 3, "") + deploymentOf("batch", 2, 3, "")
	recreated := strings.Replace(deploymentOf("batch", 2, 9, ""), "replicas", "strategy: {type: Recreate}, replicas", 1)
	forEver := "tolerations: [{operator: Exists}]"
	agents := emptyNodes + podDoc("agent-1", "DaemonSet", "a1", 0, 1, forEver) +
		podDoc("agent-2", "DaemonSet", "b1", 0, 1, forEver)
	gated := doc("v1 Pod", "gated", podSpec(0, 1, "schedulingGates: [{name: g}]"))
	outage := func(workload, counts string) string {
		return "Outage: the running pods of " + workload + " fall from " + counts
	}
	gone := outage("Deployment default/batch", "1 to 0, and it wants 1")
	runCases(t, []commandCase{
		{"the default stays", full, urgent, "simulate", 0, "^1 pod started, 1 evicted"},
		{"evicted for good", full, urgent, strict, 1, gone},
		{"with names only", full, urgent, strict + " -o name", 1, "^pod/batch-1\n.*" + gone},
		{"for programs", full, urgent, "simulate -o jsonpath={.degraded}", 0,
			`^\[{"before":1,"kind":"Deployment","name":"batch","namespace":"default","running":0,"wanted":1}]`},
		{"one of two", two, urgent, strict, 1, outage("Deployment default/batch", "2 to 1, and it wants 2")},
		{"with --replicas", full + gated, urgent, strict + " --replicas 1", 1, gone},
		{"a bare pod", nodeDoc("a1") + doc("v1 Pod", "p", podSpec(0, 3, "nodeName: a1")), urgent, strict, 1,
			outage("Pod default/p", "1 to 0")},
		{"its own rollout", two, recreated, strict, 1, outage("Deployment default/batch", "2 to 0")},
		{"a failed node that it tolerates", emptyNodes + podDoc("batch-1", "Deployment", "a1", 0, 1, forEver), "",
			strict + " --what-if node/a1=fail", 1, gone},
		{"a drain without capacity", two, "", strict + " --what-if node/a1=drain", 1, "from 2 to 1"},
		{"a removed node's pods are left out", two, "", strict + " --what-if node/a1=remove", 0, "were left out"},
	})
	runSilentCases(t, []commandCase{
		{"nothing happens", two, "", strict, 0, "Outage"},
		{"the victim moves", roomy, urgent, strict, 0, "Outage"},
		{"a scale-down", two, deploymentOf("batch", 1, 3, ""), strict, 0, "Outage"},
		{"to zero", two, deploymentOf("batch", 0, 3, ""), strict, 0, "Outage"},
		{"a rollout", two, deploymentOf("batch", 2, 1, ""), strict, 0, "Outage"},
		{"a stalled rollout keeps the old pods", two, deploymentOf("batch", 2, 9, ""), strict, 1, "Outage"},
		{"it lacked pods before", full + deploymentOf("batch", 2, 3, ""), deploymentOf("web", 1, 1, ""),
			strict, 0, "Outage"},
		{"a hook finishes", full, hookJob("m", "helm.sh/hook: pre-install", 1), strict, 0, "Outage"},
		{"a drain", roomy, "", strict + " --what-if node/a1=drain", 0, "Outage"},
		{"the agent of a failed node", agents, "", strict + " --what-if node/a1=fail", 0, "Outage"},
		{"a DaemonSet leaves a node", agents, workloadDoc("DaemonSet", "agent", "",
			classlessTemplate("agent", 1, "nodeSelector: {kubernetes.io/hostname: a1}")), strict, 0, "Outage"},
	})
}
