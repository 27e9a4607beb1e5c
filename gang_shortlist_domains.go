package preemption

import (
	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/cover"
)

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
