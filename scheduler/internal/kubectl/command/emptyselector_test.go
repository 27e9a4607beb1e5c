package command

import (
	"fmt"
	"strings"
	"testing"
)

const emptySelectorWarning = "its selector is empty, so it protects no pod from preemption"

func pdbSelecting(meta, selector string) string {
	return doc("policy/v1 PodDisruptionBudget", meta, "spec: {minAvailable: 2, selector: "+selector+"}, status: {disruptionsAllowed: 0}")
}

func TestAnEmptySelectorGetsOneWarningAndChangesNoExitCode(t *testing.T) {
	cluster := fullNodes + podDoc("p", "Job", "", 100, 4, "")
	chart := manifest(t, workloadDoc("Deployment", "web", "", templateOf("web", 4, "")))
	for _, question := range []string{
		"explain p", "explain --all-pending", "can-evict db-0", "simulate",
		"capacity --priority 100 --requests cpu=4", "simulate --pod-file " + chart, "explain --pod-file " + chart,
	} {
		args := append(strings.Fields(question), "-f", "-")
		want, _, _ := run([]byte(cluster), args...)
		code, stdout, stderr := run([]byte(cluster+pdbSelecting("all", "{}")), args...)
		if code != want || strings.Count(stdout+stderr, emptySelectorWarning) != 1 {
			t.Errorf("%s: exit code %d, want %d and one warning in:\n%s%s", question, code, want, stdout, stderr)
		}
	}
}

func TestWhichSelectorsGetAWarning(t *testing.T) {
	cluster, empty := fullNodes+podDoc("p", "Job", "", 100, 4, ""), pdbSelecting("all", "{}")
	invalid := pdbSelecting("all", "{matchExpressions: [{key: app, operator: In}]}")
	plugin := " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
		"profiles: [{plugins: {multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}, "+
		"pluginConfig: [{name: Preemption, args: {budgets: Respected}}]}]")
	var many strings.Builder
	for i := range 20 {
		many.WriteString(pdbSelecting(fmt.Sprint("all, namespace: team", i), "{}"))
	}
	runCases(t, []commandCase{
		{"the manifest's PDB", emptyNodes, empty + deploymentOf("web", 3, 1, ""), "simulate", 0, emptySelectorWarning},
		{"a respected PDB protects its pods", cluster + empty, "", "explain p --budgets respected", 1, "protected by disruption budget default/all"},
		{"the plugin has its own warning", cluster + empty, "", "explain p" + pluginProfile(t, ""), 0, "counts as the Eviction API does"},
		{"an invalid selector under the plugin", cluster + invalid, "", "explain p" + plugin, 0, "its selector is not valid"},
	})
	runSilentCases(t, []commandCase{
		{"the advice", cluster + pdbSelecting("all", "{matchLabels: {pod-template-hash: h}}"), "", "explain p --budgets respected", 1, emptySelectorWarning},
		{"1.38", strings.ReplaceAll(cluster, "v1.37.1", "v1.38.0") + empty, "", "explain p --budgets respected", 1, emptySelectorWarning},
		{"v1beta1 means no pod", cluster + strings.Replace(empty, "policy/v1", "policy/v1beta1", 1), "", "explain p", 0, emptySelectorWarning},
		{"the plugin protects those pods", cluster + empty, "", "explain p" + plugin, 1, emptySelectorWarning + "|not modelled"},
		{"many are folded", cluster + many.String(), "", "explain p", 0, "(" + emptySelectorWarning + ".*){6}"},
	})
}
