package preemption

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"example.com/preemption/internal/reclaim"
)

// A Gang is a group of pending pods that preempts as one: a training job is of
// no use unless enough of its pods start together.
type Gang struct {
	Namespace, Name string // of the pod group, for messages
	// Priority is the group's. Victims have to be below it, whatever the members'
	// own priorities are.
	Priority int32
	// Policy is the group's own preemption policy.
	Policy GangPolicy
	// Members are the pods to place, in order.
	Members []*Pod
	// MinCount is how many members have to be placed for the gang to start. Zero
	// means all of them.
	MinCount int
	// Required is how many of the first members have to be among those placed, such as a
	// launcher without which the workers are of no use.
	Required int
	// Within is the key of a node label. If it is set, all members go to nodes with one value of
	// that label, such as a rack. Nodes without the label are out. If pods of the members' groups
	// are running, the members join them in their domain.
	Within string
}

// String returns namespace/name.
func (g *Gang) String() string { return g.Namespace + "/" + g.Name }

// GangPolicy is the preemption policy of a group.
type GangPolicy uint8

const (
	// GangPolicyUnset leaves it to the members: if one has PreemptNever, the gang
	// may not preempt. (In 1.37 with the feature gate PodGroupPreemptionPolicy on,
	// which is off by default, an unset policy stands for GangPreempts.)
	GangPolicyUnset GangPolicy = iota
	GangPreempts
	GangNeverPreempts
)

func (g *Gang) mayPreempt() bool {
	if g.Policy != GangPolicyUnset {
		return g.Policy == GangPreempts
	}
	return !slices.ContainsFunc(g.Members, func(p *Pod) bool { return p.PreemptionPolicy == PreemptNever })
}

// A Planner finds room for a gang: [GivenPlacement] or [BestPlacement]. Nil is
// GivenPlacement{}.
type Planner interface {
	// plan says where the members go, and which victims have to leave for it. Without
	// evict no pod is evicted, and the plan places as many members as it can.
	plan(q *gangQuery, evict bool) (*gangPlan, error)
	// placer returns the custom placer, if any.
	placer() Placer
}

// Reasons of [GangResult], in kube-scheduler's words.
const (
	ReasonOngoing       = "ongoing preemption on nominated nodes"
	ReasonNoGangVictims = "No preemption victims found for incoming preemptor"
)

// ErrGangRelease is returned for a gang in a cluster of a release before 1.37, unless it has
// [ClusterState.CustomGroups]. Up to 1.35 kube-scheduler does not preempt for groups, and 1.36
// schedules the whole gang again for every reprieve, which this package does not model.
var ErrGangRelease = errors.New("preemption for groups is modelled from release 1.37 on; " +
	"for gangs of a custom scheduler set ClusterState.CustomGroups")

