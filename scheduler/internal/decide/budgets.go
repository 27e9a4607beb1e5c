package decide

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// followBudgets brings the cluster's PDBs up to date, given the names that the informer has reported. A PDB keeps
// its place in the cluster's order, and new ones are added at the end by their names.
func (s *state) followBudgets(noted map[types.NamespacedName]bool) error {
	o := &s.objects
	if o.corrected != nil {
		noted = o.corrections()
	}
	if len(noted) == 0 {
		return nil
	}
	changes := o.takeBudgets(sortedNames(noted))
	var err error
	if changes.mostScans() > fewChanges {
		err = s.rebuild(changes.applyToState)
	} else {
		err = changes.applyTo(s.cluster)
	}
	if err == nil {
		o.charge(s.cluster)
	}
	return err
}

type budgetChange struct {
	name   types.NamespacedName
	budget *preemption.PodDisruptionBudget // nil if it is deleted
	scans  bool                            // the cluster has to read all pods of the namespace for it
}

type budgetChanges []budgetChange

// takeBudgets updates known, and returns what the cluster needs to match it.
func (o *objects) takeBudgets(names []types.NamespacedName) (changes budgetChanges) {
	for _, name := range names {
		switch old, pdb := o.known[name], o.budget(name); {
		case pdb != nil:
			o.known[name] = pdb
			scans := old == nil || !reflect.DeepEqual(old.Spec.Selector, pdb.Spec.Selector)
			changes = append(changes, budgetChange{name: name, budget: kube.DisruptionBudget(pdb), scans: scans})
		case old != nil:
			delete(o.known, name)
			changes = append(changes, budgetChange{name: name, scans: true})
		}
	}
	return changes
}

// mostScans returns how often applyTo would read the same namespace.
func (changes budgetChanges) mostScans() (most int) {
	scans := map[string]int{}
	for _, change := range changes {
		if change.scans {
			scans[change.name.Namespace]++
			most = max(most, scans[change.name.Namespace])
		}
	}
	return most
}

func (changes budgetChanges) applyTo(c *preemption.Cluster) (err error) {
	for _, change := range changes {
		if change.budget == nil {
			err = c.RemoveBudget(change.name.Namespace, change.name.Name)
		} else {
			err = c.SetBudget(change.budget)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (changes budgetChanges) applyToState(in *preemption.ClusterState) {
	budgets := in.DisruptionBudgets
	places := make(map[types.NamespacedName]int, len(budgets))
	for i, b := range budgets {
		places[types.NamespacedName{Namespace: b.Namespace, Name: b.Name}] = i
	}
	for _, change := range changes {
		if i, known := places[change.name]; known {
			budgets[i] = change.budget
		} else {
			budgets = append(budgets, change.budget)
		}
	}
	in.DisruptionBudgets = slices.DeleteFunc(budgets, func(b *preemption.PodDisruptionBudget) bool { return b == nil })
}
