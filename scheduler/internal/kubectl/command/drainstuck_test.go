package command

import (
	"strings"
	"testing"
)

const (
	drainA1    = " --what-if node/a1=drain"
	podReady   = `phase: Running, conditions: [{type: Ready, status: "True"}]`
	podDone    = "phase: Succeeded"
	longAgo    = `deletionTimestamp: "2026-01-01T11:00:00Z"`
	inTwenty   = `deletionTimestamp: "2026-01-01T12:00:20Z"`
	hasCleanup = "finalizers: [example.com/cleanup]"
)

// nodesAtNoon makes it 12:00 in a dump.
var nodesAtNoon = marked(emptyNodes, `creationTimestamp: "2026-01-01T12:00:00Z"`)

func TestDrainWaitsForStuckPods(t *testing.T) {
	pod := func(kind, node, status string) string {
		return withStatus(podDoc("web-1", kind, node, 1, 1, ""), status)
	}
	running, finished := pod("Deployment", "a1", podReady), pod("Job", "a1", podDone)
	const unreachable = " --what-if node/a1=fail"
	for _, c := range []struct{ name, pod, more, reason string }{
		{"overdue", marked(running, longAgo), "", "it is long past its grace period"},
		{"finished and held", marked(finished, longAgo+", "+hasCleanup), "", "it is long past.*example.com/cleanup"},
		{"a DaemonSet's finished pod", marked(pod("DaemonSet", "a1", podDone), longAgo+", "+hasCleanup), "", "it is long past"},
		{"unreachable", running, unreachable, "its node is unreachable"},
		{"unreachable while it terminates", marked(finished, inTwenty+", deletionGracePeriodSeconds: 30"), unreachable, "its node is unreachable"},

		{"in its grace period", marked(running, inTwenty+", "+hasCleanup), "", ""},
		{"a finalizer alone", marked(running, hasCleanup), "", ""},
		{"on another node", marked(pod("Deployment", "b1", podReady), longAgo), "", ""},
		{"a DaemonSet's pod", marked(pod("DaemonSet", "a1", podReady), longAgo), "", ""},
		{"a static pod", marked(pod("Node", "a1", podDone), longAgo), "", ""},
		{"unreachable but finished", finished, unreachable, ""},
		{"the node is removed", marked(running, longAgo), " --what-if node/a1=remove", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, drain := nodesAtNoon+c.pod, drainA1+c.more
			if c.reason == "" {
				runSilentCases(t, []commandCase{{"simulate", cluster, "", "simulate" + drain, 0, "drain is blocked"}})
				return
			}
			blocked, newPod := "drain is blocked.*default/web-1 on a1 does not finish terminating: "+c.reason, doc("v1 Pod", "new", podSpec(1, 1, ""))
			runCases(t, []commandCase{
				{"simulate", cluster, "", "simulate" + drain, 1, "1 blocking the drain.*" + blocked},
				{"JSON", cluster, "", "simulate -o jsonpath={.blockedEvictions}/{.stuckPods[*].pod.name}/" + drain, 1, "^/web-1/"},
				{"names", cluster, "", "simulate -o name" + drain, 1, "Warning: stuck pods block the drain"},
				{"all pending pods", cluster, "", "explain --all-pending" + drain, 1, blocked},
				{"a manifest", cluster, newPod, "explain" + drain, 1, blocked},
				{"the exit code for a named pod is about that pod", cluster + newPod, "", "explain new" + drain, 0, blocked},
			})
		})
	}
}

// The drain's verdict and the simulation agree on whether a StatefulSet's pod leaves a1.
func TestOnlyAFinalizerHoldsAPodOnANodeOutOfService(t *testing.T) {
	const (
		outOfService = "{key: node.kubernetes.io/out-of-service, effect: NoSchedule}"
		unreachable  = "{key: node.kubernetes.io/unreachable, effect: NoSchedule}"
	)
	nodes := func(ready, taints string) string {
		return strings.Replace(nodesAtNoon, "status: {", "spec: {taints: ["+taints+`]}, status: {conditions: [{type: Ready, status: "`+ready+`"}], `, 1)
	}
	dead := nodes("Unknown", outOfService+", "+unreachable)
	set := workloadDoc("StatefulSet", "db", "", templateOf("db", 1, ""))
	running := withStatus(podDoc("db-0", "StatefulSet", "a1", 100, 1, ""), podReady)
	overdue := marked(running, longAgo)
	for _, c := range []struct{ name, cluster, more, reason string }{
		{"running", dead + running, "", ""},
		{"overdue", dead + overdue, "", ""},
		{"not ready", nodes("False", outOfService) + overdue, "", ""},
		{"a finalizer alone", dead + marked(running, hasCleanup), "", ""},
		{"made to fail", nodes("True", outOfService) + running, " --what-if node/a1=fail", ""},

		{"overdue with a finalizer", dead + marked(overdue, hasCleanup), "", "example.com/cleanup"},
		{"ready", nodes("True", outOfService) + overdue, "", "long past its grace period"},
		{"without the taint", nodes("Unknown", unreachable) + running, "", "its node is unreachable"},
	} {
		code, want := 0, "1 pod started|1 moved"
		if c.reason != "" {
			code, want = 1, "1 lost.*drain is blocked.*"+c.reason
		}
		runCases(t, []commandCase{{c.name, c.cluster + set, "", "simulate" + drainA1 + c.more, code, want}})
	}

	victim := withStatus(marked(podDoc("batch-1", "Job", "a1", 1, 4, ""), longAgo),
		`conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}]`)
	waiting := dead + podDoc("api-1", "Deployment", "b1", 100, 4, "") +
		withStatus(podDoc("web-1", "Deployment", "", 100, 4, "tolerations: [{operator: Exists}]"), "nominatedNodeName: a1")
	const explain = "explain web-1 -o jsonpath={.waitsFor[*].name},{.waitsFor[*].stuck};"
	runCases(t, []commandCase{
		{"a victim", waiting + victim, "", explain, 1, "^batch-1,;"},
		{"a victim with a finalizer", waiting + marked(victim, hasCleanup), "", explain, 1, "^batch-1,true;"},
	})
}
