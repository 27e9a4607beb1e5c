package preemption

import (
	"context"
	"fmt"
	"slices"
)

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
