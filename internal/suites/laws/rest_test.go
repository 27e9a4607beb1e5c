package laws

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// A scheduler asks about its pending pods again and again, and each nomination that changes costs it a request. So while
// nothing happens, a further pass must change no nomination, not even to set it again.
//
// The law is narrower where a nominee may leave a node on which it could wait. With tenants each is planned afresh, and with
// WaitFor one may step aside. Pods can then keep taking each other's places, as docs/tenants.md and docs/waiting.md say.
// That has to stay rare, and nothing else may keep the nominations changing.
func TestNominationsComeToRest(t *testing.T) {
	t.Parallel()
	teams := []*preemption.Queue{
		{Name: "a", Guarantee: preemption.Resources{"gpu": 12}}, {Name: "b", Guarantee: preemption.Resources{"gpu": 8}},
	}
	for name, state := range map[string]preemption.ClusterState{
		"1.34":                        {Release: preemption.Release134},
		"kube-scheduler 1.37":         {Release: preemption.Release137, AsKubeScheduler: true},
		"kube-scheduler 1.38":         {Release: preemption.Release138, AsKubeScheduler: true},
		"1.37":                        {Release: preemption.Release137},
		"kube-scheduler with tenants": {Release: preemption.Release137, AsKubeScheduler: true, Queues: teams},
		"tenants on 1.34":             {Release: preemption.Release134, Queues: teams},
	} {
		t.Run(name, func(t *testing.T) {
			clusters, sharedWaits, chases := size.Of(100, 1500), 0, 0
			for seed := range uint64(clusters) {
				s := newRollouts(t, state, seed)
				for range 30 {
					s.change()
					s.passUntilRest()
				}
				sharedWaits += s.sharedWaits
				if s.chased {
					chases++
				}
			}
			t.Logf("nominees keep taking turns in %d of %d clusters", chases, clusters)
			if chases > 1+clusters/50 {
				t.Error("want that in at most 2 of 100")
			}
			if sharedWaits < size.Least(250) {
				t.Errorf("only %d plans wait beside a lower nominee", sharedWaits)
			}
		})
	}
}

// rollouts is a small full cluster in which pods are deleted, take time to stop, and are followed by others.
type rollouts struct {
	t       *testing.T
	seed    uint64
	random  *rand.Rand
	cluster *preemption.Cluster

	evaluator preemption.Evaluator
	planner   preemption.Planner
	repels    bool // some jobs have anti-affinity to others

	jobs        int
	pending     []*preemption.Gang // the highest priority first; a job of one pod is asked about as a pod
	sharedWaits int
	chased      bool
}

func newRollouts(t *testing.T, state preemption.ClusterState, seed uint64) *rollouts {
	s := &rollouts{t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 27)), repels: seed%7 < 2}
	for i := range 2 + s.random.IntN(3) {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{"gpu": 8, preemption.PodCount: 110}}
		n.Labels = map[string]string{"host": n.Name}
		state.Nodes = append(state.Nodes, n)
	}
	s.cluster = fixture.NewCluster(t, state)
	for _, n := range state.Nodes {
		gpus := int64(2) << s.random.IntN(3)
		for range 8 / gpus {
			p := s.newJob(1, gpus).Members[0]
			p.NodeName, p.Priority = n.Name, p.Priority-3 // so that most jobs may wait for it, even without tenants
			s.check(s.cluster.AddPod(p))
		}
	}
	if seed%2 == 1 {
		s.planner = preemption.BestPlacement{}
	}
	if seed%3 == 1 {
		s.evaluator = preemption.Evaluator{Budgets: preemption.BudgetsRespected, SpareLastReplicas: true, CountNominees: true}
	}
	if seed%5 == 1 {
		s.evaluator.WaitFor = preemption.EndingWithin(later, time.Minute)
	}
	return s
}

func (s *rollouts) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("seed %d: %v", s.seed, err)
	}
}

func (s *rollouts) newJob(pods int, gpus int64) *preemption.Gang {
	s.jobs++
	g := &preemption.Gang{Name: fmt.Sprint("job", s.jobs), Priority: s.random.Int32N(5)}
	first := preemption.Pod{Priority: g.Priority, Requests: preemption.Resources{"gpu": gpus}}
	if queues := s.cluster.Queues(); len(queues) > 0 {
		first.Queue = queues[s.random.IntN(len(queues))].Name
	}
	first.Labels = map[string]string{"app": fmt.Sprint(s.jobs % 4)}
	if s.repels && s.jobs%4 == 0 {
		selector := &preemption.Selector{MatchLabels: map[string]string{"app": "1"}}
		first.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: selector}}}
	}
	if pods > 1 {
		first.Group = g.Name
		s.check(s.cluster.SetPodGroup(&preemption.PodGroup{Name: g.Name, Priority: g.Priority, DisruptionMode: preemption.DisruptAll}))
	}
	for i := range pods {
		p := first.Clone()
		p.Name = fmt.Sprint(g.Name, "-", i)
		p.UID = p.Name
		g.Members = append(g.Members, p)
	}
	return g
}

// change lets a job arrive, deletes a pod, or removes one that has stopped.
func (s *rollouts) change() {
	nodes := s.cluster.Nodes()
	bound := s.cluster.PodsOn(nodes[s.random.IntN(len(nodes))])
	if len(bound) == 0 || s.random.IntN(2) == 0 {
		g := s.newJob(max(1, s.random.IntN(4)), int64(1)<<s.random.IntN(3))
		for _, p := range g.Members {
			s.check(s.cluster.AddPod(p))
		}
		s.pending = append(s.pending, g)
		slices.SortStableFunc(s.pending, func(a, b *preemption.Gang) int { return cmp.Compare(b.Priority, a.Priority) })
		return
	}
	p := bound[s.random.IntN(len(bound))].Clone()
	if p.Termination != preemption.NotTerminating {
		s.check(s.cluster.RemovePod(p.Namespace, p.Name))
		return
	}
	p.Termination, p.TerminatesAt = preemption.TerminatingOther, later.Add(30*time.Second)
	s.check(s.cluster.UpdatePod(p))
}

