package command

import "testing"

// The free node a1 is promised to the lower db-1. The new pod of web could also wait for its old pod on b1.
func TestANomineeThatCannotStartKeepsNoRoom(t *testing.T) {
	db := func(spec string) string {
		return withStatus(podDoc("db-1", "Deployment", "", 50, 4, spec), "nominatedNodeName: a1")
	}
	gated, deleted := db("schedulingGates: [{name: example.com/quota}],"), marked(db(""), inTwenty)
	cluster := nodesAtNoon + marked(podDoc("web-1", "Deployment", "b1", 100, 4, ""), inTwenty) + podDoc("web-2", "Deployment", "", 100, 4, "")
	waiting := pluginProfile(t, "waitForTerminating: 1m")
	explain := "explain web-2 -o jsonpath={.state},{.node}" + waiting
	simulate := `simulate -o 'jsonpath={range .events[?(@.kind=="placed")]}{.pod.name} on {.node}, {end}'` + waiting
	runCases(t, []commandCase{
		{"it can start", cluster + db(""), "", explain, 0, "^fits-once-gone,b1"},
		{"it is gated", cluster + gated, "", explain, 0, "^fits,a1"},
		{"it is being deleted", cluster + deleted, "", explain, 0, "^fits,a1"},
		{"a simulation in which it can start", cluster + db(""), "", simulate, 0, "^db-1 on a1, web-2 on b1"},
		{"one in which it is gated", cluster + gated, "", simulate, 0, "^web-2 on a1"},
		{"one in which it is being deleted", cluster + deleted, "", simulate, 0, "^web-2 on a1"},
	})
}
