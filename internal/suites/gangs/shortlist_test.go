package gangs

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/attempts"
	"example.com/preemption/internal/score"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

const shortlist = "the shortlist"

// A crowd is a full cluster that is large enough for a shortlist, with several pending gangs.
type crowd struct {
	*rand.Rand
	smallCase
	gangs      []*preemption.Gang
	now        time.Time
	priorities []int32
	sizes      []int64
	starts     int // how many different ones there are
}

func newCrowd(seed uint64) *crowd {
	r := rand.New(rand.NewPCG(seed, 7))
	x := &crowd{Rand: r, now: time.Unix(2e9, 0), starts: oneOf(r, 1, 5, 100_000)}
	x.priorities = oneOf(r, []int32{0}, []int32{0, 1, 2}, []int32{-3, 0, 0, 0, 10, 20}, []int32{10, 10, 10, 4})
	x.sizes = oneOf(r, []int64{2}, []int64{4}, []int64{1, 2, 4}, []int64{1, 2, 3})
	x.state.Now = x.now
	for i := range 65 + r.IntN(200) {
		n := smallNode(i)
		n.Labels["aisle"] = fmt.Sprint(i / 10)
		n.Allocatable["gpu"], n.Allocatable[preemption.Memory], n.Unschedulable = 8, 100, oneIn(r, 40)
		x.state.Nodes = append(x.state.Nodes, n)
		for free := int64(8); free > 0; {
			p := x.addPod(oneOf(r, x.priorities...), min(oneOf(r, x.sizes...), free))
			p.NodeName, p.Start = n.Name, x.now.Add(-time.Duration(1000+r.IntN(x.starts))*time.Second)
			free -= p.Requests["gpu"]
		}
	}
	x.addJobs()
	x.terminateSome()
	if oneIn(r, 3) {
		x.state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "web", Selector: labelled("app", "web"), Allowed: r.Int32N(6)}}
	}
	for range r.IntN(20) {
		x.addPod(oneOf[int32](r, 3, 10, 20), 2).NominatedNode = oneOf(r, x.state.Nodes...).Name
	}
	for range 4 {
		x.addGang()
	}
	if oneIn(r, 3) {
		x.addTeams()
	}
	return x
}

func (x *crowd) addPod(priority int32, gpus int64) *preemption.Pod {
	name := fmt.Sprint("p", len(x.state.Pods))
	p := &preemption.Pod{
		Name: name, UID: name, Priority: priority, Owner: preemption.Owner{Kind: "Job", Name: name}, GracePeriod: 30 * time.Second,
		Requests: preemption.Resources{"gpu": gpus, preemption.Memory: 5 + x.Int64N(8)},
		Labels:   map[string]string{"app": oneOf(x.Rand, "web", "db", "log")},
	}
	if oneIn(x.Rand, 10) {
		p.HostPorts = []preemption.HostPort{{Port: 80}}
	}
	x.state.Pods = append(x.state.Pods, p)
	return p
}

func (x *crowd) addGroup(pods []*preemption.Pod) {
	g := &preemption.PodGroup{Name: fmt.Sprint("job", len(x.state.PodGroups)), DisruptionMode: preemption.DisruptAll, Priority: pods[0].Priority}
	x.state.PodGroups = append(x.state.PodGroups, g)
	for _, p := range pods {
		p.Group, p.Priority, p.Owner.Name = g.Name, g.Priority, g.Name
	}
}

// addJobs joins some running pods to atomic groups, of neighbours or of pods from anywhere.
func (x *crowd) addJobs() {
	pods := slices.Clone(x.state.Pods)
	if oneIn(x.Rand, 2) {
		x.Shuffle(len(pods), func(i, j int) { pods[i], pods[j] = pods[j], pods[i] })
	}
	rarity := oneOf(x.Rand, 1, 4, 20, 1_000_000)
	for job := range slices.Chunk(pods, 2+x.IntN(3)) {
		if oneIn(x.Rand, rarity) {
			x.addGroup(job)
		}
	}
}

// terminateSome mostly ends a job as a whole.
func (x *crowd) terminateSome() {
	rarity, ends := oneOf(x.Rand, 20, 100, 300, 1_000_000), make(map[string]time.Duration)
	for _, p := range x.state.Pods {
		if _, known := ends[p.Owner.Name]; !known || oneIn(x.Rand, 10) {
			if ends[p.Owner.Name] = 0; oneIn(x.Rand, rarity) {
				ends[p.Owner.Name] = oneOf(x.Rand, 20*time.Second, 20*time.Second, 5*time.Minute)
			}
		}
		if left := ends[p.Owner.Name]; left > 0 {
			p.Termination = oneOf(x.Rand, preemption.TerminatingOther, preemption.TerminatingOther, preemption.TerminatingByPreemption)
			p.TerminatesAt, p.GracePeriod = x.now.Add(left), left
		}
	}
}

