package plugin

import (
	"errors"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"

	"example.com/preemption/scheduler/internal/decide"
)

// changePDBWhileDeciding updates the PDB after the decision has read it.
func (b *policyBench) changePDBWhileDeciding(allowed int32) {
	b.plugin.IsEligiblePod = func(fwk.NodeInfo, victim, *v1.Pod) bool {
		return b.pdbs.Update(pdb("web", 2, allowed)) == nil
	}
}

func TestLatePDBIsNoDisagreement(t *testing.T) {
	for _, path := range []string{"library", "cross-check", "custom filter"} {
		t.Run(path, func(t *testing.T) {
			s := guarded()
			paths[path](&s)
			s.budgets[0] = pdb("web", 2, 1)
			b := newPolicyBench(t, s)
			b.changePDBWhileDeciding(0)
			b.wantEvicts(urgent("a"), "n3", "batch")
			if d := b.last(); d.Node != "n1" || d.Agreement != decide.Agreed {
				t.Errorf("the PDB is used up: decided %q, %s; want n1, agreed", d.Node, d.Agreement)
			}

			s.nodes, s.pods, s.budgets[0] = s.nodes[:2], s.pods[:2], pdb("web", 2, 0)
			b = newPolicyBench(t, s)
			b.changePDBWhileDeciding(1)
			b.wantHeld(urgent("a"), decide.RuleBudgets, byWeb)
			if d := b.last(); d.Agreement != decide.Agreed {
				t.Errorf("the PDB recovers: %s", d.Agreement)
			}
			b.wantActivated("a")
			b.wantEvicts(urgent("a"), "n1", "web-1")
		})
	}
}

func TestShadowCountsOnlyEvictedPods(t *testing.T) {
	s := guarded()
	s.args.Shadow, s.nodes, s.pods = true, s.nodes[:2], s.pods[:2]
	b := newPolicyBench(t, s)
	failure := errors.New("injected")
	b.onRemoval(func(string) error { return failure })
	shadowDecisions.Reset()
	shadowSpared.Reset()
	want := func(want ...string) {
		t.Helper()
		got := slices.DeleteFunc(series(t, "test"), func(s string) bool { return !strings.HasPrefix(s, "shadow") })
		if !slices.Equal(got, want) {
			t.Errorf("metrics %q, want %q", got, want)
		}
	}
	b.schedule(urgent("a"))
	b.schedule(urgent("a"))
	want()
	failure = nil
	b.schedule(urgent("a"))
	want("shadow_decisions_total held_back 1", "shadow_spared_total budgets 1")
}

// profileNamed is the handle of another profile of the same scheduler.
type profileNamed struct {
	fwk.Handle
	name string
}

func (p profileNamed) ProfileName() string { return p.name }

// A more important pod has taken some of the room, and a less important one is new on the node too.
func TestOnlyAnotherSchedulersPodInTheWayTakesTheRoom(t *testing.T) {
	for name, c := range map[string]struct {
		scheduler     string
		higher, lower int64
		taken         bool
	}{
		"another scheduler's": {"other", 500, 500, true},
		"it has left room":    {"other", 2000, 500, false},
		"another profile's":   {"sibling", 500, 500, false},
	} {
		t.Run(name, func(t *testing.T) {
			spacious := func() setup {
				s := best()
				s.args.Budgets, s.nodes[0] = BudgetsRespected, node("n1", 2500)
				return s
			}
			eachPreemptor(t, spacious, func(t *testing.T, s setup, path string) {
				b := newPolicyBench(t, s)
				s.args.complete()
				_, err := newPlugin(t.Context(), Name, &s.args, profileNamed{b.framework, "sibling"}, feature.Features{}, nil)
				b.fatal(err)
				if status := b.attempt(path, urgent("a")); !slices.Equal(b.deleted(), []string{"p1"}) {
					t.Fatalf("%v, want p1 evicted", status)
				}
				lower := pod("lower", "n1", 10, c.lower, 1)
				lower.Spec.SchedulerName = c.scheduler
				b.replacePods(s.nodes, lower, pod("higher", "n1", 200, c.higher, 1), s.pods[1])
				message := b.attempt(path, urgent("a")).Message()
				if strings.Contains(message, "has taken the room") != c.taken || (b.requests() == "") != c.taken {
					t.Errorf("%q, requests %q", message, b.requests())
				}
			})
		})
	}
}
