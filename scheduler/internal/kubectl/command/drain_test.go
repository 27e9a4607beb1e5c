package command

import (
	"fmt"
	"testing"
)

func webPDB(name, spec, status string) string {
	return doc("policy/v1 PodDisruptionBudget", name, "spec: {selector: {matchLabels: {app: web}}, "+spec+"}, status: {"+status+"}")
}

// The cases follow the branches of the API server's EvictionREST.Create, from top to bottom.
func TestDrainFollowsTheEvictionAPI(t *testing.T) {
	const (
		isReady    = `phase: Running, conditions: [{type: Ready, status: "True"}]`
		isUnready  = `phase: Running, conditions: [{type: Ready, status: "False"}]`
		always     = "unhealthyPodEvictionPolicy: AlwaysAllow, "
		syncFailed = `, conditions: [{type: DisruptionAllowed, status: "False", reason: SyncFailed}]`
	)
	drained := func(status string) string { return withStatus(podDoc("web-1", "Deployment", "a1", 1, 1, ""), status) }
	bare := func(node, status string) string {
		return withStatus(doc("v1 Pod", "on-"+node+", labels: {app: web}", podSpec(1, 1, "nodeName: "+node)), status)
	}
	counts := func(expected, desired, healthy, allowed int) string {
		return fmt.Sprintf("expectedPods: %d, desiredHealthy: %d, currentHealthy: %d, disruptionsAllowed: %d", expected, desired, healthy, allowed)
	}
	ready, unready := drained(isReady), drained(isUnready)
	pulling := drained(`phase: Pending, conditions: [{type: Ready, status: "False"}]`)
	peer := withStatus(podDoc("web-2", "Deployment", "b1", 1, 1, ""), isReady)
	unmet := webPDB("web", "minAvailable: 1", counts(1, 1, 0, 0))
	generous := func(name string) string { return webPDB(name, always+"minAvailable: 0", counts(2, 0, 1, 1)) }
	selecting := func(selector string) string {
		return doc("policy/v1 PodDisruptionBudget", "web", "spec: {minAvailable: 1, selector: "+selector+"}")
	}
	for _, c := range []struct {
		name, objects string
		blocked       bool
	}{
		{"succeeded", drained("phase: Succeeded") + unmet, false},
		{"failed", drained("phase: Failed") + unmet, false},
		{"pending", pulling + unmet, false},
		{"pending without conditions", drained("phase: Pending") + unmet, false},
		{"pending under two PDBs", pulling + unmet + generous("other"), false},
		{"terminating", marked(ready, `deletionTimestamp: "2026-01-01T00:00:00Z"`) + unmet, false},

		{"two PDBs", ready + peer + generous("web") + generous("other"), true},
		{"two PDBs with AlwaysAllow", unready + webPDB("web", always, "") + webPDB("other", always, ""), true},
		{"no PDB", ready, false},
		{"another namespace", ready + marked(unmet, "namespace: other"), false},
		{"no selector", ready + selecting("null"), false},
		{"an invalid selector", ready + selecting("{matchExpressions: [{key: app, operator: NotIn}]}"), false},
		{"an empty selector", ready + selecting("{}"), true},

		{"AlwaysAllow", unready + webPDB("web", always+"minAvailable: 1", counts(1, 1, 0, 0)), false},
		{"AlwaysAllow without a limit", unready + webPDB("web", always, ""), false},
		{"AlwaysAllow after SyncFailed", unready + webPDB("web", always+"maxUnavailable: 1", counts(0, 0, 0, 0)+syncFailed), false},
		{"AlwaysAllow but ready", ready + webPDB("web", always+"minAvailable: 1", counts(1, 1, 1, 0)), true},
		{"AlwaysAllow without a limit but ready", ready + webPDB("web", always, ""), true},

		{"unready and the PDB is met", unready + peer + webPDB("web", "minAvailable: 1", counts(2, 1, 1, 0)), false},
		{"it was met before SyncFailed", unready + peer + webPDB("web", "maxUnavailable: 1", counts(2, 1, 1, 0)+syncFailed), false},
		{"it is not met", unready + unmet, true},
		{"it wants no healthy pod", unready + webPDB("web", "maxUnavailable: 1", counts(1, 0, 0, 0)), true},
		{"it wants none and allows a disruption", unready + peer + webPDB("web", "maxUnavailable: 2", counts(2, 0, 1, 1)), false},
		{"it expects no pod", bare("a1", isUnready) + bare("b1", isReady) + webPDB("web", "maxUnavailable: 1", counts(0, 0, 1, 0)), true},
		{"it has no limit", unready + peer + webPDB("web", "", counts(0, 0, 1, 0)), true},

		{"no disruption is allowed", ready + peer + webPDB("web", "minAvailable: 2", counts(2, 2, 2, 0)), true},
		{"one is allowed", ready + peer + webPDB("web", "minAvailable: 1", counts(2, 1, 2, 1)), false},
	} {
		const drain = "simulate --what-if node/a1=drain"
		if c.blocked {
			runCases(t, []commandCase{{c.name, emptyNodes + c.objects, "", drain, 1, "0 evicted.*drain is blocked"}})
		} else {
			runSilentCases(t, []commandCase{{c.name, emptyNodes + c.objects, "", drain, 0, "drain is blocked|1 PDB broken"}})
		}
	}
}
