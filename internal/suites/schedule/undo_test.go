package schedule_test

import (
	"errors"
	"slices"
	"testing"

	"example.com/preemption"
)

var web = map[string]string{"app": "web"}

func webPDB(namespace string, allowed int32, disrupted ...string) *preemption.PodDisruptionBudget {
	return &preemption.PodDisruptionBudget{
		Namespace: namespace, Name: "web", Selector: &preemption.Selector{MatchLabels: web}, Allowed: allowed, Disrupted: disrupted,
	}
}

func webPod(namespace, node string) *preemption.Pod {
	p := pod("web", 1, node)
	p.Namespace, p.UID, p.Labels = namespace, node, web
	return p
}

// The pod web is evicted, its PDB may change, and then the eviction is taken back.
func TestUndoGivesAPDBBackOnlyWhatTheDecisionTook(t *testing.T) {
	for name, tt := range map[string]struct {
		before, between, want *preemption.PodDisruptionBudget
	}{
		"another pod is being drained":      {before: webPDB("", 1, "other"), want: webPDB("", 1, "other")},
		"a drain has charged it for web":    {before: webPDB("", 1, "web"), want: webPDB("", 1, "web")},
		"a new status does not mention web": {before: webPDB("", 1), between: webPDB("", 1), want: webPDB("", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 1, webPod("", "n0"), pod("api", 9, ""))
			s.must(s.SetBudget(tt.before))
			s.expect("stop web", func(d *preemption.Decision) {
				if tt.between != nil {
					s.must(s.SetBudget(tt.between))
				}
				s.must(d.Undo(d.Stop[0]))
			})
			if got := s.DisruptionBudgets()[0]; got.Allowed != tt.want.Allowed || !slices.Equal(got.Disrupted, tt.want.Disrupted) {
				t.Errorf("it allows %d and lists %q, want %d and %q", got.Allowed, got.Disrupted, tt.want.Allowed, tt.want.Disrupted)
			}
		})
	}
}

func TestUndoDoesNotBringBackADeletedPDB(t *testing.T) {
	s := newScene(t, 1, webPod("", "n0"), pod("api", 9, ""))
	s.must(s.SetBudget(webPDB("", 1)))
	s.expect("stop web", func(d *preemption.Decision) {
		s.must(s.RemoveBudget("", "web"))
		s.must(d.Undo(d.Stop[0]))
	})
	if pdbs := s.DisruptionBudgets(); len(pdbs) > 0 {
		t.Errorf("the cluster has %v", pdbs)
	}
}

func TestUndoRefundsOnlyThePDBsOfThePodsNamespace(t *testing.T) {
	s := newScene(t, 2, webPod("ads", "n0"), webPod("shop", "n1"))
	s.must(errors.Join(s.SetBudget(webPDB("ads", 1)), s.SetBudget(webPDB("shop", 1))))
	s.gang(preemption.PodGroup{Name: "g"}, 2, 9)
	s.expect("stop web, stop web", func(d *preemption.Decision) {
		s.must(d.Undo(d.Stop[0]))
		for _, pdb := range s.DisruptionBudgets() {
			if isRefunded := pdb.Allowed == 1; isRefunded != (pdb.Namespace == d.Stop[0].Namespace) {
				t.Errorf("after Undo of %s, the PDB of %s allows %d", d.Stop[0], pdb.Namespace, pdb.Allowed)
			}
		}
	})
}

func TestUndoOfAVictimThatRunsAgainOrIsGoneIsStale(t *testing.T) {
	s := newScene(t, 1, pod("batch", 1, "n0"), pod("api", 9, ""))
	s.expect("stop batch", func(d *preemption.Decision) {
		s.must(d.Undo(d.Stop[0]))
		again := d.Undo(d.Stop[0])
		s.must(s.RemovePod("", "batch"))
		if gone := d.Undo(d.Stop[0]); !errors.Is(again, preemption.ErrStale) || !errors.Is(gone, preemption.ErrStale) {
			t.Errorf("the errors are %v and %v", again, gone)
		}
	})
}

// The first decision is taken back, by Undo or by an update, and the second repeats it.
func TestALateUndoLeavesALaterDecisionAlone(t *testing.T) {
	for name, tt := range map[string]struct {
		nodes    int
		want     string
		byUpdate bool
	}{"a start": {2, "api on n1", false}, "an eviction": {1, "stop batch", false}, "an eviction that an update took back": {1, "stop batch", true}} {
		s := newScene(t, tt.nodes, pod("batch", 1, "n0"), pod("api", 9, ""))
		var first *preemption.Decision
		s.expect(tt.want, func(d *preemption.Decision) { first = d })
		p := slices.Concat(first.Start, first.Stop)[0]
		if tt.byUpdate {
			s.must(s.UpdatePod(pod("batch", 1, "n0")))
		} else {
			s.must(first.Undo(p))
		}
		s.expect(tt.want)
		if err := first.Undo(p); !errors.Is(err, preemption.ErrStale) {
			t.Errorf("%s: the late Undo returns %v", name, err)
		}
	}
}

// In this world a search that has a best plan of three victims comes to a node that has nominees, but no pod to evict.
func TestASearchPassesOverANodeWithOnlyNominees(t *testing.T) {
	w := newWorld(t, 202, scheduler{isLively: true, undoes: true}, make(map[string]int))
	w.busyCycles = 15
	w.play(nil)
}

func TestUndoOfAStartIsStaleIfThePodRunsElsewhere(t *testing.T) {
	s := newScene(t, 2, pod("api", 9, ""))
	s.expect("api on n0", func(d *preemption.Decision) {
		s.must(s.UpdatePod(pod("api", 9, "n1")))
		if err := d.Undo(d.Start[0]); !errors.Is(err, preemption.ErrStale) {
			t.Errorf("the error is %v", err)
		}
	})
}

// For kube-scheduler 1.37 an empty selector covers no pod. With BudgetsRespected it covers all, as in the Eviction API.
func TestUndoRefundsAPDBThatOnlyBudgetsRespectedHasCharged(t *testing.T) {
	state := newScene(t, 1, webPod("", "n0"), pod("api", 9, "")).State()
	state.AsKubeScheduler, state.Release = true, preemption.Release137
	s := newScene(t, 0)
	s.rebuild(state)
	s.must(s.SetBudget(&preemption.PodDisruptionBudget{Name: "all", Selector: new(preemption.Selector), Allowed: 1}))
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Budgets = preemption.BudgetsRespected }
	s.expect("stop web", func(d *preemption.Decision) {
		charged := s.DisruptionBudgets()[0].Allowed
		if s.must(d.Undo(d.Stop[0])); charged != 0 || s.DisruptionBudgets()[0].Allowed != 1 {
			t.Errorf("the PDB allows %d, and after Undo %d", charged, s.DisruptionBudgets()[0].Allowed)
		}
	})
}