func (x *crowd) addGang() {
	g := &preemption.Gang{Name: fmt.Sprint("gang", len(x.gangs)), Priority: 10}
	model := *x.addPod(g.Priority, oneOf[int64](x.Rand, 1, 2, 2, 4, 8))
	x.state.Pods = x.state.Pods[:len(x.state.Pods)-1]
	if oneIn(x.Rand, 5) {
		model.NodeSelector = map[string]string{"zone": "1"}
	}
	for range 1 + x.IntN(9) {
		m := x.addPod(g.Priority, 0)
		m.Requests, m.HostPorts, m.NodeSelector, m.Arrived = model.Requests, model.HostPorts, model.NodeSelector, x.now
		if oneIn(x.Rand, 10) {
			m.NominatedNode = oneOf(x.Rand, x.state.Nodes...).Name
		}
		g.Members = append(g.Members, m)
	}
	if oneIn(x.Rand, 5) { // a launcher
		x.addPod(g.Priority, 0).Arrived = x.now
		g.Members = append(g.Members, x.state.Pods[len(x.state.Pods)-1])
	}
	x.addGroup(g.Members)
	g.Within = oneOf(x.Rand, "", "", "", "aisle", "zone")
	x.state.PodGroups[len(x.state.PodGroups)-1].Within = g.Within
	if deleted := slices.DeleteFunc(slices.Clone(x.state.Pods), func(p *preemption.Pod) bool { return p.TerminatesAt.IsZero() }); len(deleted) > 0 {
		restarted := oneOf(x.Rand, deleted...).Owner
		for _, m := range g.Members {
			m.Owner = restarted
		}
	}
	x.gangs = append(x.gangs, g)
}

// addTeams puts the gangs into the first of three teams, which may have a claim and a limit. A group stays in one team.
func (x *crowd) addTeams() {
	gpus, teamOf := 8*int64(len(x.state.Nodes)), make(map[string]int)
	for i := range 3 {
		guarantee := preemption.Resources{"gpu": gpus * oneOf[int64](x.Rand, 0, 30, 33, 36, 60) / 100}
		x.state.Queues = append(x.state.Queues, &preemption.Queue{Name: fmt.Sprint("team", i), Guarantee: guarantee})
	}
	if oneIn(x.Rand, 4) {
		x.state.Queues[0].Guarantee["gpu"], x.state.Queues[0].Limit = gpus/3, preemption.Resources{"gpu": gpus / 3}
	}
	for _, p := range x.state.Pods {
		job := cmp.Or(p.Group, p.Name)
		if _, known := teamOf[job]; !known && p.Arrived.IsZero() {
			teamOf[job] = x.IntN(3)
		}
		p.Queue = x.state.Queues[teamOf[job]].Name
	}
	if oneIn(x.Rand, 4) {
		oneOf(x.Rand, x.state.PodGroups...).MinCount = 1
	}
}

// price returns what the victims cost by all criteria of a gang's order.
func price(r *preemption.GangResult, byDevices bool) score.Plan {
	cost := score.Free
	for _, p := range r.Delete {
		cost = cost.Plus(score.PlanOfPod(p.Priority, p.Start.UnixNano()))
		if p.Queue == "team0" {
			cost.Own = 1
		}
		if byDevices {
			cost.Devices += p.Requests["gpu"]
		}
	}
	cost.Violations, cost.Waits = int64(r.Violations), int64(len(r.Terminating))
	return cost
}

// Each gang is committed, so the later ones meet its victims and its nominees, and outlooks that have followed the updates.
func TestShortlistIsAsCheapAsTheSearchOfAllNodes(t *testing.T) {
	seeds, proved := size.ByLevel(12, 60, 600), 0
	for seed := range uint64(seeds) {
		x := newCrowd(seed)
		x.state.AsKubeScheduler = oneIn(x.Rand, 4) && x.state.Queues == nil
		x.evaluator.Budgets = oneOf(x.Rand, preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected)
		if oneIn(x.Rand, 4) {
			x.evaluator.AnyPriority = oneIn(x.Rand, 2)
			x.evaluator.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return v.Pods[0].Labels["app"] != "db"
			}
		}
		c := x.cluster(t)
		for _, g := range x.gangs {
			for _, m := range g.Members {
				m.Owner = preemption.Owner{} // a restarted job's wait would replace the plan
			}
			// The hook names the winner of the last search. With Orders that is the first, because none looks for fewer devices.
			var hook attempts.Hook
			plain, skipping := x.evaluator, fixture.Hooked(t, &attempts.Hook{Skip: shortlist})
			plain.Orders = preemption.DefaultOrders()
			r := legalPlan(t, fixture.Hooked(t, &hook), plain, c, g, preemption.BestPlacement{})
			wantNoDearer := func(e preemption.Evaluator, byDevices bool) {
				all := legalPlan(t, skipping, e, c, g, preemption.BestPlacement{})
				is, other := price(r, byDevices), price(all, byDevices)
				if !r.Exact || placed(r) < len(g.Members) || placed(all) == placed(r) && is.Compare(other) > 0 {
					t.Errorf("seed %d, %s: the shortlist's plan costs %+v, and the other one %+v", seed, g, is, other)
				}
			}
			if hook.Winner == shortlist {
				proved++
				wantNoDearer(plain, false)
				if seed%3 == 0 && !x.state.AsKubeScheduler {
					if r = legalPlan(t, fixture.Strict(t), x.evaluator, c, g, preemption.BestPlacement{}); r.Exact {
						wantNoDearer(x.evaluator, true)
					}
				}
			}
			if err := c.CommitGroup(r); err != nil {
				t.Fatal(err)
			}
		}
	}
	if proved < seeds {
		t.Errorf("the shortlist has proved only %d plans in %d clusters", proved, seeds)
	}
}

