package e2e

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/command"
)

func class(name string, value int, more string) string {
	return "---\n" + object("scheduling.k8s.io/v1 PriorityClass", name, fmt.Sprintf("value: %d, %s", value, more)) + "\n"
}

const isDefault = "globalDefault: true"

// TestLiveClasses holds predictions about PriorityClasses against the API server and the controllers.
func TestLiveClasses(t *testing.T) {
	c := startCluster(t)
	t.Run("refusals", c.compareClassRefusals)
	t.Run("replacements", c.compareReplacementClasses)
}

// awaitDefault waits until admission gives a pod that class, or none for "".
func (c *cluster) awaitDefault(name string) {
	c.await("the default class "+name, func() bool {
		p := &v1.Pod{Name: "p", Spec: v1.PodSpec{Containers: []v1.Container{{Name: "a", Image: "x"}}}}
		p, err := c.client.CoreV1().Pods(namespace).Create(c.t.Context(), p, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err == nil && p.Spec.PriorityClassName == name
	})
}

func (c *cluster) deleteClasses(names ...string) {
	c.Kubectl(c.t, "", append([]string{"delete", "priorityclass", "--ignore-not-found"}, names...)...)
	c.awaitDefault("")
}

// A classStep applies one class. Admission reads a cache, so the next step waits for the default that
// this one leaves.
type classStep struct{ class, defaultAfter string }

func (c *cluster) compareClassRefusals(t *testing.T) {
	c.t = t
	c.nodes("a1", 4)
	const never = "preemptionPolicy: Never"
	second, demoted := class("b", 9, isDefault), class("a", 500, "")
	refusals := 0
	for _, x := range []struct {
		name, createdBy string
		steps           []classStep
	}{
		{"unchanged", "apply", []classStep{{class("a", 500, isDefault), "a"}}},
		{"a second default", "apply", []classStep{{second, "a"}}},
		{"the default moves", "apply", []classStep{{demoted, ""}, {second, "b"}}},
		{"the default moves too early", "apply", []classStep{{second, "a"}, {demoted, ""}}},
		{"the default ends", "apply", []classStep{{demoted, ""}}},
		{"a default that was not applied stays", "create", []classStep{{demoted, "a"}}},
		{"the highest value", "apply", []classStep{{class("b", 1_000_000_000, ""), "a"}}},
		{"too high", "apply", []classStep{{class("b", 1_000_000_001, ""), "a"}}},
		{"a reserved name", "apply", []classStep{{class("system-b", 1, ""), "a"}}},
		{"a system class as it is", "apply", []classStep{{class("system-cluster-critical", 2_000_000_000, ""), "a"}}},
		{"another value", "apply", []classStep{{class("a", 501, isDefault), "a"}}},
		{"another policy", "apply", []classStep{{class("a", 500, isDefault+", "+never), "a"}}},
		{"a dropped policy", "apply", []classStep{{class("waits", 7, ""), "a"}}},
		{"a policy that was not applied stays", "create", []classStep{{class("waits", 7, ""), "a"}}},
	} {
		c.deleteClasses("a", "b", "waits")
		c.Kubectl(t, class("a", 500, isDefault)+class("waits", 7, never), x.createdBy, "-f", "-")
		c.awaitDefault("a")
		manifest := deploy("web", `""`, 1).String() + "\n"
		for _, step := range x.steps {
			manifest += step.class
		}
		var out, errOut bytes.Buffer
		code := command.Run(t.Context(), []string{
			"explain", "--pod-file", tempFile(t, manifest), "-n", namespace, "--kubeconfig", c.Kubeconfig, "-o", "jsonpath={.pod.priority};",
		}, genericiooptions.IOStreams{Out: &out, ErrOut: &errOut})

		refusal := ""
		for _, step := range x.steps {
			if applied := c.Run(t, c.Binary("kubectl"), "apply", "-f", tempFile(t, step.class)); applied.ExitCode() != 0 {
				refusal = applied.Output()
			}
			c.awaitDefault(step.defaultAfter)
		}
		if refusal != "" {
			refusals++
			if code != command.ExitError || !strings.Contains(errOut.String(), "would be refused") {
				t.Errorf("%s: kubectl says %s, but the prediction is %s%s", x.name, refusal, &out, &errOut)
			}
			continue
		}
		want := c.Kubectl(t, "", "run", "p", "--image=x", "-n", namespace, "--dry-run=server", "-o", "jsonpath={.spec.priority};")
		if code != command.ExitYes || out.String() != strings.TrimSpace(want) {
			t.Errorf("%s: a new pod has the priority %s but the prediction is %s%s", x.name, want, &out, &errOut)
		}
	}
	if refusals != 7 {
		t.Errorf("the API server refused %d manifests, want 7", refusals)
	}
}

// compareReplacementClasses changes the default under a running pod whose template names no class.
// Its replacement evicts batch if it gets a higher priority than that.
func (c *cluster) compareReplacementClasses(t *testing.T) {
	for _, x := range []struct {
		name, before, after string // the defaults
		deleted             bool   // the class before
		victims             int
	}{
		{"older than the default", "", "b", false, 2},
		{"the default has moved", "a", "b", false, 2},
		{"a deleted default", "a", "b", true, 2},
		{"a deleted default and no other", "a", "", true, 1},
	} {
		t.Run(x.name, func(t *testing.T) {
			r := c.build(t, func(c *cluster, _ *question) {
				c.deleteClasses("a", "b")
				c.nodes("a1 b1", 4)
				if x.before != "" {
					c.apply(class(x.before, 5, isDefault))
					c.awaitDefault(x.before)
				}
				c.running(deploy("web", `""`, 4), "a1")
				c.running(deploy("batch", "mid", 4), "b1")
				if x.deleted {
					c.deleteClasses(x.before)
				} else if x.before != "" {
					c.apply(class(x.before, 5, "globalDefault: false"))
					c.awaitDefault("")
				}
				if x.after != "" {
					c.apply(class(x.after, 500, isDefault))
					c.awaitDefault(x.after)
				}
				c.add(deploy("api", "high", 4))
			})
			p := forecast(t, r, "--kubeconfig", c.Kubeconfig)
			single := ask[explanation.Explanation](t, "explain", c.pod("api", "").Name, "-n", namespace, "--kubeconfig", c.Kubeconfig)
			c.play(r)
			p.check(t, r)
			if len(r.Victims) != x.victims {
				t.Errorf("the victims are %v, want %d", r.Victims, x.victims)
			}
			if warnings := strings.Join(single.Warnings, "\n"); strings.Contains(warnings, "in turn: 1") != (x.victims == 2) {
				t.Errorf("the victims are %v, but explain warns:\n%s", r.Victims, warnings)
			}
		})
	}
}
