package command

import (
	"fmt"
	"strings"
	"testing"
)

func TestBudgetOverAPrimaryDependsOnASwitchover(t *testing.T) {
	const drain, doubt = `simulate --what-if "node a1=drain" -o wide`, `depends\s+on\s+a\s+switchover`
	primary := emptyNodes + readyDoc(podDoc("db-1", "Cluster", "a1", 0, 1, ""))
	guarded := primary + pdbDoc("db", "maxUnavailable: 0", 0)
	covered := readyDoc(podDoc("db-2", "Cluster", "b1", 0, 1, ""))
	standby := strings.Replace(covered, "app: db", "app: standby", 1)
	runCases(t, []commandCase{
		{"audit", guarded + standby, "", "audit", 0, "budget-awaits-switchover.*" + doubt},
		{"drain", guarded + standby, "", drain, 1, doubt},
	})
	lenient := primary + pdbDoc("db", "maxUnavailable: 1", 1) + standby
	runSilentCases(t, []commandCase{
		{"audit of a lenient PDB", lenient, "", "audit", 0, "switchover"},
		{"drain with a lenient PDB", lenient, "", drain, 0, "switchover"},
	})
	for name, other := range map[string]string{
		"alone":              "",
		"covered too":        covered,
		"unready":            strings.Replace(standby, `"True"`, `"False"`, 1),
		"terminating":        withMetadata(standby, `deletionTimestamp: "2026-01-01T00:00:00Z"`),
		"another namespace":  withMetadata(standby, "namespace: other"),
		"another controller": readyDoc(podDoc("other-2", "Cluster", "b1", 0, 1, "")),
		"another kind":       strings.Replace(standby, "kind: Cluster", "kind: Pooler", 1),
	} {
		runCases(t, []commandCase{{name, guarded + other, "", "audit", 1, "budget-allows-nothing"}})
		runSilentCases(t, []commandCase{
			{name + " in audit", guarded + other, "", "audit", 1, "switchover"},
			{name + " in a drain", guarded + other, "", drain, 1, "switchover"},
		})
	}
}

// The PDB covers only db-0, the primary. db-1 is ready and has the same controller.
func TestSwitchoverNeedsADatabaseAndARoleThatCanMove(t *testing.T) {
	const drain = `simulate --what-if "node a1=drain" -o wide`
	const name, index, byRole = "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "matchLabels: {role: primary}"
	member := func(kind, node, role string, i int) string {
		labels := fmt.Sprintf(`labels: {role: %s, %s: db-%d, %s: "%[3]d", cnpg.io/instanceName: db-%[3]d, shard: "0", `, role, name, i, index)
		return strings.Replace(readyDoc(podDoc(fmt.Sprint("db-", i), kind, node, 0, 1, "")), "labels: {", labels, 1)
	}
	for _, c := range []struct {
		kind, selector string
		switches       bool
	}{
		{"StatefulSet", byRole, true},
		{"Cluster", byRole, true},
		{"StatefulSet", `matchLabels: {role: primary, shard: "0"}`, true},
		{"StatefulSet", byRole + ", matchExpressions: [{key: " + name + ", operator: Exists}]", true},
		{"StatefulSet", byRole + ", matchExpressions: [{key: " + index + `, operator: In, values: ["0", "1"]}]`, true},
		{"StatefulSet", "matchLabels: {" + name + ": db-0}", false},
		{"StatefulSet", "matchLabels: {" + index + `: "0"}`, false},
		{"StatefulSet", "matchLabels: {role: primary, " + name + ": db-0}", false},
		{"StatefulSet", "matchExpressions: [{key: " + index + `, operator: NotIn, values: ["1"]}]`, false},
		{"Cluster", "matchLabels: {cnpg.io/instanceName: db-0}", false},
		{"RayCluster", byRole, false},
		{"PyTorchJob", byRole, false},
		{"Workflow", byRole, false},
		{"Job", byRole, false},
		{"ReplicaSet", byRole, false},
		{"Pod", byRole, false},
	} {
		cluster := emptyNodes + member(c.kind, "a1", "primary", 0) + member(c.kind, "b1", "standby", 1) +
			doc("policy/v1 PodDisruptionBudget", "db", "spec: {minAvailable: 1, selector: {"+c.selector+"}}")
		t.Run(c.kind+" "+c.selector, func(t *testing.T) {
			doubt := commandCase{"drain", cluster, "", drain, 1, "switchover"}
			if c.switches {
				runCases(t, []commandCase{{"audit", cluster, "", "audit", 0, "budget-awaits-switchover"}, doubt})
				return
			}
			runCases(t, []commandCase{{"audit", cluster, "", "audit", 1, "budget-allows-nothing"}})
			runSilentCases(t, []commandCase{{"no doubt in the audit", cluster, "", "audit", 1, "switchover"}, doubt})
		})
	}
}
