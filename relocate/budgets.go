package relocate

import (
	"slices"

	"example.com/preemption"
)

// A budget is a PDB with the disruptions that the plan has left of it.
type budget struct {
	*preemption.PodDisruptionBudget
	left int
}

func budgetsOf(state preemption.ClusterState) selectorIndex[*budget] {
	index := make(selectorIndex[*budget])
	for _, b := range state.DisruptionBudgets {
		index.add(scope{namespace: b.Namespace}, b.Selector, &budget{b, int(b.Allowed)})
	}
	return index
}

// budgetsOver returns the PDBs that a pod's restart is charged to. An empty selector covers the whole namespace,
// as it does for the Eviction API.
func (d *draft) budgetsOver(p *preemption.Pod) []*budget {
	counted := func(b *budget) bool { return slices.Contains(b.Disrupted, p.Name) }
	return slices.DeleteFunc(d.budgets.matching(p), counted)
}

func (p *pod) withinBudgets() bool {
	return !slices.ContainsFunc(p.budgets, func(b *budget) bool { return b.left < 1 })
}

// withinBudgets reports whether the PDBs allow all these pods to restart together.
func withinBudgets(pods []*pod) bool {
	charged := make(map[*budget]int)
	for _, p := range pods {
		for _, b := range p.budgets {
			charged[b]++
			if charged[b] > b.left {
				return false
			}
		}
	}
	return true
}
