package fairshare

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"example.com/preemption"
)

// A tree holds checked queues. Siblings are in the order of their names.
type tree struct {
	roots []*node
	nodes []*node // all, parents first
}

type node struct {
	*Queue
	children []*node
	// Amounts of the resource that is being divided.
	guaranteed, share int64
	usable            int64 // by the demands and limits below it
	most              int64 // of that, what its guarantees and weights entitle it to
}

func newTree(queues []Queue) (*tree, error) {
	sorted := make([]*node, len(queues))
	for i := range queues {
		if queues[i].Name == "" {
			return nil, fmt.Errorf("the queue at index %d has no name", i)
		}
		sorted[i] = &node{Queue: &queues[i]}
	}
	slices.SortFunc(sorted, func(a, b *node) int { return cmp.Compare(a.Name, b.Name) })
	top := &node{}
	named := map[string]*node{"": top}
	for _, n := range sorted {
		if named[n.Name] != nil {
			return nil, fmt.Errorf("queue %q is listed twice", n.Name)
		}
		named[n.Name] = n
	}
	for _, n := range sorted {
		parent := named[n.Parent]
		if parent == nil {
			return nil, fmt.Errorf("queue %q: its parent %q is not listed", n.Name, n.Parent)
		}
		parent.children = append(parent.children, n)
	}
	for _, n := range sorted {
		if err := n.check(); err != nil {
			return nil, fmt.Errorf("queue %q: %w", n.Name, err)
		}
	}
	t := &tree{roots: top.children, nodes: slices.Clone(top.children)}
	for i := 0; i < len(t.nodes); i++ {
		t.nodes = append(t.nodes, t.nodes[i].children...)
		delete(named, t.nodes[i].Name)
	}
	// A queue that no root leads to is in or below a cycle, which its ancestors reach.
	for _, n := range sorted {
		if named[n.Name] != nil {
			for range sorted {
				n = named[n.Parent]
			}
			return nil, fmt.Errorf("queue %q is its own ancestor", n.Name)
		}
	}
	return t, nil
}

func (n *node) check() error {
	if n.Weight < 0 {
		return fmt.Errorf("the weight is %d: want 0 or more", n.Weight)
	}
	if len(n.children) > 0 && len(n.Demand) > 0 {
		return errors.New("it has both children and a demand: state the demand in the leaves")
	}
	return cmp.Or(checkAmounts("guarantee", n.Guarantee), checkAmounts("limit", n.Limit),
		checkAmounts("demand", n.Demand))
}

func checkAmounts(what string, amounts preemption.Resources) error {
	for _, resource := range slices.Sorted(maps.Keys(amounts)) {
		if amounts[resource] < 0 {
			return fmt.Errorf("the %s of %q is %d: want 0 or more", what, resource, amounts[resource])
		}
	}
	return nil
}
