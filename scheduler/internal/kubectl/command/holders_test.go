package command

import (
	"strings"
	"testing"
)

func TestAssumptionsAreNamed(t *testing.T) {
	const jobs = "assumes that Jobs start together and never finish"
	job := func(name string, cpu int) string { return workloadDoc("Job", name, "", templateOf(name, cpu, "")) }
	busy := func(kind string) string { return nodeDoc("a1") + podDoc("x-a", kind, "a1", 100, 3, "") }
	pending, quota := podDoc("p", "Deployment", "", 100, 3, ""), doc("v1 ResourceQuota", "q", "spec: {hard: {cpu: 4}}")
	task := func(kind string) string {
		return emptyNodes + podDoc("build-a", kind, "a1", 1, 3, "") + podDoc("db-0", "StatefulSet", "b1", 900, 1, "") +
			podDoc("p", "Deployment", "", 100, 4, "")
	}
	const unknown = "kind TaskRun is not modelled: it is assumed to replace"
	runCases(t, []commandCase{
		{"two Jobs", nodeDoc("a1"), job("a", 3) + job("b", 3), "simulate", 1, jobs},
		{"a running Job", busy("Job") + pending, "", "explain p", 1, jobs},
		{"in a list", busy("Job") + pending, "", "explain --all-pending", 1, jobs},
		{"a Job's quota", busy("Job") + nodeDoc("b1") + quota, job("a", 3), "simulate", 1, jobs},
		{"an unknown controller", task("TaskRun"), "", "explain p", 0, "build-a to b1.*" + unknown},
		{"in a simulation", task("TaskRun"), "", "simulate", 0, unknown},
	})
	runSilentCases(t, []commandCase{
		{"once", nodeDoc("a1"), job("a", 3) + job("b", 3) + job("c", 3), "explain -o wide", 1, jobs + ".*" + jobs},
		{"no Job", busy("Deployment") + pending, "", "explain p", 1, jobs},
		{"too large anyway", busy("Job"), job("a", 5), "simulate", 1, jobs},
		{"a known controller", task("Deployment"), "", "explain p", 0, "not modelled"},
	})
}

func TestHoldersAreNamed(t *testing.T) {
	apart := func(app string) string {
		return strings.Replace(apartFrom(app, ""), "kubernetes.io/hostname", "topology.kubernetes.io/zone", 1)
	}
	zone := nodeDoc("a1") + nodeDoc("a2") + podDoc("big-a", "Deployment", "a2", 900, 3, "")
	blocker, filler := podDoc("web-a", "Deployment", "a2", 1, 1, ""), podDoc("low-a", "Deployment", "a1", 1, 4, "")
	shy := podDoc("p", "Deployment", "", 100, 2, apart("web"))
	const rule = "web-a on node a2 blocks all of topology.kubernetes.io/zone=a, and preemption evicts pods only from"

	const request = "devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}"
	claims := func(name string) string { return "resourceClaims: [{name: c, resourceClaimName: " + name + "}]" }
	devices := nodeDoc("a1") + doc("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {}") +
		doc("resource.k8s.io/v1 ResourceSlice", "a1",
			"spec: {driver: gpu, nodeName: a1, pool: {name: a1, resourceSliceCount: 1}, devices: [{name: d}]}") +
		doc("resource.k8s.io/v1 ResourceClaim", "taken", "spec: {"+request+"}, "+
			"status: {allocation: {devices: {results: [{request: r, driver: gpu, pool: a1, device: d}]}}}") +
		doc("resource.k8s.io/v1 ResourceClaim", "wanted", "spec: {"+request+"}") +
		podDoc("notebook-a", "Deployment", "a1", 1, 1, claims("taken"))
	const held = "held by default/notebook-a, and preemption never evicts a pod for a claimed device"
	runCases(t, []commandCase{
		{"a zone", zone + blocker + shy, "", "explain p", 1, rule},
		{"behind a victim", zone + blocker + filler + shy, "", "explain p", 1, rule},
		{"in a simulation", zone + blocker + filler + shy, "", "simulate", 1, rule},
		{"the blocker's own term", zone + podDoc("web-a", "Deployment", "a2", 1, 1, apart("p")) +
			podDoc("p", "Deployment", "", 100, 2, ""), "", "explain --all-pending", 1, rule},
		{"a device", devices + podDoc("p", "Job", "", 100, 1, claims("wanted")), "", "explain p", 1, held},
		{"on a full node", devices + podDoc("p", "Job", "", 100, 4, claims("wanted")), "", "simulate", 1, held},
	})
	runSilentCases(t, []commandCase{
		{"on the same node", nodeDoc("a1") + podDoc("web-a", "Deployment", "a1", 900, 1, "") + shy, "", "explain p", 1,
			"blocks all"},
		{"not for the device", devices + podDoc("p", "Job", "", 1, 4, ""), "", "explain p", 1, "held by"},
	})
}
