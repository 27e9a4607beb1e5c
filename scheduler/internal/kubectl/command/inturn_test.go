package command

import "testing"

func TestEvictInTurnIsAcceptedWithAWarning(t *testing.T) {
	const warning = "this answer does not show turns"
	cluster := nodeDoc("a1") + podDoc("api-1", "Deployment", "a1", 1, 4, "") + podDoc("p", "Deployment", "", 100, 4, "")
	inTurn := withPluginArgs(t, "evictInTurn: 5m")
	runCases(t, []commandCase{
		{"the victims", cluster, "", "explain p" + inTurn, 0, "^pod/api-1\n"},
		{"the warning", cluster, "", "explain p" + inTurn, 0, warning},
		{"a simulation", cluster, "", "simulate" + inTurn, 0, warning},
		{"it cannot have an effect", cluster, "", "explain p" + withPluginArgs(t, "budgets: Respected, evictInTurn: 5m"), 2, "would have no effect"},
	})
	runSilentCases(t, []commandCase{
		{"without the argument", cluster, "", "explain p" + withPluginArgs(t, ""), 0, warning},
	})
}
