package columnar

import (
	"slices"

	"example.com/preemption/internal/score"
)

// A job runs on 1,000 nodes, and none of them has room unless the job goes. Once it is a candidate on one node, the
// others can at best tie. The bounds of bound.go do not see that, because they count a group as one pod. This file
// has a bound that counts it whole, which saves a dry run of 1,000 pods on each of those nodes.
//
// Proof. Call a resident needed if it blocks the preemptor, or if all others together free too little. Every feasible
// set has the needed residents, and it has some group if the plain pods free too little. Further victims add pods, and
// lower neither the sum, the cost nor the pinned pods. They may change the start, so the bound holds only for orders
// that compare the number of pods before the start. leastTop and leastViolations hold for any further victims.

// eachIsWorse reports whether each resident of a node with groups would lose even as its only victim. Any set costs at least as
// much as the victim that it lists first. Among small jobs, that rules out nearly all nodes.
func (x *search) eachIsWorse(node int, violations int64) bool {
	r := &x.rows[node]
	if r.grouped == 0 {
		return false
	}
	for i := len(r.residents) - 1; i >= 0 && r.priorities[i] < x.Priority; i-- {
		alone := x.cost(r, i)
		if alone.Violations = violations; !x.worse(&alone, node) {
			return false
		}
	}
	return true
}

// mayWinWithGroups reports false if a node cannot do without a group, and Query.MayWin refuses each that might go.
func (x *search) mayWinWithGroups(node int) bool {
	r := &x.rows[node]
	from := r.below(x.Priority)
	needed, needsGroup := x.neededOn(node, from)
	mayWin := func(group int, victims []int) bool {
		return x.MayWin(node, r.residents[group].ref, x.leastScore(r, from, victims))
	}
	for _, i := range needed {
		if r.residents[i].ref < 0 {
			return mayWin(i, needed)
		}
	}
	for i := from; needsGroup && i < len(r.residents); i++ {
		if r.residents[i].ref < 0 && mayWin(i, append(needed, i)) {
			return true
		}
	}
	return !needsGroup
}

// neededOn returns the needed residents from an index on, and whether the plain pods alone free too little.
func (x *search) neededOn(node, from int) (needed []int, needsGroup bool) {
	if !x.shortages(node) {
		return nil, false // the evaluation refuses this node
	}
	r := &x.rows[node]
	x.slack = x.slack[:0]
	for _, s := range x.short {
		all, plain := int64(0), int64(0)
		for i := from; i < len(r.residents); i++ {
			all += x.request(r, i, s.dim)
			if r.residents[i].ref >= 0 {
				plain += x.request(r, i, s.dim)
			}
		}
		x.slack = append(x.slack, all-s.missing)
		needsGroup = needsGroup || plain < s.missing
	}
	for i := from; i < len(r.residents); i++ {
		hasToGo := x.Blocked != nil && x.Blocked(node, r.residents[i].ref)
		for k, s := range x.short {
			hasToGo = hasToGo || x.request(r, i, s.dim) > x.slack[k]
		}
		if hasToGo {
			needed = append(needed, i)
		}
	}
	return needed, needsGroup
}

// leastScore bounds the score of every set that has these residents.
func (x *search) leastScore(r *row, from int, victims []int) score.Score {
	least := score.None
	for _, i := range victims {
		cost := x.cost(r, i)
		cost.Violations = x.leastViolations(&r.residents[i])
		least.Add(&cost)
	}
	least.Top = x.leastTop(r, from, slices.Min(victims))
	return least
}

// leastTop returns the lowest own priority of a first pod, among a victim and all that may be listed before it.
func (x *search) leastTop(r *row, from, victim int) int64 {
	top := score.Worst.Top
	for i := from; i < len(r.residents) && (x.Reordered || r.priorities[i] >= r.priorities[victim]); i++ {
		top = min(top, x.cost(r, i).Top)
	}
	return top
}

// leastViolations counts the pods of each run beyond what their tightest PDB allows. These violate it in every release
// and order, because a pod that violates nothing is charged to all its PDBs.
func (x *search) leastViolations(e *resident) (pods int64) {
	if e.ref >= 0 {
		if x.isSpent(e) {
			return 1
		}
		return 0
	}
	for _, run := range x.units[^e.ref].runs {
		pods += max(run.pods-int64(max(x.allows(run.cover), 0)), 0)
	}
	return pods
}
