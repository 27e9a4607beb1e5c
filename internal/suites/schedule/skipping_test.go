package schedule_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// A pair is the pods a and b in a cluster that has no room for either. The pod a has its turn first.
type pair struct {
	*scene
	a, b *preemption.Pod
}

func (p pair) both(change func(*preemption.Pod)) {
	change(p.a)
	change(p.b)
}

func (p pair) withSettings(change func(isB bool, e *preemption.Evaluator)) {
	p.adjust = func(d *preemption.Decision, e *preemption.Evaluator) { change(d.Pods[0].Name == "b", e) }
}

func (p pair) amongTenants() {
	p.must(p.SetQueue(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{gpu: 1}}))
}

// inGangs makes each pod a gang of one.
func (p pair) inGangs(like preemption.PodGroup) {
	p.both(func(q *preemption.Pod) {
		like.Name, q.Group = q.Name, q.Name
		p.gang(like, 0, 0)
	})
}

// beside adds a terminating pod without a GPU, whose room is of no use.
func (p pair) beside(name string, priority int32) {
	old := deleted(pod(name, priority, "n0"), noon)
	old.Requests = nil
	p.add(old)
}

// inOneJob makes both pods tasks of the Job that owns a terminating pod.
func (p pair) inOneJob() {
	p.beside("old", 5)
	p.both(func(q *preemption.Pod) { q.Owner = p.Pod("", "old").Owner })
}

func (p pair) inCompositeGangs() {
	p.inGangs(preemption.PodGroup{})
	for _, name := range []string{"a", "b"} {
		p.must(p.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "of-" + name, DisruptionMode: preemption.DisruptAll}))
		p.must(p.SetPodGroup(&preemption.PodGroup{Name: name, Parent: "of-" + name, DisruptionMode: preemption.DisruptAll}))
	}
}

func selecting(key string) *preemption.Selector {
	return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: key, Operator: preemption.SelectorExists}}}
}

func avoiding(s *preemption.Selector) *preemption.Constraints {
	return &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: s}}}
}

func spreading(s *preemption.Selector, matchLabelKeys ...string) *preemption.Constraints {
	spread := preemption.TopologySpreadConstraint{TopologyKey: "rack", MaxSkew: 1, Selector: s, MatchLabelKeys: matchLabelKeys}
	return &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
}

func (p pair) constrainBoth(c *preemption.Constraints) { p.a.Constraints, p.b.Constraints = c, c }

func skipsB(t *testing.T, differ func(pair)) bool {
	p := pair{newScene(t, 1, pod("db", 9, "n0")), pod("a", 5, ""), pod("b", 5, "")}
	differ(p)
	p.add(p.a, p.b)
	hasItsTurn := false
	p.expect("", func(d *preemption.Decision) { hasItsTurn = hasItsTurn || d.Pods[0].Name == "b" })
	return hasItsTurn && !slices.Contains(p.searched, "b")
}

