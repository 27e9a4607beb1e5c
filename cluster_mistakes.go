package preemption

import (
	"fmt"
	"slices"
)

// A PDB or a group without a namespace is accepted when it comes, because pods without a namespace may follow. This file
// refuses a decision that would evict the pods for which such an object was evidently meant.

func (c *Cluster) checkNamespaces(evicted []*Pod) error {
	for _, p := range evicted {
		if group, lost := c.groupWithoutNamespace(p); lost {
			return fmt.Errorf("preemption: pod %s would be evicted: it belongs to %s %s, but that has no namespace, and so protects nobody: "+
				"give the group the Namespace of its pods", p, group.kind, group.name)
		}
	}
	if c.budgets.byNamespace[""] == nil || !slices.ContainsFunc(evicted, func(p *Pod) bool { return p.Namespace != "" }) {
		return nil
	}
	for _, b := range c.budgets.inOrder() {
		if b.key.namespace != "" || len(b.sets) > 0 {
			continue
		}
		if p := b.budget.meantFor(evicted, c.podsWithoutNamespace); p != nil {
			return fmt.Errorf("preemption: pod %s would be evicted: %w", p, b.budget.errNoNamespace())
		}
	}
	return nil
}

func (c *Cluster) podsWithoutNamespace(yield func(*Pod) bool) {
	for id := range c.pods.names.Within("") {
		if !yield(c.pods.at(id).pod) {
			return
		}
	}
}

// groupWithoutNamespace reports whether a group above the pod is missing, while one of that name has no namespace and no pods.
func (c *Cluster) groupWithoutNamespace(p *Pod) (groupKey, bool) {
	key := groupKey{KindPodGroup, objectKey{p.Namespace, p.Group}}
	for level := 0; level < maxGroupLevels && key.name != "" && key.namespace != ""; level++ {
		g, known := c.groups.get(key)
		if known {
			key = groupKey{KindCompositePodGroup, objectKey{p.Namespace, g.parent}}
			continue
		}
		key.namespace = ""
		_, exists := c.groups.get(key)
		return key, exists && !c.hasPodsBelow(key)
	}
	return key, false
}

// hasPodsBelow reports whether some pod without a namespace, bound or pending, may belong to the group.
func (c *Cluster) hasPodsBelow(group groupKey) bool {
	for p := range c.podsWithoutNamespace {
		if p != nil && p.Namespace == "" && p.Group != "" && (p.Group == group.name || group.kind == KindCompositePodGroup) {
			return true
		}
	}
	return false
}
