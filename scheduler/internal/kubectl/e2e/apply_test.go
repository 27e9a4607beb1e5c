package e2e

import (
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// compareServerSideApply compares the merged template with a server-side dry run. The second manifest
// drops a node selector and renames a container, and a toleration was added by hand in between.
func (c *cluster) compareServerSideApply(t *testing.T) {
	c.t = t
	c.clean()
	c.nodes("a1", 4)
	web := func(spec string) string {
		return tempFile(t, object("apps/v1 Deployment", "web", "spec: {selector: {matchLabels: {app: web}}, "+
			"template: {metadata: {labels: {app: web}}, spec: {"+spec+"}}}"))
	}
	kubectl := func(args ...string) string { return c.Kubectl(t, "", append(args, "-n", namespace)...) }
	stored := func(output string) *dump.Workload {
		var contents dump.Contents
		c.check(contents.Read(strings.NewReader(output), "kubectl"))
		return contents.Workloads()[0]
	}
	kubectl("apply", "--server-side", "-f", web("nodeSelector: {pool: old}, containers: [{name: old, image: x}]"))
	kubectl("patch", "deploy/web", "-p", `{"spec":{"template":{"spec":{"tolerations":[{"operator":"Exists"}]}}}}`)
	next := web("containers: [{name: new, image: x}]")

	m, err := dump.ReadManifest([]string{next}, dump.ManifestOptions{Namespace: namespace})
	c.check(err)
	got, err := m.Workloads[0].AppliedTo(stored(kubectl("get", "deploy/web", "-o", "yaml", "--show-managed-fields")))
	c.check(err)
	want := stored(kubectl("apply", "--server-side", "--dry-run=server", "-o", "json", "-f", next))
	if diff := gocmp.Diff(want.Templates, got.Templates); diff != "" {
		t.Errorf("-API server +predicted:\n%s", diff)
	}

	live := ask[explanation.Simulation](t, "simulate", "--pod-file", next, "-n", namespace,
		"--kubeconfig", c.Kubeconfig, "--as", "operator")
	assumes := func(warning string) bool { return strings.Contains(warning, "these fields") }
	if len(live.Workloads) != 1 || live.Workloads[0].Started != 1 || slices.ContainsFunc(live.Warnings, assumes) {
		t.Errorf("want one new pod and no assumption, got %+v and %q", live.Workloads, live.Warnings)
	}
}

// compareSwitchToRecreate checks that both refuse it, or neither. That depends on whether the earlier
// manifest has left a part of the rolling update to the API server's defaults.
func (c *cluster) compareSwitchToRecreate(t *testing.T) {
	c.t = t
	web := func(strategy string) string { return tempFile(t, deploy("web", "low", 1).as("", strategy).String()) }
	next, refusals := web(recreate), 0
	for _, earlier := range []string{"", surge, "strategy: {rollingUpdate: {maxSurge: 1}},", recreate} {
		c.clean()
		c.Kubectl(t, "", "apply", "--server-side", "-n", namespace, "-f", web(earlier))
		var contents dump.Contents
		stored := c.Kubectl(t, "", "get", "deploy/web", "-n", namespace, "-o", "yaml", "--show-managed-fields")
		c.check(contents.Read(strings.NewReader(stored), "kubectl"))
		m, err := dump.ReadManifest([]string{next}, dump.ManifestOptions{Namespace: namespace})
		c.check(err)
		_, predicted := m.Workloads[0].AppliedTo(contents.Workloads()[0])

		dryRun := c.Run(t, c.Binary("kubectl"), "apply", "--server-side", "--dry-run=server", "-n", namespace, "-f", next)
		refused := dryRun.ExitCode() != 0
		if refused != (predicted != nil) {
			t.Errorf("after %q the prediction is %v, but kubectl says: %s", earlier, predicted, dryRun.Output())
		}
		if refused {
			refusals++
		}
	}
	if refusals == 0 {
		t.Error("the API server refused no switch")
	}
}