// PreemptGroup decides what to evict for a gang:
//
//   - With nothing to place, or if the planner places all members with no pod
//     evicted, the gang fits. If no pod may be evicted MinCount of them are enough.
//   - If its policy forbids it to preempt it is ineligible; see [GangPolicyUnset].
//   - It waits while, on a node that a member is nominated to, a pod that it may evict
//     is terminating by preemption; since 1.38 also if its policy forbids it to
//     preempt.
//   - Otherwise the planner says where the members go, and which pods have to leave
//     for it. If fewer than MinCount members can be placed preemption is unhelpful.
//
// Victims are units of strictly lower priority, or with AnyPriority of any, on whatever node, that
// Eligible accepts; it is asked about the first member. Accept is asked about a plan that evicts: for
// each node used, with the first member there and all victims of the plan. After a veto the
// planners search for another plan, and also ask Accept about parts of plans, in no order.
//
// With [ClusterState.CustomGroups] or tenants, a gang never evicts its own group, takes the place of
// nominees at the gang's priority, and does not wait on a node that has become infeasible.
//
// In a cluster with a [Queue] or an elastic [PodGroup], plans follow the rules and the cost of
// docs/tenants.md instead, and Trace is not told.
//
// Trace is told about the reprieve at a given placement, of which BestPlacement may try several.
// [BudgetsRespected] looks at the victims in question for the places used. It ignores Victims,
// Orders, Contrast, Sampling, Extenders, Parallelism and Statuses.
//
// The cluster is left unchanged. An error means that there is no decision.
//
// It corresponds to PodGroupEvaluator.Preempt of kube-scheduler 1.37 and later. For
// earlier releases see [ErrGangRelease].
func (e *Evaluator) PreemptGroup(ctx context.Context, c *Cluster, g *Gang, planner Planner) (*GangResult, error) {
	if !c.groupRelease().rules().gangs {
		return nil, fmt.Errorf("preemption: gang %s: release %s: %w", g, c.Release(), ErrGangRelease)
	}
	if err := g.validate(c); err != nil {
		return nil, err
	}
	if err := errors.Join(e.Budgets.validate(), e.validateEligible()); err != nil {
		return nil, fmt.Errorf("preemption: gang %s: %w", g, err)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	result := func(o Outcome, reason string) *GangResult {
		r := &GangResult{Gang: g, Release: c.groupRelease(), Outcome: o, Reason: reason, Budgets: e.Budgets}
		for _, m := range g.Members {
			r.Assignments = append(r.Assignments, Assignment{Pod: m})
		}
		return r
	}
	if len(g.Members) == 0 {
		r := result(OutcomeFits, "")
		r.Exact = true
		return r, nil
	}
	if planner == nil {
		planner = GivenPlacement{}
	}

	// As the cluster is.
	q, err := e.sparingOwnGroups(c, g.Members...).newGangQuery(ctx, c, g)
	if err != nil {
		return nil, err
	}
	q.asIs = sync.OnceValues(func() (*gangPlan, error) { return planner.plan(q, false) })
	if planner.placer() != nil || q.mayFitAsIs() {
		p, err := q.asIs()
		if err != nil {
			return nil, err
		}
		if p.placed() == len(g.Members) {
			r := result(OutcomeFits, "")
			p.fill(q, r)
			return r, nil
		}
	}

	// Whether anything may be evicted.
	rules := c.groupRelease().rules()
	leaving, err := q.leaving()
	switch {
	case err != nil:
		return nil, err
	case (g.mayPreempt() || rules.gangsWaitFirst) && len(leaving) > 0:
		r := result(OutcomeWaiting, ReasonOngoing)
		r.Waiting = byImportance(leaving)
		return r, nil
	case !g.mayPreempt():
		return q.fitsOr(result(OutcomeIneligible, ReasonNever))
	case !c.hasTenants() && !q.hasVictims():
		r := result(OutcomeUnhelpful, ReasonNoGangVictims)
		r.Code = Unschedulable
		if rules.gangsGiveUp {
			r.Code = Unresolvable
		}
		return q.fitsOr(r)
	}

	// With victims.
	p, err := planner.plan(q, true)
	if err != nil {
		return nil, err
	}
	if !p.starts() {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx) // that there is no plan is not known
		}
		r := result(OutcomeUnhelpful, p.status.Message())
		r.Code = p.status.Code
		p.refuse(r)
		switch {
		case q.cutShort && !p.exact:
			r.Reason += "; " + reasonCutShort
		case q.vetoed && !p.exact:
			r.Reason = strings.TrimPrefix(r.Reason+"; "+reasonCutAtVeto, "; ") // a veto need not give a reason
		}
		if q.upstream || g.minCount() == len(g.Members) {
			return r, nil
		}

		// Enough members may fit as it is, where all plans for more were vetoed or illegal.
		if p, err = q.asIs(); err != nil {
			return nil, err
		}
		if !p.starts() {
			return r, nil
		}
		p.exact = false
	}
	o := OutcomePreempt
	if len(p.victims) == 0 {
		o = OutcomeFits // those that are placed, though not all are
		if p, err = q.preferredAsIs(p); err != nil {
			return nil, err
		}
	}
	r := result(o, "")
	p.fill(q, r)
	return r, nil
}

