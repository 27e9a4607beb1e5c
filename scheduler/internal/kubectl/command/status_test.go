package command

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.com/preemption/scheduler/internal/statustext"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// unschedulable returns the conditions of a pod for which the plugin has written a message.
func unschedulable(message string) string {
	return fmt.Sprintf(`conditions: [{type: PodScheduled, status: "False", message: %q}]`, "0/2 nodes are available. "+statustext.Prefix+message)
}

func TestEveryWaitInAPodsStatusIsQuoted(t *testing.T) {
	full := nodesAtNoon + podDoc("db-1", "Deployment", "a1", 100, 4, "") + podDoc("batch-1", "Deployment", "b1", 1, 4, "")
	for name, message := range map[string]string{
		"terminating pods": statustext.WaitsForTerminating("a1", noon, noon.Add(time.Minute)),
		"version 0.17":     "waiting on node a1 until 2026-01-01T12:00:00Z: terminating pods leave enough room.",
		"nominees":         statustext.WaitsForNominees("a1"),
		"counted nominees": statustext.NomineesCount,
		"a delay":          statustext.Delayed(noon),
		"a back-off":       statustext.BackingOff(time.Minute, "an eviction failed."),
		"a turn":           statustext.EvictingInTurn("b1", noon, "a PDB allows no more."),
	} {
		t.Run(name, func(t *testing.T) {
			waiting := func(priority int, more string) string {
				return withStatus(podDoc("web-1", "Deployment", "", priority, 4, more), unschedulable(message))
			}
			cluster, quote := full+waiting(100, ""), "its scheduler .*"+regexp.QuoteMeta(message)
			gang := full + strings.Replace(gangOfTwo, "minCount: 2", "minCount: 1", 1) + waiting(100, inTrain)
			cascade := full + waiting(200, "nodeSelector: {kubernetes.io/hostname: a1},")
			named := "pod default/web-1: " + quote
			runCases(t, []commandCase{
				{"text", cluster, "", "explain web-1", 0, quote},
				{"HTML", cluster, "", "explain web-1 -o html", 0, quote},
				{"no victims", full + waiting(1, ""), "", "explain web-1", 1, quote},
				{"queue", cluster, "", "explain --all-pending", 0, named},
				{"beside a manifest", cluster, workloadDoc("Deployment", "new", "replicas: 2,", templateOf("new", 0, "")), "explain", 0, named},
				{"gang", gang, "", "explain podgroup/train", 0, named},
				{"simulate", cluster, "", "simulate", 0, named},
				{"can-evict", cluster, "", "can-evict batch-1", 1, named},
				{"can-evict by a cascade", cascade, "", "can-evict batch-1", 1, named},
			})
			runSilentCases(t, []commandCase{{"a pod that it cannot evict", cluster, "", "can-evict db-1", 0, "its scheduler"}})
		})
	}
	refused := full + withStatus(podDoc("web-1", "Deployment", "", 100, 4, ""), unschedulable("No preemption victims found for incoming pod."))
	runSilentCases(t, []commandCase{{"an ordinary refusal", refused, "", "simulate", 0, "its scheduler"}})
}

// An old pod leaves a1 in 20 seconds. Its successor waits there, and could evict batch-1 from b1.
func TestTheLimitInAPodsStatusEndsItsWait(t *testing.T) {
	until := func(limit time.Duration) string {
		message := statustext.WaitsForTerminating("a1", noon.Add(20*time.Second), noon.Add(limit))
		return nodesAtNoon + podDoc("batch-1", "Deployment", "b1", 1, 4, "") + marked(podDoc("web-1", "Deployment", "a1", 100, 4, ""), inTwenty) +
			withStatus(podDoc("web-2", "Deployment", "", 100, 4, ""), "nominatedNodeName: a1, "+unschedulable(message))
	}
	waiting := pluginProfile(t, "waitForTerminating: 1m")
	const evictions = "simulate -o 'jsonpath={range .preemptions[*]}{.victims[*].name} at {.at}{end};'"
	runCases(t, []commandCase{
		{"it is over", until(0), "", "explain web-2 -o name" + waiting, 0, "^pod/batch-1\n"},
		{"it is over in a simulation", until(0), "", evictions + waiting, 0, "^batch-1 at 0;"},
		{"it is not over", until(5 * time.Second), "", "explain web-2" + waiting, 0, "It waits, and evicts nobody.*stops waiting at 2026-01-01T12:00:05Z"},
		{"it is long enough", until(30 * time.Second), "", evictions + waiting, 0, "^;"},
		{"it ends with the old pod", until(20 * time.Second), "", evictions + waiting, 0, "^;"},
		{"it ends before", until(5 * time.Second), "", "simulate" + waiting, 0, "1 evicted.*evict earlier than the limit"},
		{"can-evict", until(5 * time.Second), "", "can-evict batch-1" + waiting, 1, "web-2"},
		{"beside a manifest", until(5 * time.Second), doc("v1 Pod", "new", podSpec(1, 0, "")), "simulate" + waiting, 0,
			"Also evicted without the manifest: default/batch-1"},
	})
}

