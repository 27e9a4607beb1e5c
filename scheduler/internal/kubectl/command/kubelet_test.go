package command

import (
	"strings"
	"testing"
)

func TestCriticalPodWithNodeName(t *testing.T) {
	critical := func(docs string) string {
		return strings.Replace(docs, "priority: 100", "priorityClassName: system-node-critical", 1)
	}
	agent := func(kind string, cpu int) string {
		return critical(workloadDoc(kind, "agent", "", templateOf("agent", cpu, "nodeName: a1")))
	}
	guaranteed := strings.Replace(podDoc("db-0", "StatefulSet", "a1", 1, 2, ""), "requests: {cpu: 2}",
		"requests: {cpu: 2, memory: 1Gi}, limits: {cpu: 2, memory: 1Gi}", 1)
	// The scheduler would evict db-0, for its lower priority.
	cluster := emptyNodes + guaranteed + podDoc("web-a", "Deployment", "a1", 900, 2, "") +
		pdbDoc("none", "minAvailable: 1", 0)
	port := func(docs string) string {
		return strings.Replace(docs, "{name: a, ", "{name: a, ports: [{containerPort: 80, hostPort: 80}], ", 1)
	}
	runCases(t, []commandCase{
		{"one cycle", cluster, critical(doc("v1 Pod", "p", podSpec(100, 2, "nodeName: a1"))), "explain -o name", 0,
			"^pod/web-a\nW.*the kubelet evicts"},
		{"a Deployment", cluster, agent("Deployment", 2), "simulate -o name", 0, "^pod/web-a\nW.*the kubelet evicts"},
		{"a DaemonSet", cluster, agent("DaemonSet", 4), "simulate", 0, "^1 pod started, 2 evicted, 2 moved"},
		{"whatever the policy", cluster + pdbDoc("web", "minAvailable: 1", 0), agent("Job", 4),
			"simulate --budgets respected", 0, "2 evicted"},
		{"too large", cluster, agent("Deployment", 5), "simulate", 1, "0 evicted.*kubelet of node a1 rejects it"},
		{"not for a port", emptyNodes + port(guaranteed), port(agent("Deployment", 1)), "explain", 1,
			"rejects it.*ports"},
	})
}
