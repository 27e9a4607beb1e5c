package command

import (
	"regexp"
	"testing"
)

func TestShortfallsHaveFigures(t *testing.T) {
	// Of their 4 cpu, a1 has 1 free and 1 in a pod of low priority, and b1 has none free.
	cluster := emptyNodes + podDoc("db-0", "Job", "a1", 500, 2, "") + podDoc("batch-1", "Job", "a1", 1, 1, "") +
		podDoc("db-1", "Job", "b1", 500, 4, "")
	pod := func(cpu int, more string) string { return doc("v1 Pod", "p", podSpec(100, cpu, more)) }
	cpu := func(name, n string) string { return "{name: " + name + ", resources: {requests: {cpu: " + n + "}}}, " }
	sidecar := cpu("proxy, restartPolicy: Always", "2")
	nominated := withStatus(doc("v1 Pod", "first", podSpec(100, 1, "")), "nominatedNodeName: a1")
	const gpu = "spec: {containers: [{name: a, resources: {limits: {example.com/gpu: 1}}}]}"
	const three = "the pod requests 3 cpu, but the nodes that lack it have at most 1 free, " +
		"or 2 without their pods of lower priority\n"
	cases := []commandCase{
		{"explain", cluster, pod(3, ""), "explain", 1, three},
		{"simulate", cluster, pod(3, ""), "simulate", 1, three},
		{"capacity", cluster, pod(3, ""), "capacity", 1, three},
		{"a kubelet", cluster, pod(3, "nodeName: a1"), "explain", 1, three},
		{"larger than a node", emptyNodes, pod(5, ""), "explain", 1, "4 free, and the largest has only 4 allocatable"},
		{"only nodes that it may use", cluster, pod(3, "nodeSelector: {kubernetes.io/hostname: b1}"), "explain", 1,
			"at most 0 free"},
		{"a nominated pod", cluster + nominated, pod(3, ""), "explain", 1, "at most 0 free, or 1 without"},
		{"no node has it", cluster, doc("v1 Pod", "p", gpu), "explain", 1, "1 example.com/gpu, which no node has"},
		{"an init container", cluster, pod(1, "initContainers: ["+cpu("load", "3")+"]"), "explain", 1,
			"3 cpu (init container load: 3), but"},
		{"a small init container", cluster, pod(3, "initContainers: ["+cpu("load", "1")+"]"), "explain", 1, three},
		{"a sidecar", cluster, pod(1, "initContainers: ["+sidecar+"]"), "explain", 1,
			"3 cpu (sidecar proxy: 2, container a: 1), but"},
		{"a sidecar before an init container", cluster, pod(1, "initContainers: ["+sidecar+cpu("load", "3")+"]"),
			"explain", 1, "5 cpu (init container load: 3, sidecar proxy: 2), but"},
		{"a sidecar after it", cluster, pod(1, "initContainers: ["+cpu("load", "4")+sidecar+"]"), "explain", 1,
			"4 cpu (init container load: 4), but"},
		{"overhead", cluster + pod(2, "overhead: {cpu: 500m}"), "", "explain p", 1,
			"2500m cpu (container a: 2, overhead: 500m), but"},
		{"the pod's own request", cluster, pod(1, "resources: {requests: {cpu: 3}}"), "explain", 1,
			"3 cpu (set by spec.resources), but"},
	}
	for i := range cases {
		cases[i].want = regexp.QuoteMeta(cases[i].want)
	}
	runCases(t, cases)
}
