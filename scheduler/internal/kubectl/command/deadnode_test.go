package command

import (
	"strings"
	"testing"
)

const (
	toleratesAll = "tolerations: [{operator: Exists}],"
	cannotStart  = "cannot start on node c1, which is unreachable"
)

// troubledNode returns the node c1 with the status of its condition Ready, and the control plane's taints of these names.
func troubledNode(ready string, taints ...string) string {
	var list []string
	for _, name := range taints {
		list = append(list, "{key: node.kubernetes.io/"+name+", effect: NoSchedule}")
	}
	return strings.Replace(nodeDoc("c1"), "status: {",
		"spec: {taints: ["+strings.Join(list, ", ")+`]}, status: {conditions: [{type: Ready, status: "`+ready+`"}], `, 1)
}

var (
	deadNode    = troubledNode("Unknown", "unreachable", "out-of-service")
	unreadyNode = troubledNode("False", "not-ready")
	// busyNodes leave 2 cpus each, so a pod that tolerates c1 prefers that node.
	busyNodes = nodesAtNoon + podDoc("db-0", "StatefulSet", "a1", 200, 2, "") + podDoc("api-1", "Deployment", "b1", 200, 2, "")
)

func agent(cpu int) string {
	return workloadDoc("DaemonSet", "agent", "", templateOf("agent", cpu, toleratesAll))
}

func agentOn(node, status string) string {
	return withStatus(podDoc("agent-"+node, "DaemonSet", node, 100, 1, toleratesAll), status)
}

func TestNoPodStartsOnAnUnreachableNode(t *testing.T) {
	dead, pending := busyNodes+deadNode, podDoc("web-1", "Deployment", "", 100, 1, toleratesAll)
	large, occupant := podDoc("web-1", "Deployment", "", 100, 4, toleratesAll), podDoc("batch-1", "Job", "c1", 1, 4, toleratesAll)
	gang := gangOfTwo + podDoc("launcher", "Job", "", 100, 2, inTrain) + podDoc("worker", "Job", "", 100, 3, inTrain+toleratesAll)
	web := func(cpu int) string {
		return workloadDoc("Deployment", "web", "", templateOf("web", cpu, toleratesAll))
	}
	surging := dead + podDoc("web-1", "Deployment", "a1", 100, 1, toleratesAll) + web(1)
	runCases(t, []commandCase{
		{"text", dead + pending, "", "explain web-1", 1, "but it does not start.*" + cannotStart},
		{"HTML", dead + pending, "", "explain web-1 -o html", 1, cannotStart},
		{"JSON", dead + pending, "", "explain web-1 -o jsonpath={.cause}", 1, cannotStart},
		{"queue", dead + pending, "", "explain --all-pending", 1, cannotStart},
		{"simulate", dead + pending, "", "simulate", 1, "0 pods started.*" + cannotStart},
		{"a node that is made to fail", busyNodes + nodeDoc("c1") + pending, "", "simulate --what-if node/c1=fail", 1, cannotStart},
		{"after a preemption", dead + occupant + large, "", "explain web-1", 1, "clears node c1.*" + cannotStart},
		{"victims that never go", busyNodes + troubledNode("Unknown", "unreachable") + occupant + large, "", "simulate", 1, cannotStart},
		{"the lowest priority", dead + occupant + large, "", "explain web-1 --what-if priority=0 --min-priority", 1, "lowest priority.*" + cannotStart},
		{"a gang", dead + gang, "", "explain podgroup/train", 1, "for member worker, it " + cannotStart},
		{"its member", dead + gang, "", "explain worker", 1, cannotStart},
		{"its other member", dead + gang, "", "explain launcher", 0, "It fits as it is"},
		{"a simulated gang", dead + gang, "", "simulate", 1, cannotStart},
		{"a new DaemonSet", dead, agent(1), "simulate", 1, "2 pods started.*" + cannotStart},
		{"a rollout", surging, web(2), "simulate", 1, cannotStart},
	})
	runSilentCases(t, []commandCase{
		{"no strategy helps", surging, web(2), "simulate", 1, "Recreate"},
		{"no grace period ends there", dead + occupant + large, "", "explain web-1", 1, "stays busy"},
	})
}

