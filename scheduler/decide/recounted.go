package decide

import (
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	policylisters "k8s.io/client-go/listers/policy/v1"

	"example.com/preemption"
)

// A PDB's status lags, so each preemptor of a burst would take the next replica of the same service. Where
// budgets are as upstream, the ledger's count therefore replaces the status of the latest victims' PDBs.

type pdbsByName = map[types.NamespacedName]*policyv1.PodDisruptionBudget

// recounted returns the PDBs that replace the informer's.
func (d *Decider) recounted() pdbsByName {
	if !d.remembers() || d.policy.Budgets != preemption.BudgetsAsUpstream {
		return nil
	}
	return d.evictions.ledger.Charged()
}

// A recountingLister shows those PDBs to kube-scheduler's search.
type recountingLister struct {
	policylisters.PodDisruptionBudgetLister
	d *Decider
}

func (l recountingLister) List(selector labels.Selector) ([]*policyv1.PodDisruptionBudget, error) {
	pdbs, err := l.PodDisruptionBudgetLister.List(selector)
	recounted := l.d.recounted()
	for i, pdb := range pdbs {
		if own := recounted[types.NamespacedName{Namespace: pdb.Namespace, Name: pdb.Name}]; own != nil {
			pdbs[i] = own
		}
	}
	return pdbs, err
}
