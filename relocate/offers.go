package relocate

import (
	"cmp"
	"container/heap"
	"slices"

	"example.com/preemption"
)

// An offer is a node that a pod might go to, with an estimate of what that takes.
type offer struct {
	site   *site
	spared []*pod // pods that an earlier try could not move

	moves  int
	cost   float64 // of the pods that would move
	misfit float64 // how far the request is from what is free, in either direction
}

func (o *offer) isBetter(p *offer) bool {
	switch {
	case o.moves != p.moves:
		return o.moves < p.moves
	case o.cost != p.cost:
		return o.cost < p.cost
	case o.misfit != p.misfit:
		return o.misfit < p.misfit
	}
	return o.site.index < p.site.index
}

// offers are the nodes that are left to try for a pod, the best first.
type offers struct {
	pod   *pod // for which they were ranked
	in    domain
	want  amounts
	chain int // how long a chain of moves may be; at zero the pod needs free room
	holes holes
	queue offerHeap
	asked []string // the filters that dropRefused has applied

	matters map[*unit]bool // the groups that groupMayHelp has judged
}

// rank estimates every node of a domain for a pod. The offers are valid until the next call for the same length
// of chain. Displaced pods have a shorter one than the pod that displaced them, so their offers never collide.
func (s *search) rank(p *pod, in domain, chain int) *offers {
	list := &s.ranked[chain]
	*list = offers{pod: p, in: in, want: p.want, chain: chain, holes: s.holesFor(chain), queue: list.queue[:0]}
	list.matters = make(map[*unit]bool)
	for _, n := range in {
		if o, ok := s.estimate(list, offer{site: n}); ok {
			list.queue = append(list.queue, o)
		}
	}
	s.work += len(list.queue) * queueSteps
	heap.Init(&list.queue)
	return list
}

// suit reports whether the offers that one member has left also serve the next. A large job then ranks the nodes
// once, and does not try a node again that has failed. With affinity or spread, such a node may become feasible.
func (list *offers) suit(p *pod, chain int) bool {
	if list == nil || list.chain != chain || !slices.Equal(list.want, p.want) || !sameConstraints(list.pod, p) {
		return false
	}
	return !dependsOnOthers(p.Pod)
}

// dependsOnOthers reports whether a node can become feasible for a pod because another pod has been placed.
func dependsOnOthers(p *preemption.Pod) bool {
	return p.Constraints != nil && len(p.Constraints.PodAffinity)+len(p.Constraints.TopologySpread) > 0
}

func (list *offers) push(more ...offer) {
	for _, o := range more {
		heap.Push(&list.queue, o)
	}
}

// next removes and returns the best offer that can still beat the best plan. The draft may have changed since an
// offer was made, so it is estimated again, and goes back into the queue if it has become worse.
func (s *search) next(list *offers) (offer, bool) {
	for len(list.queue) > 0 {
		old := heap.Pop(&list.queue).(offer)
		s.work += dryRunSteps
		o, ok := s.estimate(list, offer{site: old.site, spared: old.spared})
		o.moves = max(o.moves, old.moves)
		switch {
		case !ok:
		case old.isBetter(&o):
			list.push(o)
		default:
			return o, o.moves <= s.movesLeft()
		}
	}
	return offer{}, false
}

// dropRefused drops all offers that the filter of that name refuses for the node alone, as a node selector does.
// That is many times quicker than a dry run of each, and a pod that is tied to its node is refused by all others.
func (s *search) dropRefused(list *offers, p *pod, filter string) {
	i := slices.IndexFunc(s.filters, func(f preemption.Filter) bool { return f.Name() == filter })
	if i < 0 || slices.Contains(list.asked, filter) {
		return
	}
	list.asked = append(list.asked, filter)
	byNode, ok := s.prepare(s.filters[i], restarted(p.Pod, ""), s.cluster).(interface {
		NodeStatus(*preemption.Node) (preemption.Status, error)
	})
	if !ok {
		return
	}
	s.work += len(list.queue) * queueSteps
	list.queue = slices.DeleteFunc(list.queue, func(o offer) bool {
		status, err := byNode.NodeStatus(o.site.Node)
		s.failOn(o.site, err)
		return status.Code == preemption.Unresolvable
	})
	heap.Init(&list.queue)
}

// offerAgain makes new offers of the nodes that a member has taken and that pods have left for it, because the
// next member may now fit there with fewer moves.
func (s *search) offerAgain(list *offers, placed []*pod) {
	for _, p := range placed {
		n := cmp.Or(p.home, p.at)
		if !list.in.has(n) {
			continue
		}
		if o, ok := s.estimate(list, offer{site: n}); ok {
			list.push(o)
		}
	}
}

// offerHeap implements [heap.Interface].
type offerHeap []offer

func (h offerHeap) Len() int           { return len(h) }
func (h offerHeap) Less(i, j int) bool { return h[i].isBetter(&h[j]) }
func (h offerHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *offerHeap) Push(o any)        { *h = append(*h, o.(offer)) }

func (h *offerHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
