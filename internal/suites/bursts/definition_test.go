package bursts

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
	"example.com/preemption/preemptiontest"
)

// A definition is the rule, written out over all pods and all candidates. Its pods have UIDs.
type definition struct {
	cluster *preemption.Cluster
	recent  []*preemption.Pod
	orders  []preemption.Order
	// spares says that last replicas are spared, and arePending that the recent victims are only pending pods.
	spares, arePending bool
}

func sameWorkload(a, b *preemption.Pod) bool {
	return a.Owner != preemption.Owner{} && a.Owner == b.Owner && a.Namespace == b.Namespace
}

var isReplica = fixture.IsReplica

func isAmong(p *preemption.Pod, recent []*preemption.Pod) bool {
	return slices.ContainsFunc(recent, func(o *preemption.Pod) bool { return o == p || o.UID != "" && o.UID == p.UID && o.Owner == p.Owner })
}

func toDelete(k *preemption.Candidate) []*preemption.Pod {
	return slices.DeleteFunc(k.Pods(), func(p *preemption.Pod) bool { return p.Termination != preemption.NotTerminating })
}

// siblings returns the UIDs of those pods that belong to the workload of one.
func siblings(one *preemption.Pod, pods []*preemption.Pod) map[string]bool {
	uids := make(map[string]bool)
	for _, p := range pods {
		if sameWorkload(one, p) {
			uids[p.UID] = true
		}
	}
	return uids
}

// depleted reports whether a candidate depletes some workload, and one that has recent victims.
func (d definition) depleted(k *preemption.Candidate) (some, withRecentVictims bool) {
	for _, victim := range toDelete(k) {
		before, lost := siblings(victim, d.recent), siblings(victim, slices.Concat(d.recent, toDelete(k)))
		running := 0
		for _, n := range d.cluster.Nodes() {
			for _, p := range d.cluster.PodsOn(n) {
				if sameWorkload(victim, p) && p.Termination == preemption.NotTerminating && !lost[p.UID] {
					running++
				}
			}
		}
		if isAmong(victim, d.recent) {
			continue
		}
		if victim.Owner.Kind == "PyTorchJob" { // which fails with its first victim
			before = nil
		}
		child := &preemption.Pod{Namespace: victim.Namespace, Owner: preemption.Owner{Kind: "Pod", Name: victim.Name}}
		again := running < len(lost) && len(before) > 0 || len(siblings(child, d.recent)) > 0
		some = some || again || running < len(lost) || !isReplica(victim) || victim.Unique
		withRecentVictims = withRecentVictims || again
	}
	return some, withRecentVictims
}

func (d definition) equallyCheap(k, best *preemption.Candidate) bool {
	for _, o := range d.orders {
		if o.Name != preemption.LatestStart.Name && o.Compare(k, best) > 0 {
			return false
		}
	}
	return len(toDelete(k)) <= len(toDelete(best))
}

// choose also names the branch of the rule that decides.
func (d definition) choose(candidates []*preemption.Candidate) (*preemption.Candidate, string) {
	best, _ := preemption.PickOneNode(candidates, d.orders...)
	if _, again := d.depleted(best); !again {
		return best, "the best is harmless"
	}
	certain, replicas := d, newLastReplicas(d.cluster, d.recent)
	if d.arePending {
		certain.recent = where(d.recent, func(p *preemption.Pod) bool { return p.Owner.Kind == "StatefulSet" })
	}
	_, isCertain := certain.depleted(best)
	grave := func(k *preemption.Candidate) int {
		return len(replicas.outages(toDelete(k))) + len(replicas.unique(toDelete(k)))
	}
	var harmless, tolerable []*preemption.Candidate
	for _, k := range candidates {
		if !d.equallyCheap(k, best) || d.spares && grave(k) > grave(best) {
			continue
		}
		some, again := d.depleted(k)
		if !some {
			harmless = append(harmless, k)
		}
		if !again && isCertain {
			tolerable = append(tolerable, k)
		}
	}
	if k, _ := preemption.PickOneNode(harmless, d.orders...); k != nil {
		return k, "another depletes nothing"
	}
	if k, _ := preemption.PickOneNode(tolerable, d.orders...); k != nil {
		return k, "another depletes nothing with recent victims"
	}
	return best, "no other will do"
}

