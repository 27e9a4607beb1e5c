package preemption

import "slices"

// This file prepares the filters of one decision.

// sharedFilters are prepared once for all searches and waits of one pod's decision, because a Prepare may read the whole cluster.
type sharedFilters struct {
	activeFilters
	cluster    *Cluster
	pod        *Pod
	isPrepared bool
	err        error
}

// sharingFilters returns a pass that prepares its filters only once for this cluster and pod. Counting may be nil.
func (e pass) sharingFilters(c *Cluster, p *Pod, counting *countingView) pass {
	x, isReused := c.engine.lazy.filters.Get().(*sharedFilters)
	if !isReused {
		x = new(sharedFilters)
	}
	x.cluster, x.pod = c, p
	e.counting, e.shared = counting, x
	return e
}

// giveBack leaves the memory to a later decision, so that a plain one allocates only its result.
func (x *sharedFilters) giveBack() {
	pool := &x.cluster.engine.lazy.filters
	*x = sharedFilters{}
	pool.Put(x)
}

// activeFor returns the filters that the engine does not compute, which are given, for the cluster as it is.
func (e pass) activeFor(c *Cluster, p *Pod, own []Filter) (*activeFilters, error) {
	x := e.shared
	if x == nil || x.cluster != c || x.pod != p {
		x = new(sharedFilters)
	}
	if !x.isPrepared {
		x.isPrepared, x.err = true, x.prepare(own, p, e.viewOf(c))
	}
	return &x.activeFilters, x.err
}

// sortedFilters must not be modified.
func (e *Evaluator) sortedFilters() *sortedFilters {
	if e.Filters == nil {
		return &sortedDefaults
	}
	return new(sortFilters(e.Filters))
}

// preparedFor is [prepare] with the shared filters.
func (e pass) preparedFor(c *Cluster, p *Pod) (Prepared, error) {
	active, err := e.activeFor(c, p, e.sortedFilters().own)
	if err != nil {
		return nil, preparationError(p, err)
	}
	return active.complete(e.filters(), p, c), nil
}

func (e *Evaluator) hasCustomDryRuns() bool {
	custom := func(f Filter) bool { return !slices.Contains(sortedDefaults.own, f) }
	return e.Filters != nil && slices.ContainsFunc(sortFilters(e.Filters).own, custom)
}

// informingWrappedSpreads returns the cluster to decide on for pods whose spreads must not have kube-scheduler's quirk; see
// [PodTopologySpread]. Any custom filter may wrap that filter and its dry runs, and then only the view reaches it. So
// where the quirk could show, the decision is made on a clone that tells it.
func (e *Evaluator) informingWrappedSpreads(c *Cluster, members ...*Pod) *Cluster {
	if e.Filters == nil || c.spreadMembers != nil || !slices.ContainsFunc(members, c.spreadMayMiscount) || !e.hasCustomDryRuns() {
		return c
	}
	informing := c.Clone()
	informing.spreadMembers = (&Gang{Members: slices.Clone(members)}).membership()
	return informing
}

func (e *Evaluator) knownStatusOf(n *Node) (Status, bool) {
	if e.Statuses == nil {
		return Status{}, false
	}
	return e.Statuses(n)
}
