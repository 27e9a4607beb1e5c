package e2e

import (
	"context"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/scheduler/explanation"
)

// A helmOutcome is how an installation or an upgrade ends. Running and Pending leave out the apps whose
// names start with "hook", because the answer counts a hook that has ended as running.
type helmOutcome struct {
	Fails                     bool
	Victims, Running, Pending counts
}

// TestHelm predicts what a chart does, from a dump and from the live cluster, and then lets Helm do it.
func TestHelm(t *testing.T) {
	programs := filepath.SplitList(os.Getenv("HELM_PROGRAMS"))
	if len(programs) == 0 {
		t.Skip("HELM_PROGRAMS is not set; .ci/helm installs them")
	}
	for _, program := range programs {
		version, err := exec.Command(program, "version", "--template={{.Version}}").Output()
		if err != nil {
			t.Fatalf("%s: %v", program, err)
		}
		t.Run(string(version), func(t *testing.T) {
			t.Parallel() // most of the time is spent waiting
			c := startCluster(t)
			c.StartControllers(t, "garbagecollector")
			c.StartScheduler(t, controlplane.Scheduler{})
			go c.finishHooks(t.Context())
			for _, chart := range chartCases() {
				t.Run(chart.name, func(t *testing.T) {
					c.t = t
					c.compareWithHelm(program, chart)
				})
			}
		})
	}
}

func (c *cluster) compareWithHelm(program string, chart chartCase) {
	c.prepareRelease(program, chart)
	folder := c.writeChart(chart.next)
	manifest, ok := c.helm(program, "template", "shop", folder)
	if !ok {
		c.t.Fatal(manifest)
	}
	dump := string(c.dump()) + c.Kubectl(c.t, "", "get", "hpa", "-A", "-o", "json")
	fromDump, warnings := c.predictHelm(manifest, "-f", tempFile(c.t, dump))
	live, _ := c.predictHelm(manifest, "--kubeconfig", c.Kubeconfig)
	if !regexp.MustCompile(chart.warnings).MatchString(strings.Join(warnings, "\n")) {
		c.t.Errorf("warnings %q, want %q", warnings, chart.warnings)
	}

	timeout := "--timeout=90s"
	if fromDump.Fails { // Helm then waits in vain
		timeout = "--timeout=10s"
	}
	output, ok := c.helm(program, "upgrade", "--install", "shop", folder, timeout)
	c.settle(3*time.Second, true)
	happened := c.helmOutcome(!ok)
	c.t.Logf("%+v", happened)
	if chart.unpredicted != nil {
		fromDump, live = *chart.unpredicted, *chart.unpredicted
	}
	for source, predicted := range map[string]helmOutcome{"a dump": fromDump, "the cluster": live} {
		if diff := gocmp.Diff(happened, predicted); diff != "" {
			c.t.Errorf("-Helm +predicted from %s:\n%s\nHelm said: %s", source, diff, output)
		}
	}
}

// prepareRelease leaves one node of 4 cpu, with the case's earlier chart installed.
func (c *cluster) prepareRelease(program string, chart chartCase) {
	c.clean()
	c.Kubectl(c.t, "", "delete", "secrets,hpa", "--all", "-n", namespace)
	c.Kubectl(c.t, "", "delete", "priorityclass", ownClass, "--ignore-not-found")
	c.nodes("a1", 4)
	if len(chart.installed) > 0 {
		if output, ok := c.helm(program, "install", "shop", c.writeChart(chart.installed)); !ok {
			c.t.Fatal(output)
		}
	}
	if chart.meanwhile != nil {
		chart.meanwhile(c)
	}
	c.settle(time.Second, true)
}

func (c *cluster) helm(program string, args ...string) (output string, ok bool) {
	p := c.Run(c.t, program, append(args, "--namespace", namespace)...)
	ok = p.ExitCode() == 0
	return p.Output(), ok
}

func (c *cluster) writeChart(objects []string) string {
	folder := c.t.TempDir()
	c.check(os.Mkdir(filepath.Join(folder, "templates"), 0o700))
	c.check(os.WriteFile(filepath.Join(folder, "Chart.yaml"), []byte("{apiVersion: v2, name: shop, version: 1.0.0}"), 0o600))
	// Without the comment, Helm would take an object in flow style for JSON.
	text := "# an object\n" + strings.Join(objects, "\n---\n# an object\n")
	c.check(os.WriteFile(filepath.Join(folder, "templates", "all.yaml"), []byte(text), 0o600))
	return folder
}

func (c *cluster) predictHelm(manifest string, source ...string) (helmOutcome, []string) {
	before := &recording{Before: map[string]string{}}
	for _, p := range c.pods(unfinished) {
		before.Before[p.Name] = p.Spec.NodeName
	}
	args := append([]string{"simulate", "-n", namespace, "--pod-file", tempFile(c.t, manifest)}, source...)
	answer := ask[explanation.Simulation](c.t, args...)
	p := simulated(before, answer)
	fails := slices.ContainsFunc(answer.Workloads, func(w explanation.WorkloadOutcome) bool {
		return w.Kind == "Job" && isHook(w.Name) && w.Pending+w.NotCreated > 0
	})
	return helmOutcome{fails, p.Victims, withoutHooks(p.Running), withoutHooks(p.Pending)}, answer.Warnings
}

func (c *cluster) helmOutcome(failed bool) helmOutcome {
	victims, running, waiting := counts{}, counts{}, counts{}
	c.locked(func() {
		for _, name := range c.victims {
			victims[appOf(name)]++
		}
	})
	for _, p := range c.pods(unfinished) {
		if pending(p) {
			waiting[appOf(p.Name)]++
		} else {
			running[appOf(p.Name)]++
		}
	}
	return helmOutcome{failed, victims, withoutHooks(running), withoutHooks(waiting)}
}

func unfinished(p *v1.Pod) bool { return alive(p) && p.Status.Phase != v1.PodSucceeded }

func isHook(app string) bool { return strings.HasPrefix(app, "hook") }

func withoutHooks(all counts) counts {
	maps.DeleteFunc(all, func(app string, _ int) bool { return isHook(app) })
	return all
}

// finishHooks lets the pods of Jobs that are hooks succeed, a second after it has seen them run.
// A request that fails is repeated in the next round.
func (c *cluster) finishHooks(ctx context.Context) {
	for ctx.Err() == nil {
		running := c.pods(func(p *v1.Pod) bool {
			return isHook(p.Name) && p.Spec.RestartPolicy == v1.RestartPolicyNever && p.Status.Phase == v1.PodRunning
		})
		time.Sleep(time.Second)
		for _, p := range running {
			p = p.DeepCopy()
			p.Status.Phase = v1.PodSucceeded
			_, _ = c.client.CoreV1().Pods(namespace).UpdateStatus(ctx, p, metav1.UpdateOptions{})
		}
	}
}