// A cycle also lets gangs wait for pods of their own priority, and restarted jobs for their slow old pods.
func TestShortlistEvictsNoMoreInACycle(t *testing.T) {
	firstDecision := func(ctx context.Context, x *crowd) *preemption.Decision {
		for d, err := range x.cluster(t).Schedule(ctx, x.now, nil) {
			if err != nil {
				t.Fatal(err)
			}
			return d
		}
		return new(preemption.Decision)
	}
	costOf := func(d *preemption.Decision, byDevices bool) score.Plan {
		return price(&preemption.GangResult{Delete: d.Stop}, byDevices)
	}
	mayAwait := func(d *preemption.Decision, p *preemption.Pod) bool {
		isOnItsNode := func(nominee *preemption.Pod) bool { return nominee.NominatedNode == p.NodeName }
		return p.Termination == preemption.TerminatingOther && slices.ContainsFunc(d.Nominated, isOnItsNode)
	}
	for seed := range uint64(size.ByLevel(20, 150, 1500)) {
		x := newCrowd(seed)
		x.state.DisruptionBudgets = nil
		x.state.Pods = slices.DeleteFunc(x.state.Pods, func(p *preemption.Pod) bool { return p.NodeName == "" && p.Group == "" })
		d, ofAll := firstDecision(fixture.Strict(t), x), firstDecision(fixture.Hooked(t, &attempts.Hook{Skip: shortlist}), x)
		isDearer := func(byDevices bool) bool { return costOf(d, byDevices).Compare(costOf(ofAll, byDevices)) > 0 }
		// No gang waits for a further deleted pod only to evict fewer devices.
		otherWaitsMore := slices.ContainsFunc(x.state.Pods, func(p *preemption.Pod) bool { return mayAwait(ofAll, p) && !mayAwait(d, p) })
		refused, refusedByAll := d.Refusal != "", ofAll.Refusal != ""
		if !refusedByAll && (refused || isDearer(true) && (!otherWaitsMore || isDearer(false))) {
			t.Errorf("seed %d: the victims cost %+v with the shortlist, and %+v without; refused: %t", seed, costOf(d, true), costOf(ofAll, true), refused)
		}
	}
}

// The first decision after an update brings the outlooks up to date, while the others may be reading them.
func TestConcurrentShortlistsAgree(t *testing.T) {
	for seed := range uint64(size.ByLevel(2, 10, 40)) {
		x := newCrowd(seed)
		c := x.cluster(t)
		for _, g := range x.gangs {
			results := make([]*preemption.GangResult, 3)
			var running sync.WaitGroup
			for i := range results {
				running.Go(func() { results[i], _ = x.evaluator.PreemptGroup(t.Context(), c, g, nil) })
			}
			running.Wait()
			for _, r := range results {
				if r == nil || !slices.Equal(r.Assignments, results[0].Assignments) || !slices.Equal(r.Delete, results[0].Delete) {
					t.Fatalf("seed %d, %s: the decisions differ", seed, g)
				}
			}
			if err := c.CommitGroup(results[0]); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// A gang is not shown the slow pods of other jobs, so its refusal says nothing about the job that may wait for them.
func TestRefusalOfAnotherGangDoesNotSkipARestartedJob(t *testing.T) {
	x := &crowd{Rand: rand.New(rand.NewPCG(1, 1)), now: time.Unix(2e9, 0)}
	x.state.Nodes = []*preemption.Node{smallNode(0)}
	old, other, restarted := x.addPod(10, 4), []*preemption.Pod{x.addPod(10, 2), x.addPod(10, 2)}, []*preemption.Pod{x.addPod(10, 2), x.addPod(10, 2)}
	old.NodeName, old.Termination, old.TerminatesAt = "n0", preemption.TerminatingOther, x.now.Add(5*time.Minute)
	x.addGroup(other)
	x.addGroup(restarted)
	old.Owner = restarted[0].Owner
	for _, p := range x.state.Pods {
		p.HostPorts = nil
		delete(p.Requests, preemption.Memory)
	}
	var nominated []*preemption.Pod
	for d, err := range x.cluster(t).Schedule(fixture.Strict(t), x.now, nil) {
		if err != nil {
			t.Fatal(err)
		}
		nominated = append(nominated, d.Nominated...)
	}
	if got := names(nominated); !slices.Equal(got, names(restarted)) {
		t.Errorf("the nominees are %v, want %v", got, names(restarted))
	}
}
