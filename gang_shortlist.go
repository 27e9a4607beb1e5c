package preemption

import (
	"slices"
	"sort"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/cover"
	"example.com/preemption/internal/reclaim"
)

// Eight workers need eight victims, and the cluster has 5,000 nodes. Only a few of those can be in a best plan. A shortlist takes
// nodes in the order of the least that they can cost, which the cluster's outlooks know, until no other node could lower the price.
// So the gangs of a cycle do not each read all nodes, whether they evict or wait.
//
// It searches as [gangSearch] does, but in a cluster with easier rules: a PDB that allows one eviction allows any number, and a
// group costs on each node only its pods there. No real plan is cheaper than the best one under these rules. So a real plan that
// costs the same, and violates no PDB, is the best of all. If the shortlist has no such plan, the other attempts search all nodes.
//
// The files gang_shortlist_*.go have the distribution of the members, and the groups on several nodes.
type shortlist struct {
	*gangSearch
	dueBy       int64             // see [Cluster.outlookFor]
	own         columnar.NodeSet  // see [gangQuery.nodesOfJob]
	outsidePool columnar.NodeSet  // nil until a node is rejected
	read        map[int]*gangNode // by index; nil if the node takes no member
	highest     int64             // the least top that suffices
	bounds      cover.Bounds

	tries    int  // how many more nodes it may take from the rankings
	branches int  // on how many more groups it may branch
	isValid  bool // no filter has failed, and no search has given up

	// These are of the present domain.
	inside   columnar.NodeSet
	rankings []*columnar.Ranking // by the number of members on a node, less one
	closed   columnar.NodeSet    // the nodes that the rankings leave out
	due      columnar.NodeSet    // those of them that are still to be listed
	listed   map[int][]*share    // by node, and then by the number of members, less one

	bestPlan *gangPlan // the cheapest real plan so far
	bestCost cover.Cost
}

// needsFewNodes reports whether a shortlist is likely to be quicker than reading all nodes. Each of its distributions takes members²
// steps, and a cluster of one block has none to skip.
func needsFewNodes(members, nodes int) bool { return nodes > 64 && members*members <= 9*nodes }

// The outlooks know neither Pod.Cost nor the priorities of raised pods. And if an optional member requests a further resource, the
// gang may reclaim from other queues than its minimum could.
func mayShortlist(in attemptInput) bool {
	table := in.cluster.engine.table
	return needsFewNodes(len(in.gang.Members), table.Nodes()) && len(in.domains) > 0 && in.tableHasAll() && !table.Costly() && !table.HasOddUnits() &&
		in.minimumRequestsEveryResource()
}

// tryShortlist finds the best plan for all members, or nothing. It searches for the commonest kind, as the exact search does.
func tryShortlist(in attemptInput) (finding, error) {
	l, hasTenants := newShortlist(in), in.cluster.follows(quotasChooseVictims)
	if hasTenants {
		l.admitReclaimable()
	}
	if !l.findLeastTop() || hasTenants && in.cluster.mayShrinkUpTo(l.highest) {
		return finding{}, nil
	}
	isComplete := l.search()
	p := l.bestPlan
	if p == nil || !l.goesOn() {
		return finding{}, nil
	}
	if len(l.members) < len(in.gang.Members) {
		if fit, err := l.addOthers(in.domainsLeftBy(p.nodes)[0], p); err != nil || !fit {
			return finding{}, err
		}
	}
	if hasTenants && !in.isFair(p) || !in.accepts(in.gang.Members, p.nodes, p.victims).Fits() {
		return finding{}, nil
	}
	p.exact = isComplete
	p, err := in.unlessCustomRefuses(p)
	return finding{plan: p, proved: isComplete && p != nil, isFinal: p != nil}, err
}

// newShortlist lets the limits grow with the cluster, as does the search of all nodes that follows a failure.
func newShortlist(in attemptInput) *shortlist {
	c, s := in.cluster, newEmptySearch(in.gangQuery)
	s.steps, s.pause, s.fates = in.steps, func() {}, make(map[int32]groupFate)
	return &shortlist{
		gangSearch: s, dueBy: in.higherPodsDueBy(), own: in.nodesOfJob(), read: make(map[int]*gangNode),
		tries: len(c.nodes)/2 + 8*len(s.members), branches: len(c.nodes)/100 + 4, isValid: true,
	}
}

