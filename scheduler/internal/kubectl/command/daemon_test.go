package command

import (
	"strings"
	"testing"
)

func logsSet(strategy string, cpu int, more string) string {
	return workloadDoc("DaemonSet", "logs", "updateStrategy: {"+strategy+"},", templateOf("logs", cpu, more))
}

func logsOn(node, more string) string { return podDoc("logs-"+node, "DaemonSet", node, 100, 1, more) }

func TestDaemonIsNotReplacedOnATaintedNode(t *testing.T) {
	others := nodesAtNoon + troubledNode("True", "retired") + logsOn("a1", "") + logsOn("b1", "")
	set, tolerant := logsSet("", 1, ""), logsSet("", 1, toleratesAll)+logsOn("c1", toleratesAll)
	staying, leaving := others+logsOn("c1", ""), others+marked(logsOn("c1", ""), inTwenty)
	filling := func(node string) string {
		return doc("v1 Pod", "urgent", podSpec(1000, 4, toleratesAll+"nodeSelector: {kubernetes.io/hostname: "+node+"}"))
	}
	const strict = "simulate --fail-on-outage"
	const counts = strict + ` -o 'jsonpath={range .pods[*]}{.name}={.state} {end}'`
	runCases(t, []commandCase{
		{"it stays", staying + set, set, strict, 0, "DaemonSet default/logs is unchanged"},
		{"it terminates", leaving + set, "", counts, 0, "^logs-c1=lost"},
		{"it terminates without the DaemonSet", leaving, "", counts, 0, "^logs-c1=lost"},
		{"it terminates on a deselected node", nodesAtNoon + marked(logsOn("a1", "nodeSelector: {logs: wanted}"), inTwenty), "", counts, 0, "^logs-a1=lost"},
		{"it is preempted", staying + set, filling("c1"), counts, 0, "logs-c1=lost"},
		{"it is preempted without the DaemonSet", staying, filling("c1"), counts, 0, "logs-c1=lost"},
		{"one cycle", staying + set, filling("c1"), "explain", 0, "gone for good: default/logs-c1"},
		{"a rollout", staying + set, logsSet("", 2, ""), strict, 0, "^2 pods started"},
		{"a surge", staying + set, logsSet("rollingUpdate: {maxSurge: 1, maxUnavailable: 0}", 2, ""), strict, 0, "^2 pods started"},
		{"the toleration is dropped", others + tolerant, logsSet("", 1, "tolerations: []"), strict, 0, "^2 pods started.*on 2 nodes instead of 3"},

		{"the toleration is added", staying + set, logsSet("", 1, toleratesAll), strict, 0, "^3 pods started"},
		{"a tolerant one terminates", others + marked(logsOn("c1", toleratesAll), inTwenty), "", counts, 0, "^logs-c1=running"},
		{"a tolerant one is preempted", others + tolerant, filling("c1"), counts, 1, "logs-c1=pending"},
		{"it makes up for no other", staying + set, filling("a1"), strict, 1, "Outage.*from 3 to 2"},
	})
	runSilentCases(t, []commandCase{
		{"OnDelete keeps it", others + tolerant, logsSet("type: OnDelete", 1, "tolerations: []"), counts, 0, "logs-c1"},
		{"a stalled rollout keeps it", staying + set, logsSet("", 5, ""), counts, 1, "logs-c1"},
	})
}

// The DaemonSet wants a1 and b1. Its pod on the dead node counts as unavailable until it is gone.
func TestDaemonSetRolloutBesideADeadNode(t *testing.T) {
	rest := strings.ReplaceAll(nodesAtNoon, "labels: {", "labels: {logs: wanted, ") + logsSet("", 1, "") + logsOn("a1", "") + logsOn("b1", "")
	unready := withStatus(logsOn("c1", ""), `phase: Running, conditions: [{type: Ready, status: "False"}]`)
	dead := rest + troubledNode("Unknown", "unreachable") + unready
	rolling := func(limits string) string { return logsSet("rollingUpdate: {"+limits+"}", 2, "") }
	selective := logsSet("", 2, "nodeSelector: {logs: wanted}")
	const strict, stalls, ends = "simulate --fail-on-outage", "^0 pods started.*waits for pod default/logs-c1", "^2 pods started"
	runCases(t, []commandCase{
		{"one at a time", dead, rolling("maxUnavailable: 1"), strict, 1, stalls},
		{"half of two nodes is one", dead, rolling("maxUnavailable: 50%"), strict, 1, stalls},
		{"it is deselected", dead, selective, strict, 1, stalls},
		{"two at a time", dead, rolling("maxUnavailable: 51%"), strict, 0, ends},
		{"a surge", dead, rolling("maxSurge: 1, maxUnavailable: 0"), strict, 0, ends},
		{"it is out of service", rest + deadNode + unready, rolling("maxUnavailable: 1"), strict, 0, ends},
		{"a healthy node is deselected", rest + nodeDoc("c1") + logsOn("c1", ""), selective, strict, 0, ends},
	})
}
