package preemption

import (
	"cmp"
	"maps"
	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/score"
)

// heuristic is a placement under way: members are placed one after another where
// they cost least beside those placed before, and what these evict.
//
// Invariants: gone is what it takes to have the members in nodes there. The engine's bounds hold
// for every node that is not touched. A cost that is known is what one more member of that kind
// costs beside the others; what a placement changes is forgotten at once.
type heuristic struct {
	*gangQuery
	evict   bool
	steered bool      // Accept is asked at every step
	nodes   []*Node   // of the members, nil for those that have none yet
	gone    []*Victim // for the members placed so far
	touched []int     // nodes that gained a member or lost a pod
	skipped columnar.NodeSet
	costs   map[int]map[int]*nodeCost // by kind and node; nil: the member cannot be there
	scratch columnar.Scratch
	slab    victimSlab
}

// A nodeCost is what one more member costs on a node.
type nodeCost struct {
	node    int
	victims []*Victim
	score   score.Score
}

// before reports whether k is the better place: by the criteria for a single pod, where no victims
// come first.
func (k *nodeCost) before(o *nodeCost) bool {
	return o == nil || cmp.Or(k.score.Compare(&o.score), k.node-o.node) < 0
}

func (q *gangQuery) newHeuristic(evict bool) *heuristic {
	h := &heuristic{gangQuery: q, evict: evict, nodes: make([]*Node, len(q.gang.Members)), costs: make(map[int]map[int]*nodeCost)}
	h.skipped = q.domain.outside(len(q.cluster.nodes))
	if !q.sorted.resources { // no bound holds
		for _, i := range q.domain.indices {
			h.touch(i)
		}
	}
	return h
}

// oneByOne places the members in an order; then it finds out what the placement
// as a whole costs.
func (h *heuristic) oneByOne(order []int) (*gangPlan, error) {
	if err := h.placeAll(order); err != nil {
		return nil, err
	}
	return h.whole()
}

// placeAll places those of the members that have no node yet. Where the context ends the members
// so far are the placement.
func (h *heuristic) placeAll(order []int) error {
	for _, i := range order {
		if h.nodes[i] != nil {
			continue
		}
		k, err := h.cheapest(i)
		if err != nil || h.ctx.Err() != nil {
			return err
		}
		if k != nil { // if not, the others may still be enough
			h.settle(i, k.node, k.victims)
		}
	}
	return nil
}

// largestFirst returns so many first members and then the others, each by their greatest share of
// what the largest node has of a resource. The order of equals is that of their requests, so
// that it does not depend on the order of the members.
func (q *gangQuery) largestFirst(required int) []int {
	members, largest := q.gang.Members, Resources{}
	shares := make([]float64, len(members))
	for i, m := range members {
		for _, d := range demandOf(m) {
			if _, known := largest[d.name]; !known {
				for _, n := range q.domain.nodes {
					largest[d.name] = max(largest[d.name], n.Allocatable[d.name], 1)
				}
			}
			shares[i] = max(shares[i], float64(d.amount)/float64(largest[d.name]))
		}
	}
	names := slices.Sorted(maps.Keys(largest))
	larger := func(i, j int) int {
		d := cmp.Compare(shares[j], shares[i])
		for _, name := range names {
			d = cmp.Or(d, cmp.Compare(members[j].Requests[name], members[i].Requests[name]))
		}
		return d
	}
	order := upTo(len(members))
	slices.SortStableFunc(order[:required], larger)
	slices.SortStableFunc(order[required:], larger)
	return order
}

// settle puts a member on a node and evicts victims for it.
func (h *heuristic) settle(member, node int, victims []*Victim) {
	h.nodes[member] = h.cluster.nodes[node]
	h.gone = append(h.gone, victims...)
	h.touch(node)
	for _, v := range victims {
		for _, n := range v.Nodes {
			h.touch(h.cluster.indexOf(n))
		}
	}
	if !h.sorted.local || h.steered {
		clear(h.costs) // they depend on other nodes too
	}
}

// touch notes that a node is no longer as the engine knows it.
func (h *heuristic) touch(node int) {
	if !h.skipped.Has(node) {
		h.skipped.Set(node, true)
		h.touched = append(h.touched, node)
	}
	for _, costs := range h.costs {
		delete(costs, node)
	}
}

// whole is what the placement costs. Members without a node are said to have found
// none, or not to have been reached.
func (h *heuristic) whole() (*gangPlan, error) {
	// Each member was cheapest for itself. Victims are reprieved once more, for all
	// members together: what goes for a later one may leave room that a victim of an
	// earlier one can come back to.
	p, err := h.evictFor(h.nodes, h.evict)
	if err != nil {
		return nil, err
	}

	// Members that were given no node have reasons of this search. The status is put
	// together again, so that it says why the first of all was not placed.
	reason := "no node takes it beside the others, whoever is evicted"
	if h.ctx.Err() != nil {
		reason = "the search was cut short"
	}
	p.status = Status{}
	for i, n := range p.nodes {
		if n != nil {
			continue
		}
		if h.nodes[i] == nil {
			p.reasons[i] = reason
		}
		p.refused(i, p.reasons[i], Status{Code: Unschedulable, Reasons: []string{p.reasons[i]}})
	}
	return p, nil
}