// search sets bestPlan. It reports false if it has stopped early, because the gang will not use that plan or a better one.
func (l *shortlist) search() (isComplete bool) {
	outlook := l.cluster.outlookFor(l.gang, l.highest, l.dueBy)
	if l.weighing != nil {
		outlook = outlook.Weighed(l.weighing.DeviceBounds)
	}
	for _, d := range l.promisingDomains(outlook) {
		if !l.goesOn() || l.bestPlan != nil && l.bestCost.Compare(d.least) <= 0 {
			break
		}
		l.enter(d.domain)
		l.rank(outlook)
		root := l.explore(cover.Nothing)
		if !l.isSettled(root) && l.highest == waitingTop && l.staysWhereItWaits(l.bestPlan) {
			return false
		}
		l.divide(root)
	}
	return true
}

// goesOn lets it use only the first steps of the exact search, so that a quick plan still comes in time for a deadline.
func (l *shortlist) goesOn() bool {
	return l.isValid && l.tries >= 0 && l.steps.taken <= headStart && l.ctx.Err() == nil
}

// nodeAt returns nil if a node takes no member. The first such node shows that the pool is worth finding.
func (l *shortlist) nodeAt(index int) *gangNode {
	n, isRead := l.read[index]
	if isRead {
		return n
	}
	found, takesAny, err := l.readNode(index, make([]int64, len(l.demands)))
	l.isValid = l.isValid && err == nil // another attempt reports it
	if takesAny {
		n = &found
		n.leaving = n.leaving || len(l.cluster.leavingMembers) > 0 && l.table.HasUnits(index) // a group may terminate elsewhere
	} else if l.outsidePool == nil {
		l.outsidePool = columnar.AllNodes(len(l.cluster.nodes))
		l.outsidePool.Subtract(l.pool())
		l.closed.Add(l.outsidePool)
	}
	l.read[index] = n
	return n
}

// pop returns the next node of a ranking that takes any member, or nil.
func (l *shortlist) pop(r *columnar.Ranking) *gangNode {
	for l.tries--; l.goesOn(); l.tries-- {
		next, found := r.Pop(l.closed)
		if !found {
			break
		}
		if n := l.nodeAt(next.Node); n != nil {
			return n
		}
	}
	return nil
}

// findLeastTop reports false if no top is known to be the least that makes room for all members.
func (l *shortlist) findLeastTop() bool {
	waiting := l.cluster.outlookFor(l.gang, waitingTop, l.dueBy)
	if l.highest = waitingTop; l.suffices(waitingTop, waiting.OpenFor(l.demands)) {
		return true
	}
	if l.admits != nil && l.hasLastResorts() && !l.tenancy().plan.MayAvoidLastResorts() {
		return false
	}
	tops := keep(l.table.Tops(), l.mayEvictAt)
	i := sort.Search(len(tops), func(i int) bool { return l.suffices(tops[i], l.table.OpenUpTo(waiting, tops[i], l.demands)) })
	if i == len(tops) {
		return false
	}
	l.highest = tops[i]
	return l.goesOn()
}

// suffices reports whether some domain has room for all members, with the pods up to a top gone. Only the open nodes and the gang's
// own may have any.
func (l *shortlist) suffices(top int64, open columnar.NodeSet) bool {
	open.Subtract(l.own)
	return slices.ContainsFunc(l.domains, func(d domain) bool {
		missing := len(l.members)
		for _, nodes := range []columnar.NodeSet{l.own, open} { // a restarted job may have all its room on its own nodes
			for index := range d.among(nodes) {
				if l.outsidePool.Has(index) {
					continue
				}
				if l.tries--; !l.goesOn() {
					return false
				}
				// Among tenants an open node often has pods that their queue protects, and then Eligible need not be asked.
				if n := l.nodeAt(index); n != nil && (l.admits == nil || l.capacityIf(n, top, l.admits) > 0) {
					missing -= l.capacity(n, top)
				}
				if missing <= 0 {
					return true
				}
			}
		}
		return false
	})
}

