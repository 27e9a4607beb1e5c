package preemption

import (
	"context"

	"example.com/preemption/internal/columnar"
)

// This file has the rule of [Sampling.TiesOnly]. Most nodes tie until the latest start, so the best of all nodes is
// the cluster's youngest pod, and next time it is that pod's replacement. A sample ends that without any memory.

// drawSample tries the best decision of a random sample of nodes.
func (d *deliberation) drawSample() *revision {
	p := d.standingPass
	if d.pod == nil || !p.Sampling.breaksTies() {
		return nil
	}
	restricted, err := p.restrictedToSample(d.ctx, d.cluster, d.pod)
	if err != nil || restricted == nil {
		return nil
	}
	p.Evaluator = restricted
	accepts := func(k *Candidate) bool { return k.Node != d.standing.Node && d.isAsGood(k) }
	return &revision{pass: p, accepts: accepts, reason: "a sample of the equally cheap nodes", breaksTie: true}
}

// isAsGood reports whether a candidate is as good as the decision that stands, apart from its start.
func (d *deliberation) isAsGood(k *Candidate) bool {
	was, p := &d.standing.Candidate, d.firstPass
	return asCheap(k, was, p.ordersIn(d.cluster, d.pod)) && d.cluster.protectsAsMuch(k, was) && p.losses().harmsNoMore(k, was)
}

// restrictedToSample returns an evaluator for which evictions help only on a new sample of candidates. It returns nil
// if the sample would be all of them.
func (e *Evaluator) restrictedToSample(ctx context.Context, c *Cluster, preemptor *Pod) (*Evaluator, error) {
	left, err := e.potentialNodes(ctx, c, preemptor)
	if err != nil {
		return nil, err
	}
	var demands []columnar.Demand
	var beyond []demand
	if sortFilters(e.filters()).resources && !c.follows(quotasChooseVictims) {
		demands, beyond, _ = c.engine.demandsOf(preemptor, nil, nil)
	}

	// kube-scheduler counts only the nodes where it finds victims. Adding up requests rules out most of the others
	// without a dry run.
	count := e.Sampling.Count(len(left))
	sample := make(map[*Node]bool, count)
	for len(sample) < count && len(left) > 0 {
		drawn := e.Sampling.start(len(left))
		if c.placesOn(left[drawn], demands, beyond, ceiling(preemptor.Priority, e.AnyPriority), 1) > 0 {
			sample[c.nodes[left[drawn]]] = true
		}
		left[drawn] = left[0]
		left = left[1:]
	}
	if len(left) == 0 {
		return nil, nil
	}
	restricted := *e
	restricted.Statuses = func(n *Node) (Status, bool) {
		if sample[n] {
			return Status{Code: Unschedulable}, true
		}
		return Status{Code: Unresolvable}, true
	}
	return &restricted, nil
}

// potentialNodes returns the indices of the nodes where evictions may help. It runs filters only if Statuses
// does not know all nodes.
func (e *Evaluator) potentialNodes(ctx context.Context, c *Cluster, preemptor *Pod) ([]int, error) {
	if potential, known := e.knownPotentialNodes(c); known {
		return potential, nil
	}
	q, err := e.firstPass(c).newQuery(c, preemptor, false)
	if err != nil {
		return nil, err
	}
	q.tenants = e.newArbiter(ctx, c, preemptor)
	err = q.judgeAll(ctx)
	return q.potential, err
}

func (e *Evaluator) knownPotentialNodes(c *Cluster) ([]int, bool) {
	if e.Statuses == nil {
		return nil, false
	}
	potential := make([]int, 0, len(c.nodes))
	for i, n := range c.nodes {
		status, known := e.Statuses(n)
		if !known {
			return nil, false
		}
		if status.Code != Unresolvable {
			potential = append(potential, i)
		}
	}
	return potential, true
}

// harmsNoMore reports whether the sample's best does the workloads no more harm than the best of all nodes.
func (l *losses) harmsNoMore(sampled, best *Candidate) bool {
	is, was := l.outagesBy(sampled.Victims), l.outagesBy(best.Victims)
	depletesMore := func(from depletion) bool { return l.countDepleted(sampled, from) > l.countDepleted(best, from) }
	return len(is) <= len(was) && highestPriority(is) <= highestPriority(was) &&
		len(l.uniqueAmong(sampled.Victims)) <= len(l.uniqueAmong(best.Victims)) &&
		!depletesMore(depletesIntact) && !depletesMore(depletesDamaged)
}

// countDepleted counts the workloads that a candidate depletes to the given degree or worse.
func (l *losses) countDepleted(k *Candidate, from depletion) int {
	depleted := make(map[workloadKey]bool)
	for w, harm := range l.depletions(k) {
		if harm >= from {
			depleted[w] = true
		}
	}
	return len(depleted)
}
