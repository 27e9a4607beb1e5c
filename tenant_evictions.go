package preemption

import (
	"cmp"
	"context"
	"math"
	"slices"

	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/score"
)

// tenancy is one preemptor's view of a cluster with tenants: the plan so far, and the evictions
// that it may take. These are made when first asked for. One goroutine uses it.
type tenancy struct {
	plan      tenantPlan
	evaluator *Evaluator
	ctx       context.Context
	cluster   *Cluster
	preemptor *Pod  // for a gang, its first member
	priority  int32 // for a gang, the group's
	reordered bool  // plans are compared in another order than the default one
	byCost    bool  // Pod.Cost counts
	small     bool  // the cluster is: searches go through all plans
	narrowed  bool  // some legal plans are left out, so no result is exact

	leaves  []leafView
	ofPod   map[int32]*eviction // of plain pods; nil: it may not be evicted
	ofUnit  map[*groupUnit][]*eviction
	under   map[int][]int32     // by queue: the bound pods below it
	pools   map[int][]*eviction // by queue, for the members placed so far
	reasons map[breach]string
}

// leafView is what a leaf queue is to the preemptor.
type leafView struct {
	side   []int
	branch int
	// For the members placed so far:
	access access
	barred breach // why it is accessNone
}

// An access says whether a queue's pods may be evicted. The lower ones are tried first.
type access uint8

const (
	accessReclaim  access = iota // it borrows, and the preemptor has a claim; or the pod is terminating
	accessOwn                    // it is the preemptor's queue, or a ByPriority leaf
	accessIfClaims               // it borrows, but a claim takes victims in the preemptor's branch
	accessNone
)

var noQueues, _ = quota.New(nil)

// newTenancy begins a plan that places none of the members. Their own nominations are no use: they
// are being placed anew.
func (e *Evaluator) newTenancy(ctx context.Context, c *Cluster, priority int32, members ...*Pod) *tenancy {
	t := &tenancy{evaluator: e, ctx: ctx, cluster: c, preemptor: members[0], priority: priority, small: c.small(),
		ofPod: make(map[int32]*eviction), ofUnit: make(map[*groupUnit][]*eviction), under: make(map[int][]int32),
		pools: make(map[int][]*eviction), reasons: make(map[breach]string)}
	t.plan.before = quota.NewUsage(noQueues)
	if len(c.queues.list) > 0 {
		t.plan.before = c.queues.usage.Clone()
	}
	t.plan.standing, t.plan.nominated = c.standingOf(t.preemptor.Queue, priority), c.queues.nominated
	t.plan.home, _ = t.plan.before.Find(t.preemptor.Queue)
	for _, m := range members {
		if id := c.pods.find(m.Namespace, m.Name); id >= 0 && c.nominations[id] != "" && samePod(c.pods.at(id).pod, m) {
			q, _ := c.queueOf(id)
			t.plan.before.Add(q, t.quotaOf(c.pods.at(id).pod), -1)
		}
	}
	t.plan.after = t.plan.before.Clone()
	t.plan.requested = t.quotaOf()
	t.leaves = make([]leafView, t.plan.before.Len())
	return t
}

// quotaOf sums what pods use, by resource. Bound pods that are terminating use nothing.
func (t *tenancy) quotaOf(pods ...*Pod) []int64 {
	sums := make([]int64, len(t.plan.before.Resources()))
	for _, p := range pods {
		for r, resource := range t.plan.before.Resources() {
			if p.NodeName == "" || p.Termination == NotTerminating {
				sums[r] = saturated(sums[r], quotaRequest(p, resource))
			}
		}
	}
	return sums
}

// request adds members to the plan (+1), or takes them out (-1).
func (t *tenancy) request(sign int64, members ...*Pod) {
	amounts := t.quotaOf(members...)
	t.plan.after.Add(t.plan.home, amounts, sign)
	for r, amount := range amounts {
		t.plan.requested[r] += sign * amount
	}
}

