package bursts

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
	"example.com/preemption/preemptiontest"
)

// lastReplicas is the rule of SpareLastReplicas, written out over all pods.
type lastReplicas struct {
	state   preemption.ClusterState
	running []*preemption.Pod // the oldest first
}

const none = math.MinInt32

func newLastReplicas(c *preemption.Cluster, recent []*preemption.Pod) lastReplicas {
	d := lastReplicas{state: c.State()}
	d.running = slices.DeleteFunc(slices.Clone(d.state.Pods), func(p *preemption.Pod) bool {
		return p.NodeName == "" || p.Termination != preemption.NotTerminating || isAmong(p, recent)
	})
	slices.SortFunc(d.running, func(a, b *preemption.Pod) int { return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.Name, b.Name)) })
	return d
}

func (d lastReplicas) replicasLike(p *preemption.Pod) []*preemption.Pod {
	return slices.DeleteFunc(slices.Clone(d.running), func(o *preemption.Pod) bool { return !sameWorkload(p, o) || !isReplica(o) })
}

// outages returns a pod for each.
func (d lastReplicas) outages(deleted []*preemption.Pod) (outages []*preemption.Pod) {
	stays := func(p *preemption.Pod) bool { return !slices.Contains(deleted, p) }
	for _, p := range deleted {
		all := d.replicasLike(p)
		if p.Owner == (preemption.Owner{}) && slices.Contains(d.running, p) || slices.Index(all, p) == 0 && !slices.ContainsFunc(all, stays) {
			outages = append(outages, p)
		}
	}
	return outages
}

func (d lastReplicas) isSpare(p *preemption.Pod, v *preemption.Victim, single bool) bool {
	all := d.replicasLike(p)
	elsewhere := func(o *preemption.Pod) bool { return o.NodeName != p.NodeName && !slices.Contains(v.Pods, o) }
	return isReplica(p) && (all[0] != p || single && slices.ContainsFunc(all, elsewhere))
}

func top(pods []*preemption.Pod) int32 {
	highest := int32(none)
	for _, p := range pods {
		highest = max(highest, p.Priority)
	}
	return highest
}

func costOf(pods []*preemption.Pod) (cost int64) {
	for _, p := range pods {
		cost += p.Cost
	}
	return cost
}

// A plan is what the rule reads of a decision for a pod or for a gang.
type plan struct {
	victims    []*preemption.Victim
	deleted    []*preemption.Pod
	violations int
	nodes      []string // of the pods that are placed
	explained  bool     // the explanation names a spared workload
}

func (d lastReplicas) realViolations(p plan) int {
	return d.state.Release.CountViolations(fixture.Running(p.victims), d.state.DisruptionBudgets)
}

const secondIsTaken = "the second decision is taken"

// choose also names the branch of the rule that decides.
func (d lastReplicas) choose(e preemption.Evaluator, single bool, decide func(preemption.Evaluator) plan) (plan, string) {
	e.SpareLastReplicas = false
	first := decide(e)
	from := top(d.outages(first.deleted))
	if from == none {
		return first, "there is no outage"
	}
	narrower := e
	narrower.Eligible = func(preemptor *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
		kept := func(p *preemption.Pod) bool {
			return p.Priority >= from && slices.Contains(d.running, p) && !d.isSpare(p, v, single)
		}
		return !slices.ContainsFunc(v.Pods, kept) && (e.Eligible == nil || e.Eligible(preemptor, v, n))
	}
	second := decide(narrower)
	byCost := slices.ContainsFunc(e.Orders, func(o preemption.Order) bool { return o.Name == preemption.LowestCost.Name })
	switch {
	case len(second.nodes) < len(first.nodes) || top(d.outages(second.deleted)) >= from:
		return first, "the second decision fails"
	case second.violations > first.violations || d.realViolations(second) > d.realViolations(first):
		return first, "it violates more PDBs"
	case top(second.deleted) > top(first.deleted):
		return first, "it evicts a higher priority"
	case len(second.deleted) > 2*len(first.deleted) || byCost && costOf(second.deleted) > 2*costOf(first.deleted):
		return first, "it costs too much"
	}
	return second, secondIsTaken
}

func namesAnOutage(explanation string) bool {
	return strings.Contains(explanation, "sparing the last replica of ") || strings.Contains(explanation, "has no owner")
}

// planForPod also holds Preempt to Examine and to CheckResult.
func planForPod(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, pod *preemption.Pod) plan {
	r, err := e.Preempt(t.Context(), c, pod)
	check(t, err)
	p := plan{victims: r.Victims, deleted: r.Delete, violations: r.Violations}
	if r.Node != nil {
		p.nodes = []string{r.Node.Name}
	}
	if !e.SpareLastReplicas {
		return p
	}
	x, err := e.Examine(t.Context(), c, pod)
	check(t, err)
	if got, want := world.Decision(r, nil), world.Decision(&x.Result, nil); got != want {
		t.Fatalf("Preempt says %s, and Examine says %s", got, want)
	}
	state := c.State()
	groups := preemption.NewGroups(state.PodGroups, nil)
	check(t, preemptiontest.CheckResult(c, state.DisruptionBudgets, pod, r, preemptiontest.Settings{Evaluator: e, Groups: groups, Most: 8}))
	p.explained = namesAnOutage(x.Explain())
	return p
}