// The new template is so large that it evicts the batch pod from a1, if the rollout gets there.
func TestDaemonSetRolloutStopsAtAnUnreachableNode(t *testing.T) {
	rest := nodeDoc("a1") + podDoc("batch-1", "Deployment", "a1", 1, 3, "") + agent(1) + agentOn("a1", podReady) +
		agentOn("c1", `phase: Running, conditions: [{type: Ready, status: "False"}]`)
	runCases(t, []commandCase{
		{"unreachable", deadNode + rest, agent(2), "simulate", 1, "0 pods started, 0 evicted.*" + cannotStart},
		{"unready", unreadyNode + rest, agent(2), "simulate", 0, "2 pods started, 1 evicted"},
	})
}

func TestCapacityLeavesOutUnreachableNodes(t *testing.T) {
	const count = "capacity -o jsonpath={.free},{.withPreemption},{.nodes[*].node};{.cause}"
	pod := doc("v1 Pod", "web", podSpec(100, 1, toleratesAll))
	others := nodeDoc("a1") + podDoc("batch-1", "Job", "a1", 2, 2, "") + podDoc("batch-2", "Job", "c1", 1, 2, toleratesAll)
	runCases(t, []commandCase{
		{"unreachable", deadNode + others, pod, count, 0, `^2,2,a1;.*1 node\(s\) were unreachable`},
		{"only that node", deadNode, pod, count, 1, "^0,0,;.*unreachable"},
		{"unready", unreadyNode + others, pod, count, 0, "^4,4,c1 a1;"},
	})
}

// A rollout has put its first new pod on c1, where it has not started. The next one would evict the batch pod.
func TestPodThatIsAlreadyStuckIsOnlyAWarning(t *testing.T) {
	generation := func(pod, n string) string {
		return strings.Replace(pod, "labels: {", `labels: {pod-template-generation: "`+n+`", `, 1)
	}
	stuck := generation(agentOn("c1", "phase: Pending"), "2")
	base := nodesAtNoon + deadNode + stuck + podDoc("batch-1", "Deployment", "a1", 1, 3, "") + podDoc("api-1", "Deployment", "b1", 200, 0, "") +
		marked(agent(2), `annotations: {deprecated.daemonset.template.generation: "2"}`) + generation(agentOn("b1", podReady), "2")
	stalled, finished := base+generation(agentOn("a1", podReady), "1"), base+generation(agentOn("a1", podReady), "2")
	const warning = "cannot start, because their node is unreachable: default/agent-c1 on c1"
	runCases(t, []commandCase{
		{"simulate", finished, "", "simulate --fail-on-outage", 0, warning},
		{"queue", finished, "", "explain --all-pending", 0, warning},
		{"its workload", finished, "", "explain ds/agent", 0, warning},
		{"its unchanged manifest", finished, agent(2), "simulate", 0, warning},
		{"the pod itself", finished, "", "explain agent-c1", 2, "cannot start there, because that node is unreachable"},

		{"the rollout stays stalled", stalled, "", "simulate --fail-on-outage", 0, "0 evicted.*" + warning},
		{"a drain", stalled, "", "simulate --what-if node/b1=drain", 0, "1 moved.*" + warning},
		{"another manifest", stalled, doc("v1 Pod", "new", podSpec(1, 0, "")), "simulate", 0, warning},
		{"can-evict", stalled, "", "can-evict batch-1 -o jsonpath={.preemptors}", 0, `^\[\]`},
		{"a question about that rollout", stalled, "", "explain ds/agent", 1, "waits for pod default/agent-c1.*" + warning},
	})
}

func TestPodsStartBesideAnUnreachableNodeAndOnAnUnreadyOne(t *testing.T) {
	const alarm = "cannot start|does not start|unreachable"
	tolerant, plain := podDoc("web-1", "Deployment", "", 100, 1, toleratesAll), podDoc("web-1", "Deployment", "", 100, 1, "")
	crowded := nodesAtNoon + deadNode + podDoc("batch-1", "Job", "c1", 200, 3, toleratesAll)
	runSilentCases(t, []commandCase{
		{"an unready node", busyNodes + unreadyNode + tolerant, "", "explain web-1", 0, alarm},
		{"a DaemonSet on it", busyNodes + unreadyNode, agent(1), "simulate", 0, alarm},
		{"a pod that is starting on it", busyNodes + unreadyNode + agentOn("c1", "phase: Pending"), "", "simulate", 0, alarm},
		{"no toleration", busyNodes + deadNode + plain, "", "simulate", 0, alarm},
		{"other nodes score higher", crowded + tolerant, "", "explain web-1", 0, alarm},
		{"a drain", busyNodes + deadNode + agentOn("c1", podReady), "", "simulate --fail-on-outage" + drainA1, 0, alarm},
	})
}