// surveyLeaves finds the access to every leaf. A search begins with it, after request: evictions
// that it takes and releases do not change whose pods are in question. Unless it is
// thorough, it gives up on claims that are far out of reach.
func (t *tenancy) surveyLeaves(thorough bool) {
	for q := range t.leaves {
		l := &t.leaves[q]
		l.access = accessOwn
		if q == t.plan.home || t.plan.after.Inner(q) || t.plan.after.ByPriority(q) {
			continue
		}
		if l.side == nil {
			l.side, l.branch = t.plan.after.Side(q, t.plan.home), t.plan.after.Branch(t.plan.home, q)
		}
		switch within, claim := t.withinGuarantee(l.side), t.plan.claimOf(l.branch); {
		case t.plan.standing != inQuota: // rule 6, if it holds, depends on what each pod requests
			l.access = accessReclaim
		case !t.plan.asksAny():
			l.access, l.barred = accessNone, claim
		case within != quota.None:
			l.access, l.barred = accessNone, breach{rule: ruleBorrowed, queue: within}
		case !claim.found():
			l.access = accessReclaim
		case thorough || claim.excess/2 <= t.plan.requested[claim.resource]:
			l.access = accessIfClaims
		default: // earning the claim would take many more victims than making room
			l.access, l.barred = accessNone, claim
			t.narrowed = true
		}
	}
	clear(t.pools)
}

// withinGuarantee returns the first of the queues that is over in no asked resource.
func (t *tenancy) withinGuarantee(side []int) int {
	for _, q := range side {
		over := false
		for r := range t.plan.requested {
			over = over || t.plan.asked(r) && t.plan.after.OverGuarantee(q, r) > 0
		}
		if !over {
			return q
		}
	}
	return quota.None
}

// accessTo returns the access to a bound pod.
func (t *tenancy) accessTo(id int32) access {
	q, leaving := t.cluster.queueOf(id)
	if leaving && t.leaves[q].access != accessOwn {
		return accessReclaim
	}
	return t.leaves[q].access
}

// inQuestion reports whether access and priority leave a bound pod a possible victim.
func (t *tenancy) inQuestion(id, priority int32) bool {
	a := t.accessTo(id)
	reclaims := a != accessOwn && t.plan.standing == inQuota
	return a != accessNone && priority < ceiling(t.priority, t.evaluator.AnyPriority || reclaims)
}

func (t *tenancy) accessBy(e *eviction) access {
	switch {
	case e.outside:
		return accessOwn
	case e.leaving && e.queue != t.plan.home:
		return accessReclaim
	}
	return t.leaves[e.queue].access
}

// on returns the evictions with a pod on a node, in the order in which they are tried.
func (t *tenancy) on(node int) []*eviction {
	var list []*eviction
	c := t.cluster
	for ref := range c.engine.table.Ranks(node, 0) {
		if ref >= 0 {
			list = t.appendPod(list, ref)
			continue
		}
		for _, e := range t.appendUnit(nil, c.engine.units[^ref]) {
			if slices.Contains(e.victim.Nodes, c.nodes[node]) {
				list = append(list, e)
			}
		}
	}
	slices.Reverse(list) // rows begin with the most important
	return t.inOrder(list)
}

// pool returns the evictions below a queue, on whatever node, in the order in which they are tried.
// With quota.None it returns all.
func (t *tenancy) pool(queue int) []*eviction {
	if list, known := t.pools[queue]; known {
		return list
	}
	var list []*eviction
	seen := make(map[*groupUnit]bool)
	for _, id := range t.podsUnder(queue) {
		if t.accessTo(id) == accessNone {
			continue
		}
		if u := t.cluster.unitOf[id]; u == nil {
			list = t.appendPod(list, id)
		} else if !seen[u] {
			seen[u] = true
			list = t.appendUnit(list, u)
		}
	}

	// Pod numbers depend on the cluster's history, which must not decide between equals.
	slices.SortFunc(list, func(a, b *eviction) int {
		return cmp.Or(compareSeats(b.victim.Pods[0], a.victim.Pods[0]), len(a.pods)-len(b.pods))
	})
	t.pools[queue] = t.inOrder(list)
	return list
}

func (t *tenancy) podsUnder(queue int) []int32 {
	ids, known := t.under[queue]
	if known {
		return ids
	}
	below := make([]bool, len(t.leaves))
	for q := range below {
		below[q] = t.plan.after.Contains(queue, q)
	}
	for i := range t.cluster.pods.entries {
		if q, _ := t.cluster.queueOf(int32(i)); below[q] {
			if e := &t.cluster.pods.entries[i]; e.pod != nil && e.home != none {
				ids = append(ids, int32(i))
			}
		}
	}
	t.under[queue] = ids
	return ids
}

