package command

import (
	"fmt"
	"strings"
	"testing"
)

// startedOn returns a ready pod of priority 1 that has run since that day of January.
func startedOn(day int, name, node string, cpu int) string {
	status := fmt.Sprintf(`status: {startTime: "2026-01-%02dT00:00:00Z", conditions`, day)
	return strings.Replace(readyDoc(podDoc(name, "Deployment", node, 1, cpu, "")), "status: {conditions", status, 1)
}

// web may lose one of its two pods, and p evicts the one on a1. Then q evicts the other if it still sees that
// allowance, and otherwise the older pod of old.
func TestOnlyASchedulerThatTrustsThePDBStatusRaces(t *testing.T) {
	cluster := emptyNodes + pdbDoc("web", "maxUnavailable: 1", 1) + podDoc("p", "Job", "", 100, 4, "") +
		startedOn(3, "web-1", "a1", 4) + startedOn(2, "web-2", "b1", 2) + startedOn(1, "old-1", "b1", 2)
	const member = "schedulingGroup: {podGroupName: g}"
	group := doc("scheduling.k8s.io/v1beta1 PodGroup", "g", "spec: {priority: 50, schedulingPolicy: {gang: {minCount: 1}}}")
	job := doc("batch/v1 Job", "q", "spec: {parallelism: 2, template: {"+podSpec(50, 1, member)+"}}")
	burst := cluster + podDoc("q", "Job", "", 50, 2, "")
	const kept, broken = `0 PDBs broken.*Deployment/old +0 +1 `, `1 PDB broken.*Deployment/web +0 +2 .*a race`
	with := func(args string) string { return "simulate" + withPluginArgs(t, args) + " -o wide" }
	runCases(t, []commandCase{
		{"the plugin", burst, "", with(""), 0, kept},
		{"a sample", burst, "", with("nodes: Sample"), 0, kept},
		{"kube-scheduler", burst, "", "simulate -o wide", 0, broken},
		{"shadow mode", burst, "", with("shadow: true, budgets: Respected"), 0, broken},
		{"a pending pod group", cluster + group + podDoc("q", "Job", "", 50, 2, member), "", with(""), 0, kept},
		{"a new pod group", cluster + group, job, with(""), 0, kept},
		{"a running pod group", burst + group + nodeDoc("c1") + podDoc("train", "Job", "c1", 50, 4, member), "", with(""), 0, kept},
	})
	runSilentCases(t, []commandCase{{"no warning for the plugin", burst, "", with(""), 0, "a race"}})
}

// kube-scheduler charges the PDB for db-1, which it then reprieves, and so counts a violation for db-2. An exact
// count finds none. The plugin counts exactly, in a simulation too.
func TestSimulationOfThePluginCountsViolationsExactly(t *testing.T) {
	cluster := emptyNodes + pdbDoc("db", "maxUnavailable: 1", 1) + podDoc("p", "Job", "", 100, 3, "") +
		startedOn(2, "db-1", "a1", 1) + startedOn(3, "db-2", "a1", 3) + startedOn(1, "old-1", "b1", 4)
	runCases(t, []commandCase{
		{"shadow mode", cluster, "", "simulate" + withPluginArgs(t, "shadow: true"), 0, "^pod/old-1\nW"},
		{"by default", cluster, "", "simulate" + withPluginArgs(t, ""), 0, "^pod/db-2\nW"},
		{"a saved configuration", cluster, "", "simulate" + withPluginArgs(t, "budgets: AsUpstream, victims: Reprieve"), 0, "^pod/db-2\nW"},
	})
}
