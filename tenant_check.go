package preemption

import (
	"slices"

	"example.com/preemption/internal/dropped"
)

// check is the last word on every plan that is not kube-scheduler's own, whichever search made it: a
// wrong victim is an outage, so nothing of that search is trusted. The placed members are in the
// tenancy's plan, and fits makes fresh dry runs of all filters.
//
// A plan that fails is dropped. That is a fault of its search, which the project's tests hear of.
func (t *tenancy) check(search string, members []*Pod, nodes []*Node, victims []*Victim,
	fits func() (Status, error)) (passes bool, err error) {
	status := t.checkRulesAndPDBs(victims)
	if status.Fits() {
		status, err = fits()
	}
	if status.Fits() && err == nil {
		status = t.evaluator.accepts(members, nodes, victims)
	}
	if err != nil || status.Fits() {
		return err == nil, err
	}
	if err := t.Err(); err != nil {
		return false, err // Eligible may have gone unasked
	}
	dropped.Report(t.ctx, search, status.Message())
	return false, nil
}

// checkRulesAndPDBs checks victims against the rules between tenants and the PDBs that are respected.
func (t *tenancy) checkRulesAndPDBs(victims []*Victim) Status {
	if t.cluster.follows(quotasChooseVictims) {
		evictions, ok := t.evictionsFor(victims)
		if !ok {
			return unschedulable("Priority rule: a victim may not be evicted, or not without its group")
		}
		t.plan.Reset(evictions)
		defer t.plan.Reset(nil)
		if b := t.plan.Breach(); b.Found() {
			return t.breachStatus(b)
		}
	}
	return t.evaluator.respects(t.cluster, victims)
}

// accepts asks Accept about a plan that evicts: for each node used, with the first member there.
func (e *Evaluator) accepts(members []*Pod, nodes []*Node, victims []*Victim) Status {
	for i, n := range nodes {
		if e.Accept == nil || len(victims) == 0 || n == nil || slices.Contains(nodes[:i], n) {
			continue
		}
		if status := e.Accept(members[i], n, victims); !status.Fits() {
			return status
		}
	}
	return Status{}
}
