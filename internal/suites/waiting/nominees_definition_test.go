package waiting

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
	"example.com/preemption/preemptiontest"
)

// The definition of CountNominees is a decision without the setting, on a cluster in which the counted nominees are bound.

func drawReplica(w *world.World, name string) *preemption.Pod {
	app, key := world.Pick(w, "web", "web", "web", "api"), world.Pick(w, "zone", "zone", "host")
	p := pod(app, name, world.Pick[int32](w, 500, 1000, 1000, 1000), "")
	other := world.Pick(w, app, app, "web")
	spread := spreading(other, key)
	spread.TopologySpread[0].MaxSkew = world.Pick[int32](w, 1, 1, 2)
	p.Constraints = world.Pick(w, spread, spread, spread, avoiding(other, key), joining(other, "zone"))
	return p
}

func drawBurst(w *world.World) *burst {
	x := &burst{Evaluator: new(preemption.Evaluator), pending: drawReplica(w, "new")}
	x.ClusterState, _ = fullNodes(2*(2+w.Choose(2)), 3, 0)
	modes[world.Pick(w, slices.Sorted(maps.Keys(modes))...)](&x.ClusterState)
	for i, p := range x.Pods {
		p.Priority = world.Pick[int32](w, 10, 10, 20, 2000)
		if w.OneIn(8) {
			p.Labels["app"] = "web"
		} else if w.OneIn(8) {
			x.Pods[i] = ending(p, grace)
		}
	}
	for i := range 1 + w.Choose(6) {
		n := world.Pick(w, x.Nodes...)
		n.Allocatable[preemption.CPU] += world.Pick[int64](w, 0, 1000, 1000, 1000)
		if p := drawReplica(w, fmt.Sprint("sibling-", i)); !w.OneIn(5) {
			p.NominatedNode, x.Pods = n.Name, append(x.Pods, p)
		}
	}
	x.Victims = world.Pick(w, preemption.VictimsReprieve, preemption.VictimsBest)
	return x
}

// selectorOf returns the selector of a drawn replica's only constraint.
func selectorOf(p *preemption.Pod) *preemption.Selector {
	if terms := slices.Concat(p.Constraints.PodAffinity, p.Constraints.PodAntiAffinity); len(terms) > 0 {
		return terms[0].Selector
	}
	return p.Constraints.TopologySpread[0].Selector
}

// countedByDefinition follows rules 2 and 5.
func (x *burst) countedByDefinition() []*preemption.Pod {
	selected := filter(x.Pods, func(p *preemption.Pod) bool {
		return p.NominatedNode != "" && p.Priority >= x.pending.Priority && selectorOf(x.pending).Matches(p.Labels)
	})
	later := x.ClusterState
	later.Pods = filter(x.Pods, func(p *preemption.Pod) bool { return p.Termination == preemption.NotTerminating })
	c := must(preemption.NewCluster(later))
	passes := func(p *preemption.Pod, filters ...preemption.Filter) bool {
		n := c.Node(p.NominatedNode)
		run := must(must(preemption.All(filters...).Prepare(p, c)).Begin(n))
		return must(preemption.FitsWithNominated(p, n, run, c.NominatedTo(n.Name))).Fits()
	}
	canStart := func(p *preemption.Pod) bool {
		return passes(p, preemption.DefaultFilters()...) || !passes(p, preemption.NodeResources())
	}
	if !slices.ContainsFunc(selected, canStart) {
		return nil
	}
	return selected
}

// onlyFor passes every pod but one.
type onlyFor struct {
	preemption.Filter
	pod *preemption.Pod
}

func (f onlyFor) Prepare(p *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	if p.Name != f.pod.Name {
		return nil, nil
	}
	return f.Filter.Prepare(p, view)
}

// unchanged is what rules 2 and 4 keep of the filters for the real cluster.
type unchanged struct {
	real     *preemption.Cluster
	pod      *preemption.Pod
	counted  []*preemption.Pod
	hasRule4 bool
	isOther  bool
}

func (unchanged) Name() string { return "Unchanged" }

