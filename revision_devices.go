package preemption

import (
	"math"
	"slices"
	"time"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/score"
)

// Among equally many victims of equal priorities, those that hold fewer devices go first. Victims that hold fewer are called lighter.
//
// The rule is a step of revision.go, and no criterion of the first search. Otherwise it would draw evictions to the pods without
// devices, and those are often last replicas and the agents of nodes. As a step it can only exchange victims for ones that do no more harm.

var ordersByDevices = []Order{FewestViolations, LowestHighestPriority, LowestPrioritySum, FewestPods, fewestDevices, LatestStart}

// weighsDevices leaves victims with a cost to the caller, who has weighed them.
func (d *deliberation) weighsDevices() bool {
	return d.takes(sparesDevices) && !slices.ContainsFunc(d.standing.Pods(), hasCost)
}

func hasCost(p *Pod) bool { return p.Cost > 0 }

// evictFewerDevices searches for lighter victims. If the lightest do more harm, it searches again without the pods that do.
func (d *deliberation) evictFewerDevices() *revision {
	if !d.weighsDevices() || runningDevices(&d.standing.Candidate) == 0 {
		return nil
	}
	// The first pass may evict more kinds of pods, but it would return to the first victims if those are cheaper.
	p := d.firstPass
	if compareInOrder(&d.first.Candidate, &d.standing.Candidate, d.ordersBeforeDevices()) < 0 {
		p = d.standingPass
	}
	v := d.searchLighter(p)
	if v == nil {
		return nil
	}
	v.otherwise = func(k *Candidate) *revision {
		if len(k.Victims) == 0 || !d.isBetterBeforeStart(k) {
			return nil
		}
		return d.searchLighter(d.amongHarmless(p))
	}
	return v
}

// searchLighter returns nil if the shapes of the pods show that a pass would find no lighter victims.
func (d *deliberation) searchLighter(p pass) *revision {
	p = d.weighed(p, score.Never)
	if running := withoutTerminating(d.standing.Victims); !p.weighing.HasLighter(int64(countPods(running)), devicesOf(running...)) {
		return nil
	}
	if d.pod != nil {
		nodes := d.nodesWithLighterVictims(p)
		nodes.Subtract(p.excluded)
		// A few steps suffice only in the engine, which looks for nothing but what beats the victims that stand. It draws no sample.
		if p.sampled != nil && p.weighsBriefly() {
			nodes, p.Sampling = d.sampleAmong(nodes), nil
		}
		if nodes.IsEmpty() {
			return nil
		}
		p.excluded = columnar.AllNodes(len(d.cluster.nodes))
		p.excluded.Subtract(nodes)
	}
	return &revision{pass: p, accepts: d.isLighterAndHarmless, reason: "holding fewer devices", breaksTie: true}
}

// sampleAmong returns a new sample of some nodes. That may miss the few where evictions help, so it adds those of the earlier samples.
func (d *deliberation) sampleAmong(nodes columnar.NodeSet) columnar.NodeSet {
	p, sample := d.firstPass, slices.Clone(*d.firstPass.sampled)
	sample.Intersect(nodes)
	if left := keep(p.potentialNodes(d.cluster, d.pod, p.sortedFilters().rules), nodes.Has); len(left) > 0 {
		start := p.Sampling.start(len(left))
		for i := range p.Sampling.Count(len(left)) {
			sample.Set(left[(start+i)%len(left)], true)
		}
	}
	return sample
}

// weighed returns a pass with a weighing. It searches for the best victims, because the reprieve of a node knows no devices.
func (d *deliberation) weighed(p pass, start int64) pass {
	p = p.clone()
	standing := d.standing.Candidate
	p.Orders, p.victimSearch = ordersByDevices, bestVictims
	kinds := columnar.Replaceable
	if !d.waitsForFree() {
		kinds |= columnar.Terminating
	}
	if p.kept == nil || !p.kept.keepsAllIrreplaceable() {
		kinds |= columnar.Irreplaceable
	}
	isBrief := d.firstPass.victimSearch != bestVictims && p.hasCustomDryRuns()
	p.weighing = &weighing{d.cluster.deviceBoundsFor(standing.Victims, kinds), &standing, start, isBrief}
	return p
}

// waitsForFree reports whether terminating pods add nothing to the cost of the victims.
func (d *deliberation) waitsForFree() bool {
	return d.pod == nil || d.firstPass.mode.follows(waitingIsFree)
}

// nodesWithLighterVictims leaves out the nodes that lack too much for that. Where all jobs are alike, that is every node.
func (d *deliberation) nodesWithLighterVictims(p pass) columnar.NodeSet {
	c, victims := d.cluster, d.standing.Victims
	waitsForFree := d.waitsForFree()
	if waitsForFree {
		victims = withoutTerminating(victims)
	}
	q, pods, devices := c.roomQuery(d.pod, p.countedDemands(d.pod)), countPods(victims), devicesOf(victims...)-1
	if waitsForFree && p.newArbiter(d.ctx, c, d.pod).outranksNominees() {
		q.Priority = math.MaxInt32
	}
	rest, possible := *q, false
	if rest.Demands, possible = p.weighing.Rest(q.Demands, int64(pods), devices); !possible {
		return nil
	}
	var gettingMore columnar.NodeSet
	if waitsForFree {
		gettingMore = c.openAfter(anyDeparture, &rest, columnar.AllDepartures)
	}
	if pods == 1 {
		return p.weighing.OpenAfterOne(columnar.Weight{Devices: devices, Start: math.MinInt64}, c.engine.table.ByRoom(q, gettingMore))
	}
	nodes := c.openNow(&rest)
	nodes.Add(gettingMore)
	return nodes
}

