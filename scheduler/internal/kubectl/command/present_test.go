package command

import (
	"strings"
	"testing"
)

// A pod's grace period ends at 12:03:30. The dump's last change was at 12:03:00, so a minute of patience is enough.
func TestPresentOfADumpIsItsLastChange(t *testing.T) {
	const (
		lastChange = `"2026-01-01T12:03:00Z"`
		waits      = "at most 30s more. It waits, and evicts nobody"
	)
	base := nodesAtNoon + podDoc("batch-1", "Deployment", "b1", 1, 4, "") + podDoc("web-2", "Deployment", "", 100, 4, "")
	old := marked(podDoc("web-1", "Deployment", "a1", 100, 4, ""), `deletionTimestamp: "2026-01-01T12:03:30Z"`)
	withNode := func(before, after string) string {
		small := strings.Replace(nodeDoc("c1"), "cpu: 4", "cpu: 1", 1)
		return base + old + strings.Replace(small, before, after, 1)
	}
	explain := "explain web-2" + withPluginArgs(t, "waitForTerminating: 1m") + " -o wide"
	runCases(t, []commandCase{
		{"a deleted pod", base + marked(old, "deletionGracePeriodSeconds: 30"), "", explain, 0, waits},
		{"a deleted node", withNode("labels:", "deletionGracePeriodSeconds: 0, deletionTimestamp: "+lastChange+", labels:"), "", explain, 0, waits},
		{"a taint", withNode("status:", "spec: {taints: [{key: a, effect: NoExecute, timeAdded: "+lastChange+"}]}, status:"), "", explain, 0, waits},
		{"a node's condition", withNode("nodeInfo:", "conditions: [{type: Ready, status: Unknown, lastTransitionTime: "+lastChange+"}], nodeInfo:"), "", explain, 0, waits},

		{"a long grace period", base + marked(old, "deletionGracePeriodSeconds: 600"), "", explain + " -o name", 0, "^pod/batch-1\n"},
		{"an unknown grace period", base + old, "", explain + " -o name", 0, "^pod/batch-1\n"},
	})
}
