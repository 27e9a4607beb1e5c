package naive

import (
	"slices"

	"example.com/preemption"
)

// Refused reports whether a cluster without AsKubeScheduler refuses a PDB with this selector.
func Refused(s *preemption.Selector) bool {
	return s == nil || slices.ContainsFunc(s.MatchExpressions, func(r preemption.Requirement) bool {
		switch r.Operator {
		case preemption.SelectorIn, preemption.SelectorNotIn:
			return len(r.Values) == 0
		case preemption.SelectorExists, preemption.SelectorDoesNotExist:
			return len(r.Values) > 0
		}
		return true
	})
}

// Accepted returns the state without the PDBs that a cluster would refuse.
func Accepted(s preemption.ClusterState) preemption.ClusterState {
	refused := func(b *preemption.PodDisruptionBudget) bool { return !s.AsKubeScheduler && Refused(b.Selector) }
	s.DisruptionBudgets = append([]*preemption.PodDisruptionBudget(nil), slices.DeleteFunc(slices.Clone(s.DisruptionBudgets), refused)...)
	return s
}