func runningDevices(k *Candidate) int64 { return devicesOf(withoutTerminating(k.Victims)...) }

// ordersBeforeDevices returns those of the first pass up to the start.
func (d *deliberation) ordersBeforeDevices() []Order {
	var orders []Order
	if d.pod != nil {
		orders = d.firstPass.ordersIn(d.cluster, d.pod)
	} else {
		orders = d.firstPass.newTenancy(d.ctx, d.cluster, d.gang).orders()
	}
	return orders[:slices.IndexFunc(orders, Order.isLatestStart)]
}

// isBetterBeforeStart reports whether a candidate was refused although it is cheaper or lighter, so that a narrower search may help.
func (d *deliberation) isBetterBeforeStart(k *Candidate) bool {
	was := &d.standing.Candidate
	order := compareInOrder(k, was, d.ordersBeforeDevices())
	return order < 0 || order == 0 && (compareDevices(k, was) < 0 || runningDevices(k) < runningDevices(was))
}

func (d *deliberation) isLighterAndHarmless(k *Candidate) bool {
	l, was := d.firstPass.losses(), &d.standing.Candidate
	if runningDevices(k) >= runningDevices(was) || !asCheap(k, was, d.ordersBeforeDevices()) || !d.cluster.protectsAsMuch(k, was) {
		return false
	}
	// Where waiting has a cost, the search counts the devices of terminating pods too. Only Examine would come upon heavier victims.
	if !d.waitsForFree() && compareDevices(k, was) >= 0 && compareInOrder(k, was, d.ordersBeforeDevices()) == 0 {
		return false
	}
	pinned := func(k *Candidate) int64 { return countPinned(l.newlyLost(k.Victims)...) }
	return l.losesNoMore(k, was) && pinned(k) <= pinned(was) && l.countDepleted(k, depletesDamaged) <= l.countDepleted(was, depletesDamaged) &&
		!slices.ContainsFunc(k.Pods(), d.delaysStart()) && !slices.ContainsFunc(k.Pods(), hasCost)
}

// delaysStart returns a test for the terminating pods that are not worth a few devices. A deleted pod may hang, and so may an earlier
// victim that is overdue. Another may take longer to stop than the victims that stand.
func (d *deliberation) delaysStart() func(*Pod) bool {
	c, now, notBefore := d.cluster, d.cluster.present(), d.notBefore()
	awaited, longest := make(map[*Pod]bool), time.Duration(0)
	for _, p := range d.standing.Pods() {
		awaited[p], longest = true, max(longest, c.timeToStop(p, now))
	}
	return func(p *Pod) bool {
		return p.Termination != NotTerminating && !awaited[p] && (isDeleted(p) || p.wasDueBefore(notBefore) || c.timeToStop(p, now) > longest)
	}
}

// amongHarmless narrows a pass to the victims that stand, and to others that are lighter than those together and do no harm.
func (d *deliberation) amongHarmless(p pass) pass {
	c, l, was, delaysStart := d.cluster, p.losses(), &d.standing.Candidate, d.delaysStart()
	kept := keptPods{from: math.MinInt32, unique: true, tasksMayGo: true, except: make(map[int32]bool)}
	for _, x := range was.Pods() {
		kept.except[c.pods.numberOf(x)] = true
	}
	harms := func(x *Pod) bool {
		if !l.runs(x) {
			return delaysStart(x) || hasCost(x)
		}
		_, harm := l.depletionByPod(x, 1)
		isDriver := !isReplica(x) && l.runningIn(ownedBy(x)).pods > 0
		return (harm == depletesDamaged || isDriver || hasCost(x) || x.Unique || x.Pinned()) && !kept.except[c.pods.numberOf(x)]
	}
	priority := d.members()[0].Priority
	isLower := func(nominee *Pod) bool { return nominee.Priority < priority }
	displaces := func(v *Victim, n *Node) bool {
		return slices.ContainsFunc(c.nominated[n.Name], isLower) && !kept.except[c.pods.numberOf(v.Pods[0])]
	}
	held := runningDevices(was)
	p.ofRunning = unknownVerdict
	p.narrowEligible(func(_ *Pod, v *Victim, n *Node) bool {
		if displaces(v, n) {
			return false
		}
		return n != v.Nodes[0] || !slices.ContainsFunc(v.Pods, harms) && devicesOf(withoutTerminating([]*Victim{v})...) < held
	})
	if len(l.outagesBy(was.Victims)) >= toDelete(was) { // as many other pods cannot cause more outages
		kept.from = math.MaxInt32
	}
	return d.keeping(p, kept)
}
