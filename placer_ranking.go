package preemption

import (
	"cmp"
	"slices"
)

// This file ranks the nodes for a placer by what their potential victims cost. [LeastAllocated] describes the order.

// rankNodes ranks the nodes by the pods that are gone from them, as kube-scheduler
// does since 1.38; nil before, and where none is gone.
func (v *gangView) rankNodes() *ranking {
	if v.hidden == nil || !v.victimRelease().rules().gangsRankNodes {
		return nil
	}
	return v.rankByVictims()
}

// rankByVictims ranks the nodes under any release. The view has to hide the potential victims.
func (v *gangView) rankByVictims() *ranking {
	r := &ranking{units: v.engine.units, indices: make([]int, len(v.listed)), nodes: make([]rankedNode, len(v.listed))}
	for j, n := range v.listed {
		r.indices[j] = v.indexOf(n)
		r.nodes[j].set(v.hidden.losses()[r.indices[j]])
	}
	return r
}

// A loss is what a ranking needs to know of a potential victim.
type loss struct {
	priority, pods, violations int32
	unit                       int32 // its index in the engine, none for a plain pod
	kind                       VictimKind
}

// findLosses lists the potential victims of each node, most important first. Budgets are charged
// once, for all of them: which violate does not depend on where members are placed.
func (s *victimScope) findLosses() [][]loss {
	q, c, charged := s.query, s.query.cluster, s.charged()
	lossOf := func(v *Victim, unit int32) loss {
		return loss{v.Priority, int32(len(v.Pods)), int32(charged[v.Pods[0]].Pods), unit, v.Kind}
	}

	losses := make([][]loss, len(c.nodes))
	if q.Compare != nil {
		byNode := make([][]*Victim, len(c.nodes))
		for _, v := range s.all() {
			v.affected(func(n *Node) bool { i := c.indexOf(n); byNode[i] = append(byNode[i], v); return true })
		}
		for i, victims := range byNode {
			sortByImportance(victims, q.comparison())
			for _, v := range victims {
				x := lossOf(v, none)
				if u := c.unitOfPod(v.Pods[0]); u != nil {
					x.unit = u.index
				}
				losses[i] = append(losses[i], x)
			}
		}
		return losses
	}

	// Without a custom Compare the engine's rows are these lists.
	table, residents := c.compiled().table, 0
	for i := range losses {
		residents += len(table.Priorities(i))
	}
	slab := make([]loss, 0, residents)
	var victims victimSlab
	for i, n := range c.nodes {
		from, first, hooks := len(slab), 0, q.Eligible != nil || s.admits != nil
		if !hooks {
			first = table.FirstBelow(i, q.ceiling)
		}
		for ref, priority := range table.Ranks(i, first) {
			switch {
			case hooks && !s.has(c.resident(&victims, n, ref)):
			case ref < 0:
				slab = append(slab, lossOf(c.victimIn(c.compiled().units[^ref]), ^ref))
			default:
				slab = append(slab, loss{priority, 1, int32(charged[c.pods.at(ref).pod].Pods), none, KindPod})
			}
		}
		losses[i] = slab[from:]
	}
	return losses
}

// A ranking says on which nodes a member of a gang should be placed first. See
// [LeastAllocated] for the order. Nodes are given by their place in the domain.
type ranking struct {
	units   []*groupUnit
	indices []int // in the cluster
	nodes   []rankedNode
}

// rankedNode has the potential victims of a node that no member placed so far condemns, and the
// first criteria of their cost, which mostly decide.
type rankedNode struct {
	survivors             []loss // shared, never modified
	violations, top, pods int32  // pods: of the top priority
}

func (n *rankedNode) set(survivors []loss) {
	*n = rankedNode{survivors: survivors}
	for _, x := range survivors {
		n.violations += x.violations
	}
	if len(survivors) > 0 {
		n.top = survivors[0].priority
		n.pods, _ = firstRun(survivors)
	}
}

// compare is negative if node i is the cheaper one. A node that loses no pod comes before all others.
func (r *ranking) compare(i, j int) int {
	a, b := &r.nodes[i], &r.nodes[j]
	switch {
	case len(a.survivors) == 0 || len(b.survivors) == 0:
		return cmp.Compare(len(a.survivors), len(b.survivors))
	case a.violations != b.violations:
		return cmp.Compare(a.violations, b.violations)
	case a.top != b.top:
		return cmp.Compare(a.top, b.top)
	case a.pods != b.pods:
		return cmp.Compare(a.pods, b.pods)
	}
	return compareLosses(a.survivors, b.survivors)
}

// condemn takes note that a member goes to a node: all that may be evicted there are condemned. A
// unit goes as a whole, so it is no longer a cost on its other nodes, for each of which it calls changed.
func (r *ranking) condemn(node int, changed func(node int)) {
	for _, x := range r.nodes[node].survivors {
		if x.unit == none {
			continue
		}
		for _, share := range r.units[x.unit].shares {
			if j, listed := slices.BinarySearch(r.indices, share.slot.index); listed && j != node {
				same := func(o loss) bool { return o.unit == x.unit }
				r.nodes[j].set(slices.DeleteFunc(slices.Clone(r.nodes[j].survivors), same))
				changed(j)
			}
		}
	}
	r.nodes[node].set(nil)
}

// firstRun counts the pods of the first losses that have one priority, and returns the others.
func firstRun(losses []loss) (pods int32, rest []loss) {
	for rest = losses; len(rest) > 0 && rest[0].priority == losses[0].priority; rest = rest[1:] {
		pods += rest[0].pods
	}
	return pods, rest
}

// compareLosses compares what is lost with all victims of two nodes, each most
// important first, by everything but budgets.
func compareLosses(a, b []loss) int {
	// Priority by priority, from the highest down, as long as both have one.
	x, y := a, b
	for len(x) > 0 && len(y) > 0 {
		if c := cmp.Compare(x[0].priority, y[0].priority); c != 0 {
			return c
		}
		var podsX, podsY int32
		podsX, x = firstRun(x)
		if podsY, y = firstRun(y); podsX != podsY {
			return cmp.Compare(podsX, podsY)
		}
	}
	if c := cmp.Compare(len(x), len(y)); c != 0 {
		return c // equal so far, so the one with some left has more pods in all
	}

	// Victim by victim, as long as both have one: the kind before the size. At last
	// the number of victims.
	for i := range min(len(a), len(b)) {
		if c := cmp.Or(cmp.Compare(a[i].kind, b[i].kind), cmp.Compare(a[i].pods, b[i].pods)); c != 0 {
			return c
		}
	}
	return cmp.Compare(len(a), len(b))
}
