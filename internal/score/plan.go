package score

import (
	"cmp"
	"math"
)

// A Plan is what the victims of a gang, or of a pod among tenants, cost. Among plans that place
// equally many members, one without victims is the best; then the fields decide, in their order.
type Plan struct {
	Violations int64 // pods whose eviction violates a PDB
	Own        int64 // 1 if a victim is a last resort, as one in the preemptor's queue is
	Top        int64 // the highest priority of a pod
	Ended      int64 // elastic groups that end although they had surplus
	Cost       Total // the caller's, where it counts
	Sum, Pods  int64 // as in a Score
	Devices    int64 // as in a Score
	Start      int64 // the earliest among the pods of the top priority; later is better
	Waits      int64 // terminating pods, which add to nothing else
	Pinned     int64 // pods that are tied to their node, where that counts; [Plan.Compare] ignores it
	// CostFirst moves Cost before Top. A decision sets it on every plan that has a Cost, or on none.
	CostFirst bool
}

// Free is the plan without victims.
var Free = Plan{Top: math.MinInt64, Start: Never}

// Waiting is what a terminating pod costs.
var Waiting = Plan{Top: math.MinInt64, Start: Never, Waits: 1}

// Unreachable is the bound where there is no plan. Adding to it does not overflow.
var Unreachable = Plan{Violations: math.MaxInt64 / 2}

// PlanOfPod returns what evicting one pod costs, but for violations, its queue and Cost.
func PlanOfPod(priority int32, start int64) Plan {
	return Plan{Top: int64(priority), Sum: Weight(priority), Pods: 1, Start: start}
}

// Reachable reports whether a bound leaves a plan possible.
func (p Plan) Reachable() bool { return p.Violations < Unreachable.Violations }

// Plus returns the cost of the victims of both.
func (p Plan) Plus(o Plan) Plan {
	if o.Top > p.Top || o.Top == p.Top && o.Start < p.Start {
		p.Top, p.Start = o.Top, o.Start
	}
	p.Violations += o.Violations
	p.Own = max(p.Own, o.Own)
	p.Ended += o.Ended
	p.Cost, p.CostFirst = p.Cost.Plus(o.Cost), p.CostFirst || o.CostFirst
	p.Sum += o.Sum
	p.Pods += o.Pods
	p.Devices += o.Devices
	p.Waits += o.Waits
	p.Pinned += o.Pinned
	return p
}

// AtLeast combines two lower bounds on one plan. The same victims may meet both, so nothing adds up.
func (p Plan) AtLeast(o Plan) Plan {
	both := p.Plus(o)
	both.Violations = max(p.Violations, o.Violations)
	both.Sum = max(p.Sum, o.Sum)
	both.Pods = max(p.Pods, o.Pods)
	both.Devices = max(p.Devices, o.Devices)
	both.Waits = max(p.Waits, o.Waits)
	both.Pinned = max(p.Pinned, o.Pinned)
	both.Cost = p.Cost
	if o.Cost.Compare(p.Cost) > 0 {
		both.Cost = o.Cost
	}
	return both
}

// Compare is negative if p is the better plan.
func (p Plan) Compare(o Plan) int {
	return cmp.Or(
		cmp.Compare(p.Violations, o.Violations),
		cmp.Compare(p.Own, o.Own),
		p.CompareLeadingCost(o),
		cmp.Compare(p.Top, o.Top),
		cmp.Compare(p.Ended, o.Ended),
		p.Cost.Compare(o.Cost),
		cmp.Compare(p.Sum, o.Sum),
		cmp.Compare(p.Pods, o.Pods),
		cmp.Compare(p.Devices, o.Devices),
		cmp.Compare(o.Start, p.Start),
		cmp.Compare(p.Waits, o.Waits))
}

// CompareLeadingCost compares the costs if they come before the top priority, and is zero otherwise.
func (p Plan) CompareLeadingCost(o Plan) int {
	if !p.CostFirst && !o.CostFirst {
		return 0
	}
	return p.Cost.Compare(o.Cost)
}
