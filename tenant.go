package preemption

import (
	"context"

	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/reclaim"
)

// A tenancy translates a cluster into the numbers of internal/reclaim, for one preemptor: it has the
// plan so far, and makes evictions when they are first asked for. Without queues the rules are those
// of priority alone. One goroutine uses it.
type tenancy struct {
	plan      *reclaim.Plan
	evaluator *Evaluator
	ctx       context.Context
	cluster   *Cluster
	preemptor *Pod  // see [Gang.preemptor]
	priority  int32 // for a gang, the group's
	byCost    bool  // Pod.Cost counts
	costFirst bool  // it ranks before the top priority
	byPinned  bool  // Pod.Pinned counts
	nominees
	changes           int  // pods that were added to fit tests or removed from them, which a gang counts as steps
	evictionsDisabled bool // nobody may be evicted, as while a gang is placed as it is

	units   []boundUnit         // by the ID of an eviction
	ofPod   map[int32]*eviction // of plain pods; nil: it may not be evicted
	ofUnit  map[*groupUnit][]*eviction
	under   map[int][]int32     // by queue: the bound pods below it
	pools   map[int][]*eviction // by queue, for the members placed so far
	pdbs    map[*budgetEntry]int32
	reasons map[reclaim.Breach]string
	slab    victimSlab
}

type eviction = reclaim.Eviction

// A boundUnit is the pods behind an eviction.
type boundUnit struct {
	victim *Victim
	pods   []int32
}

var noQueues, _ = quota.New(nil)

// newTenancy begins a plan that places none of the members. Their own nominations are no use: they
// are being placed again.
func (e *Evaluator) newTenancy(ctx context.Context, c *Cluster, g *Gang) *tenancy {
	return e.newTenancyAt(ctx, c, g, c.queues.usage)
}

// newTenancyAt is newTenancy as if the queues used so much.
func (e *Evaluator) newTenancyAt(ctx context.Context, c *Cluster, g *Gang, use quota.Usage) *tenancy {
	members, priority := g.Members, g.Priority
	t := &tenancy{
		evaluator: e, ctx: ctx, cluster: c, preemptor: g.preemptor(), priority: priority,
		ofPod: make(map[int32]*eviction), ofUnit: make(map[*groupUnit][]*eviction), under: make(map[int][]int32),
		pools: make(map[int][]*eviction), pdbs: make(map[*budgetEntry]int32), reasons: make(map[reclaim.Breach]string),
	}
	t.costFirst = c.follows(costMayLead) && c.compiled().table.Costly() && costLeads(e.Orders)
	nominated := c.queues.nominated
	if len(c.queues.list) == 0 {
		use, nominated = quota.NewUsage(noQueues), quota.NewUsage(noQueues)
	}
	home, _ := use.Find(t.preemptor.Queue)
	t.plan = reclaim.NewPlan(use, nominated, reclaim.Preemptor{
		Queue: home, Standing: c.standingOf(t.preemptor.Queue, priority), AnyClaim: e.AnyClaim,
		Respect: e.Budgets == BudgetsRespected, Wanted: c.quotaOf(members...), Evictable: t.evictable,
	})
	t.enterNominees(members, g.mayPreempt())
	return t
}

// gangOfOne returns a single pod as a gang, which is all that it is to the rules between tenants.
func gangOfOne(p *Pod) *Gang { return &Gang{Priority: p.Priority, Members: []*Pod{p}} }

// request adds members to the plan (+1), or takes them out (-1).
func (t *tenancy) request(sign int64, members ...*Pod) {
	t.plan.Request(t.cluster.quotaOf(members...), sign)
}

// Err returns why the context has ended, nil if it has not.
func (t *tenancy) Err() error {
	if t.ctx.Err() == nil {
		return nil
	}
	return context.Cause(t.ctx)
}
