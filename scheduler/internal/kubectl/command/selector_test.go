package command

import (
	"regexp"
	"testing"
)

func TestSelectorsAreNamed(t *testing.T) {
	pod := func(more string) string { return doc("v1 Pod", "p", podSpec(100, 1, more)) }
	const zone = "{key: topology.kubernetes.io/zone, operator: In, values: [a, b]}"
	const disk, old = "{key: disk, operator: Exists}", "{key: generation, operator: Gt, values: ['4']}"
	const details = "explain -o jsonpath={.details.a1};{.details.b1};"
	selecting := pod("nodeSelector: {disk: nvme, topology.kubernetes.io/zone: a}")
	cases := []commandCase{
		{"by node", emptyNodes, selecting, details, 1,
			"node selector disk=nvme;node selector disk=nvme, topology.kubernetes.io/zone=a;"},
		{"in the table", emptyNodes, selecting, "explain", 1, "selector (node selector disk=nvme); no eviction helps"},
		{"simulate", emptyNodes, selecting, "simulate", 1, "ruled out by the node selector disk=nvme;"},
		{"capacity", emptyNodes, selecting, "capacity", 1, "ruled out by the node selector disk=nvme;"},
		{"a kubelet", emptyNodes, pod("nodeName: a1, nodeSelector: {disk: ''}"), "explain", 1, "node selector disk=\n"},
		{"an expression", emptyNodes, pod(requiring("{matchExpressions: [" + zone + ", " + disk + "]}")), details, 1,
			"node affinity disk Exists;node affinity disk Exists;"},
		{"two terms", emptyNodes,
			pod(requiring("{matchExpressions: [" + disk + "]}, {matchExpressions: [" + old + "]}")),
			details, 1, "node affinity disk Exists or generation Gt [4];"},
		{"a field", emptyNodes, pod(requiring("{matchFields: [{key: metadata.name, operator: NotIn, values: [a1]}]}")),
			details, 0, "node affinity metadata.name NotIn [a1];;"},
	}
	for i := range cases {
		cases[i].want = regexp.QuoteMeta(cases[i].want)
	}
	runCases(t, cases)
}
