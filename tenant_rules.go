package preemption

import (
	"cmp"
	"fmt"
	"slices"

	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/score"
)

// The rules between tenants. A plan is a placement of the preemptor's members and a set of victims
// on any nodes. It is legal if the seven rules below hold in the state that it leads to.
//
// A resource is governed if some guarantee names it, and asked if it is governed and a placed
// member requests it. A queue is over when it uses more than its guarantee. Of two leaves, each
// one's side runs from it up to, and without, their first common ancestor; the top of a side is
// its branch. A victim is foreign if it is not in the preemptor's queue.
//
// Nominated pods count as use. Terminating pods do not, and waiting for one evicts nobody, so
// rules 3, 5, 6 and 7 pass over them.
//
// Rule 1, room, is the filters' and the gang's: the members fit, in one domain, the required ones
// among them.

// A tenantPlan is a plan as far as the queues see it.
type tenantPlan struct {
	home      int         // the preemptor's queue
	before    quota.Usage // without the preemptor
	after     quota.Usage // with the placed members and without the victims
	requested []int64     // by the placed members, by resource
	evictions []*eviction
}

// An eviction is one step of a plan: a pod, an atomic group, or the end of an elastic group.
type eviction struct {
	victim *Victim
	queue  int
	side   []int // the victim's; empty in the preemptor's queue
	branch int   // the preemptor's, for a foreign victim
	// freed is the quota that it frees, by resource. Unit is what rule 6 puts back: the same, or the
	// MinCount most important pods of an elastic group that ends.
	freed, unit []int64
	leaving     bool          // all its pods are terminating
	group       *elasticGroup // of a running pod of an elastic group, and of the group's end
	cost        planCost

	// For the search.
	pods              []int32
	covered, violates bool // a PDB matches one of its pods; one that is exhausted does
	taken, excluded   bool
}

// An elasticGroup gives up pods one by one, or ends.
type elasticGroup struct {
	surplus int         // running pods beyond its minimum
	singles []*eviction // of the pods that may be evicted
	end     *eviction   // nil unless all may
	lost    int         // singles taken
}

func (e *eviction) foreign() bool { return len(e.side) > 0 && !e.leaving }
func (e *eviction) own() bool     { return len(e.side) == 0 && !e.leaving }
func (e *eviction) ends() bool    { return e.group != nil && e.group.end == e }

func (p *tenantPlan) asked(r int) bool { return p.requested[r] > 0 && p.after.Governed(r) }

func (p *tenantPlan) asksAny() bool {
	for r := range p.requested {
		if p.asked(r) {
			return true
		}
	}
	return false
}

// A breach says which rule a plan breaks. The zero value is none.
type breach struct {
	rule     tenantRule
	queue    int
	resource int
	excess   int64 // for rules 2, 5 and 7: what further victims in the queue would have to free
}

type tenantRule uint8

const (
	ruleLimit tenantRule = iota + 2
	ruleMinimum
	rulePriority
	ruleClaim
	ruleBorrowed
	ruleStay
)

func (b breach) found() bool { return b.rule != 0 }

// Rule 2, limit: the preemptor's queue and its ancestors are within their limits in every resource
// that is requested.
func (p *tenantPlan) limit() breach {
	for q := p.home; q != quota.None; q = p.after.Parent(q) {
		for r, amount := range p.requested {
			if excess := p.after.OverLimit(q, r); amount > 0 && excess > 0 {
				return breach{ruleLimit, q, r, excess}
			}
		}
	}
	return breach{}
}

// Rule 3, minimum: a group that loses pods keeps at least MinCount, or none. A group without a
// minimum is one eviction, so it keeps none.
func (e *eviction) minimum() breach {
	if e.group != nil && e.group.lost > e.group.surplus {
		return breach{rule: ruleMinimum, queue: e.queue}
	}
	return breach{}
}

// Rule 4, priority: a victim in the preemptor's queue has a strictly lower priority; elsewhere
// priority is only a cost. Eligible has to accept every victim too. In an elastic group both apply
// pod by pod.
func outranks(preemptor *Pod, priority int32, v *Victim) bool {
	return v.Pods[0].Queue != preemptor.Queue || v.Priority < priority
}

// Rule 5, claim: for each foreign victim, the preemptor's branch is over in no asked resource, and
// something is asked.
func (p *tenantPlan) claim() breach {
	for _, e := range p.evictions {
		if !e.foreign() {
			continue
		}
		if b := p.claimOf(e.branch); b.found() {
			return b
		}
	}
	return breach{}
}

