package ledger

import (
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption/kube/stable/ledger"
)

// statusLag is how long a PDB's status may lack an eviction. The disruption controller waits as long for one.
const statusLag = 2 * time.Minute

// Reserve is the ledger's, and notes the victims' PDBs for [Shared.Charged].
func (l *Shared) Reserve(victims []*v1.Pod, respect bool) (*ledger.Reservation, []*ledger.Budget) {
	budgets := l.Budgets()
	reservation, exceeded := l.Ledger.Reserve(victims, respect)
	if reservation == nil {
		return nil, exceeded
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forgetOldCharges()
	for _, victim := range victims {
		for b := range budgets.Matching(victim) {
			if victim.DeletionTimestamp == nil && l.countsUpstream(b.Name()) {
				l.charged[b.Name()] = time.Now()
			}
		}
	}
	return reservation, nil
}

// countsUpstream is false for a PDB with an empty selector, which kube-scheduler ignores.
func (l *Shared) countsUpstream(name types.NamespacedName) bool {
	pdb, err := l.source.pdbs.PodDisruptionBudgets(name.Namespace).Get(name.Name)
	return err == nil && pdb.Spec.Selector != nil && len(pdb.Spec.Selector.MatchLabels)+len(pdb.Spec.Selector.MatchExpressions) > 0
}

func (l *Shared) forgetOldCharges() {
	oldest := time.Now().Add(-statusLag)
	for name, at := range l.charged {
		if at.Before(oldest) {
			delete(l.charged, name)
		}
	}
}

// Charged returns the corrected form of those PDBs whose status may lack an eviction by this scheduler.
// A profile that treats PDBs as kube-scheduler does takes all others as they are.
func (l *Shared) Charged() map[types.NamespacedName]*policyv1.PodDisruptionBudget {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forgetOldCharges()
	if len(l.charged) == 0 {
		return nil
	}
	budgets := l.Budgets()
	pdbs := make(map[types.NamespacedName]*policyv1.PodDisruptionBudget, len(l.charged))
	for name := range l.charged {
		if b := budgets.Get(name); b != nil {
			pdbs[name] = b.PDB
		}
	}
	return pdbs
}
