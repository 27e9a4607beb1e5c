package command

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"example.com/preemption/scheduler/plugin"
)

// durationArgs finds the plugin's durations, so that a new one is tested too.
func durationArgs() (names []string) {
	for field := range reflect.TypeFor[plugin.Args]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if _, err := plugin.PolicyOf(&runtime.Unknown{Raw: []byte(name + ": 0s")}); err == nil {
			names = append(names, name)
		}
	}
	return names
}

func TestUnquotedArgumentsAreReadAsThePluginDoes(t *testing.T) {
	cluster := fullNodes + podDoc("web-1", "Deployment", "", 100, 4, "")
	explain := func(args string) string { return "explain web-1" + withPluginArgs(t, args) }
	durations := durationArgs()
	if len(durations) < 3 {
		t.Fatalf("the durations are %v, want at least three", durations)
	}
	for _, name := range durations {
		rightForm := "args." + name + `: .*must be a duration.*such as \d+[smh]`
		runCases(t, []commandCase{
			{name + " of zero", cluster, "", explain(name + ": 0"), 0, "^pod/db-0\n"},
			{name + " without a unit", cluster, "", explain(name + ": 60"), 2, rightForm},
			{name + " as a fraction", cluster, "", explain(name + ": 1.5"), 2, rightForm},
		})
	}
	kept := strings.Replace(cluster, "app: db", `app: db, keep: "true"`, 1)
	runCases(t, []commandCase{{"a label value", kept, "", explain("neverEvict: {matchLabels: {keep: true}}"), 0, "^pod/batch-1\n"}})
}

func TestProfileThatTheSchedulerRefusesIsAWarning(t *testing.T) {
	cluster := fullNodes + podDoc("web-1", "Deployment", "", 100, 4, "")
	explain := func(plugins, args string) string {
		return "explain web-1 --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
			"profiles: [{plugins: {multiPoint: {"+plugins+"}}, pluginConfig: [{name: Preemption, args: {"+args+"}}]}]")
	}
	const both, warning = "enabled: [{name: Preemption}]", "refuses to start.*disable it under plugins.multiPoint"
	runCases(t, []commandCase{
		{"a wait", cluster, "", explain(both, "waitForTerminating: 1m"), 0, warning},
		{"turns", cluster, "", explain(both, "evictInTurn: 1m, budgets: Exact"), 0, warning},
		{"only DefaultPreemption", cluster, "", explain("", "budgets: Respected"), 0, warning},
	})
	runSilentCases(t, []commandCase{
		{"it is disabled", cluster, "", explain(both+", disabled: [{name: DefaultPreemption}]", "waitForTerminating: 1m"), 0, warning},
		{"nothing is spared", cluster, "", explain(both, "victims: Best"), 0, warning},
		{"shadow mode", cluster, "", explain(both, "waitForTerminating: 1m, shadow: true"), 0, warning},
	})
}