// fitsOr returns that the gang fits if it can start without evictions, and otherwise the refusal.
func (q *gangQuery) fitsOr(refusal *GangResult) (*GangResult, error) {
	p, err := q.asIs()
	switch {
	case err != nil:
		return nil, err
	case q.interrupted:
		return nil, context.Cause(q.ctx)
	case p.starts():
		refusal.Outcome, refusal.Reason, refusal.Code = OutcomeFits, "", Fits
		p.fill(q, refusal)
	case refusal.Outcome == OutcomeUnhelpful:
		p.refuse(refusal)
	}
	return refusal, nil
}

func (g *Gang) minCount() int {
	if g.MinCount == 0 {
		return len(g.Members)
	}
	return max(g.MinCount, g.Required)
}

// validate refuses a gang that makes no sense, or that has nowhere to go.
func (g *Gang) validate(c *Cluster) error {
	if len(c.Nodes()) == 0 {
		return fmt.Errorf("preemption: gang %s: %w", g, ErrNoNodes)
	}
	if g.MinCount < 0 || g.MinCount > len(g.Members) {
		return fmt.Errorf("preemption: gang %s: minimum count %d of %d members", g, g.MinCount, len(g.Members))
	}
	if g.Required < 0 || g.Required > len(g.Members) {
		return fmt.Errorf("preemption: gang %s: %d required of %d members: want a number from 0 to that of the members",
			g, g.Required, len(g.Members))
	}
	sum := committed{}
	seen := make(map[string]bool, len(g.Members))
	for i, m := range g.Members {
		if m == nil {
			return fmt.Errorf("preemption: gang %s: member %d is nil", g, i)
		}
		if err := c.validatePending(m); err != nil {
			return err
		}
		if first := g.Members[0]; m.Queue != first.Queue {
			return fmt.Errorf("preemption: gang %s: member %s is in %s, but member %s is in %s: a gang has one queue",
				g, m, queueName(m.Queue), first, queueName(first.Queue))
		}
		if seen[m.String()] {
			return fmt.Errorf("preemption: gang %s: member %s is there twice", g, m)
		}
		seen[m.String()] = true
		sum = sum.plus(m.Requests)
	}
	if !sum.small() {
		return fmt.Errorf("preemption: gang %s: %w", g, errOverflow)
	}
	return nil
}

// member reports whether a pod is one of the gang's.
func (g *Gang) member(p *Pod) bool {
	return slices.ContainsFunc(g.Members, func(m *Pod) bool { return samePod(m, p) })
}

// gangQuery is one decision for a gang under way.
type gangQuery struct {
	*Evaluator
	ctx       context.Context
	cluster   *Cluster
	gang      *Gang
	ceiling   int32 // victims are below this priority, unless they are reclaimed
	sorted    *gangFilters
	domains   []domain
	asIs      func() (*gangPlan, error)    // the plan without evictions, made once
	coupled   func() bool                  // whether victims on different nodes depend on each other
	odd       func() bool                  // whether a unit may rank above the priorities of its pods
	losses    func() [][]loss              // by node
	tenancy   func() *tenancy              // the rules between tenants, which without any are those of priority
	related   func() map[*Pod]bool         // see findRelated
	sizes     func() [][]float64           // by member; see compareSizes
	violating func() (map[*Pod]int, error) // see findViolating
	problems  map[bool]*gangProblem        // with evictions and without

	domain *domain // that an attempt is asked about
	// sparesNominees makes every nominee hold its place, except on the nodes that the gang has cleared.
	sparesNominees bool

	// reclaimable narrows the potential victims while a placer is asked in a cluster with tenants.
	reclaimable func(*Victim) bool

	upstream    bool // the answer is kube-scheduler's own, with its quirks, so it is not checked
	vetoed      bool // Accept has refused a plan, so it is worth asking while searching
	cutShort    bool // a search has ended without a plan before it had seen all
	interrupted bool // the context ended, and a hook went unasked: no plan can be trusted
}

