package explain

import (
	"cmp"
	"slices"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/simulate"
)

// An ending indexes the report of a simulation.
type ending struct {
	*simulate.Report
	pods     map[podKey]*simulate.PodReport
	violated map[podKey][]string                 // the PDBs that evicting a pod violated
	placed   map[podKey]string                   // the node that a pod was first bound to
	gone     map[string][]*simulate.Event        // by node
	removals map[*preemption.Pod]*simulate.Event // what evicts or deletes each life of a pod
}

func newEnding(r *simulate.Report) *ending {
	e := &ending{Report: r, pods: map[podKey]*simulate.PodReport{}, violated: map[podKey][]string{}, gone: map[string][]*simulate.Event{}}
	e.placed, e.removals = map[podKey]string{}, map[*preemption.Pod]*simulate.Event{}
	for i := range r.Pods {
		e.pods[keyOf(r.Pods[i].Pod)] = &r.Pods[i]
	}
	for _, v := range r.Violations {
		e.violated[keyOf(v.Victim)] = append(e.violated[keyOf(v.Victim)], v.Budget.Name)
	}
	for i := range r.Events {
		switch event := &r.Events[i]; event.Kind {
		case simulate.Gone:
			e.gone[event.Node] = append(e.gone[event.Node], event)
		case simulate.Evicted, simulate.Deleted:
			e.removals[event.Pod] = event
		case simulate.Placed:
			e.placed[keyOf(event.Pod)] = cmp.Or(e.placed[keyOf(event.Pod)], event.Node)
		}
	}
	return e
}

// conclude turns the report of one cycle into that of the pod's whole course.
func (e *ending) conclude(x *item) {
	r, end := &x.report.Explanation, e.pods[x.original]
	r.Pod.Name = x.name
	r.Victims, r.PDBViolations, r.LongestGracePeriodSeconds = append([]explanation.Victim{}, x.victims...), 0, 0
	for _, v := range r.Victims {
		violated := e.violated[podKey{v.Namespace, v.Name}]
		r.PDBViolations += min(len(violated), 1)
		r.LongestGracePeriodSeconds = max(r.LongestGracePeriodSeconds, v.GracePeriodSeconds)
		for i := range v.Budgets {
			v.Budgets[i].Violated = slices.Contains(violated, v.Budgets[i].Name)
		}
	}
	if x.report.InBasicGroup {
		e.concludeShare(r.PodGroup)
	}
	switch r.Node = end.Node; {
	case end.State != simulate.Running:
		r.State, r.Node = explanation.StateNoHelp, ""
		r.StateReason = cmp.Or(r.StateReason, end.Reason, end.Deleted)
	case len(r.Victims) > 0:
		r.State = explanation.StatePreempts
	case r.Outcome == explanation.Fits:
		r.State = explanation.StateFits
	case r.State != explanation.StateUnderWay:
		r.State, r.WaitsFor = explanation.StateFitsOnceGone, nil
		for _, g := range e.gone[end.Node] {
			if x.since <= g.At && g.At <= end.First {
				r.WaitsFor = append(r.WaitsFor, explanation.Terminating{Namespace: g.Pod.Namespace, Name: g.Pod.Name, Node: g.Node, GraceLeftSeconds: seconds(g.At - x.since)})
			}
		}
	}
}

// concludeShare adds what one pod's part of a cycle does not show: the node that the scores choose, and the PDBs that its
// victims violate together with those of the other pods.
func (e *ending) concludeShare(d *explanation.GroupDecision) {
	for i, a := range d.Assignments {
		if d.Outcome == explanation.Fits {
			d.Assignments[i].Node = e.placed[podKey{a.Namespace, a.Name}]
		}
	}
	d.PDBViolations = 0
	for _, v := range d.Victims {
		d.PDBViolations += min(len(e.violated[podKey{v.Namespace, v.Name}]), 1)
	}
}

// otherVictims lists the victims of other pods than the items.
func (e *ending) otherVictims(items []*item) (list []explanation.Reference) {
	own := map[podKey]bool{}
	for _, x := range items {
		for _, v := range x.victims {
			own[podKey{v.Namespace, v.Name}] = true
		}
	}
	for _, p := range e.Preemptions {
		for _, v := range p.Victims {
			if !own[keyOf(v)] {
				list, own[keyOf(v)] = append(list, reference(v)), true
			}
		}
	}
	return list
}
