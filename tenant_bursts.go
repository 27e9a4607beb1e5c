package preemption

import (
	"math"

	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/score"
)

// The rule of query_recent.go shares a burst between workloads. It needs the equally cheap candidates, but the contest between
// nodes keeps only the best. This file finds them among tenants.

// sparingWorkloads returns the winner of the contest, or the alternative that the rule prefers.
func (c *contest) sparingWorkloads(winner *Candidate, orders []Order) *Candidate {
	f := c.fast
	others := f.alternativesTo(f.cluster, winner, orders)
	if others == nil {
		return winner
	}
	cheapest := [depletesDamaged]score.Plan{score.Unreachable, score.Unreachable} // of the alternatives so far
	beats := func(cost, bound score.Plan) bool { return cost.Reachable() && !c.ties && cost.Compare(bound) <= 0 }
	limit := c.limit
	limit.Start = math.MinInt64
	if f.weighing != nil { // an alternative may have any start
		c.mayBeAsLight = columnar.AllNodes(len(f.cluster.nodes))
	}
	for node := 0; node < len(f.cluster.slots) && !f.failed; node++ {
		if _, isWithin := c.leastPods(node, &limit); !isWithin {
			continue
		}
		bound := c.bound(node)
		if !c.mayTie(bound) {
			continue
		}
		worst := others.worstHarm // that a candidate here may do, and still be chosen
		switch {
		case beats(cheapest[depletesNone], bound):
			continue
		case beats(cheapest[depletesIntact], bound) || cheapest[depletesNone].Reachable():
			worst = depletesNone
		}
		if !c.bounds.hasVictimWithin(others.losses, worst) {
			continue
		}
		k, cost := c.search(node)
		if k == nil {
			continue
		}
		others.consider(k)
		for harm, found := range others.found {
			if len(found) > 0 && found[len(found)-1] == k && cost.Compare(cheapest[harm]) < 0 {
				cheapest[harm] = cost
			}
		}
		if harmless := cheapest[depletesNone]; harmless.Reachable() && !c.ties && harmless.Violations+harmless.Ended == 0 && (harmless.Own == 0 || c.needsOwn) {
			limit = limitOf(harmless)
		}
	}
	chosen, err := others.choose(f.ctx)
	passes := chosen == winner
	if err == nil && !passes {
		passes, err = f.passes(chosen, &f.filterRuns)
	}
	if err != nil {
		f.fail(err)
	}
	if !passes {
		return winner
	}
	return chosen
}

// mayTie reports whether a plan with that bound could be as cheap as the winner, apart from its start.
func (c *contest) mayTie(bound score.Plan) bool {
	if !bound.Reachable() {
		return false
	}
	bound.Start, bound.Waits = c.least.Start, c.least.Waits
	return bound.Compare(c.least) <= 0
}

// hasVictimWithin reports false if each plan on the node of the last lowerBound depletes some workload more than that.
func (b *nodeBounds) hasVictimWithin(l *losses, worst depletion) bool {
	isMissing := func(amount int64) bool { return amount > 0 }
	return !slices.ContainsFunc(b.missing, isMissing) || slices.ContainsFunc(b.items, func(item boundItem) bool {
		if item.pod == none {
			return true
		}
		p := b.tenancy.cluster.pods.at(item.pod).pod
		_, harm := l.depletionByPod(p, 1)
		return harm <= worst || !l.runs(p)
	})
}