func (p *tenantPlan) claimOf(branch int) breach {
	for r := range p.requested {
		if excess := p.after.OverGuarantee(branch, r); p.asked(r) && excess > 0 {
			return breach{ruleClaim, branch, r, excess}
		}
	}
	if !p.asksAny() {
		return breach{rule: ruleClaim, queue: branch}
	}
	return breach{}
}

// Rule 6, borrowed: with any one foreign unit put back, every queue on its side is over in some
// asked resource that the unit holds. So the last unit may take its queue below the guarantee.
func (p *tenantPlan) borrowed() breach {
	for _, e := range p.evictions {
		for _, q := range e.side {
			if !e.leaving && !p.overWith(q, e.unit) {
				return breach{rule: ruleBorrowed, queue: q}
			}
		}
	}
	return breach{}
}

func (p *tenantPlan) overWith(q int, unit []int64) bool {
	for r, held := range unit {
		if held > 0 && p.asked(r) && p.after.OverGuarantee(q, r) > -held {
			return true
		}
	}
	return false
}

// Rule 7, stay: a plan with victims in its own queue does not take that queue from not over to
// over in any asked resource.
func (p *tenantPlan) stay() breach {
	if b := p.goesOver(); b.found() && slices.ContainsFunc(p.evictions, (*eviction).own) {
		return b
	}
	return breach{}
}

func (p *tenantPlan) goesOver() breach {
	for r := range p.requested {
		if excess := p.after.OverGuarantee(p.home, r); p.asked(r) && excess > 0 && p.before.OverGuarantee(p.home, r) <= 0 {
			return breach{ruleStay, p.home, r, excess}
		}
	}
	return breach{}
}

// unmet returns the first breach that further victims could fix. They cannot fix one of rules 3, 4
// and 6.
func (p *tenantPlan) unmet() breach { return cmp.Or(p.limit(), p.claim(), p.stay()) }

// A planCost is what the victims of a plan cost. Among plans that place equally many members, one
// without victims is the best; then these decide, in the order of the fields.
type planCost struct {
	violations int64 // pods whose eviction violates a PDB
	own        int64 // 1 if a victim is in the preemptor's queue
	top        int64 // the highest priority of a pod
	ended      int64 // elastic groups that end although they had surplus
	sum, pods  int64 // as between nodes
	start      int64 // the earliest among the pods of the top priority; later is better
}

var noCost = planCost{top: score.None.Highest, start: score.Never}

func (c planCost) plus(o planCost) planCost {
	if o.top > c.top || o.top == c.top && o.start < c.start {
		c.top, c.start = o.top, o.start
	}
	c.violations, c.own, c.ended, c.sum, c.pods = c.violations+o.violations, max(c.own, o.own), c.ended+o.ended, c.sum+o.sum, c.pods+o.pods
	return c
}

// compare is negative if c is the lower cost.
func (c planCost) compare(o planCost) int {
	return cmp.Or(cmp.Compare(c.violations, o.violations), cmp.Compare(c.own, o.own), cmp.Compare(c.top, o.top),
		cmp.Compare(c.ended, o.ended), cmp.Compare(c.sum, o.sum), cmp.Compare(c.pods, o.pods), cmp.Compare(o.start, c.start))
}

// describe says which rule stands in the way, and how.
func (p *tenantPlan) describe(b breach) string {
	queue := queueName(p.after.Name(b.queue))
	over := func(what string) string {
		resource := p.after.Resources()[b.resource]
		return fmt.Sprintf("%s would be over its %s of %s by %s", queue, what, resource, formatAmount(resource, b.excess))
	}
	switch {
	case b.rule == ruleLimit:
		return "Limit rule: " + over("limit")
	case b.rule == ruleMinimum:
		return "Minimum rule: a group would be left below its minimum, and cannot end"
	case b.rule == rulePriority:
		return "Priority rule: other pods are not eligible, or of no lower priority in " + queue
	case b.rule == ruleClaim && b.excess == 0:
		return "Claim rule: nothing is requested that a queue guarantees, so nothing can be reclaimed"
	case b.rule == ruleClaim:
		return "Claim rule: " + over("guarantee") + ", so it cannot reclaim"
	case b.rule == ruleBorrowed:
		return "Borrowed rule: " + queue + " has not borrowed what would have to be reclaimed"
	}
	return "Stay rule: " + over("guarantee") + " after evicting its own pods"
}