func (e *Evaluator) newGangQuery(ctx context.Context, c *Cluster, g *Gang) (*gangQuery, error) {
	sorted, err := newGangFilters(ctx, e.filters(), g, c)
	if err != nil {
		return nil, err
	}
	q := &gangQuery{
		Evaluator: e, ctx: ctx, cluster: c, gang: g, ceiling: ceiling(g.Priority, e.AnyPriority),
		sorted: sorted, domains: c.domainsFor(g),
	}
	if c.hasTenants() && e.Trace != nil { // a reprieve is a means there, and may not be the plan
		untraced := *e
		untraced.Trace, q.Evaluator = nil, &untraced
	}
	q.coupled = sync.OnceValue(func() bool { return c.couplesNodes(q.ceiling) })
	q.odd = sync.OnceValue(func() bool {
		return slices.ContainsFunc(c.compiled().units, func(u *groupUnit) bool { return u != nil && u.tally.Odd() })
	})
	q.losses, q.related = sync.OnceValue(q.findLosses), sync.OnceValue(q.findRelated)
	q.sizes = sync.OnceValue(q.findSizes)
	q.violating, q.problems = sync.OnceValues(q.findViolating), make(map[bool]*gangProblem)
	q.tenancy = sync.OnceValue(func() *tenancy {
		t := e.newTenancy(ctx, c, g)
		t.byCost = true
		return t
	})
	return q, nil
}

// interrupt reports whether the context is done. The caller then skips a hook, so that there is
// no decision.
func (q *gangQuery) interrupt() bool {
	q.interrupted = q.ctx.Err() != nil
	return q.interrupted
}

// comparison returns Compare, which is no longer asked once the context is done: a gang may sort
// every pod of the cluster.
func (q *gangQuery) comparison() func(a, b *Victim) int {
	if q.Compare == nil {
		return nil
	}
	return func(a, b *Victim) int {
		if q.interrupt() {
			return 0
		}
		return q.Compare(a, b)
	}
}

// accepted returns the plan, or a refusal if Accept vetoes it.
func (q *gangQuery) accepted(p *gangPlan) *gangPlan {
	if !p.starts() {
		return p
	}
	if status := q.accepts(q.gang.Members, p.nodes, p.victims); !status.Fits() {
		q.vetoed = true
		return q.refusal(status)
	}
	return p
}

// refusal returns the plan that places no member, for a reason.
func (q *gangQuery) refusal(status Status) *gangPlan {
	p := q.newPlan()
	for i := range p.nodes {
		p.refused(i, status.Message(), status)
	}
	return p
}

func (q *gangQuery) newPlan() *gangPlan {
	members := len(q.gang.Members)
	return &gangPlan{gang: q.gang, nodes: make([]*Node, members), reasons: make([]string, members)}
}

// leaving returns the victims of an earlier round that are still on their way out, on
// the nodes that members are nominated to: each pod once, as a unit of its own.
func (q *gangQuery) leaving() (leaving []*Victim, err error) {
	c := q.cluster
	seen := make(map[*Node]bool)
	for i, m := range q.gang.Members {
		n := c.Node(c.nominationOf(m))
		if n == nil || seen[n] || c.slots[c.indexOf(n)].leaving == 0 {
			continue
		}
		if inVain, err := q.waitsInVain(i, n); err != nil {
			return nil, err
		} else if inVain {
			continue
		}
		seen[n] = true
		for _, p := range c.PodsOn(n) {
			if p.Termination != TerminatingByPreemption {
				continue
			}
			v := c.Release().PodVictim(p, n, c.Groups())
			if c.awaits(q.gang.Priority, q.AnyPriority, v) && q.eligible(v) {
				leaving = append(leaving, v)
			}
		}
	}
	return leaving, nil
}

// waitsInVain reports whether no eviction makes its nominated node feasible for a member, as when the
// node has been cordoned. kube-scheduler's gangs wait all the same.
func (q *gangQuery) waitsInVain(member int, n *Node) (bool, error) {
	c := q.cluster
	if !c.beyondUpstream() {
		return false, nil
	}

	// Its affinity may need the other members, on their nominated nodes.
	nodes := make([]*Node, len(q.gang.Members))
	for i, m := range q.gang.Members[:member+1] {
		nodes[i] = c.Node(c.nominationOf(m))
	}
	test, err := q.startRun(member, nodes, nil)
	if err != nil {
		return false, err
	}
	status, err := test.fits()
	return status.Code == Unresolvable, err
}