func (u unchanged) Prepare(p *preemption.Pod, _ preemption.View) (preemption.Prepared, error) {
	if p.Name != u.pod.Name { // a nominee that the pod may displace is judged in the real cluster alone
		u.pod, u.isOther = p, true
	}
	return u, nil
}

func (u unchanged) Begin(n *preemption.Node) (preemption.DryRun, error) {
	here, spreads := filter(u.counted, func(p *preemption.Pod) bool { return p.NominatedNode == n.Name }), u.pod.Constraints.TopologySpread
	filters := []preemption.Filter{preemption.NodeResources(), preemption.InterPodAffinity()}
	if u.isOther || u.hasRule4 && len(spreads) > 0 && len(here) >= int(spreads[0].MaxSkew) {
		filters = append(filters, preemption.PodTopologySpread())
	}
	run := must(must(preemption.All(filters...).Prepare(u.pod, u.real)).Begin(n))
	return preemption.NewDryRun(run.Add, run.Remove, func() (preemption.Status, error) {
		return preemption.FitsWithNominated(u.pod, n, run, here)
	}), nil
}

func TestNomineesCountAsIfTheyWereBound(t *testing.T) {
	seen := make(map[string]int)
	rapid.Check(t, func(t *rapid.T) {
		x := drawBurst(world.New(world.Seeded(rapid.Uint64().Draw(t, "seed"), rapid.Uint64().Draw(t, "stream"))))
		c, counting, counted := x.cluster(), *x.Evaluator, x.countedByDefinition()
		counting.CountNominees, x.IgnoreSiblings = x.AsKubeScheduler, true
		before, got := must(x.Preempt(t.Context(), c, x.pending)), must(counting.Preempt(t.Context(), c, x.pending))
		same(t, world.Decision(&must(counting.Examine(t.Context(), c, x.pending)).Result, nil), world.Decision(got, nil))
		check(t, preemptiontest.CheckResult(c, nil, x.pending, got, preemptiontest.Settings{Evaluator: counting, Most: 4}))
		if before.Outcome == preemption.OutcomeFits || len(counted) == 0 {
			same(t, world.Decision(got, nil), world.Decision(before, nil))
			return
		}

		for i, p := range x.Pods {
			if slices.Contains(counted, p) {
				x.Pods[i] = p.Clone()
				x.Pods[i].NodeName = p.NominatedNode
			}
		}
		*x.Evaluator = world.ReferenceFor(x.Evaluator, c, x.pending)
		asIfBound := onlyFor{preemption.All(preemption.PodTopologySpread(), preemption.InterPodAffinity()), x.pending}
		x.Filters = []preemption.Filter{preemption.NodeResources(), asIfBound, unchanged{real: c, pod: x.pending, counted: counted, hasRule4: true}}
		want := must(x.Examine(t.Context(), x.cluster(), x.pending))
		x.Filters = []preemption.Filter{preemption.NodeResources(), asIfBound, unchanged{real: c, pod: x.pending, counted: counted}}
		if crowding := must(x.Examine(t.Context(), x.cluster(), x.pending)); len(want.Delete) > 0 && len(crowding.FitNodes) > 0 { // rule 6
			if !slices.Contains(crowding.FitNodes, got.Node) || len(got.Waiting) != len(counted) || got.Nomination != preemption.ClearNomination {
				t.Fatalf("got %s, want a wait without a nomination for one of %v", world.Decision(got, nil), crowding.FitNodes)
			}
			return
		}
		seen[fmt.Sprintf("%s, changed: %t", want.Outcome, whatItDoes(got) != whatItDoes(before))]++
		if want.Outcome != preemption.OutcomeFits {
			same(t, world.Decision(got, nil), world.Decision(&want.Result, nil))
		} else if !slices.Contains(want.FitNodes, got.Node) || len(got.Waiting) != len(counted) || got.Nomination != preemption.SetNomination {
			t.Fatalf("got %s, want a wait for %v on one of %v", world.Decision(got, nil), counted, want.FitNodes)
		}
	})
	wantSeen(t, seen, "preempt, changed: true", "preempt, changed: false", "fits, changed: true")
}
