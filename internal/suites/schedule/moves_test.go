package schedule_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// moveFor commits the plan that gives the gang "train" one rack. The job "old" fills the first, and the others have one free node.
func moveFor(t *testing.T, old preemption.PodGroup) (*scene, []relocate.Move) {
	s := newScene(t, 6, pod("db", 9, "n3"), pod("cache", 9, "n4"))
	s.gang(old, 2, 5)
	s.change("old0", func(p *preemption.Pod) { p.NodeName = "n0" })
	s.change("old1", func(p *preemption.Pod) { p.NodeName = "n1" })
	s.gang(preemption.PodGroup{Name: "train", Within: "rack"}, 2, 1)
	s.expect("")
	mover := relocate.Mover{Movable: func(p *preemption.Pod) bool { return p.Group == "old" }}
	job := &preemption.Gang{Priority: 1, Within: "rack", Members: []*preemption.Pod{s.Pod("", "train0"), s.Pod("", "train1")}}
	plan, err := mover.Plan(t.Context(), s.Cluster, job)
	if err != nil || plan == nil || len(plan.Moves) != 2 {
		t.Fatalf("the plan is %v, and the error %v", plan, err)
	}
	s.must(plan.Commit(t.Context(), s.Cluster))
	return s, plan.Moves
}

func (s *scene) replace(m relocate.Move) {
	s.Helper()
	replacement := pod(m.Pod.Name+"b", m.Pod.Priority, "")
	replacement.Group = m.Pod.Group
	s.add(replacement)
	s.must(m.Replace(s.Cluster, replacement))
}

// A lower pod waits all the time, and would take any room that is not reserved.
func TestAMovedJobKeepsItsPlannedNodes(t *testing.T) {
	for _, order := range [][]string{
		{"remove 0", "replace 0", "remove 1", "replace 1"},
		{"remove 0", "remove 1", "replace 0", "replace 1"},
		{"replace 0", "replace 1", "remove 0", "remove 1"},
	} {
		for _, minCount := range []int{0, 2} {
			t.Run(fmt.Sprint(order, minCount), func(t *testing.T) {
				s, moves := moveFor(t, preemption.PodGroup{Name: "old", MinCount: minCount})
				s.add(pod("filler", 0, ""))
				var started []string
				for i, step := range order {
					action, m := "", 0
					_, err := fmt.Sscan(step, &action, &m)
					s.must(err)
					if action == "remove" {
						s.must(s.RemovePod("", moves[m].Pod.Name))
					} else {
						s.replace(moves[m])
					}
					for d, err := range s.Schedule(t.Context(), noon.Add(time.Duration(i)*time.Second), nil) {
						s.must(err)
						if started = append(started, describe(d)...); len(d.Start) == 1 {
							t.Errorf("after %q, %s starts alone", step, d.Start[0])
						}
					}
				}
				slices.Sort(started)
				want := []string{"old0b on " + moves[0].To.Name, "old1b on " + moves[1].To.Name, "train0 on n0", "train1 on n1"}
				if !slices.Equal(started, want) {
					t.Errorf("the cycles decide %q, want %q", started, want)
				}
			})
		}
	}
}

func TestNoDecisionNamesAStandIn(t *testing.T) {
	s, moves := moveFor(t, preemption.PodGroup{Name: "old"})
	s.must(s.SetQueue(&preemption.Queue{Name: "unused"})) // among tenants, a pod that fits clears the nomination that it displaces
	s.expect("")
	s.add(pod("urgent", 2_000_000_000, ""))
	s.change("urgent", func(p *preemption.Pod) { p.NodeSelector = map[string]string{"rack": "1"} })
	s.expect("urgent on n2", func(d *preemption.Decision) {
		for _, m := range moves {
			if slices.ContainsFunc(slices.Concat(d.Pods, d.Nominated), func(p *preemption.Pod) bool { return p.Name == m.StandIn.Name }) {
				t.Errorf("the decision for %s names %s", d.Pods[0], m.StandIn)
			}
		}
	})
}

// One worker of an elastic job is moved, and its replacement has not come yet.
func TestAnElasticJobGrowsWhileOneOfItsPodsIsMoved(t *testing.T) {
	s, standIn := newScene(t, 3), pod("w9~moved", 5, "")
	standIn.Group, standIn.NominatedNode = "w", "n0"
	s.gang(preemption.PodGroup{Name: "w", MinCount: 1}, 1, 5)
	s.add(standIn)
	s.expect("w0 on n1")
}

// The pod large needs all of n0, and the other nodes have 4 GPUs each.
func TestAPlanKeepsTheClustersRules(t *testing.T) {
	gang := func(s *platform) {
		s.job(inGroup("old", sized(4, "old", 5, "n0")), 2)
		s.must(s.SetPodGroup(&preemption.PodGroup{Name: "old", DisruptionMode: preemption.DisruptAll, Within: "zone"}))
	}
	dueAt := func(due time.Time) func(*platform) {
		return func(s *platform) { s.add(deleted(sized(4, "old", 5, "n0"), due), sized(4, "notebook", 5, "n0")) }
	}
	for name, tt := range map[string]struct {
		add     func(*platform)
		zones   []string
		hasPlan bool
	}{
		"a job would move to two zones": {gang, []string{"1", "2"}, false},
		"a job can move to one zone":    {gang, []string{"1", "2", "2"}, true},
		"a pod is stuck":                {dueAt(noon.Add(-24 * time.Hour)), []string{"1"}, false},
		"a pod is a minute late":        {dueAt(noon.Add(-time.Minute)), []string{"1"}, true},
	} {
		s := newPlatform(t, 1)
		for i, zone := range tt.zones {
			s.addNode(fmt.Sprint("m", i), zone, preemption.Resources{gpu: 4})
		}
		tt.add(s)
		s.SetNow(noon)
		mover := relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}
		plan, err := mover.Plan(t.Context(), s.Cluster, &preemption.Gang{Members: []*preemption.Pod{sized(8, "large", 5, "")}})
		if s.must(err); (plan != nil) != tt.hasPlan {
			t.Errorf("%s: the plan is %v", name, plan)
		}
	}
}

// The job's group has Within, and its Gang has not. Its members would fit in two zones without any move.
func TestAPlanKeepsItsOwnJobInOneDomain(t *testing.T) {
	s := newPlatform(t, 2)
	s.add(sized(4, "a", 5, "n0"), sized(4, "b", 5, "n1"))
	members := s.job(inGroup("train", sized(4, "train", 5, "")), 2)
	s.must(s.SetPodGroup(&preemption.PodGroup{Name: "train", DisruptionMode: preemption.DisruptAll, Within: "zone"}))
	mover := relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}
	plan, err := mover.Plan(t.Context(), s.Cluster, &preemption.Gang{Members: members})
	if s.must(err); plan == nil || plan.Assignments[0].Node != plan.Assignments[1].Node {
		t.Errorf("the plan is %v", plan)
	}
}
