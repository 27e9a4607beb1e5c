package command

import (
	"fmt"
	"testing"
)

func TestFirstScreen(t *testing.T) {
	cluster, chart := nodeDoc("a1"), [2]string{}
	for i := range 9 {
		app := fmt.Sprint("app", i)
		same := workloadDoc("Deployment", app, "", templateOf(app, 0, ""))
		cluster += same + podDoc(app+"-a", "Deployment", "a1", 100, 0, "")
		chart[0] += same
		chart[1] += workloadDoc("Deployment", app, "", templateOf(app, 0, "hostname: new"))
	}
	web := workloadDoc("Deployment", "web", "", templateOf("web", 1, ""))
	bare := nodeDoc("a1") + podDoc("p", "Job", "", 9, 4, "")
	for i := range 4 {
		bare += doc("v1 Pod", fmt.Sprint("bare", i), podSpec(1, 1, "nodeName: a1"))
	}
	const warnings = " -o jsonpath={.warnings}"
	runCases(t, []commandCase{
		{"one count", cluster, chart[0] + web, "simulate", 0, `\n9 workloads are unchanged.\n`},
		{"for explain", cluster, chart[0] + web, "explain", 0, `\n9 workloads are unchanged.\n`},
		{"wide names them", cluster, chart[0] + web, "simulate -o wide", 0,
			`unchanged: Deployment default/app0, .*app8\.`},
		{"so does JSON", cluster, chart[0] + web, "simulate -o jsonpath={.unchanged[8]}", 0,
			`^Deployment default/app8`},
		{"folded", cluster, chart[1], "simulate", 0, `app0 exists and is updated[^\n]*\(8 more like this: -o wide\)\n`},
		{"not if wide", cluster, chart[1], "simulate -o wide", 0, `(app\d exists and is updated.*){9}`},
		{"nor in JSON", cluster, chart[1], "simulate" + warnings, 0, `^\[.*app8 exists and is updated.*\]`},
		{"victims", bare, "", "explain p", 0, `has no controller: it is not replaced \(3 more like this`},
		{"a namespace", cluster, "", "simulate -n shop", 0, "-n does not narrow the answer"},
	})
	runSilentCases(t, []commandCase{
		{"no warning each", cluster, chart[0] + web, "simulate", 0, `app\d`},
		{"none for scripts", cluster, chart[0] + web, "simulate -o name", 0, `app\d`},
		{"no line each", cluster, chart[1], "simulate", 0, `app[1-8] exists`},
		{"no namespace", cluster, "", "simulate", 0, "narrow"},
	})
}

func TestLargeGroupIsSummedUp(t *testing.T) {
	cluster := func(members int) string {
		objects := trainGroup("priority: 1, disruptionMode: {all: {}}") + podDoc("p", "Job", "", 9, 4, "")
		for i := range members {
			node := fmt.Sprintf("a%02d", i)
			objects += nodeDoc(node) + trainPod("worker-"+node, node, 1, "") + podDoc("small-"+node, "Job", node, 0, 1, "")
		}
		return objects
	}
	large := cluster(30)
	runCases(t, []commandCase{
		{"victims", large, "", "explain p", 0, `31 victims.*worker-a09[^\n]*\ndefault +\(20 more: -o wide\) +train *\ndefault +small-a00`},
		{"wide", large, "", "explain p -o wide", 0, `worker-a29.*PodGroup default/train \(30 pods\), default/small-a29`},
		{"JSON", large, "", "explain p -o jsonpath={.candidates[29].victims}", 0, `(worker-a.*){30}`},
	})
	runSilentCases(t, []commandCase{
		{"no line each", large, "", "explain p", 0, `default +worker-a[12]`},
		{"a small group", cluster(10), "", "explain p", 0, `more: -o wide|\(10 pods\)`},
	})
}
