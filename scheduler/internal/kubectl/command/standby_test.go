package command

import (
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