// passUntilRest makes passes until no decision changes a nomination. Some passes can follow from one change, because a job
// may take the room that a later one has given up. The passes never rest if they come back to the same nominations.
func (s *rollouts) passUntilRest() {
	var earlier []map[string]string // before each pass, since a pod was last bound or evicted
	lastMove := -1                  // the last of those passes in which a nominee has moved
	for {
		earlier = append(earlier, s.nominations())
		p := s.pass()
		if p.moved {
			lastMove = len(earlier) - 1
		}
		now := s.nominations()
		repeatsFrom := slices.IndexFunc(earlier, func(m map[string]string) bool { return maps.Equal(m, now) })
		switch {
		case p.acted:
			earlier, lastMove = nil, -1
		case !p.renominated:
			return
		case repeatsFrom < 0:
		case lastMove >= repeatsFrom && (len(s.cluster.Queues()) > 0 || s.evaluator.WaitFor != nil):
			s.chased = true
			return
		default:
			s.t.Fatalf("seed %d: nothing happens, but the nominations keep changing: %v", s.seed, earlier)
		}
	}
}

// A passReport says what the decisions of one pass have done.
type passReport struct {
	acted       bool // a pod was bound or evicted
	renominated bool
	moved       bool // a nominee has chosen another node, or has stepped aside
}

func (s *rollouts) pass() (p passReport) {
	for _, g := range slices.Clone(s.pending) {
		before := s.nominations()
		r := s.schedule(g, before)
		after := s.nominations()
		hasLeft := func(m *preemption.Pod) bool { return before[m.Name] != "" && before[m.Name] != after[m.Name] }
		p.acted = p.acted || r.Outcome == preemption.OutcomeFits || len(r.Delete) > 0
		p.renominated = p.renominated || !maps.Equal(before, after)
		p.moved = p.moved || r.Outcome == preemption.OutcomePreempt && slices.ContainsFunc(g.Members, hasLeft)
	}
	return p
}

func (s *rollouts) nominations() map[string]string {
	nodes := map[string]string{}
	for _, n := range s.cluster.Nodes() {
		for _, p := range s.cluster.NominatedTo(n.Name) {
			nodes[p.Name] = n.Name
		}
	}
	return nodes
}

func (s *rollouts) schedule(g *preemption.Gang, nominatedBefore map[string]string) *preemption.GangResult {
	r := s.decideAndCommit(g)
	if r.Outcome == preemption.OutcomePreempt && len(r.Delete) == 0 {
		s.checkWait(g, r, nominatedBefore)
	}
	if r.Outcome != preemption.OutcomeFits {
		return r
	}
	for _, a := range r.Assignments {
		p := a.Pod.Clone()
		p.NodeName = a.Node.Name
		s.check(s.cluster.UpdatePod(p))
	}
	s.pending = slices.DeleteFunc(s.pending, func(other *preemption.Gang) bool { return other == g })
	return r
}

// decideAndCommit returns the decision for a single pod as a gang's.
func (s *rollouts) decideAndCommit(g *preemption.Gang) *preemption.GangResult {
	if len(g.Members) > 1 {
		r, err := s.evaluator.PreemptGroup(fixture.Strict(s.t), s.cluster, g, s.planner)
		s.check(err)
		s.check(s.cluster.CommitGroup(r))
		return r
	}
	r, err := s.evaluator.Preempt(fixture.Strict(s.t), s.cluster, g.Members[0])
	s.check(err)
	s.check(s.cluster.Commit(r))
	return &preemption.GangResult{
		Outcome: r.Outcome, Delete: r.Delete, ClearNominations: r.ClearNominations,
		Assignments: []preemption.Assignment{{Pod: r.Preemptor, Node: r.Node}},
	}
}

// checkWait looks at a committed plan that evicts nobody. With tenants, it may clear only a nominee that has no room left.
// No queue has a limit, so it needs nobody's quota.
func (s *rollouts) checkWait(g *preemption.Gang, r *preemption.GangResult, nominatedBefore map[string]string) {
	isLower := func(p *preemption.Pod) bool { return p.Priority < g.Priority }
	if slices.ContainsFunc(s.cluster.NominatedTo(r.Assignments[0].Node.Name), isLower) || len(r.ClearNominations) > 0 {
		s.sharedWaits++
	}
	if len(s.cluster.Queues()) == 0 || s.repels { // the sums below know only GPUs
		return
	}
	for _, cleared := range r.ClearNominations {
		if slices.Contains(g.Members, cleared) { // it steps aside
			continue
		}
		n := s.cluster.Node(nominatedBefore[cleared.Name])
		free := n.Allocatable["gpu"]
		for _, p := range slices.Concat(s.cluster.PodsOn(n), s.cluster.NominatedTo(n.Name)) {
			if p.Termination == preemption.NotTerminating {
				free -= p.Requests["gpu"]
			}
		}
		for name, node := range nominatedBefore { // these lost their room only with the rest of their gang
			if p := s.cluster.Pod(cleared.Namespace, name); node == n.Name && s.nominations()[name] == "" && !slices.Contains(r.ClearNominations, p) {
				free -= p.Requests["gpu"]
			}
		}
		if cleared.Requests["gpu"] <= free {
			s.t.Fatalf("seed %d: %s only waits, but clears %s, for which %s still has room", s.seed, g.Name, cleared, n.Name)
		}
	}
}
