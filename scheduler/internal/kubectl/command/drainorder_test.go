package command

import (
	"strings"
	"testing"
)

// The free nodes b1 and b2 have 4 cpus each. The model replaces the pods in the order of their workloads' names, so
// the pod of 4 cpus comes first. If the two small pods came first, each would take one of the free nodes.
func TestOrderOfADrain(t *testing.T) {
	pod := func(name, node string, cpu int) string { return podDoc(name, "Deployment", node, 100, cpu, "") }
	free := nodeDoc("b1") + nodeDoc("b2")
	nodes := nodeDoc("a1") + nodeDoc("a2") + free
	small := pod("web-1", "a1", 1) + pod("web-2", "a1", 1)
	cluster := nodes + small + pod("db-1", "a2", 4)
	largeNode := func(name string) string { return strings.Replace(nodeDoc(name), "cpu: 4", "cpu: 64", 1) }
	const (
		drainBoth = "simulate --what-if node/a1=drain --what-if node/a2=drain"
		race      = "a race: if the small pods of the drained or failed nodes are replaced first, Deployment default/db lacks 1 of its pods"
	)
	runCases(t, []commandCase{
		{"two drains", cluster, "", drainBoth, 0, "3 moved, 0 left pending.*" + race},
		{"the worst run counts", cluster, "", drainBoth + " --fail-on-outage", 1, "Outage: the running pods of Deployment default/db fall from 1 to 0.* if the small pods"},
		{"JSON has that run's outage", cluster, "", drainBoth + " --fail-on-outage -o jsonpath={.degraded[0].name}/{.degraded[0].onlyIf}", 1, "db/the small pods"},
		{"two failures", cluster, "", strings.ReplaceAll(drainBoth, "drain", "fail"), 0, race},
		{"a zone", cluster, "", "simulate --what-if 'nodes topology.kubernetes.io/zone=a=drain'", 0, race},
		{"a name in the middle", nodes + pod("api-1", "a1", 1) + pod("web-1", "a1", 1) + pod("db-1", "a2", 4), "", drainBoth, 0, race},
		{"the large pod is on a large node", nodeDoc("a1") + largeNode("a2") + free + small + pod("db-1", "a2", 4), "", drainBoth, 0, race},
	})
	together := largeNode("a1") + nodeDoc("a2") + free + small + pod("db-1", "a1", 4)
	runSilentCases(t, []commandCase{
		{"there is room in any order", cluster + nodeDoc("b3"), "", drainBoth, 0, "a race"},
		{"no run has an outage", cluster + nodeDoc("b3"), "", drainBoth + " --fail-on-outage", 0, "Outage"},
		{"one node", largeNode("a1") + free + small + pod("db-1", "a1", 4), "", "simulate" + drainA1, 0, "a race"},
		{"the second node is empty", together, "", drainBoth, 0, "a race"},
	})
}

func TestPodThatReturnsToTheDrainedNode(t *testing.T) {
	cluster := func(kind, fields string) string {
		return emptyNodes + podDoc("db-0", "StatefulSet", "b1", 200, 3, "") + podDoc("operator-0", kind, "a1", 100, 1, fields)
	}
	const (
		drain   = "simulate" + drainA1
		cordon  = "tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}],"
		returns = "default/operator tolerates the cordon, so its replacement runs on the drained node a1"
	)
	pinned := cluster("Deployment", "") + workloadDoc("Deployment", "operator", "", templateOf("operator", 1, "nodeName: a1"))
	runCases(t, []commandCase{
		{"it tolerates all taints", cluster("Deployment", toleratesAll), "", drain, 0, "1 moved.*Deployment " + returns},
		{"it tolerates the cordon", cluster("Deployment", cordon), "", drain, 0, returns},
		{"it keeps its name", cluster("StatefulSet", cordon), "", drain, 0, "StatefulSet " + returns},
		{"explain", cluster("Deployment", cordon), "", "explain deploy/operator" + drainA1, 0, returns},
		{"it names the node", pinned, "", drain, 0, "default/operator sets spec.nodeName, so its replacement runs on the drained node a1"},
	})
	runSilentCases(t, []commandCase{
		{"it tolerates nothing", cluster("Deployment", ""), "", drain, 0, "drained node"},
		{"it prefers another node", cluster("Deployment", cordon) + nodeDoc("c1") + podDoc("agent-1", "DaemonSet", "a1", 100, 2, ""), "", drain, 0, "drained node"},
		{"a DaemonSet's pod stays", cluster("DaemonSet", toleratesAll), "", drain, 0, "drained node"},
	})
}
