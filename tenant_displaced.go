package preemption

import "slices"

// A rollout has deleted a pod, and a lower nominee waits for its room. A higher pod that waits for the same room gets that
// plan anew in each cycle. So it may clear the nomination only if the two cannot both start there. Otherwise the nominee
// would set it again, and the next cycle would clear it again.

// A sharedWait is a node on which a plan needs only the room of terminating pods.
type sharedWait struct {
	*Evaluator
	cluster   *Cluster
	node      *Node
	newcomers []*Pod // the plan's pods there
	leaving   []*Pod // the terminating pods that are not stuck
}

func (e ruleSet) newSharedWait(c *Cluster, n *Node, newcomers []*Pod) *sharedWait {
	leaving := keep(c.terminatingOn(n), func(p *Pod) bool { return !e.stuck.has(p, n) })
	return &sharedWait{Evaluator: e.Evaluator, cluster: c, node: n, newcomers: newcomers, leaving: leaving}
}

// displaced returns those of the yielding nominees that cannot start beside the newcomers. The most important keep their
// place first. It changes both lists.
func (w *sharedWait) displaced(holding, yielding []*Pod) (displaced []*Pod) {
	w.cluster.sortNominees(yielding)
	for _, nominee := range yielding {
		if w.cluster.competes(nominee, w.newcomers, slices.Concat(w.newcomers, holding), w.leaving, w.node) || w.filtersKeepOut(nominee, holding) {
			displaced = append(displaced, nominee)
		} else {
			holding = append(holding, nominee)
		}
	}
	return displaced
}

// filtersKeepOut reports whether the nominee's filters refuse it because of the newcomers, as for anti-affinity. If they
// do not, its next decision would only come back. A filter's error counts as a refusal, and that decision reports it.
func (w *sharedWait) filtersKeepOut(nominee *Pod, others []*Pod) bool {
	filters, err := prepare(w.filters(), nominee, w.cluster)
	return err == nil && !w.fitsBeside(filters, slices.Concat(others, w.newcomers)) && w.fitsBeside(filters, others)
}

// fitsBeside is the fit test beside some pending pods, once the leaving pods are gone.
func (w *sharedWait) fitsBeside(filters Prepared, pending []*Pod) bool {
	run, err := filters.Begin(w.node)
	if err != nil {
		return false
	}
	for _, p := range w.leaving {
		if err := run.Remove(p, w.node); err != nil {
			return false
		}
	}
	test := fitTest{node: w.node, run: run, nominated: pending}
	fits, err := test.passes()
	return err == nil && fits
}
