package simulate

import (
	"cmp"
	"context"
	"slices"

	"example.com/preemption"
)

// FewestStranded returns an order that prefers candidates whose victims find
// another place, by the number of pods that do not. The victims, most important
// first, are placed in thought on the first other node of the cluster that takes
// them by the filters as it is, beside those placed before them and beside pods
// nominated there. A filter that fails takes nothing.
//
// It looks at the cluster whenever it compares, which costs an [preemption.Evaluator.Fitting]
// for every victim of both candidates, and keeps nothing. It is no order of
// kube-scheduler's. It only compares nodes: to spare a DaemonSet's pod among the pods of one
// node, use [preemption.CompareSparingPinned].
func FewestStranded(c *preemption.Cluster, filters ...preemption.Filter) preemption.Order {
	if len(filters) == 0 {
		filters = preemption.DefaultFilters()
	}
	e := &preemption.Evaluator{Filters: slices.Clone(filters)}
	return preemption.Order{
		Name: "fewest victims without another place",
		Compare: func(a, b *preemption.Candidate) int {
			return cmp.Compare(stranded(c, e, a), stranded(c, e, b))
		},
	}
}

// stranded counts the pods of a candidate that no other node takes.
func stranded(c *preemption.Cluster, e *preemption.Evaluator, k *preemption.Candidate) int {
	placed := make(map[*preemption.Node][]*preemption.Pod)
	n := 0
	for _, v := range k.Pods() {
		again := *v
		again.NodeName, again.NominatedNode, again.Name, again.UID = "", "", lifeName(v.Name, 2), ""
		if node := firstPlace(c, e, k.Node, placed, &again); node == nil {
			n++
		} else {
			placed[node] = append(placed[node], &again)
		}
	}
	return n
}

// firstPlace returns the first node but one that takes a pod beside those placed, nil if none does.
func firstPlace(c *preemption.Cluster, e *preemption.Evaluator, except *preemption.Node, placed map[*preemption.Node][]*preemption.Pod, p *preemption.Pod) *preemption.Node {
	var first *preemption.Node
	for node, err := range e.Fitting(context.Background(), c, p) {
		if err == nil && node != except && placed[node] == nil {
			first = node
			break
		}
	}

	// Fitting knows nothing of the pods placed, so their nodes are tested here.
	left := len(placed)
	for _, node := range c.Nodes() {
		if left == 0 || node == first {
			break
		}
		if beside := placed[node]; beside != nil {
			if left--; takes(c, preemption.All(e.Filters...), node, beside, p) {
				return node
			}
		}
	}
	return first
}

func takes(c *preemption.Cluster, filter preemption.Filter, n *preemption.Node, beside []*preemption.Pod, p *preemption.Pod) bool {
	prepared, err := filter.Prepare(p, c)
	if err != nil {
		return false
	}
	if prepared == nil {
		return true // no filter is concerned with this pod
	}
	run, err := prepared.Begin(n)
	if err != nil {
		return false
	}
	for _, x := range beside {
		if err := run.Add(x, n); err != nil {
			return false
		}
	}
	status, err := preemption.FitsWithNominated(p, n, run, c.NominatedTo(n.Name))
	return err == nil && status.Fits()
}