// cheapest returns the node where a member costs least, nil if there is none. The touched nodes
// are all evaluated; of the others, those that the engine's bounds leave.
func (h *heuristic) cheapest(i int) (best *nodeCost, err error) {
	c, m, kind := h.cluster, h.gang.Members[i], h.sorted.kinds[i]
	prepared, err := h.sorted.prepareBeside(m, c, h.nodes)
	if err != nil {
		return nil, err
	}
	if h.costs[kind] == nil {
		h.costs[kind] = make(map[int]*nodeCost)
	}
	costs := h.costs[kind]
	going := func() bool { return err == nil && h.ctx.Err() == nil }
	try := func(node int) *nodeCost {
		k, known := costs[node]
		if !known && going() {
			k, err = h.costAt(node, m, prepared)
			costs[node] = k
		}
		if k != nil && k.before(best) {
			best = k
		}
		return k
	}
	open := func(node int) bool {
		rejects, failure := h.sorted.rejects(i, c.nodes[node])
		return !rejects || failure != nil // the dry run reports it
	}
	for _, node := range h.touched {
		try(node)
	}

	// Nominated pods are left to the dry runs: the bounds are only lower without them.
	table := c.compiled().table
	q := columnar.Query{Priority: h.ceiling, Refused: h.skipped, Self: func(int32) bool { return true }}
	q.Demands, _, _ = c.compiled().demandsOf(m, nil, nil)
	free := func() bool { return best != nil && len(best.victims) == 0 }
	table.Fits(&q, &h.scratch, func(node int) bool {
		if !going() || free() && best.node < node {
			return false
		}
		if open(node) {
			try(node)
		}
		return true
	})
	if free() || !h.evict {
		return best, err
	}
	q.Verify, q.Reordered = columnar.VerifyAll, h.Compare != nil
	q.Open = func(node int) bool { return going() && open(node) }
	q.Decide = func(node int, _ *columnar.Proposal) (score.Score, bool) {
		if k := try(node); k != nil {
			return k.score, true
		}
		return score.Score{}, false
	}
	if h.Eligible != nil {
		q.Spared = func(node int, ref int32) bool { return !h.mayEvict(h.slab.victim(c, node, ref)) }
	}
	table.Search(&q, &h.scratch)
	return best, err
}

// costAt returns what a member costs on a node, nil if it cannot be there.
func (h *heuristic) costAt(node int, m *Pod, prepared Prepared) (*nodeCost, error) {
	c, n, local := h.cluster, h.cluster.Nodes()[node], h.sorted.local
	run, err := prepared.Begin(n)
	if err != nil {
		return nil, &StepError{Step: "begin", Node: n.Name, Err: err}
	}

	// The node as it is by now: with all those gone that are to go, then with the
	// members in place, in this order, so that no sum overflows.
	test := fitTest{node: n, run: run, nominated: h.holding(m, n)}
	for _, v := range h.gone {
		if local && !slices.Contains(v.Nodes, n) {
			continue
		}
		if err := test.remove(v); err != nil {
			return nil, err
		}
	}
	for j, on := range h.nodes {
		if on == nil || local && on != n {
			continue
		}
		if err := test.addMember(h.gang.Members[j], on); err != nil {
			return nil, err
		}
	}
	switch status, err := test.fits(); {
	case err != nil:
		return nil, err
	case status.Fits():
		return h.steer(m, &nodeCost{node: node, score: score.None}), nil
	case status.Code == Unresolvable || !h.evict:
		return nil, nil
	}

	// Who else has to go. The group's priority decides on victims, the member's own
	// on the nominated pods that hold their place. A unit is known by its first pod,
	// since two calls may make two victims of one.
	left := keep(c.victimsAt(node), func(v *Victim) bool {
		return h.mayEvict(v) && !slices.ContainsFunc(h.gone, func(x *Victim) bool { return x.Pods[0] == v.Pods[0] })
	})
	asNode := NodeCase{Node: n, DryRun: run, Release: c.Release(), BudgetPolicy: h.Budgets, Compare: h.Compare, coverage: c.coverage}
	selection, err := asNode.selectFrom(&test, left)
	if err != nil || !selection.Status.Fits() {
		return nil, err
	}

	// What is gone already costs nothing here: it is paid for.
	k := Candidate{Victims: selection.Victims, Violations: selection.Violations}
	return h.steer(m, &nodeCost{node, k.Victims, k.score()}), nil
}

// steer returns nil for a place that Accept vetoes with the victims so far, if it is to be asked.
func (h *heuristic) steer(m *Pod, k *nodeCost) *nodeCost {
	if !h.steered {
		return k
	}
	victims := slices.Concat(h.gone, k.victims)
	if len(victims) > 0 && !h.Accept(m, h.cluster.nodes[k.node], victims).Fits() {
		return nil
	}
	return k
}
