package restarts

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

// The old pods draw each slice to its old rack, where nobody can be evicted.
func TestRestartedSlicesEvictNobody(t *testing.T) {
	onSites(t, 24, func(s *site) {
		g := inSlices(job("train", 1000, 8), 4)
		s.restart(g, 0, 10, 20, 10, 30)
		s.fill()
		s.backlog = true
		s.wantStart(g, 30, 0)
	})
}

// The job has no constraints, but more than half of the nodes.
func TestALargeRestartedJobEvictsNobody(t *testing.T) {
	onSites(t, 12, func(s *site) {
		g := job("train", 1000, 8)
		s.restart(g, 0, 10, 20, 20, 30)
		s.fill()
		s.backlog = true
		s.wantStart(g, 30, 0)
	})
}

// A queued job that can evict nobody must not reserve the room of a higher job, whose new pods come later.
func TestALowerRefusedJobLeavesARestartItsRoom(t *testing.T) {
	onSites(t, 12, func(s *site) {
		g := job("train", 1000, 4)
		s.leave(g, 0, 30)
		s.fill()
		s.submit(job("queued", 10, 2))
		s.cycle()
		s.submit(g)
		s.wantStart(g, 30, 0)
	})
}

// The higher job takes the first four nodes that are free. The other four are just as good for the lower one.
func TestTwoRestartedJobsEvictNobody(t *testing.T) {
	onSites(t, 16, func(s *site) {
		lower := job("tune", 900, 4)
		s.restart(job("train", 1000, 4), 0, 10, 30)
		s.restart(lower, 4, 10, 30)
		s.fill()
		s.wantStart(lower, 30, 0)
	})
}

// A small critical pod evicts a neighbour of one old worker. That clears one nomination, but takes none of the gang's room.
func TestAClearedNominationEndsNoWait(t *testing.T) {
	onSites(t, 16, func(s *site) {
		g := job("train", 1000, 8)
		s.restart(g, 0, 30)
		s.addBatch("n3", preemption.Resources{preemption.CPU: 4})
		s.fill()
		s.cycle()
		s.preempt(&pod{Name: "logs", Priority: 5000, Requests: preemption.Resources{preemption.CPU: 1}, NodeSelector: map[string]string{"host": "n3"}})
		s.wantStart(g, 35, 0)
	})
}

// Another pod begins to hang in each cycle, and the gang must not go from one to the next.
func TestHangingPodsDelayAGangOnce(t *testing.T) {
	onSites(t, 24, func(s *site) {
		g, others := job("train", 1000, 2), job("other", 1000, 16).Members
		s.restart(g, 0, 1000)
		for i, p := range others {
			p.NodeName = node(2 + i)
			s.check(s.AddPod(p))
		}
		s.fill()
		for _, p := range others {
			s.cycle()
			s.stop(p, preemption.TerminatingOther, 1000)
		}
		s.wantStart(g, 75, 4)
	})
}

// The package kube/stable makes a Deployment's pod unique if it tells a node autoscaler not to evict it.
func TestAnAnnotatedDeploymentWaitsForItsOldPod(t *testing.T) {
	onSites(t, 2, func(s *site) {
		g := job("web", 1000, 1)
		p := g.Members[0]
		p.Owner.Kind, p.Unique = "ReplicaSet", true
		s.leave(g, 0, 30)
		s.fill()
		if r := s.preempt(p); len(r.Delete) > 0 {
			s.Errorf("it evicts %v; want it to wait", r.Delete)
		}
	})
}

type pod = preemption.Pod

// A site is a scheduler whose nodes have 8 GPUs and 16 cpus. Every four nodes are a rack.
type site struct {
	*testing.T
	*preemption.Cluster
	planner preemption.Planner
	now     int            // seconds
	gone    map[string]int // when each terminating pod really ends
	pending []*preemption.Gang
	victims int  // of the gangs
	backlog bool // pending batch pods take all GPUs that are free and not promised
	serial  int
}

// onSites runs a test with both planners.
func onSites(t *testing.T, nodes int, test func(s *site)) {
	for _, planner := range []preemption.Planner{preemption.GivenPlacement{}, preemption.BestPlacement{}} {
		t.Run(fmt.Sprintf("%T", planner), func(t *testing.T) {
			state := preemption.ClusterState{CustomGroups: true}
			for i := range nodes {
				labels := map[string]string{"host": node(i), "rack": fmt.Sprint(i / 4)}
				size := preemption.Resources{"gpu": 8, preemption.CPU: 16, preemption.PodCount: 110}
				state.Nodes = append(state.Nodes, &preemption.Node{Name: node(i), Labels: labels, Allocatable: size})
			}
			c, err := preemption.NewCluster(state)
			s := &site{T: t, Cluster: c, planner: planner, gone: make(map[string]int)}
			s.check(err)
			test(s)
		})
	}
}

func node(i int) string       { return fmt.Sprint("n", i) }
func at(second int) time.Time { return time.Date(2026, 1, 1, 12, 0, second, 0, time.UTC) }