// tiedCluster has few distinct priorities, sizes and starts, so that many candidates tie.
func tiedCluster(r *rand.Rand) (state preemption.ClusterState) {
	nodes := []int{3, 6, 12, 70}[r.IntN(4)]
	owners := 1 + r.IntN(nodes)
	state.AsKubeScheduler = true
	state.PodGroups = []*preemption.PodGroup{{Namespace: "a", Name: "job", DisruptionMode: preemption.DisruptAll}}
	state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{
		Namespace: "a", Name: "x", Allowed: r.Int32N(3), Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "x"}},
	}}
	for i := range nodes {
		node := newNode(i, 3000)
		node.Labels = map[string]string{"zone": fmt.Sprint(i)}
		state.Nodes = append(state.Nodes, node)
		for j := range 3 {
			name := fmt.Sprint("pod-", i, "-", j)
			p := &preemption.Pod{
				Namespace: []string{"a", "b"}[r.IntN(2)], Name: name, UID: name, NodeName: node.Name,
				Owner:    preemption.Owner{Kind: "StatefulSet", Name: fmt.Sprint("set-", r.IntN(owners))},
				Labels:   map[string]string{"app": []string{"x", "y", "z"}[r.IntN(3)]},
				Priority: r.Int32N(5) / 4, Cost: r.Int64N(5) / 4, Start: time.Unix(1+r.Int64N(5), 0),
				Requests: preemption.Resources{preemption.CPU: 1000},
			}
			switch r.IntN(15) {
			case 0:
				p.Owner = preemption.Owner{}
			case 1:
				p.Termination = preemption.TerminatingOther
			case 2:
				p.Namespace, p.Group, p.Priority = "a", "job", 0
			case 3:
				p.Owner.Kind = []string{"Job", "PyTorchJob", "DaemonSet"}[r.IntN(3)]
			case 4:
				p.Owner = preemption.Owner{Kind: "Pod", Name: "pod-0-0"}
			case 5:
				p.NodeSelector = map[string]string{"kubernetes.io/hostname": node.Name}
			}
			state.Pods = append(state.Pods, p)
		}
	}
	return state
}

// anyEvaluator has up to two of all kinds of settings.
func anyEvaluator(r *rand.Rand) (e preemption.Evaluator) {
	hooks := world.Hooks()
	for range r.IntN(3) {
		hooks[r.IntN(len(hooks))].Set(&e)
	}
	if len(e.Orders) == 0 {
		e.Orders = preemption.DefaultOrders()
		if r.IntN(3) == 0 {
			e.Orders = slices.Insert(e.Orders[:4], r.IntN(5), preemption.LatestStart, preemption.LowestCost)
		}
		e.Victims = cmp.Or(e.Victims, preemption.VictimPolicy(r.IntN(2)))
	} else {
		e.Victims = preemption.VictimsReprieve // VictimsBest refuses custom orders
	}
	return e
}

// follow lets the cluster learn of an eviction in one of the ways that a scheduler meets, or not at all.
func follow(t *testing.T, r *rand.Rand, c *preemption.Cluster, victim *preemption.Pod) {
	next := victim.Clone()
	switch r.IntN(5) {
	case 0:
		next.Termination = preemption.TerminatingByPreemption
		check(t, c.UpdatePod(next))
	case 1:
		next.UID += "+"
		check(t, c.UpdatePod(next))
	case 2:
		next.UID += "+"
		next.Name += "+"
		check(t, c.RemovePod(victim.Namespace, victim.Name))
		check(t, c.AddPod(next))
	case 3:
		next.Owner = preemption.Owner{}
		check(t, c.UpdatePod(next))
	}
}

