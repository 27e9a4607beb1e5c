package waiting

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
)

// These tests show one rule each without which a pod would wait for too long. sites_test.go plays them together.

var advised = cycles.Settings{Waits: true, Counts: true}

// A story is a site of full nodes whose pods get names that do not tell their age.
type story struct {
	*cycles.Site
	serial int
}

func newStory(t *testing.T, count int, cpus int64) *story {
	return &story{Site: cycles.New(t, preemption.ClusterState{Nodes: nodes(count, cpus)}, advised)}
}

func (s *story) pod(app string, priority int32, cpus int64) *preemption.Pod {
	s.serial++
	p := pod(app, fmt.Sprintf("%s-%03d", app, s.serial*379%1000), priority, "")
	p.Requests[preemption.CPU] = 1000 * cpus
	return p
}

func (s *story) run(p *preemption.Pod, node int) *preemption.Pod {
	p.NodeName = fmt.Sprint("n", node)
	s.Put(p)
	return p
}

func (s *story) fill() { s.Refill(batch("batch", "")) }

// restart deletes some pods, which are gone after so many seconds, and submits their replacements.
func (s *story) restart(seconds int, old ...*preemption.Pod) *cycles.Arrival {
	var members []*preemption.Pod
	for _, p := range old {
		s.Stop(p, grace, seconds)
		members = append(members, s.pod(p.Owner.Name, p.Priority, p.Requests[preemption.CPU]/1000))
	}
	return s.Submit(members...)
}

// wantWait plays ten minutes, and wants each of these to have waited for at most so many seconds.
func (s *story) wantWait(seconds int, arrivals ...*cycles.Arrival) {
	s.Helper()
	s.Play(600)
	for _, a := range arrivals {
		if a.Started-a.Since > seconds {
			s.Errorf("%s starts at second %d, and came at %d; want a wait of at most %d s", a.Pods[0], a.Started, a.Since, seconds)
		}
	}
}

// Each new pod of web could take the room that the lower pods have waited for, and leave them another old pod to wait for.
func TestAHigherRolloutDoesNotKeepLowerPodsWaiting(t *testing.T) {
	for _, tt := range []struct {
		name          string
		members, wait int
		nominated     bool // the new pod of web is a waiter when the room comes free
	}{
		{"a pod keeps its room from a waiter", 1, 10, true},
		{"a pod evicts once its limit is over", 1, cycles.Limit + interval + grace, false},
		{"so does a gang", 4, cycles.Limit + interval + grace, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newStory(t, 50, 2)
			var lower []*preemption.Pod
			for i := range tt.members {
				lower = append(lower, s.run(s.pod("api", 500, 1), 40+i))
			}
			for i := range 40 {
				old := s.run(s.pod("web", 1000, 1), i)
				if tt.nominated {
					s.After(5+10*i, func() { s.restart(grace, old) })
					continue
				}
				// The replacement comes just as an earlier room is free.
				s.After(5+10*i, func() { s.Stop(old, grace, 15) })
				s.After(10+10*i, func() { s.Submit(s.pod("web", 1000, 1)) })
			}
			s.fill()
			s.wantWait(tt.wait, s.restart(10, lower...))
		})
	}
}

// The room of the first pod is free from second 5 on, while two later ones wait on its node. If one of them stepped aside
// while the other came back, the nominations would never come to rest.
func TestWaitersStepAsideTogether(t *testing.T) {
	for _, group := range []string{"", "job"} {
		submit := func(s *story, app string) *cycles.Arrival {
			p := s.pod(app, 1000, 1)
			if group != "" { // a gang of one
				p.Group = group + p.Name
			}
			return s.Submit(p)
		}
		t.Run("behind a preemptor/"+group, func(t *testing.T) {
			s := newStory(t, 2, 3)
			s.run(s.pod("low", 0, 1), 0)
			for second, takes := range map[int]int{1: 4, 5: grace} {
				old := s.run(s.pod("web", 1000, 1), 0)
				s.After(second, func() {
					s.Stop(old, grace, takes)
					submit(s, "web")
				})
			}
			s.fill()
			s.wantWait(5, s.Submit(s.pod("api", 1000, 1)))
		})
		t.Run("for lower pods/"+group, func(t *testing.T) {
			s := newStory(t, 2, 3)
			old := s.run(s.pod("web", 1000, 1), 0)
			for _, second := range []int{1, 5} {
				low := s.run(s.pod("low", 0, 1), 0)
				s.After(second, func() {
					s.Stop(low, grace, grace)
					submit(s, "api")
				})
			}
			s.fill()
			s.wantWait(5, s.restart(5, old))
		})
	}
}