func planForGang(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, g *preemption.Gang, planner preemption.Planner) plan {
	r, err := e.PreemptGroup(t.Context(), c, g, planner)
	check(t, err)
	if e.SpareLastReplicas {
		check(t, preemptiontest.CheckGang(c, r, preemptiontest.Settings{Evaluator: e, Most: 8}))
	}
	p := plan{victims: r.Victims, deleted: r.Delete, violations: r.Violations, explained: namesAnOutage(r.Explain())}
	for _, a := range r.Assignments {
		if a.Node != nil && r.Outcome != preemption.OutcomeUnhelpful {
			p.nodes = append(p.nodes, a.Node.Name)
		}
	}
	return p
}

// addQueues gives each namespace a queue. The guarantees add up to the cluster.
func addQueues(r *rand.Rand, state *preemption.ClusterState) {
	cpus := int64(3 * len(state.Nodes))
	share := r.Int64N(cpus + 1)
	state.Queues = []*preemption.Queue{
		{Name: "a", Guarantee: preemption.Resources{preemption.CPU: 1000 * share}},
		{Name: "b", Guarantee: preemption.Resources{preemption.CPU: 1000 * (cpus - share)}},
	}
	for _, p := range state.Pods {
		p.Queue = p.Namespace
	}
}

func TestLastReplicasFollowTheDefinition(t *testing.T) {
	t.Parallel()
	branches := make(map[string]int)
	for seed := range uint64(size.Of(120, 1200)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { playAgainstDefinition(t, seed, branches) })
	}
	t.Log(branches)
	if len(branches) != 5+6 {
		t.Errorf("want five reasons to keep the first decision, and six routes that take the second: %v", branches)
	}
}

func playAgainstDefinition(t *testing.T, seed uint64, branches map[string]int) {
	r := rand.New(rand.NewPCG(seed, 5))
	state, e, queue := tiedCluster(r), anyEvaluator(r), []string{"", "a"}[seed%2]
	e.SpareLastReplicas, e.Extenders = true, nil
	if queue != "" {
		addQueues(r, &state)
	}
	c, route, remembers := fixture.NewCluster(t, state), seed%3, r.IntN(2) == 0
	for step := range 5 {
		g := gangOf(2, 1000+1000*r.Int64N(2))
		g.MinCount = r.IntN(2)
		for _, m := range g.Members {
			m.Queue = queue
		}
		decide := func(e preemption.Evaluator) plan {
			if route == 0 {
				return planForPod(t, e, c, g.Members[0])
			}
			return planForGang(t, e, c, g, planners[route-1])
		}
		got := decide(e)
		want, branch := newLastReplicas(c, e.RecentVictims).choose(e, route == 0, decide)
		if !slices.Equal(got.deleted, want.deleted) || !slices.Equal(got.nodes, want.nodes) || got.explained != (branch == secondIsTaken) {
			t.Fatalf("step %d: got %+v, want %+v, because %s", step, got, want, branch)
		}
		if branch == secondIsTaken {
			branch = fmt.Sprintf("%s on route %d in queue %q", branch, route, queue)
		}
		branches[branch]++
		if remembers {
			e.RecentVictims = append(e.RecentVictims, got.deleted...)
		}
		if r.IntN(3) == 0 {
			c = c.Clone()
		}
		for _, victim := range got.deleted {
			follow(t, r, c, victim)
		}
	}
}

// Crowded clusters have every setting with every other, elastic groups, nominees and constraints.
func TestLastReplicasLeaveNobodyPendingUnderAnySettings(t *testing.T) {
	t.Parallel()
	changed := 0
	for seed := range uint64(size.Of(150, 3000)) {
		w := world.New(world.Seeded(seed, 11))
		q := w.Crowded()
		for _, p := range q.State.Pods {
			p.Owner = preemption.Owner{Kind: "ReplicaSet", Name: world.Pick(w, "web", "web", "api", p.Name)}
		}
		c, sparing := fixture.NewCluster(t, q.State), q.Evaluator
		sparing.SpareLastReplicas = true
		d := newLastReplicas(c, nil)
		compare := func(outcome, plainOutcome preemption.Outcome, deleted, plainDeleted []*preemption.Pod) {
			if slices.Equal(deleted, plainDeleted) && outcome == plainOutcome {
				return
			}
			changed++
			if outcome != preemption.OutcomePreempt && outcome != preemption.OutcomeFits || len(d.outages(plainDeleted)) == 0 ||
				len(deleted) > 2*len(plainDeleted) || top(deleted) > top(plainDeleted) {
				t.Errorf("seed %d: the rule turns %s %v into %s %v", seed, plainOutcome, plainDeleted, outcome, deleted)
			}
		}
		plain, err := q.Evaluator.Preempt(t.Context(), c, q.Pod)
		check(t, err)
		got, err := sparing.Preempt(fixture.Strict(t), c, q.Pod)
		check(t, err)
		compare(got.Outcome, plain.Outcome, got.Delete, plain.Delete)

		planner := planners[seed%2]
		plainPlan, err := q.Evaluator.PreemptGroup(t.Context(), c, q.Gang, planner)
		check(t, err)
		gotPlan, err := sparing.PreemptGroup(fixture.Strict(t), c, q.Gang, planner)
		check(t, err)
		compare(gotPlan.Outcome, plainPlan.Outcome, gotPlan.Delete, plainPlan.Delete)

		if len(q.State.Queues) > 0 { // their rules depend on Eligible, so a second decision has to be legal without its own
			check(t, preemptiontest.CheckResult(c, nil, q.Pod, got, preemptiontest.Settings{Evaluator: sparing}))
			check(t, preemptiontest.CheckGang(c, gotPlan, preemptiontest.Settings{Evaluator: sparing}))
		}
	}
	if changed < 5 {
		t.Errorf("the rule has changed only %d decisions", changed)
	}
}