func TestChoiceFollowsTheDefinition(t *testing.T) {
	t.Parallel()
	branches := make(map[string]int)
	for seed := range uint64(size.Of(150, 2000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		state, e := tiedCluster(r), anyEvaluator(r)
		if seed%3 == 0 {
			mix(r, state.Pods)
		}
		c := fixture.NewCluster(t, state)
		for step := range 10 {
			pod := urgent(step, 1000+1000*r.Int64N(2))
			pod.Labels = map[string]string{"app": "x"}
			result, branch := decideAndCompare(t, fmt.Sprintf("seed %d, step %d", seed, step), e, c, pod)
			if result == nil {
				continue
			}
			branches[branch]++
			e.RecentVictims = append(e.RecentVictims, result.Delete...)
			if r.IntN(4) == 0 {
				c = c.Clone()
				check(t, c.Commit(result))
				continue
			}
			for _, victim := range result.Delete {
				follow(t, r, c, victim)
			}
		}
	}
	t.Log(branches)
	if len(branches) != 4 {
		t.Errorf("the cases reach only these of the rule's four branches: %v", branches)
	}
}

// Among tenants terminating pods are free, which the definition's orders do not know. So here each victim is replaced at once.
func TestChoiceAmongTenantsFollowsTheDefinition(t *testing.T) {
	t.Parallel()
	branches := make(map[string]int)
	for seed := range uint64(size.Of(60, 1000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		state := tiedCluster(r)
		state.Queues = []*preemption.Queue{{Name: "unused"}}
		for _, p := range state.Pods {
			p.Termination = preemption.NotTerminating
		}
		c, e := fixture.NewCluster(t, state), preemption.Evaluator{Orders: preemption.DefaultOrders()}
		if seed%3 == 0 {
			e.Orders = slices.Insert(e.Orders, []int{1, len(e.Orders)}[r.IntN(2)], preemption.LowestCost)
		}
		for step := range 10 {
			result, branch := decideAndCompare(t, fmt.Sprintf("seed %d, step %d", seed, step), e, c, urgent(step, 1000+1000*r.Int64N(2)))
			if result == nil {
				continue
			}
			branches[branch]++
			e.RecentVictims = append(e.RecentVictims, result.Delete...)
			for _, victim := range result.Delete {
				next := victim.Clone()
				next.UID += "+"
				check(t, c.UpdatePod(next))
			}
		}
	}
	if len(branches) != 4 {
		t.Errorf("the cases reach only these of the rule's four branches: %v", branches)
	}
}

// decideAndCompare holds Preempt and Examine to the definition. It returns nil if there are no victims.
func decideAndCompare(t *testing.T, where string, e preemption.Evaluator, c *preemption.Cluster, pod *preemption.Pod) (*preemption.Result, string) {
	plain := e
	plain.RecentVictims = nil
	before, err := plain.Examine(t.Context(), c, pod)
	check(t, err)
	examined, err := e.Examine(t.Context(), c, pod)
	check(t, err)
	result, err := e.Preempt(t.Context(), c, pod)
	check(t, err)
	if got, want := world.Decision(result, nil), world.Decision(&examined.Result, nil); got != want || result.Outcome != before.Outcome {
		t.Fatalf("%s: Preempt says %s, Examine says %s, and without the rule the outcome is %s", where, got, want, before.Outcome)
	}
	if result.Outcome != preemption.OutcomePreempt {
		return nil, ""
	}
	want, branch := definition{cluster: c, recent: e.RecentVictims, orders: e.Orders}.choose(before.Candidates)
	if result.Node != want.Node || !slices.Equal(result.Delete, toDelete(want)) {
		t.Fatalf("%s: evicts %v, want %v, because %s", where, result.Delete, toDelete(want), branch)
	}
	if named := strings.Contains(examined.Explain(), "sparing "); named != (want.Node != before.Node) {
		t.Fatalf("%s: %s, but the choice is explained by %q", where, branch, examined.DecidedBy)
	}
	return result, branch
}

// damagedService has the last replica of a service on node-1, and an older pod on node-0.
func damagedService() (preemption.ClusterState, preemption.Evaluator) {
	web, cpu := preemption.Owner{Kind: "ReplicaSet", Name: "web"}, preemption.Resources{preemption.CPU: 1000}
	return preemption.ClusterState{
		AsKubeScheduler: true,
		Nodes:           []*preemption.Node{newNode(0, 1000), newNode(1, 1000)},
		Pods: []*preemption.Pod{
			{Name: "batch", NodeName: "node-0", Requests: cpu, Start: time.Unix(1, 0)},
			{Name: "web-2", NodeName: "node-1", Requests: cpu, Start: time.Unix(2, 0), Owner: web},
		},
	}, preemption.Evaluator{RecentVictims: []*preemption.Pod{{Name: "web-1", Owner: web}}}
}

func TestLatestStartGivesWayUnderAnyName(t *testing.T) {
	state, e := damagedService()
	e.Orders = []preemption.Order{{Name: "the youngest", Compare: preemption.LatestStart.Compare}}
	wantVictims(t, e, state, 1000, "batch")
}

func TestExtenderIsCalledOnce(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		state, e := damagedService()
		calls := 0
		e.Extenders = []preemption.Extender{{Process: func(_ context.Context, _ *preemption.Pod, all []*preemption.Candidate) ([]*preemption.Candidate, error) {
			calls++
			return all, nil
		}}}
		for name, decide := range fixture.BothWays(&e) {
			calls = 0
			r, err := decide(t.Context(), newCluster(state), urgent(0, 1000))
			check(t, err)
			if calls != 1 || r.Node.Name != "node-0" {
				t.Errorf("%s evicts %v after %d calls, want batch after one", name, r.Delete, calls)
			}
		}
	})
}

