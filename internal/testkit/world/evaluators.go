package world

import (
	"context"
	"errors"
	"slices"

	"example.com/preemption"
)

// Evaluators are the default one and one with hooks or filters of its own.
func (w *World) Evaluators() []*preemption.Evaluator {
	eligible := func(_ *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
		return v.Pods[0].Labels["app"] != "y" || n.Labels["zone"] == "a"
	}
	with := func(own ...preemption.Filter) []preemption.Filter { return append(preemption.DefaultFilters(), own...) }
	return []*preemption.Evaluator{{}, Pick(w,
		&preemption.Evaluator{Eligible: eligible},
		&preemption.Evaluator{Eligible: eligible, Filters: with(AntiAffinity{})},
		&preemption.Evaluator{Filters: with(zoned)},
		&preemption.Evaluator{Filters: with(zonedByApp)},
		&preemption.Evaluator{Filters: append([]preemption.Filter{ownZone{zoned}, AntiAffinity{}}, with()...)},
		&preemption.Evaluator{Statuses: someStatuses},
		&preemption.Evaluator{Statuses: someStatuses, Eligible: eligible, Filters: with(preemption.FilterFunc(OddCompany))},
		&preemption.Evaluator{Filters: append(preemption.DefaultFilters(), AntiAffinity{})},
		&preemption.Evaluator{Filters: []preemption.Filter{AntiAffinity{}, preemption.All(preemption.DefaultFilters()...)}},
		&preemption.Evaluator{Filters: []preemption.Filter{preemption.NodeResources()}},
		&preemption.Evaluator{Filters: append(preemption.DefaultFilters(), preemption.FilterFunc(OddCompany))},
	)}
}

// The same rule twice: asked for each preemptor, and with answers that clusters keep, which
// they can only for a filter that stays the same from decision to decision.
var (
	zoned = preemption.NodeFilter("Zoned", func(p *preemption.Pod, n *preemption.Node) preemption.Status {
		return appInZone(p.Labels["app"], n)
	})
	zonedByApp = preemption.NodeFilterBy("Zoned", func(p *preemption.Pod) string { return p.Labels["app"] }, appInZone)
)

func appInZone(app string, n *preemption.Node) preemption.Status {
	if app == "x" && n.Labels["zone"] == "b" {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"wrong zone"}}
	}
	return preemption.Status{}
}

// ByPods returns the filters, or those by default, in a way that they read all they go by from
// the pods: the view that they are shown is the cluster's, and not the cluster itself, of which
// those of the library ask what it has compiled.
func ByPods(filters []preemption.Filter) []preemption.Filter {
	if filters == nil {
		filters = preemption.DefaultFilters()
	}
	by := make([]preemption.Filter, len(filters))
	for i, f := range filters {
		by[i] = byPods{f}
	}
	return by
}

type byPods struct{ preemption.Filter }

func (f byPods) Prepare(p *preemption.Pod, v preemption.View) (preemption.Prepared, error) {
	return f.Filter.Prepare(p, struct{ preemption.View }{v})
}

// someStatuses knows of some nodes, right or wrong.
func someStatuses(n *preemption.Node) (preemption.Status, bool) {
	last := n.Name[len(n.Name)-1]
	return preemption.Status{Code: preemption.Code(1 + last%2)}, last%3 > 0
}

// ownZone is a filter of which only a method says that it looks at nodes alone.
type ownZone struct{ preemption.Filter }

func (z ownZone) Prepare(p *preemption.Pod, v preemption.View) (preemption.Prepared, error) {
	return z.Filter.Prepare(p, v)
}

// Policies are an evaluator with some policy, in an order of some of the criteria,
// and beside it one with hooks or filters of its own.
func (w *World) Policies() []*preemption.Evaluator {
	list := w.Evaluators()
	for _, e := range list {
		e.Victims = Pick(w, preemption.VictimsBest, preemption.VictimsReprieve)
		if w.OneIn(4) {
			e.Accept = Pick(w, fewer, steady)
		}
		e.Budgets = Pick(w, preemption.BudgetsExact, preemption.BudgetsRespected, preemption.BudgetsAsUpstream)
		if w.Costs && e.Eligible != nil {
			e.AnyPriority = w.OneIn(2)
		}
		if w.OneIn(2) {
			continue
		}
		left := preemption.DefaultOrders()
		if w.Costs {
			left = append(left, preemption.LowestCost)
		}
		for range 1 + w.Choose(5) {
			i := w.Choose(len(left))
			e.Orders = append(e.Orders, left[i])
			left = append(left[:i], left[i+1:]...)
		}
	}
	return list
}

// fewer accepts no more than two pods.
func fewer(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) preemption.Status {
	if len((&preemption.Candidate{Victims: victims}).Pods()) > 2 {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"too many"}}
	}
	return preemption.Status{}
}

// steady accepts no set whose least important victim is an app's x.
func steady(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) preemption.Status {
	if victims[len(victims)-1].Pods[0].Labels["app"] == "x" {
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"x stays"}}
	}
	return preemption.Status{}
}

func searchesByDefault(c *preemption.Cluster) bool {
	state := c.State()
	elastic := func(g *preemption.PodGroup) bool { return g.DisruptionMode == preemption.DisruptAll && g.MinCount > 0 }
	return !state.AsKubeScheduler && len(state.Queues) == 0 && !slices.ContainsFunc(state.PodGroups, elastic)
}

// LacksReference reports whether hiding the filters may change a search that no setting can restore. That is the default
// search beside Accept or a custom order. Only Examine can then stand in for the reference.
func LacksReference(e *preemption.Evaluator, c *preemption.Cluster) bool {
	_, err := preemption.SelectBestVictimsOnNode(preemption.NodeCase{}, e.Orders...)
	hasHook := e.Accept != nil || errors.Is(err, preemption.ErrOrders)
	return hasHook && e.Victims == preemption.VictimsReprieve && e.Compare == nil && searchesByDefault(c)
}

// ReferenceFor returns a copy of an evaluator that searches for the same victims once a test has hidden its filters from
// the engine. By default a hidden filter counts as a hook, and hooks get a narrower search than the best one.
func ReferenceFor(e *preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) preemption.Evaluator {
	reference := *e
	isInterested := func(x preemption.Extender) bool { return x.Interested == nil || x.Interested(p) }
	if !searchesByDefault(c) || slices.ContainsFunc(e.Extenders, isInterested) {
		return reference
	}

	// A refusal is exact only if the best victims were searched for.
	probe := *e
	probe.Sampling, probe.Statuses = nil, func(*preemption.Node) (preemption.Status, bool) {
		return preemption.Status{Code: preemption.Unschedulable}, true
	}
	empty, _ := preemption.NewCluster(preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n"}}})
	if r, err := probe.Preempt(context.Background(), empty, &preemption.Pod{Name: "probe"}); err == nil && r.Exact {
		reference.Victims = preemption.VictimsBest
	}
	return reference
}
