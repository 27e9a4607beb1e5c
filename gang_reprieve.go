package preemption

import (
	"context"
	"slices"
)

// What does a given placement cost? This is the second step of kube-scheduler's method. All victims that can be in the
// way are removed, the members that still do not fit are left out, and as many victims as possible are put back.

// noNode is why a member is not placed that the placer did not place.
const noNode = "no node was found for it"

// evictFor returns what it takes to have the members where they are placed. Those
// that do not fit there even with all victims gone, or with no pod evicted if
// evict is false, do not count as placed.
func (q *gangQuery) evictFor(nodes []*Node, evict bool) (*gangPlan, error) {
	p := q.newPlan()
	copy(p.nodes, nodes)
	for i, n := range nodes {
		if n == nil {
			p.refused(i, noNode, unschedulable("no node was found for "+q.gang.Members[i].String()))
		}
	}

	// The order of equally important groups depends on the nodes used. So if members had to be left out, a second
	// turn lists the victims again.
	for p.canStart() {
		var inTheWay obstacles
		if evict {
			inTheWay = q.obstaclesAt(p.nodes)
		}
		placed := p.placed()
		t, gone, err := q.leaveOutInfeasible(p, inTheWay)
		if err != nil {
			return p, err
		}
		if p.placed() == placed {
			q.traceRemoved(p, gone)
			return p, reprieveFor(q, p, t, gone)
		}
	}
	return p, nil
}

// leaveOutInfeasible leaves out one member in each round, until the others fit with the victims gone or are too few.
// If they fit, it returns their trial and those victims.
func (q *gangQuery) leaveOutInfeasible(p *gangPlan, inTheWay obstacles) (trial, []*Victim, error) {
	for p.canStart() {
		if q.ctx.Err() != nil {
			return nil, nil, context.Cause(q.ctx)
		}
		gone, protected := protect(inTheWay.victims, inTheWay.respected)
		t, status, member, err := q.startTrial(p.nodes, gone)
		if err != nil || status.Fits() {
			return t, gone, err
		}
		if len(protected) > 0 {
			status = protectedStatus(protected)
		}
		p.refused(member, "node "+p.nodes[member].Name+": "+status.Message(), status)
		inTheWay.victims = q.concerning(p.nodes, inTheWay.victims)
	}
	return nil, nil, nil
}

// reprieveFor puts back as many of the victims as the members fit beside.
func reprieveFor(q *gangQuery, p *gangPlan, t trial, victims []*Victim) error {
	sortByImportance(victims, q.comparison())
	violating, rest := q.splitByPDBs(victims)
	q.traceClassified(violating)
	evicted, err := reprieve(t, violating, rest, func(v Violation, status Status) {
		if q.Trace != nil && q.Trace.Reprieved != nil {
			q.Trace.Reprieved(v.Victim.Nodes[0], Step{Violation: v, Status: status})
		}
	})

	// What is listed, and what counts as a violation, goes by release and policy.
	p.victims, p.violations = evicted.inOrderOf(victims), evicted.violations
	if q.Budgets == BudgetsExact {
		p.violations = countViolations(p.victims, q.cluster.coverage(p.victims))
	}
	if q.cluster.groupRelease().rules().gangVictimsAsTried {
		p.victims = slices.Concat(evicted.violating, evicted.others)
	}
	return err
}

// splitByPDBs divides the victims into the two parts of the reprieve. If PDBs are respected, the violating
// victims have been set aside already.
func (q *gangQuery) splitByPDBs(victims []*Victim) (violating []Violation, rest []*Victim) {
	if q.Budgets == BudgetsRespected || len(victims) == 0 {
		return nil, victims
	}
	charged := q.ranks.charged()
	for _, v := range victims {
		if found, violates := charged[v.Pods[0]]; violates {
			found.Victim = v
			violating = append(violating, found)
		} else {
			rest = append(rest, v)
		}
	}
	return violating, rest
}

// traceRemoved tells the trace about each node used.
func (q *gangQuery) traceRemoved(p *gangPlan, gone []*Victim) {
	if q.Trace == nil || q.Trace.Removed == nil {
		return
	}
	for i, n := range p.nodes {
		if n != nil && !slices.Contains(p.nodes[:i], n) {
			on := keep(gone, func(v *Victim) bool { return slices.Contains(v.Nodes, n) })
			q.Trace.Removed(n, on, Status{}, nil)
		}
	}
}

// traceClassified tells the trace about each node that violating victims have
// pods on.
func (q *gangQuery) traceClassified(violating []Violation) {
	if q.Trace == nil || q.Trace.Classified == nil {
		return
	}
	for _, n := range q.cluster.Nodes() {
		elsewhere := func(v Violation) bool { return !slices.Contains(v.Victim.Nodes, n) }
		on := slices.DeleteFunc(slices.Clone(violating), elsewhere)
		if len(on) > 0 {
			q.Trace.Classified(n, on)
		}
	}
}