func TestContrastAndCheckResultKnowTheRule(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		state, e := damagedService()
		e.Victims, e.Contrast = preemption.VictimsBest, true
		c := newCluster(state)
		r, err := e.Preempt(t.Context(), c, urgent(0, 1000))
		check(t, err)
		if r.Node.Name != "node-0" || r.Contrast.Upstream.Node.Name != "node-1" {
			t.Errorf("evicts %v, and %v; want batch and web-2", r.Delete, r.Contrast)
		}
		check(t, preemptiontest.CheckResult(c, nil, r.Preemptor, r, preemptiontest.Settings{Evaluator: e, Most: 8}))
	})
}

func TestNilEntryIsAnError(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		state, e := damagedService()
		e.RecentVictims = append(e.RecentVictims, nil)
		for name, decide := range fixture.BothWays(&e) {
			_, err := decide(t.Context(), newCluster(state), urgent(0, 1000))
			if err == nil || !strings.Contains(err.Error(), "RecentVictims[1] is nil") {
				t.Errorf("%s: the error is %v", name, err)
			}
		}
	})
}

func TestNilEntryIsAnErrorForAGangThatReadsTheList(t *testing.T) {
	for _, reads := range []bool{false, true} {
		e := preemption.Evaluator{SpareLastReplicas: reads, RecentVictims: []*preemption.Pod{nil}, Sampling: tiesIn(1, 1)}
		_, err := e.PreemptGroup(t.Context(), fixture.NewCluster(t, shop()), gangOf(1, 1000), nil)
		if reads != (err != nil) || reads && !strings.Contains(err.Error(), "RecentVictims[0] is nil") {
			t.Errorf("SpareLastReplicas is %t, and the error is %v", reads, err)
		}
	}
}

// web-2 costs nothing more if it is the recent victim itself. If it is the replacement, batch goes instead.
func TestVictimWithoutUIDIsToldFromItsReplacement(t *testing.T) {
	for name, c := range map[string]struct {
		change func(victim, shown *preemption.Pod)
		want   string
	}{
		"a copy":                  {func(_, _ *preemption.Pod) {}, "web-2"},
		"only its name and owner": {func(v, _ *preemption.Pod) { *v = preemption.Pod{Name: v.Name, Owner: v.Owner} }, "web-2"},
		"only one has a UID":      {func(_, p *preemption.Pod) { p.UID = "1" }, "web-2"},
		"a later start":           {func(v, p *preemption.Pod) { p.Start = v.Start.Add(time.Second) }, "batch"},
		"no start yet":            {func(_, p *preemption.Pod) { p.Start = time.Time{} }, "batch"},
		"another node":            {func(v, _ *preemption.Pod) { v.NodeName, v.Start = "node-0", time.Time{} }, "batch"},
	} {
		t.Run(name, func(t *testing.T) {
			state, e := damagedService()
			e.RecentVictims = []*preemption.Pod{state.Pods[1].Clone()}
			c.change(e.RecentVictims[0], state.Pods[1])
			wantVictims(t, e, state, 1000, c.want)
		})
	}
}