// The only victim of large leaves before large steps aside. If it could not come back, small would take half of its room.
func TestAWaiterWithoutVictimsKeepsItsRoom(t *testing.T) {
	s := newStory(t, 2, 3)
	victim := s.run(s.pod("batch", 10, 3), 1)
	s.restart(10, s.run(s.pod("web", 1000, 1), 0))
	halves := []*preemption.Pod{s.run(s.pod("done", 1000, 1), 0), s.run(s.pod("done", 1000, 1), 0)}
	s.Play(1)
	s.Stop(halves[0], grace, 19)
	s.Stop(halves[1], grace, 29)
	large := s.Submit(s.pod("large", 1000, 2))
	s.After(2, func() {
		s.Remove(victim)
		s.run(s.pod("db", 2000, 3), 1)
	})
	s.After(14, func() { s.Submit(s.pod("small", 1000, 1)) })
	s.wantWait(29, large)
}

// Twelve pods of one node are restarted in turn, and each pass has a new cluster. Its list of pods is all that tells who
// was nominated first, which is why NewCluster asks for the oldest pending pods first.
func TestAClusterForEachCycleNeedsPendingPodsByAge(t *testing.T) {
	arrived := make(map[string]int)
	longestWait := func(order func(a, b *preemption.Pod) int) int {
		s := newStory(t, 3, 12)
		s.Arrived = func(p *preemption.Pod) { arrived[p.Name] = s.Now }
		pass := s.Pass
		s.Pass = func() time.Time {
			state := s.State()
			slices.SortStableFunc(state.Pods, order)
			s.Cluster = must(preemption.NewCluster(state))
			return pass()
		}
		for i := range 12 {
			old := s.run(s.pod("web", 1000, 1), 0)
			s.After(20*i, func() { s.restart(grace, old) })
		}
		s.fill()
		for s.Now < 400 {
			s.Cycle()
		}
		same(t, s.Starts, 12)
		return s.LongestWait
	}
	byAge := longestWait(func(a, b *preemption.Pod) int { return arrived[a.Name] - arrived[b.Name] })
	byName := longestWait(func(a, b *preemption.Pod) int { return strings.Compare(a.Name, b.Name) })
	same(t, byAge, grace+interval)
	if byName <= byAge {
		t.Errorf("the longest wait is %d s in the order of names, so this case shows nothing", byName)
	}
}

// CPUs are free everywhere. Only the extender knows that each node has four devices, and that every pod needs one.
func TestNobodyWaitsForRoomThatAnExtenderRefuses(t *testing.T) {
	const devices = 4
	s := newStory(t, 18, 64)
	for i, n := range s.Nodes() {
		zoned := *n
		zoned.Labels = map[string]string{"zone": fmt.Sprint(i % 3)}
		check(t, s.UpdateNode(&zoned))
	}
	s.run(s.pod("web", 1000, 1), 0)
	for i := 1; i < 18*devices; i++ {
		s.run(s.pod("batch", 10, 1), i%18)
	}
	s.Adjust = func(e *preemption.Evaluator, p *preemption.Pod, _ time.Time) {
		lacks := func(n *preemption.Node) int {
			others := filter(s.NominatedTo(n.Name), func(x *preemption.Pod) bool { return x.Name != p.Name })
			return len(s.PodsOn(n)) + len(others) + 1 - devices
		}
		passes := make(map[*preemption.Node]bool)
		for n, err := range e.Fitting(t.Context(), s.Cluster, p) {
			passes[must(n, err)] = lacks(n) <= 0
		}
		e.Statuses = func(n *preemption.Node) (status preemption.Status, known bool) {
			if !passes[n] {
				status.Code = preemption.Unschedulable
			}
			return status, true
		}
		e.Extenders = []preemption.Extender{evictingAtLeast(s.Cluster, lacks)}
	}
	var replicas []*cycles.Arrival
	for range 6 {
		p := s.pod("web", 1000, 1)
		p.Constraints = spreading("web", "zone")
		replicas = append(replicas, s.Submit(p))
	}
	s.wantWait(2*grace, replicas...)
}

// evictingAtLeast returns an extender that adds victims until a node has so many, the terminating ones first.
func evictingAtLeast(c *preemption.Cluster, count func(*preemption.Node) int) preemption.Extender {
	process := func(_ context.Context, p *preemption.Pod, all []*preemption.Candidate) (kept []*preemption.Candidate, _ error) {
		for _, k := range all {
			victims := slices.Clone(k.Victims)
			others := filter(c.PodsOn(k.Node), func(x *preemption.Pod) bool { return x.Priority < p.Priority && !slices.Contains(k.Pods(), x) })
			slices.SortStableFunc(others, func(a, b *preemption.Pod) int { return int(b.Termination) - int(a.Termination) })
			for _, x := range others[:min(max(count(k.Node)-len(victims), 0), len(others))] {
				victims = append(victims, preemption.NewPodVictim(x, k.Node))
			}
			if len(victims) >= max(count(k.Node), 1) {
				kept = append(kept, &preemption.Candidate{Node: k.Node, Victims: victims})
			}
		}
		return kept, nil
	}
	return preemption.Extender{Name: "devices", Process: process}
}
