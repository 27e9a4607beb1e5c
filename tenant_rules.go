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
// Critical pods and those of a ByPriority leaf are outside the quotas; see [standing].
//
// Rule 1, room, is the filters' and the gang's: the members fit, in one domain, the required ones
// among them.

// A standing says whether pods are inside the quotas. Rules 5 to 7 pass over a victim that is not:
// priority protects it. A preemptor that is not needs no claim, so rules 5 and 7 pass over it.
type standing uint8

const (
	inQuota    standing = iota
	byPriority          // it keeps rule 6, or a guaranteed pod that it evicts would reclaim in a cycle
	critical            // it does not: a node needs it
)

// A tenantPlan is a plan as far as the queues see it.
type tenantPlan struct {
	home      int         // the preemptor's queue
	standing  standing    // the preemptor's
	nominated quota.Usage // the part of before that is nominated pods
	before    quota.Usage // without the preemptor
	after     quota.Usage // with the placed members and without the victims
	requested []int64     // by the placed members, by resource
	evictions []*eviction
}

// An eviction is one step of a plan: a pod, an atomic group, or the end of an elastic group.
type eviction struct {
	victim  *Victim
	queue   int
	side    []int // the victim's; empty in the preemptor's queue and outside the quotas
	outside bool  // the quotas
	branch  int   // the preemptor's, for a foreign victim
	// freed is the quota that it frees, by resource. Unit is what rule 6 puts back: the same, or the
	// MinCount most important pods of an elastic group that ends.
	freed, unit []int64
	leaving     bool          // all its pods are terminating
	group       *elasticGroup // of a running pod of an elastic group, and of the group's end
	cost        score.Plan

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
func (e *eviction) own() bool     { return len(e.side) == 0 && !e.leaving && !e.outside }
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
// that is requested. A limit that is exceeded in another one is not made worse, and blocks nothing.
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
// minimum is one eviction, so it keeps none. Pods below the minimum would hold resources without
// doing any work.
func (e *eviction) minimum() breach {
	if e.group != nil && e.group.lost > e.group.surplus {
		return breach{rule: ruleMinimum, queue: e.queue}
	}
	return breach{}
}

// Rule 4, priority, is [Cluster.outranks] and Eligible. In an elastic group both apply pod by pod.
// A strict order keeps two pods from evicting each other in turn.

// Rule 5, claim: for each foreign victim, the preemptor's branch is over in no asked resource, and
// something is asked. A guarantee entitles a queue to that much and no more, and a preemptor that
// ended up borrowing could be evicted by its victim.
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
	if p.standing != inQuota {
		return breach{}
	}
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
// asked resource that the unit holds. So the last unit may take its queue below the guarantee;
// otherwise one large job could keep borrowed resources for ever.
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

// overWith reports whether a unit is borrowed as far as one queue on its side goes.
//
// A ByPriority preemptor is held back by guarantees alone, and may ask for none of the guaranteed
// resources. So a unit that holds no asked resource is judged by the governed ones that it holds,
// and is not protected if there are none.
func (p *tenantPlan) overWith(q int, unit []int64) bool {
	if p.standing == critical {
		return true
	}
	holds, over := p.overIn(q, unit, p.asked)
	if holds || p.standing == inQuota {
		return over
	}
	holds, over = p.overIn(q, unit, p.after.Governed)
	return over || !holds
}

// overIn reports whether a unit holds any of some resources, and whether its queue would be over in
// one of these with the unit put back.
func (p *tenantPlan) overIn(q int, unit []int64, among func(resource int) bool) (holds, over bool) {
	for r, held := range unit {
		if held > 0 && among(r) {
			holds = true
			over = over || p.excess(q, r) > -held
		}
	}
	return holds, over
}

// excess returns by how much a foreign queue is over its guarantee. To a ByPriority preemptor only
// running pods count: it may take the place of the nominated ones too.
func (p *tenantPlan) excess(q, r int) int64 {
	if p.standing == byPriority {
		return saturated(p.after.OverGuarantee(q, r), -p.nominated.Use(q, r))
	}
	return p.after.OverGuarantee(q, r)
}

// Rule 7, stay: a plan with victims in its own queue does not take that queue from not over to
// over in any asked resource. Otherwise a small pod reclaims, a larger one of its queue replaces it
// and borrows, and the other queue does the same, in a cycle.
func (p *tenantPlan) stay() breach {
	if b := p.goesOver(); b.found() && slices.ContainsFunc(p.evictions, (*eviction).own) {
		return b
	}
	return breach{}
}

func (p *tenantPlan) goesOver() breach {
	if p.standing != inQuota {
		return breach{}
	}
	for r := range p.requested {
		if excess := p.after.OverGuarantee(p.home, r); p.asked(r) && excess > 0 && p.before.OverGuarantee(p.home, r) <= 0 {
			return breach{ruleStay, p.home, r, excess}
		}
	}
	return breach{}
}

// allows reports whether rule 6 would hold with one more eviction, and rule 5 could.
func (p *tenantPlan) allows(e *eviction) bool {
	if e.leaving || e.queue == p.home {
		return true
	}
	if e.foreign() && p.standing == inQuota && !p.asksAny() {
		return false
	}
	p.after.Add(e.queue, e.freed, -1)
	defer p.after.Add(e.queue, e.freed, +1)
	unborrowed := func(o *eviction) bool {
		shares := o.foreign() && p.after.Contains(o.side[len(o.side)-1], e.queue)
		return shares && slices.ContainsFunc(o.side, func(q int) bool { return !p.overWith(q, o.unit) })
	}
	return !unborrowed(e) && !slices.ContainsFunc(p.evictions, unborrowed)
}

// breach returns the first of rules 2, 3, 5, 6 and 7 that the plan breaks.
func (p *tenantPlan) breach() breach {
	for _, e := range p.evictions {
		if b := e.minimum(); b.found() {
			return b
		}
	}
	return cmp.Or(p.borrowed(), p.unmet())
}

// unmet returns the first breach that further victims could fix. They cannot fix one of rules 3, 4
// and 6.
func (p *tenantPlan) unmet() breach { return cmp.Or(p.limit(), p.claim(), p.stay()) }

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
		return "Priority rule: other pods are not eligible, or of no lower priority" + p.wherePriorityCounts(b)
	case b.rule == ruleClaim && b.excess == 0:
		return "Claim rule: nothing is requested that a queue guarantees, so nothing can be reclaimed"
	case b.rule == ruleClaim:
		return "Claim rule: " + over("guarantee") + ", so it cannot reclaim"
	case b.rule == ruleBorrowed && p.standing == byPriority:
		return "Borrowed rule: " + queue + " holds what would have to be evicted within its guarantee"
	case b.rule == ruleBorrowed:
		return "Borrowed rule: " + queue + " has not borrowed what would have to be reclaimed"
	}
	return "Stay rule: " + over("guarantee") + " after evicting its own pods"
}

// wherePriorityCounts completes the text of a breach of rule 4, whose queue is the protected pod's.
func (p *tenantPlan) wherePriorityCounts(b breach) string {
	if p.standing != inQuota || b.queue != p.home {
		return ", which counts outside the quotas"
	}
	return " in " + queueName(p.after.Name(b.queue))
}