// inOrder sorts evictions, the most expendable first.
func (t *tenancy) inOrder(list []*eviction) []*eviction {
	slices.SortStableFunc(list, t.compareExpendable)
	return list
}

func (t *tenancy) compareExpendable(a, b *eviction) int {
	if d := cmp.Or(compareBools(a.violates, b.violates), cmp.Compare(t.accessBy(a), t.accessBy(b))); d != 0 {
		return d
	}
	if t.evaluator.Compare != nil && t.ctx.Err() == nil {
		return t.evaluator.Compare(a.victim, b.victim)
	}
	return cmp.Or(cmp.Compare(a.victim.Priority, b.victim.Priority), compareBools(a.ends(), b.ends()), CompareImportance(a.victim, b.victim))
}

// compareBools puts false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// appendPod appends the eviction of a plain pod, if it may be taken.
func (t *tenancy) appendPod(list []*eviction, id int32) []*eviction {
	if t.accessTo(id) == accessNone {
		return list
	}
	if e := t.evictionOf(id); e != nil {
		return append(list, e)
	}
	return list
}

// evictionOf returns the eviction of a plain pod, nil if rule 4 protects it.
func (t *tenancy) evictionOf(id int32) *eviction {
	e, known := t.ofPod[id]
	if !known {
		c := t.cluster
		if v := NewPodVictim(c.pods.at(id).pod, c.slotOf(id).node); t.permits(v) {
			e = t.newEviction(v, []int32{id})
		}
		t.ofPod[id] = e
	}
	return e
}

// appendUnit appends the evictions of a unit that may be taken.
func (t *tenancy) appendUnit(list []*eviction, u *groupUnit) []*eviction {
	if !slices.ContainsFunc(u.members, func(id int32) bool { return t.accessTo(id) != accessNone }) {
		return list
	}
	all, known := t.ofUnit[u]
	if !known {
		all = t.evictionsOf(u)
		t.ofUnit[u] = all
	}
	for _, e := range all {
		if t.accessBy(e) != accessNone {
			list = append(list, e)
		}
	}
	return list
}

// evictionsOf returns the ways in which a unit may lose pods. A composite group with pods in several
// queues has none.
func (t *tenancy) evictionsOf(u *groupUnit) (list []*eviction) {
	c := t.cluster
	whole, minimum := c.victimIn(u), c.minimumOf(u)
	if minimum == 0 {
		spansQueues := slices.ContainsFunc(whole.Pods, func(p *Pod) bool { return p.Queue != whole.Pods[0].Queue })
		if !spansQueues && t.permits(whole) {
			list = append(list, t.newEviction(whole, u.members))
		}
		return list
	}

	g, running := &elasticGroup{}, &Victim{Kind: whole.Kind, Group: whole.Group, Priority: math.MinInt32}
	var ids []int32
	for i, p := range whole.Pods {
		v := c.release.PodVictim(p, whole.Nodes[i], c.groups)
		if p.Termination == NotTerminating {
			running.Priority = max(running.Priority, v.Priority)
			running.Pods = append(running.Pods, p)
			running.Nodes = append(running.Nodes, whole.Nodes[i])
			ids = append(ids, u.members[i])
		}
		if !t.permits(v) {
			continue
		}
		if e := t.newEviction(v, u.members[i:i+1]); e.leaving {
			list = append(list, e)
		} else {
			e.group = g
			g.singles = append(g.singles, e)
		}
	}
	g.surplus = max(len(ids)-minimum, 0)
	if len(ids) > 0 && len(g.singles) == len(ids) {
		g.end = t.newEviction(running, ids)
		core := slices.SortedFunc(slices.Values(running.Pods), func(a, b *Pod) int {
			return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(startOf(a.Start), startOf(b.Start)), compareSeats(a, b))
		})
		g.end.group, g.end.unit = g, t.quotaOf(core[:min(minimum, len(core))]...)
		list = append(list, g.end)
	}
	if g.surplus == 0 {
		g.singles = nil
	}
	return append(list, g.singles...)
}

// permits applies rule 4. Once the context is done it permits nothing; the search then fails.
func (t *tenancy) permits(v *Victim) bool {
	return t.cluster.outranks(t.preemptor, t.priority, t.evaluator.AnyPriority, v) &&
		(t.evaluator.Eligible == nil || v.affected(func(n *Node) bool { return t.ctx.Err() == nil && t.evaluator.Eligible(t.preemptor, v, n) }))
}