// In another cluster each of these differences could give b a place, so the refusal of a says nothing about it.
func TestAPodThatMightFareBetterGetsItsOwnSearch(t *testing.T) {
	labelB := func(p pair) { p.b.Labels = map[string]string{"tier": ""} }
	for name, differ := range map[string]func(pair){
		"it tolerates a taint": func(p pair) {
			p.b.Tolerations = []preemption.Toleration{{Key: "gpu", Operator: preemption.TolerationExists}}
		},
		"it needs no port": func(p pair) { p.a.HostPorts = []preemption.HostPort{{Port: 80}} },

		"there is a custom filter": func(p pair) {
			p.withSettings(func(_ bool, e *preemption.Evaluator) { e.Filters = preemption.DefaultFilters() })
		},
		"there is a Compare": func(p pair) {
			p.withSettings(func(_ bool, e *preemption.Evaluator) { e.Compare = preemption.CompareImportance })
		},
		"there is a sample": func(p pair) {
			p.withSettings(func(_ bool, e *preemption.Evaluator) { e.Sampling = &preemption.Sampling{Min: 1} })
		},
		"there is a custom order": func(p pair) {
			p.withSettings(func(_ bool, e *preemption.Evaluator) {
				e.Orders = []preemption.Order{{Name: "none", Compare: func(_, _ *preemption.Candidate) int { return 0 }}}
			})
		},
		"it has other orders": func(p pair) {
			p.withSettings(func(isB bool, e *preemption.Evaluator) {
				if isB {
					e.Orders = []preemption.Order{preemption.LowestCost}
				}
			})
		},
		"it has other recent victims": func(p pair) {
			p.withSettings(func(_ bool, e *preemption.Evaluator) { e.RecentVictims = []*preemption.Pod{pod("gone", 1, "n0")} })
		},

		"a victim of its own is stuck": func(p pair) {
			p.change("db", func(q *preemption.Pod) { q.Priority = 1 })
			p.add(p.b)
			p.expect("stop db")
			p.must(p.RemovePod("", "b"))
			p.after(time.Hour)
		},
		"it may still wait":                   func(p pair) { p.beside("old", 1); p.a.Arrived = noon.Add(-time.Hour) },
		"only its job has an old pod":         func(p pair) { p.inOneJob(); p.a.Owner.Name = "other" },
		"only the other's job has an old pod": func(p pair) { p.inOneJob(); p.b.Owner.Name = "other" },
		"its job is in another namespace":     func(p pair) { p.inOneJob(); p.b.Namespace = "shop" },
		"a pod between their priorities is terminating": func(p pair) {
			p.beside("high", 8)
			p.beside("low", 1)
			p.beside("equal to a", 5)
			p.b.Priority = 3
		},

		"many pods are terminating, one of them between": func(p pair) {
			for _, priority := range []int32{8, 1, 9, 0, 4, 7, 2, 6} {
				p.beside(fmt.Sprint("old", priority), priority)
			}
			p.b.Priority = 3
		},

		"it is lower among tenants":         func(p pair) { p.amongTenants(); p.b.Priority-- },
		"it needs a CPU too, among tenants": func(p pair) { p.amongTenants(); p.b.Requests[preemption.CPU] = 1 },
		"it needs a CPU instead of none, among tenants": func(p pair) {
			p.amongTenants()
			p.a.Requests[preemption.CPU], p.b.Requests[preemption.CPU] = 0, 1
		},
		"it is lower, with constraints":  func(p pair) { p.constrainBoth(avoiding(selecting("tier"))); p.b.Priority-- },
		"it is larger, with constraints": func(p pair) { p.constrainBoth(avoiding(selecting("tier"))); p.b.Requests[gpu]++ },
		"it needs a CPU too, with constraints": func(p pair) {
			p.constrainBoth(avoiding(selecting("tier")))
			p.b.Requests[preemption.CPU] = 1
		},

		"its anti-affinity selects it": func(p pair) { p.constrainBoth(avoiding(selecting("tier"))); labelB(p) },
		"its spread selects it":        func(p pair) { p.constrainBoth(spreading(selecting("tier"))); labelB(p) },
		"its spread reads its label":   func(p pair) { p.constrainBoth(spreading(selecting("app"), "tier")); labelB(p) },
		"it is in another namespace":   func(p pair) { p.constrainBoth(avoiding(nil)); p.b.Namespace = "shop" },
		"a nominee avoids it": func(p pair) {
			nominee := pod("nominee", 0, "") // it has its turn last
			nominee.Constraints, nominee.NominatedNode = avoiding(selecting("tier")), "n0"
			p.add(nominee)
			labelB(p)
		},

		"only its gang is elastic": func(p pair) {
			p.inGangs(preemption.PodGroup{})
			p.must(p.SetPodGroup(&preemption.PodGroup{Name: "b", DisruptionMode: preemption.DisruptAll, MinCount: 1}))
		},
		"its composite gang has a running pod": func(p pair) {
			p.inCompositeGangs()
			p.must(p.SetPodGroup(&preemption.PodGroup{Name: "running", Parent: "of-b"}))
			running := pod("running", 5, "n0")
			running.Group, running.Requests = "running", nil
			p.add(running)
		},
		"its group has a parent": func(p pair) {
			p.must(p.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "parent", Priority: 5}))
			p.must(p.SetPodGroup(&preemption.PodGroup{Name: "loose", Parent: "parent", Priority: 5}))
			p.b.Group = "loose"
		},
		"its composite gang has an old pod": func(p pair) {
			p.inCompositeGangs()
			p.inOneJob()
		},
		"its gang has a higher member": func(p pair) {
			p.inGangs(preemption.PodGroup{})
			for _, group := range []string{"a", "b"} {
				further := pod("z"+group, map[string]int32{"a": 5, "b": 6}[group], "")
				further.Group = group
				p.add(further)
			}
		},
		"its gang has a further member, with constraints": func(p pair) {
			p.inGangs(preemption.PodGroup{})
			p.constrainBoth(avoiding(selecting("tier")))
			further := pod("c", 5, "")
			further.Group, further.Constraints = "b", p.b.Constraints
			p.add(further)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if skipsB(t, differ) {
				t.Error("b is skipped")
			}
		})
	}
}

