package schedule_test

import (
	"context"
	"testing"
	"time"

	"example.com/preemption"
)

// change updates a pod with a changed copy.
func (s *scene) change(name string, change func(*preemption.Pod)) {
	s.Helper()
	p := s.Pod("", name).Clone()
	change(p)
	s.must(s.UpdatePod(p))
}

func TestTheClusterIsToldTheTime(t *testing.T) {
	s := newScene(t, 1)
	if s.expect(""); !s.State().Now.Equal(noon) {
		t.Errorf("its time is %v", s.State().Now)
	}
}

func TestACancelledContextEndsACycleOfSkippedPods(t *testing.T) {
	s, decisions := newScene(t, 1, pod("db", 9, "n0"), pod("a", 1, ""), pod("b", 1, ""), pod("c", 1, "")), 0
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for range s.Schedule(ctx, noon, nil) {
		decisions++
		cancel()
	}
	if decisions != 2 {
		t.Errorf("it yields %d times; want a refusal and an error", decisions)
	}
}

// Otherwise the victim's replacement could evict the lower member.
func TestAGangHasThePriorityOfItsLowestMember(t *testing.T) {
	s := newScene(t, 2, pod("batch", 5, "n0"))
	s.gang(preemption.PodGroup{Name: "g"}, 2, 9)
	s.change("g1", func(p *preemption.Pod) { p.Priority = 5 })
	s.expect("")
	s.change("g1", func(p *preemption.Pod) { p.Priority = 6 })
	s.expect("stop batch")
	if g := s.State().PodGroups[0]; g.Priority != 0 {
		t.Errorf("the group is raised to %d, which a restart would forget", g.Priority)
	}
}

func TestAnElasticJobStartsWithItsLauncher(t *testing.T) {
	s := newScene(t, 1)
	s.gang(preemption.PodGroup{Name: "g", MinCount: 1}, 2, 1)
	s.change("g1", func(p *preemption.Pod) { p.Required = true })
	s.expect("g1 on n0")
}

func TestAPodWhosePriorityIsLoweredInTheLoopLosesItsTurn(t *testing.T) {
	s := newScene(t, 2, pod("a", 9, ""), pod("b", 8, ""), pod("c", 5, ""))
	s.expect("a on n0, c on n1", func(*preemption.Decision) { s.change("b", func(p *preemption.Pod) { p.Priority = 1 }) })
}

func TestPodsOutsideTheQuotasDoNotBorrow(t *testing.T) {
	s, legacy := newScene(t, 2), pod("legacy", 1, "")
	s.must(s.SetQueue(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{gpu: 1}}))
	s.must(s.SetQueue(&preemption.Queue{Name: "old", ByPriority: true}))
	legacy.Queue = "old"
	s.add(legacy, pod("dns", 2_000_000_000, ""))
	s.expect("dns on n0, legacy on n1", func(d *preemption.Decision) {
		if d.Borrows {
			t.Errorf("%s borrows", d.Pods[0])
		}
	})
}

// The gang a is refused because of its rack. The gang b is equal to it but for that.
func TestARefusalInOneRackRulesOutNoOtherGang(t *testing.T) {
	s := newScene(t, 3)
	s.gang(preemption.PodGroup{Name: "a", Within: "rack"}, 3, 1)
	s.gang(preemption.PodGroup{Name: "b"}, 3, 1)
	s.expect("b0 on n0, b1 on n1, b2 on n2")

	s = newScene(t, 3, pod("db", 9, "n0"), pod("running", 1, "n1"))
	s.gang(preemption.PodGroup{Name: "a", Within: "rack"}, 1, 1)
	s.gang(preemption.PodGroup{Name: "b", Within: "rack"}, 1, 1)
	s.change("running", func(p *preemption.Pod) { p.Group = "a" })
	s.expect("b0 on n2")
}

// Nothing runs yet, so only a pod that matches its own affinity may start.
func TestARefusalRulesOutNoPodThatItsConstraintsTellApart(t *testing.T) {
	s, leader := newScene(t, 1, pod("a", 1, ""), pod("b", 1, "")), map[string]string{"role": "leader"}
	near := []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: &preemption.Selector{MatchLabels: leader}}}
	s.change("a", func(p *preemption.Pod) { p.Constraints = &preemption.Constraints{PodAffinity: near} })
	s.change("b", func(p *preemption.Pod) { p.Constraints, p.Labels = &preemption.Constraints{PodAffinity: near}, leader })
	s.expect("b on n0")
}

func TestARefusalRulesOutNoPodWhoseHooksAnswerOtherwise(t *testing.T) {
	s := newScene(t, 1, deleted(pod("old", 1, "n0"), noon.Add(time.Second)), pod("a", 1, ""), pod("b", 1, ""))
	s.adjust = func(d *preemption.Decision, e *preemption.Evaluator) {
		e.WaitFor = func(*preemption.Pod, []*preemption.Pod) bool { return d.Pods[0].Name == "b" }
	}
	if s.expect(""); len(s.NominatedTo("n0")) != 1 {
		t.Error("b does not wait")
	}

	for _, victim := range []string{"x", "y"} {
		s = newScene(t, 2, pod("x", 1, "n0"), pod("y", 1, "n1"), pod("a", 9, ""), pod("b", 9, ""))
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.Eligible = func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return p.Name == "b" && v.Pods[0].Name == victim
			}
		}
		s.expect("stop " + victim)
	}
}
