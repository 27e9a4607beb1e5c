package preemption

import (
	"context"
	"fmt"
	"slices"
)

// BestPlacement is the planner that looks for the placement and the victims that
// cost least: the most members placed, then the fewest budget violations, the
// lowest highest priority of a victim, the lowest [Pod.Cost], the smallest priority sum, the
// fewest pods and the latest start, over all victims together. A victim that is terminating
// adds to none of these; of equal plans, the one that waits for fewer pods wins. So spare a pod
// that is stuck in termination with Eligible.
//
// It is exact, over all placements and all sets of victims, if
//
//   - the cluster has no queues or elastic groups; docs/tenants.md says what is exact with them;
//   - NodeResources is among the filters, and the others that are concerned with a member are
//     NodePorts or look at the node alone;
//   - the members are alike to these filters, or the others fit beside the best plan for the
//     commonest kind;
//   - no group that could be a victim has pods on several nodes, and no resource
//     requested is beyond the seven that most pods request;
//   - no budget couples nodes: each one over a potential victim is either spent or
//     large enough for all pods that it covers, and no spent one needs violating.
//
// It finds the least priority up to which evictions make room for enough members,
// then, for each node and number of members, the cheapest set of victims up to
// that priority, then the best distribution of members over nodes.
//
// Otherwise, and where pods have a [Pod.Cost], it searches sets of victims for a bounded number
// of steps, and counts how many members each set makes room for. That mostly finds the best plan,
// and may miss one. It does not see what a [PodsFilter] or another custom dry run demands; members
// are then placed one by one. The same input gives the same plan. Either way it is never worse than
// GivenPlacement with the same Placer.
//
// If the context ends while it searches, it returns the best legal plan so far, which is not
// exact. If it has none, there is no decision.
type BestPlacement struct {
	// Placer places the members once more where the search is not exact, and the
	// better plan is taken. Nil is LeastAllocated with the evaluator's filters.
	Placer Placer
}

func (b BestPlacement) placer() Placer { return b.Placer }

func (b BestPlacement) plan(q *gangQuery, evict bool) (*gangPlan, error) {
	return (&gangChain{gangQuery: q, best: true, evict: evict, custom: b.Placer}).run()
}

// placeAsIs is the attempt to place members without evictions.
func (c *gangChain) placeAsIs() (finding, error) {
	domains := c.domains
	if len(domains) > 1 && c.custom == nil {
		tooSmall := func(d domain) bool { return c.mostAsIs(d) < c.gang.minCount() }
		domains = slices.DeleteFunc(slices.Clone(domains), tooSmall)
	}
	return found(c.inBestDomain(domains, func(*gangPlan) (*gangPlan, error) {
		p, err := c.placeInDomain()
		if err != nil {
			return nil, err
		}
		return c.withinLimits(p)
	}))
}

// placeInDomain asks the placer. BestPlacement counts instead where that is exact, and tries the largest
// members first where they differ.
func (c *gangChain) placeInDomain() (*gangPlan, error) {
	alike := len(c.sorted.byKind()) == 1
	if c.best && alike {
		if s := newGangSearch(c.gangQuery, c.sorted.commonest()); s != nil {
			return s.withoutEvictions(), nil
		}
	}
	given, err := c.atPlacement(c.custom, false)
	if err != nil || !c.best || alike || given.free() {
		return given, err
	}
	nodes, err := c.firstFit(c.cluster, make([]*Node, len(c.gang.Members)))
	if err != nil {
		return nil, err
	}
	fitted, err := c.evictFor(nodes, false)
	if err != nil {
		return nil, err
	}
	return c.betterOf(given, fitted), nil
}

// firstFit puts the members that have no node yet, the largest first, each on the first feasible
// node of the current domain.
func (q *gangQuery) firstFit(view View, placed []*Node) ([]*Node, error) {
	p := newPlacing(q.sorted, view, nil)
	p.nodes, p.holding = q.domain.nodes, q.holding
	for i, n := range placed {
		if n != nil {
			p.settle(i, n)
		}
	}
	rest := slices.DeleteFunc(q.largestFirst(q.gang.Required), func(i int) bool { return placed[i] != nil })
	return p.placeAll(q.ctx, rest)
}

// exactly is the attempt of the exact search, which is for the commonest kind of members.
func (c *gangChain) exactly() (finding, error) {
	q := c.gangQuery
	if q.cluster.engine.table.Costly() || !q.sorted.local || q.coupled() || q.cluster.raisesAnyPod() {
		return finding{}, nil // it adds up the pods' own priorities, node by node
	}
	return found(q.inBestDomain(q.domains, func(rival *gangPlan) (*gangPlan, error) {
		s := newGangSearch(q, q.sorted.commonest())
		switch {
		case s == nil:
			return q.refusal(Status{Code: Unschedulable}), nil
		case s.beaten(rival):
			p := q.refusal(Status{Code: Unschedulable})
			p.exact = true
			return p, nil
		case len(s.members) == len(q.gang.Members):
			return q.accepted(s.best()), nil
		}
		return s.beforeOthers()
	}))
}

