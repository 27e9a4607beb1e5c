package preemption

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// misspeltWarnings finds the requested resources that the nodes have only in another case, as "cpu" for "CPU". A
// resource that no node has at all gets no warning, because devices fail and pools of nodes scale to zero.
func (c *Cluster) misspeltWarnings() (warnings []Warning) {
	offered := make(Resources)
	for _, n := range c.nodes {
		maps.Copy(offered, n.Allocatable)
	}
	examples := make(map[string]*Pod) // the first pod by name
	for _, e := range c.pods.entries {
		if e.pod == nil {
			continue
		}
		for name, amount := range e.pod.Requests {
			_, known := offered[name]
			if !known && amount > 0 && (examples[name] == nil || e.pod.String() < examples[name].String()) {
				examples[name] = e.pod
			}
		}
	}
	names := offered.names()
	for _, name := range slices.Sorted(maps.Keys(examples)) {
		if i := slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(other, name) }); i >= 0 {
			warnings = append(warnings, Warning{WarnResourceMismatch, "pod " + examples[name].String(), fmt.Sprintf(
				"it requests %q, but the nodes have %q, which is another resource: use one name for all pods and nodes", name, names[i])})
		}
	}
	return warnings
}

// unitFactor is far beyond any overcommitment. Yet a node that states cores reaches it once it is a tenth full.
const unitFactor = 100

// unitWarnings names, for each resource, the first node whose pods request unitFactor times what it has. A node that
// has none of a resource has lost it, which is no mistake of the caller.
func (c *Cluster) unitWarnings() (warnings []Warning) {
	warned := make(map[string]bool)
	for _, s := range c.slots {
		for _, name := range s.node.Allocatable.names() {
			has, requested := s.node.Allocatable[name], int64(0)
			for _, p := range s.pods {
				requested = saturated(requested, p.Requests[name])
			}
			if has > 0 && requested/unitFactor >= has && !warned[name] {
				warned[name] = true
				warnings = append(warnings, Warning{WarnResourceMismatch, "node " + s.name, fmt.Sprintf(
					"its pods request %s of %s, but it has only %s: use one unit for all pods and nodes, which is millicores for cpu and bytes for memory",
					formatAmount(name, requested), name, formatAmount(name, has))})
			}
		}
	}
	return warnings
}