// mayEvict reports whether the gang may evict a unit.
func (q *gangQuery) mayEvict(v *Victim) bool {
	if !q.cluster.outranks(q.gang.Members[0], q.gang.Priority, q.AnyPriority, v) ||
		q.reclaimable != nil && !q.reclaimable(v) {
		return false
	}
	return q.eligible(v)
}

func (q *gangQuery) eligible(v *Victim) bool {
	return q.Eligible == nil || v.affected(func(n *Node) bool {
		return !q.interrupt() && q.Eligible(q.gang.Members[0], v, n)
	})
}

// mayEvictWith reports whether the gang may evict the unit of a pod on the node.
func (q *gangQuery) mayEvictWith(p *Pod, on *Node) bool {
	if u := q.cluster.unitOfPod(p); u != nil {
		return q.mayEvict(q.cluster.victimIn(u))
	}
	if q.reclaimable != nil {
		return q.mayEvict(NewPodVictim(p, on))
	}
	return p.Priority < q.ceiling && (q.Eligible == nil || q.mayEvict(NewPodVictim(p, on)))
}

func (q *gangQuery) hasVictims() bool {
	for i := range q.cluster.Nodes() {
		if slices.ContainsFunc(q.cluster.victimsAt(i), q.mayEvict) {
			return true
		}
	}
	return false
}

// victims returns all units that the gang may evict, in the order of nodes and of
// pods on them.
func (q *gangQuery) victims() []*Victim {
	return q.gather(q.cluster.victimsAt)
}

// gather returns the units that the gang may evict among those listed node by
// node, each once.
func (q *gangQuery) gather(on func(node int) []*Victim) []*Victim {
	var all []*Victim
	seen := make(map[*Victim]bool) // of several pods
	for i := range q.cluster.Nodes() {
		for _, v := range on(i) {
			if seen[v] || !q.mayEvict(v) {
				continue
			}
			if len(v.Pods) > 1 {
				seen[v] = true
			}
			all = append(all, v)
		}
	}
	return all
}

// holding returns the pods nominated to the node that hold their place against a member. Other members
// do not: they are being placed again. For kube-scheduler the member's own priority counts.
func (q *gangQuery) holding(m *Pod, n *Node) (held []*Pod) {
	priority := m.Priority
	if q.cluster.beyondUpstream() {
		priority = q.gang.Priority
	}
	spared := q.sparesNominees && !q.nominatedTo(n)
	for _, p := range q.cluster.nominated[n.Name] {
		if (spared || q.holds(p, m, priority)) && !q.gang.member(p) {
			held = append(held, p)
		}
	}
	return held
}

func (q *gangQuery) holds(nominee, m *Pod, priority int32) bool {
	if len(q.cluster.queues.list) > 0 {
		return !q.tenancy().yields(nominee, m, priority)
	}
	return !q.cluster.yields(nominee, m, priority)
}

// holdingAgainstAny returns the nominees that hold their place on a node against some member, and
// whether they all do against each.
func (q *gangQuery) holdingAgainstAny(n *Node) (held []*Pod, alike bool) {
	alike = true
	for i, m := range q.gang.Members {
		if len(q.cluster.nominated[n.Name]) == 0 {
			break
		}
		if q.sorted.alike[i] != i {
			continue
		}
		own := q.holding(m, n)
		alike = alike && (i == 0 || slices.Equal(own, held))
		held = append(held, slices.DeleteFunc(own, func(p *Pod) bool { return slices.Contains(held, p) })...)
	}
	return held, alike
}

// sameNominees reports whether the same nominees hold their place against every member.
func (q *gangQuery) sameNominees() bool {
	c, g := q.cluster, q.gang
	if !c.beyondUpstream() {
		return samePriority(g.Members)
	}
	byRequests := c.standingOf(g.Members[0].Queue, g.Priority) == reclaim.ByPriority // see [Cluster.yields]
	return !byRequests || len(c.nominations) == 0 || slices.Max(q.sorted.alike) == 0
}
