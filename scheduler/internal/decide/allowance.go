package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	fwk "k8s.io/kube-scheduler/framework"
)

// kube-scheduler places a pod group without regard to PDBs, so a guard can only hide victims from it. If a
// PDB allows one eviction, planGroup shows only its least important pod. But that pod may run on a node
// that the group cannot use, while another replica would make room.

// maxReplans bounds the further plans for a group, each of which reads the whole cluster.
const maxReplans = 10

// replanTime bounds all but the first of them too, because no other pod is scheduled meanwhile.
const replanTime = time.Second

// A replanner looks for a plan that spends the PDBs' allowances on other pods than the least important.
type replanner struct {
	g        *guard
	victims  [][]*v1.Pod // all potential victims: any wanted ones, and then the least important first
	try      func(hidden sets.Set[types.UID]) (*round, *fwk.Status)
	tries    int
	deadline time.Time
}

// plan begins as if each node had the allowances to itself. It returns a nil round if it finds no plan, or
// if that would show no other victims than the last try, which had these pods hidden.
func (r *replanner) plan(lastHidden sets.Set[types.UID]) (*round, *fwk.Status) {
	byNode := map[string][][]*v1.Pod{}
	for _, pods := range r.victims {
		node := pods[0].Spec.NodeName
		byNode[node] = append(byNode[node], pods)
	}
	hidden := r.g.hidden.Union(sets.KeySet(r.g.stuck))
	for _, victims := range byNode {
		for i, rule := range r.g.classify(victims).rules {
			if rule != noRule {
				hidden.Insert(uidsOf(victims[i])...)
			}
		}
	}
	if hidden.IsSuperset(lastHidden) {
		return nil, nil
	}
	return r.planWithout(hidden)
}

// planWithout tries a plan. If that exceeds a PDB, one of the PDB's victims has to stay, so it hides each of
// them in turn.
func (r *replanner) planWithout(hidden sets.Set[types.UID]) (*round, *fwk.Status) {
	r.tries++
	plan, status := r.try(hidden)
	if status.IsSuccess() {
		return plan, status
	}
	if refused(status.AsError()) == nil {
		return nil, nil
	}
	excess := r.g.budgets.Violations(plan.victims)
	for _, pods := range r.overBudget(plan.victims) {
		if r.tries+excess > maxReplans || time.Now().After(r.deadline) { // each try hides only one more victim
			break
		}
		if plan, status := r.planWithout(hidden.Clone().Insert(uidsOf(pods)...)); plan != nil {
			return plan, status
		}
	}
	return nil, nil
}

// overBudget returns the chosen victims whose PDBs are exceeded, in the reverse order of victims.
func (r *replanner) overBudget(chosen []*v1.Pod) (victims [][]*v1.Pod) {
	exceeded := sets.New(r.g.budgets.Tally().Try(chosen)...)
	uids := sets.New(uidsOf(chosen)...)
	counts := func(pod *v1.Pod) bool {
		return uids.Has(pod.UID) && running(pod) && exceeded.HasAny(matching(r.g.budgets, pod)...)
	}
	for _, pods := range slices.Backward(r.victims) {
		if slices.ContainsFunc(pods, counts) {
			victims = append(victims, pods)
		}
	}
	return victims
}