func (t *tenancy) newEviction(v *Victim, pods []int32) *eviction {
	c := t.cluster
	q, _ := c.queueOf(pods[0])
	e := &eviction{victim: v, pods: pods, queue: q, side: t.leaves[q].side, branch: t.leaves[q].branch, freed: t.quotaOf(v.Pods...)}
	if c.standingOf(v.Pods[0].Queue, v.Priority) != inQuota {
		e.outside, e.side = true, nil
	}
	e.unit, e.cost = e.freed, c.costOf(t.preemptor, v)
	if t.byCost {
		e.cost.Cost = scoreOf([]*Victim{v}).Cost
	}
	e.leaving = !slices.ContainsFunc(v.Pods, func(p *Pod) bool { return p.Termination == NotTerminating })
	e.covered = slices.ContainsFunc(pods, func(id int32) bool { return c.pods.at(id).cover != noCover })
	e.violates = e.covered && c.overdrawn(v)
	return e
}

// costOf returns what victims cost a preemptor, violations and Pod.Cost left aside.
func (c *Cluster) costOf(preemptor *Pod, victims ...*Victim) score.Plan {
	s := scoreOf(victims)
	cost := score.Plan{Top: s.Highest, Sum: s.Sum, Pods: s.Pods, Start: s.Start}
	for _, v := range victims {
		if queue := v.Pods[0].Queue; queue == preemptor.Queue || c.standingOf(queue, v.Priority) != inQuota {
			cost.Own = 1
		}
		if v.Kind == KindPodGroup && v.Group != "" {
			if g := c.groups.pod[objectKey{v.Pods[0].Namespace, v.Group}]; g.elastic() && len(v.Pods) > g.MinCount {
				cost.Ended++
			}
		}
	}
	return cost
}

// take adds an eviction to the plan, and release takes it out again.
func (t *tenancy) take(e *eviction) {
	t.plan.evictions = append(t.plan.evictions, e)
	t.count(e, +1)
}

func (t *tenancy) release(e *eviction) {
	i := len(t.plan.evictions) - 1
	for t.plan.evictions[i] != e {
		i--
	}
	t.plan.evictions = slices.Delete(t.plan.evictions, i, i+1)
	t.count(e, -1)
}

func (t *tenancy) count(e *eviction, sign int) {
	e.taken = sign > 0
	t.plan.after.Add(e.queue, e.freed, int64(-sign))
	if e.group != nil && !e.ends() {
		e.group.lost += sign
	}
}

// reset makes these the evictions of the plan.
func (t *tenancy) reset(evictions []*eviction) {
	for len(t.plan.evictions) > 0 {
		t.release(t.plan.evictions[len(t.plan.evictions)-1])
	}
	for _, e := range evictions {
		t.take(e)
	}
}

// clear empties the plan of members and victims.
func (t *tenancy) clear() {
	t.reset(nil)
	t.plan.after.Add(t.plan.home, t.plan.requested, -1)
	clear(t.plan.requested)
}

// victimsOf returns the victims of evictions, most important first.
func (t *tenancy) victimsOf(evictions []*eviction) []*Victim {
	victims := make([]*Victim, len(evictions))
	for i, e := range evictions {
		victims[i] = e.victim
	}
	slices.SortFunc(victims, func(a, b *Victim) int { return compareSeats(a.Pods[0], b.Pods[0]) })
	sortByImportance(victims, t.evaluator.Compare)
	return victims
}

// violationsOf counts the pods that violate a PDB if exactly these are evicted.
func (t *tenancy) violationsOf(evictions []*eviction) int {
	var covered []*eviction
	for _, e := range evictions {
		if e.covered {
			covered = append(covered, e)
		}
	}
	if len(covered) == 0 {
		return 0
	}
	victims := t.victimsOf(covered)
	return countViolations(victims, t.cluster.coverage(victims))
}

// priceOf returns the cost of evictions.
func (t *tenancy) priceOf(evictions []*eviction) score.Plan {
	cost := score.Free
	for _, e := range evictions {
		cost = cost.Plus(e.cost)
	}
	cost.Violations = int64(t.violationsOf(evictions))
	return cost
}
