package command

import (
	"strings"
	"testing"
)

func TestKubeletUnderPressureIsAWarning(t *testing.T) {
	under := func(pressure string) string { return busyNodes + troubledNode("True", pressure+"-pressure") }
	disk, pending := under("disk"), podDoc("web-1", "Deployment", "", 100, 1, toleratesAll)
	gang := gangOfTwo + trainPod("launcher", "", 100, toleratesAll) + podDoc("worker", "Job", "", 100, 1, inTrain)
	pinned := func(resources string) string {
		return doc("v1 Pod", "pinned", "spec: {nodeName: c1, containers: [{name: a, resources: {"+resources+"}}]}")
	}
	const warning = "node c1 is under disk pressure, so its kubelet rejects"
	runCases(t, []commandCase{
		{"one pod", disk + pending, "", "explain web-1", 0, warning},
		{"HTML", disk + pending, "", "explain web-1 -o html", 0, warning},
		{"queue", disk + pending, "", "explain --all-pending", 0, warning},
		{"a gang", disk + gang, "", "explain podgroup/train", 0, warning},
		{"its member", disk + gang, "", "explain launcher", 0, warning},
		{"capacity", disk, pending, "capacity", 0, warning},
		{"a DaemonSet", disk, agent(1), "simulate", 0, "3 pods started.*" + warning},
		{"too many processes", under("pid"), agent(1), "simulate", 0, "under PID pressure"},
		{"no requests and no toleration", under("memory"), pinned(""), "explain", 0, "under memory pressure"},
	})
	critical := strings.Replace(agent(1), "priority: 100", "priorityClassName: system-node-critical", 1)
	runSilentCases(t, []commandCase{
		{"a critical daemon", disk, critical, "simulate", 0, "pressure"},
		{"a daemon that runs there already", disk + agentOn("c1", podReady), "", "simulate" + drainA1, 0, "pressure"},
		{"no toleration", disk + podDoc("web-1", "Deployment", "", 100, 1, ""), "", "simulate", 0, "pressure"},
		{"other nodes score higher", disk + podDoc("batch-1", "Job", "c1", 200, 3, "") + pending, "", "explain web-1", 0, "under disk pressure"},
		{"a daemon tolerates memory pressure", under("memory"), agent(0), "simulate", 0, "pressure"},
		{"requests protect from memory pressure", under("memory"), pinned("requests: {cpu: 1}"), "simulate", 0, "pressure"},
	})
}

func TestPressureOnTheNodeOfABoundPod(t *testing.T) {
	disk, bound := busyNodes+troubledNode("True", "disk-pressure"), agentOn("c1", "phase: Pending")
	const warning = "under disk pressure"
	runCases(t, []commandCase{
		{"its workload", disk + bound, "", "explain ds/agent", 0, warning},
		{"queue", disk + bound, "", "explain --all-pending", 0, warning},
		{"simulate", disk + bound, "", "simulate", 0, warning},
		{"the pod itself", disk + bound, "", "explain agent-c1", 2, warning},
	})
	runSilentCases(t, []commandCase{
		{"it was admitted before", disk + agentOn("c1", `phase: Pending, startTime: "2026-01-01T11:59:00Z"`), "", "simulate", 0, warning},
		{"it is deleted", disk + marked(withStatus(podDoc("web-1", "Deployment", "c1", 100, 1, ""), "phase: Pending"), inTwenty), "", "simulate", 0, warning},
		{"another node", disk + agentOn("a1", "phase: Pending"), "", "simulate", 0, warning},
		{"another workload", disk + bound, "", "explain sts/db", 0, warning},
	})
}