// A gang with [Gang.Within] needs one rack, so the cheapest nodes of the cluster say little. A [shortlist] bounds each domain by
// the outlook, which reads no pod, and then searches the few domains whose bound is below the best plan.

// A boundedDomain is one in which no plan is cheaper than least.
type boundedDomain struct {
	domain
	least cover.Cost
}

// promisingDomains returns those that may have room for the members, the most promising first.
func (l *shortlist) promisingDomains(outlook *columnar.Outlook) (list []boundedDomain) {
	open, size := outlook.OpenFor(l.demands), len(l.members)
	var options [][]cover.Option
	var slab []cover.Option
	for _, d := range l.domains {
		if len(l.domains) == 1 || slices.ContainsFunc(d.indices, l.own.Has) {
			list = append(list, boundedDomain{d, cover.Nothing})
			continue
		}
		options, slab = options[:0], slab[:0]
		for node := range d.among(open) {
			from := len(slab)
			slab = outlook.AppendOptions(slab, node, l.demands, size)
			options = append(options, slab[from:])
		}
		if picks, found := cover.Distribute(options, size); found {
			list = append(list, boundedDomain{d, surely(cover.CostOf(options, picks))})
		}
	}
	slices.SortStableFunc(list, func(a, b boundedDomain) int { return a.least.Compare(b.least) })
	return list
}

// enter closes all nodes outside a domain, and forgets what has been listed.
func (l *shortlist) enter(d domain) {
	l.inside = columnar.AllNodes(len(l.cluster.nodes))
	l.closed = slices.Clone(l.inside)
	if len(d.indices) < len(l.cluster.nodes) {
		clear(l.inside)
		for _, node := range d.indices {
			l.inside.Set(node, true)
		}
	}
	l.closed.Subtract(l.inside)
	l.closed.Add(l.outsidePool)
	l.closed.Add(l.own)
	l.due, l.listed, l.rankings = slices.Clone(l.own), make(map[int][]*share), nil
	l.due.Intersect(l.inside)
}

// Among tenants the rules of a [shortlist] are easier still: it may evict any number of pods from a queue that could lose one, and
// needs no quota. It evicts no last resort, because any plan without one is better. So its best plan is the best of all, if the real
// rules allow it and find no last resort in it.

// admitReclaimable lets the search read the pods of every priority, and take those that some plan might reclaim or await.
func (l *shortlist) admitReclaimable() {
	t := l.tenancy()
	l.collectPossibleVictims()
	l.admits = func(n *gangNode, x columnar.Resident) bool {
		var access reclaim.Access
		if x.Ref >= 0 {
			access = t.accessTo(x.Ref, x.Priority, l.restOf(n, &x) != nil)
		} else {
			access = t.accessToUnit(l.cluster.engine.units[^x.Ref], x.Priority).access
		}
		return access != reclaim.Barred && (access != reclaim.Own || !l.hasLastResorts()) &&
			l.cluster.outranks(l.preemptor, l.AnyPriority, l.victim(n, &x))
	}
}

// hasLastResorts reports false if only elastic groups have switched on the rules between tenants. All victims then count alike.
func (q *gangQuery) hasLastResorts() bool { return len(q.cluster.queues.list) > 0 }

// mayShrinkUpTo reports whether an elastic group could lose single pods up to a top. The table only has whole groups.
func (c *Cluster) mayShrinkUpTo(top int64) bool {
	return top > waitingTop && slices.ContainsFunc(c.engine.units, func(u *groupUnit) bool {
		return u != nil && int64(u.tally.Rank()) <= top && c.elasticMinCount(u) > 0
	})
}

// isFair reports whether the rules between tenants allow a plan, and count no victim as a last resort.
func (q *gangQuery) isFair(p *gangPlan) bool {
	t := q.beginPlan(q.gang.Members...)
	return t.checkRulesAndPDBs(p.victims).Fits() && (!q.hasLastResorts() || t.costOf(p.victims...).Own == 0)
}
