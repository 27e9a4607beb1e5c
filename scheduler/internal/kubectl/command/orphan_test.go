package command

import "testing"

func TestOrphanedPodIsNamedAsTheCause(t *testing.T) {
	db := workloadDoc("StatefulSet", "db", "replicas: 2,", templateOf("db", 1, ""))
	orphan := func(name string) string {
		return emptyNodes + doc("v1 Pod", name+", labels: {app: db}", podSpec(100, 1, "nodeName: a1"))
	}
	const cause = ".*no controller, as after kubectl delete --cascade=orphan.*StatefulSet default/db"
	runCases(t, []commandCase{
		{"the first pod", orphan("db-0"), db, "simulate", ExitError, "pod default/db-0" + cause},
		{"a later pod", orphan("db-1"), db, "explain", ExitError, "pod default/db-1" + cause},
		{"another name", orphan("debug"), db, "simulate", ExitYes, "^2 pods started"},
	})
	runSilentCases(t, []commandCase{
		{"another controller", emptyNodes + podDoc("db-0", "Job", "a1", 100, 1, ""), db, "simulate", ExitError, "cascade"},
	})
}