// A service that has three pods left is depleted by its third loss, but not by its second.
func TestCopiesOfAVictimWithoutUIDCountOnce(t *testing.T) {
	state := onePerNode("batch Job/batch", "web-1 ReplicaSet/web", "web-2 ReplicaSet/web", "web-3 ReplicaSet/web")
	gone := onePerNode("web-0 ReplicaSet/web").Pods[0]
	e := preemption.Evaluator{RecentVictims: []*preemption.Pod{gone, gone.Clone(), {Name: gone.Name, Owner: gone.Owner}}}
	wantVictims(t, e, state, 1000, "web-3")
	e.RecentVictims[1].Start = gone.Start.Add(time.Second)
	wantVictims(t, e, state, 1000, "batch")
}

// The scheduler builds a cluster for each cycle, from a cache that does not show the evictions yet.
func TestVictimsWithoutUIDsOutliveTheirCluster(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		var e preemption.Evaluator
		var nominees []*preemption.Pod
		for i, want := range []string{"web-3", "api-4", "api-3"} {
			state := onePerNode("api-1 ReplicaSet/api", "api-2 ReplicaSet/api", "api-3 ReplicaSet/api", "api-4 ReplicaSet/api",
				"web-1 ReplicaSet/web", "web-2 ReplicaSet/web", "web-3 ReplicaSet/web")
			state.Pods = append(state.Pods, nominees...)
			pod := urgent(i, 1000)
			r, err := e.Preempt(t.Context(), newCluster(state), pod)
			check(t, err)
			if r.Delete[0].Name != want {
				t.Errorf("decision %d evicts %v, want %s", i, r.Delete, want)
			}
			pod.NominatedNode = r.Node.Name
			nominees = append(nominees, pod)
			e.RecentVictims = append(e.RecentVictims, r.Delete...)
		}
	})
}

func TestOrderAfterLatestStartDoesNotEndTheRule(t *testing.T) {
	state, e := damagedService()
	e.Orders = append(preemption.DefaultOrders(), preemption.LowestCost)
	state.Pods[1].Cost = 1
	for cost, want := range []string{"batch", "batch", "web-2"} {
		state.Pods[0].Cost = int64(cost)
		wantVictims(t, e, state, 1000, want)
	}
}

func TestOnlyAReplicaIsAHarmlessSubstitute(t *testing.T) {
	_, e := damagedService()
	for _, owner := range []string{"", "Job/a", "RayJob/a", "DaemonSet/a"} {
		state := onePerNode("api-1 ReplicaSet/api", "api-2 ReplicaSet/api", "a-1 "+owner, "a-2 "+owner, "web-2 ReplicaSet/web")
		wantVictims(t, e, state, 1000, "api-2")
	}
}

func TestDriverIsSparedWithItsExecutors(t *testing.T) {
	e := preemption.Evaluator{RecentVictims: onePerNode("executor-1 Pod/driver").Pods}
	wantVictims(t, e, onePerNode("batch Job/batch", "driver", "executor-2 Pod/driver"), 1000, "batch")
}

// onePerNode makes a full node of one CPU for each pod, which is written as "name Kind/owner". The last is the youngest.
func onePerNode(pods ...string) (state preemption.ClusterState) {
	state.AsKubeScheduler = true
	for i, text := range pods {
		node := newNode(i, 1000)
		name, owner, _ := strings.Cut(text, " ")
		p := &preemption.Pod{Name: name, NodeName: node.Name, Start: time.Unix(int64(1+i), 0), Requests: preemption.Resources{preemption.CPU: 1000}}
		p.Owner.Kind, p.Owner.Name, _ = strings.Cut(owner, "/")
		state.Nodes, state.Pods = append(state.Nodes, node), append(state.Pods, p)
	}
	return state
}

