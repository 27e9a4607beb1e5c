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

// asIsInBestDomain is inBestDomain for a plan without evictions.
func (q *gangQuery) asIsInBestDomain(planner Planner, plan func() (*gangPlan, error)) (*gangPlan, error) {
	domains := q.domains
	if len(domains) > 1 && planner.placer() == nil {
		domains = slices.DeleteFunc(slices.Clone(domains), func(d domain) bool { return q.mostAsIs(d) < q.gang.minCount() })
	}
	return q.inBestDomain(domains, func() (*gangPlan, error) {
		p, err := plan()
		if err != nil {
			return nil, err
		}
		return q.withinLimits(p)
	})
}

// inBestDomain makes each of the domains the current one, and returns the best of their plans, of
// equals the first. It is exact if all of them are, and they are all that could have one.
func (q *gangQuery) inBestDomain(domains []domain, plan func() (*gangPlan, error)) (*gangPlan, error) {
	q.rival = nil
	exact := true
	for i := range domains {
		if q.rival != nil && q.ctx.Err() != nil {
			exact = false
			break
		}
		q.domain = &domains[i]
		p, err := plan()
		if err != nil && q.rival != nil && q.ctx.Err() != nil {
			exact = false
			break
		}
		if err != nil {
			return nil, err
		}
		if p.free() && !q.interrupted {
			p.exact = !q.vetoed // nothing is better
			return p, nil
		}
		exact = exact && p.exact
		if q.rival == nil || q.better(p, q.rival) {
			q.rival = p
		}
	}
	if q.interrupted {
		return nil, context.Cause(q.ctx)
	}
	if q.rival == nil {
		reason := fmt.Sprintf("no nodes with one value of the label %s have room for enough members", q.gang.Within)
		if len(q.domains) == 0 {
			reason = "no node has the label " + q.gang.Within
		}
		q.rival = q.refusal(Status{Code: Unschedulable, Reasons: []string{reason}})
	}
	q.rival.exact = exact && !q.vetoed
	return q.rival, nil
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