// beforeOthers places the members of the search exactly, and then the others. If these need no
// further victims the plan is exact: every plan for all members is one for some.
func (s *gangSearch) beforeOthers() (*gangPlan, error) {
	p, refusal := s.best(), s.refusal(Status{Code: Unschedulable})
	if p.placed() < len(s.members) {
		return refusal, nil
	}
	gone := make(map[*Pod]bool)
	for _, pod := range (&Candidate{Victims: p.victims}).Pods() {
		gone[pod] = true
	}
	view := &laterView{s.cluster, make(map[*Node][]*Pod)}
	for _, v := range p.victims {
		n := v.Nodes[0]
		view.left[n] = slices.DeleteFunc(slices.Clone(s.cluster.PodsOn(n)), func(pod *Pod) bool { return gone[pod] })
	}
	var err error
	if p.nodes, err = s.firstFit(view, p.nodes); err != nil || slices.Contains(p.nodes, nil) {
		return refusal, err
	}

	// Nominated pods may hold their place against some members only, so each is tested again.
	if _, status, _, err := s.startRuns(p.nodes, p.victims); err != nil || !status.Fits() {
		return refusal, err
	}
	return s.accepted(p), nil
}

// A domain is the nodes that all members have to go to: those with one value of the label
// [Gang.Within], or the whole cluster.
type domain struct {
	indices []int // in the cluster, ascending
	nodes   []*Node
}

// domainsOf returns the domains of a label key, in the order of their first nodes. Without a key
// the cluster is one.
func (c *Cluster) domainsOf(key string) []domain {
	if key == "" {
		return []domain{{upTo(len(c.nodes)), c.nodes}}
	}
	var list []domain
	numbers := make(map[string]int)
	for i, n := range c.nodes {
		value, labelled := n.Labels[key]
		if !labelled {
			continue
		}
		k, known := numbers[value]
		if !known {
			k, numbers[value], list = len(list), len(list), append(list, domain{})
		}
		list[k].indices, list[k].nodes = append(list[k].indices, i), append(list[k].nodes, n)
	}
	return list
}

// upTo returns 0 to n-1.
func upTo(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

// has reports whether the node with that index is in the domain.
func (d *domain) has(node int) bool {
	_, found := slices.BinarySearch(d.indices, node)
	return found
}

// inBestDomain makes each of the domains the current one, and returns the best of their plans, of
// equals the first. It is exact if all of them are, and they are all that could have one. Plan is
// shown the best of the domains before, nil for the first.
func (q *gangQuery) inBestDomain(domains []domain, plan func(rival *gangPlan) (*gangPlan, error)) (*gangPlan, error) {
	var best *gangPlan
	exact := true
	for i := range domains {
		if best != nil && q.ctx.Err() != nil {
			exact = false
			break
		}
		q.domain = &domains[i]
		p, err := plan(best)
		if err != nil && best != nil && q.ctx.Err() != nil {
			exact = false
			break
		}
		if err != nil {
			return nil, err
		}
		if p.free() && !q.interrupted {
			return p, nil // nothing is better
		}
		best, exact = q.betterOf(best, p), exact && p.exact
	}
	if q.interrupted {
		return nil, context.Cause(q.ctx)
	}
	if best == nil {
		reason := fmt.Sprintf("no nodes with one value of the label %s have room for enough members", q.gang.Within)
		if len(q.domains) == 0 {
			reason = "no node has the label " + q.gang.Within
		}
		best = q.refusal(unschedulable(reason))
	}
	best.exact = exact
	return best, nil
}

// mostAsIs bounds how many members a domain takes without evictions, by free resources.
func (q *gangQuery) mostAsIs(d domain) int {
	if !q.sorted.builtin || !q.sorted.resources {
		return len(q.gang.Members)
	}
	e, most := q.cluster.compiled(), 0
	for _, members := range listByFirst(q.sorted.alike) {
		demands, _, _ := e.demandsOf(q.gang.Members[members[0]], nil, nil)
		left := int64(len(members))
		for _, i := range d.indices {
			fit := left
			for _, d := range demands {
				if free := e.table.Free(i, d.Dim); free < d.Amount {
					fit = 0
					break
				} else {
					fit = min(fit, free/d.Amount)
				}
			}
			if left -= fit; left == 0 {
				break
			}
		}
		most += len(members) - int(left)
	}
	return most
}

// mayFitAsIs reports false if free resources show that no domain takes all members.
func (q *gangQuery) mayFitAsIs() bool {
	return slices.ContainsFunc(q.domains, func(d domain) bool { return q.mostAsIs(d) == len(q.gang.Members) })
}