// wantVictims also asks under the default rules. Those include SpareLastReplicas, so without it they may buy something more.
func wantVictims(t *testing.T, e preemption.Evaluator, state preemption.ClusterState, millicores int64, want ...string) {
	t.Helper()
	byDefault, own := e, state
	byDefault.SpareLastReplicas, own.AsKubeScheduler = false, false
	for name, decide := range fixture.BothWays(&e) {
		r, err := decide(t.Context(), fixture.NewCluster(t, state), urgent(0, millicores))
		check(t, err)
		if !slices.EqualFunc(r.Delete, want, func(p *preemption.Pod, name string) bool { return p.Name == name }) {
			t.Errorf("%s evicts %v, want %v", name, r.Delete, want)
		}
		got, err := fixture.BothWays(&byDefault)[name](t.Context(), fixture.NewCluster(t, own), urgent(0, millicores))
		check(t, err)
		if err := fixture.CheckSparing(own, got.Delete, r.Delete); err != nil || e.SpareLastReplicas && !slices.Equal(got.Delete, r.Delete) {
			t.Errorf("%s evicts %v by default, want %v: %v", name, got.Delete, want, err)
		}
	}
}

// A clusterMaker builds a cluster under one set of rules.
type clusterMaker func(preemption.ClusterState) *preemption.Cluster

func underBothRules(t *testing.T, test func(t *testing.T, newCluster clusterMaker)) {
	for _, asKubeScheduler := range []bool{false, true} {
		t.Run(fmt.Sprint("AsKubeScheduler=", asKubeScheduler), func(t *testing.T) {
			test(t, func(state preemption.ClusterState) *preemption.Cluster {
				state.AsKubeScheduler = asKubeScheduler
				return fixture.NewCluster(t, state)
			})
		})
	}
}

func TestCheckResultAllowsOnlyAnEquallyCheapNode(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		state, e := damagedService()
		e.Victims, state.Pods[0].Priority = preemption.VictimsBest, 1
		dearer := &preemption.Result{Outcome: preemption.OutcomePreempt, Exact: true, Node: state.Nodes[0],
			Victims: []*preemption.Victim{preemption.NewPodVictim(state.Pods[0], state.Nodes[0])}}
		err := preemptiontest.CheckResult(newCluster(state), nil, urgent(0, 1000), dearer, preemptiontest.Settings{Evaluator: e, Most: 8})
		if err == nil || !strings.Contains(err.Error(), "node-1 is better") {
			t.Errorf("the error is %v", err)
		}
	})
}

// Examine takes over Preempt's answer if its own search on some node ends early.
func TestSparedWorkloadIsNamedBesideASearchThatEndsEarly(t *testing.T) {
	for seed := range uint64(20) {
		hard, pod := world.Hard(rand.New(rand.NewPCG(seed, 13)), false)
		state, e := damagedService()
		for i, p := range state.Pods {
			p.Priority, p.Requests = math.MinInt32, pod.Requests
			maps.Copy(state.Nodes[i].Allocatable, pod.Requests)
		}
		state.Nodes, state.Pods = append(state.Nodes, hard.Nodes...), append(state.Pods, hard.Pods...)
		e.Victims, e.Orders = preemption.VictimsBest, []preemption.Order{preemption.LowestPrioritySum, preemption.LatestStart}
		x, err := e.Examine(t.Context(), fixture.NewCluster(t, state), pod)
		check(t, err)
		if !strings.Contains(x.DecidedBy, "sparing ReplicaSet/web") {
			t.Errorf("seed %d: %v is chosen by %q", seed, x.Delete, x.DecidedBy)
		}
		if strings.Contains(x.Explain(), "ended early") {
			return
		}
	}
	t.Error("no search has ended early")
}
