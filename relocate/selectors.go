package relocate

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// A selectorIndex finds the selectors that match a pod without trying them all, since a cluster can have
// thousands. Each selector is filed under one label that it demands.
type selectorIndex[T any] map[shelf][]selected[T]

// A scope is the namespaces in which a selector applies: one, or all.
type scope struct {
	namespace string
	all       bool
}

// A shelf holds the selectors of a scope that demand a label. The key is "" for those that demand none.
type shelf struct {
	scope
	key, value string
}

type selected[T any] struct {
	selector *preemption.Selector
	item     T
}

func (x selectorIndex[T]) add(in scope, s *preemption.Selector, item T) {
	if s == nil {
		return
	}
	at := shelf{scope: in}
	if len(s.MatchLabels) > 0 {
		at.key = slices.Min(slices.Collect(maps.Keys(s.MatchLabels)))
		at.value = s.MatchLabels[at.key]
	}
	x[at] = append(x[at], selected[T]{s, item})
}

// matching returns the items whose selectors match a pod, in no particular order.
func (x selectorIndex[T]) matching(p *preemption.Pod) (items []T) {
	if len(x) == 0 {
		return nil
	}
	search := func(key, value string) {
		for _, in := range [...]scope{{namespace: p.Namespace}, {all: true}} {
			for _, s := range x[shelf{in, key, value}] {
				if s.selector.Matches(p.Labels) {
					items = append(items, s.item)
				}
			}
		}
	}
	search("", "")
	for key, value := range p.Labels {
		if key != "" || value != "" { // the shelf without a label has been searched
			search(key, value)
		}
	}
	return items
}
