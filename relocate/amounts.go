package relocate

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// amounts has one number for each of the [resources].
type amounts []int64

// resources lists what the nodes offer. The search compares these as numbers before it asks any filter.
type resources struct {
	names   []string
	largest amounts // the most that one node has; see scaleTo
}

func resourcesOf(nodes []*preemption.Node) resources {
	offered := preemption.Resources{preemption.PodCount: 0}
	for _, n := range nodes {
		maps.Copy(offered, n.Allocatable)
	}
	return resources{names: slices.Sorted(maps.Keys(offered))}
}

// scaleTo makes shares relative to the largest of some nodes.
func (r *resources) scaleTo(nodes []*site) {
	r.largest = make(amounts, len(r.names))
	for _, n := range nodes {
		for i, amount := range n.capacity {
			r.largest[i] = max(r.largest[i], amount)
		}
	}
}

func (r resources) amountsOf(list preemption.Resources) amounts {
	a := make(amounts, len(r.names))
	for i, name := range r.names {
		a[i] = list[name]
	}
	return a
}

func (r resources) requestOf(p *preemption.Pod) amounts {
	a := make(amounts, len(r.names))
	for i, name := range r.names {
		a[i] = request(p, name)
	}
	return a
}

// request returns what a pod takes of a resource. Each pod is one of [preemption.PodCount].
func request(p *preemption.Pod, resource string) int64 {
	if resource == preemption.PodCount {
		return 1
	}
	return p.Requests[resource]
}

// share returns an amount as a part of the largest node, so that different resources can be added up.
func (r resources) share(resource int, amount int64) float64 {
	return float64(amount) / float64(max(r.largest[resource], 1))
}

func (r resources) size(a amounts) (sum float64) {
	for i, amount := range a {
		sum += r.share(i, amount)
	}
	return sum
}

// covers reports whether a request fits into a. A request of zero fits even into an overcommitted node.
func (a amounts) covers(want amounts) bool {
	for i, amount := range want {
		if amount > 0 && amount > a[i] {
			return false
		}
	}
	return true
}

func (a amounts) add(b amounts) {
	for i := range a {
		a[i] += b[i]
	}
}

func (a amounts) subtract(b amounts) {
	for i := range a {
		a[i] -= b[i]
	}
}
