package command

import "testing"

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