func (s *site) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// job returns a gang whose workers each need all GPUs of a node, and 12 cpus.
func job(name string, priority int32, workers int) *preemption.Gang {
	g := &preemption.Gang{Name: name, Priority: priority}
	for i := range workers {
		g.Members = append(g.Members, &pod{
			Name: fmt.Sprint(name, "-", i), Priority: priority, Owner: preemption.Owner{Kind: "Job", Name: name},
			Requests: preemption.Resources{"gpu": 8, preemption.CPU: 12},
		})
	}
	return g
}

// inSlices makes every so many workers share a rack.
func inSlices(g *preemption.Gang, size int) *preemption.Gang {
	for i, m := range g.Members {
		m.Labels = map[string]string{"job": g.Name, "slice": fmt.Sprint(i / size)}
		term := preemption.PodAffinityTerm{TopologyKey: "rack", Selector: &preemption.Selector{MatchLabels: m.Labels}}
		m.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{term}}
	}
	return g
}

// leave puts a job's old pods on the nodes from the first on. They have 30 seconds of grace, and end at these times in turn.
func (s *site) leave(g *preemption.Gang, first int, ends ...int) {
	for i, m := range g.Members {
		old := m.Clone()
		old.Name, old.NodeName = "old-"+m.Name, node(first+i)
		s.check(s.AddPod(old))
		s.stop(old, preemption.TerminatingOther, ends[i%len(ends)])
	}
}

func (s *site) submit(g *preemption.Gang) {
	for _, m := range g.Members {
		s.check(s.AddPod(m))
	}
	s.pending = append(s.pending, g)
	slices.SortStableFunc(s.pending, func(a, b *preemption.Gang) int { return int(b.Priority - a.Priority) })
}

func (s *site) restart(g *preemption.Gang, first int, ends ...int) {
	s.leave(g, first, ends...)
	s.submit(g)
}

func (s *site) stop(p *pod, why preemption.Termination, seconds int) {
	p = p.Clone()
	p.Termination, p.TerminatesAt = why, at(s.now+30)
	s.check(s.UpdatePod(p))
	s.gone[p.Name] = s.now + seconds
}

func (s *site) addBatch(node string, requests preemption.Resources) {
	s.serial++
	s.check(s.AddPod(&pod{Name: fmt.Sprint("batch-", s.serial), NodeName: node, Priority: 10, Requests: requests}))
}

// fill gives the GPUs that are free and not promised to batch pods of 4 GPUs.
func (s *site) fill() {
	for _, n := range s.Nodes() {
		free := int64(8)
		for _, p := range slices.Concat(s.PodsOn(n), s.NominatedTo(n.Name)) {
			free -= p.Requests["gpu"]
		}
		for ; free >= 4; free -= 4 {
			s.addBatch(n.Name, preemption.Resources{"gpu": 4})
		}
	}
}

func (s *site) evaluator() *preemption.Evaluator {
	return &preemption.Evaluator{WaitFor: preemption.EndingWithin(at(s.now), time.Minute)}
}

// preempt decides for a single pod, and evicts its victims.
func (s *site) preempt(p *pod) *preemption.Result {
	r, err := s.evaluator().Preempt(s.Context(), s.Cluster, p)
	s.check(err)
	s.check(s.Commit(r))
	for _, victim := range r.Delete {
		s.stop(victim, preemption.TerminatingByPreemption, 30)
	}
	return r
}

// cycle decides for each pending gang, the highest first, and takes five seconds.
func (s *site) cycle() {
	for name, end := range s.gone {
		if end <= s.now {
			s.check(s.RemovePod("", name))
			delete(s.gone, name)
		}
	}
	s.pending = slices.DeleteFunc(s.pending, s.starts)
	if s.backlog {
		s.fill()
	}
	s.now += 5
}

func (s *site) starts(g *preemption.Gang) bool {
	r, err := s.evaluator().PreemptGroup(s.Context(), s.Cluster, g, s.planner)
	s.check(err)
	s.check(preemptiontest.CheckGang(s.Cluster, r, preemptiontest.Settings{Evaluator: *s.evaluator(), Most: 1}))
	s.check(s.CommitGroup(r))
	for _, victim := range r.Delete {
		s.stop(victim, preemption.TerminatingByPreemption, 30)
		s.victims++
	}
	if r.Outcome != preemption.OutcomeFits {
		return false
	}
	for _, a := range r.Assignments {
		bound := a.Pod.Clone()
		bound.NodeName = a.Node.Name
		s.check(s.UpdatePod(bound))
	}
	return true
}

// wantStart runs cycles until a gang has started. That has to be by some second, and the gangs may have so many victims.
func (s *site) wantStart(g *preemption.Gang, second, victims int) {
	s.Helper()
	for slices.Contains(s.pending, g) {
		if s.cycle(); s.now > 300 {
			s.Fatalf("%s never starts", g.Name)
		}
	}
	if started := s.now - 5; started > second || s.victims > victims {
		s.Errorf("%s starts at second %d after %d evictions; want second %d and %d", g.Name, started, s.victims, second, victims)
	}
}