// Old pods leave a1 in 3 and in 20 seconds. The earlier of two waiters gets the first room, and so starts before its limit.
func TestAWaiterThatStartsBeforeItsLimitEvictsNobody(t *testing.T) {
	half := func(name, node string) string { return podDoc(name, "Deployment", node, 100, 2, "") }
	message := statustext.WaitsForTerminating("a1", noon.Add(20*time.Second), noon.Add(10*time.Second))
	cluster := nodesAtNoon + podDoc("batch-1", "Deployment", "b1", 1, 4, "") +
		marked(half("web-1", "a1"), `deletionTimestamp: "2026-01-01T12:00:03Z"`) + marked(half("web-2", "a1"), inTwenty) +
		withStatus(half("web-3", ""), "nominatedNodeName: a1, "+unschedulable(message)) + withStatus(half("web-4", ""), "nominatedNodeName: a1")
	runCases(t, []commandCase{{"simulate", cluster, "", "simulate" + pluginProfile(t, "waitForTerminating: 1m"), 0, "2 pods started, 0 evicted"}})
}

// Half of b1 is free for the lower pod db-2, and the rest follows in 20 seconds. web-2 fits there, or on a1 once web-1 is gone.
func TestAPodLeavesALowerNomineeItsRoom(t *testing.T) {
	base := nodesAtNoon + marked(podDoc("web-1", "Deployment", "a1", 100, 4, ""), inTwenty) +
		marked(podDoc("db-1", "Deployment", "b1", 50, 2, ""), inTwenty) + withStatus(podDoc("db-2", "Deployment", "", 50, 4, ""), "nominatedNodeName: b1")
	web := podDoc("web-2", "Deployment", "", 100, 2, "")
	until := func(limit time.Duration) string {
		message := statustext.WaitsForTerminating("a1", noon.Add(20*time.Second), noon.Add(limit))
		refusals := "available: 1 Insufficient cpu, 1 " + statustext.KeptForNominee + "."
		return base + withStatus(web, "nominatedNodeName: a1, "+strings.Replace(unschedulable(message), "available.", refusals, 1))
	}
	waiting := pluginProfile(t, "waitForTerminating: 1m")
	withoutFilter := " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
		"profiles: [{plugins: {postFilter: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}, "+
		"pluginConfig: [{name: Preemption, args: {waitForTerminating: 1m}}]}]")
	const state = "explain web-2 -o 'jsonpath={.state} {.node} {.fitNodes}'"
	const placement = `simulate -o 'jsonpath={.pods[?(@.name=="web-2")].node};'`
	quote := "its scheduler makes it wait.*" + regexp.QuoteMeta(statustext.KeptForNominee) + ".*waiting on node a1"
	runCases(t, []commandCase{
		{"it waits", base + web, "", state + waiting, 0, `^fits-once-gone a1 \[\]`},
		{"the reason", base + web, "", "explain web-2" + waiting, 0, "It waits, and evicts nobody.*node b1 has room for it now"},
		{"HTML", base + web, "", "explain web-2 -o html" + waiting, 0, "node b1 has room for it now"},
		{"in a simulation", base + web, "", placement + waiting, 0, "^a1;"},
		{"kube-scheduler", base + web, "", state, 0, "^fits b1"},
		{"it never preempts", base + podDoc("web-2", "Deployment", "", 100, 2, "preemptionPolicy: Never,"), "", state + waiting, 0, "^fits b1"},
		{"its limit is over", until(0), "", state + waiting, 0, "^fits b1"},
		{"its limit ends too soon", until(5 * time.Second), "", placement + waiting, 0, "^b1;"},
		{"its status", until(time.Minute), "", "explain web-2" + waiting, 0, "It waits, and evicts nobody.*" + quote},
		{"its status without the profile", until(time.Minute), "", "explain web-2", 0, quote},
		{"no Filter", base + web, "", "explain web-2" + withoutFilter, 0, "Preemption is not enabled at filter"},
	})
	runSilentCases(t, []commandCase{{"multiPoint", base + web, "", "explain web-2" + waiting, 0, "not enabled at filter"}})
}

// db-2 needs all of a1, where db-1 ends in 20 seconds. If it lost its nomination, web-1 would wait there instead of evicting.
func TestAPodWithoutVictimsWaitsBeyondItsLimit(t *testing.T) {
	waiting := pluginProfile(t, "waitForTerminating: 1m")
	for _, limit := range []time.Duration{-time.Minute, 5 * time.Second} {
		message := statustext.WaitsForTerminating("a1", noon.Add(20*time.Second), noon.Add(limit))
		cluster := nodesAtNoon + marked(podDoc("db-1", "Deployment", "a1", 100, 4, ""), inTwenty) +
			podDoc("api-1", "Deployment", "b1", 100, 3, "") + podDoc("batch-1", "Deployment", "b1", 1, 1, "") +
			withStatus(podDoc("db-2", "Deployment", "", 100, 4, ""), "nominatedNodeName: a1, "+unschedulable(message)) +
			podDoc("web-1", "Deployment", "", 100, 1, "")
		runCases(t, []commandCase{
			{"explain", cluster, "", "explain db-2" + waiting, 0, "It waits, and evicts nobody"},
			{"simulate", cluster, "", "simulate" + waiting, 0, "2 pods started, 1 evicted"},
		})
	}
}