func TestAPodThatCannotFareBetterCostsNoSearch(t *testing.T) {
	spareAll := func(_ bool, e *preemption.Evaluator) {
		e.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return false }
	}
	for name, differ := range map[string]func(pair){
		"it is lower and larger":                   func(p pair) { p.b.Priority--; p.b.Requests[gpu]++ },
		"it has the same node selector":            func(p pair) { p.both(func(q *preemption.Pod) { q.NodeSelector = map[string]string{"rack": "0"} }) },
		"it is equal among tenants":                pair.amongTenants,
		"it is larger among tenants":               func(p pair) { p.amongTenants(); p.b.Requests[gpu]++ },
		"it is an equal elastic gang":              func(p pair) { p.inGangs(preemption.PodGroup{MinCount: 1}) },
		"it is an equal composite gang":            pair.inCompositeGangs,
		"it is an equal gang":                      func(p pair) { p.inGangs(preemption.PodGroup{}) },
		"it is younger, and no pod is terminating": func(p pair) { p.a.Arrived = noon.Add(-time.Hour) },
		"only a higher pod is terminating":         func(p pair) { p.beside("old", 8); p.b.Priority-- },
		"it has the same old pod":                  pair.inOneJob,
		"it has the same old pod, among tenants":   func(p pair) { p.amongTenants(); p.inOneJob() },
		"it is a gang with the same old pod":       func(p pair) { p.inGangs(preemption.PodGroup{}); p.inOneJob() },
		"Eligible spares the same victim": func(p pair) {
			p.change("db", func(q *preemption.Pod) { q.Priority = 1 })
			p.withSettings(spareAll)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if !skipsB(t, differ) {
				t.Error("b gets a search")
			}
		})
	}
}

// The first pod is refused, and the hook would answer the same for both if it were not asked about the right victim or preemptor.
func TestAHookIsAskedAgainAboutWhatItWasShown(t *testing.T) {
	withEligible := func(s *scene, eligible func(preemptor, victim *preemption.Pod) bool) {
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.Eligible = func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return eligible(p, v.Pods[len(v.Pods)-1])
			}
		}
	}
	t.Run("the last pod of an atomic job", func(t *testing.T) {
		s := newScene(t, 2)
		s.gang(preemption.PodGroup{Name: "job"}, 2, 1)
		s.expect("job0 on n0, job1 on n1")
		s.add(pod("a", 9, ""), pod("b", 9, ""))
		withEligible(s, func(p, victim *preemption.Pod) bool { return p.Name == "b" && victim.Name == "job1" })
		s.expect("stop job0, stop job1")
	})
	t.Run("a preemptor with its gang's priority", func(t *testing.T) {
		s := newScene(t, 1, pod("batch", 1, "n0"))
		s.gang(preemption.PodGroup{Name: "a", Priority: 9}, 1, 0)
		s.gang(preemption.PodGroup{Name: "b", Priority: 9}, 1, 0)
		withEligible(s, func(p, _ *preemption.Pod) bool { return p.Group == "b" && p.Priority == 9 })
		s.expect("stop batch")
	})
}

func TestARefusalRulesOutNoPodThatAnExtenderAccepts(t *testing.T) {
	s := newScene(t, 1, pod("batch", 1, "n0"), pod("a", 9, ""), pod("b", 9, ""))
	onlyB := func(_ context.Context, p *preemption.Pod, candidates []*preemption.Candidate) ([]*preemption.Candidate, error) {
		if p.Name != "b" {
			return nil, nil
		}
		return candidates, nil
	}
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
		e.Extenders = []preemption.Extender{{Name: "only b", Process: onlyB}}
	}
	s.expect("stop batch")
}

// The first gang may lack a replacement, so it only holds one of the two free nodes.
func TestAnIncompleteGangRulesOutNoOther(t *testing.T) {
	old := pod("old", 1, "n0")
	old.Group, old.Termination, old.TerminatesAt = "a", preemption.TerminatingByPreemption, noon
	s := newScene(t, 3, old)
	s.gang(preemption.PodGroup{Name: "a"}, 1, 1)
	s.gang(preemption.PodGroup{Name: "b"}, 1, 1)
	s.expect("b0 on n2")
}

// The pod a may evict batch, but it has to run near batch. The pod b may evict nobody, which mostly gives it no better chance.
func TestWhenARefusalRestsOnAVictimThatWasAccepted(t *testing.T) {
	for name, tt := range map[string]struct {
		prepare func(pair)
		skips   bool
	}{
		"a running pod":     {func(pair) {}, true},
		"a terminating pod": {func(p pair) { p.change("batch", func(q *preemption.Pod) { deleted(q, noon) }) }, false},
		"among tenants":     {pair.amongTenants, false},
	} {
		isAsked := false
		skips := skipsB(t, func(p pair) {
			p.must(p.UpdateNode(&preemption.Node{Name: "n0", Labels: p.Node("n0").Labels, Allocatable: preemption.Resources{gpu: 2}}))
			p.add(pod("batch", 1, "n0"))
			p.change("batch", func(q *preemption.Pod) { q.Labels = map[string]string{"tier": ""} })
			p.constrainBoth(&preemption.Constraints{PodAffinity: avoiding(selecting("tier")).PodAntiAffinity})
			tt.prepare(p)
			p.withSettings(func(isB bool, e *preemption.Evaluator) {
				e.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
					isAsked = true
					return !isB
				}
			})
		})
		if skips != tt.skips || !isAsked {
			t.Errorf("%s: b is skipped: %t, and Eligible is asked: %t", name, skips, isAsked)
		}
	}
}
