package explain

import (
	"context"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/predict"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// A Played simulation is its answer with the report behind it.
type Played struct {
	*explanation.Simulation
	Report *simulate.Report
	// AllRun says that the pods asked about run at the end, NoneTried that the scheduler
	// tries none of them.
	AllRun, NoneTried bool
	// HasPods and KnowsBudgets say what the input is evidence for.
	HasPods, KnowsBudgets bool
}

// Simulate plays the cluster out. The question is about the pods of the plan, or else the
// pending ones, and about those on drained and failed nodes.
func Simulate(ctx context.Context, s *situation.Situation, plan *workload.Plan) (*Played, error) {
	m, err := predict.Everything(s, plan)
	if err != nil {
		return nil, err
	}
	m.Observe = func(d simulate.Decision) error { return noteSpared(ctx, s, d) }
	r, err := m.Run(ctx)
	if err != nil {
		return nil, err
	}
	if err := noteRefusedUpdates(s, plan, r); err != nil {
		return nil, err
	}
	why, err := causes(ctx, s, m.Ledger, r)
	if err != nil {
		return nil, err
	}
	noteStatuses(s, func(*preemption.Pod) bool { return true })
	x := &Played{Simulation: simulation(s, r), Report: r, HasPods: len(s.Contents.Cluster.Pods) > 0, KnowsBudgets: knowsBudgets(s)}
	end := newEnding(r)
	for i := range x.Pods {
		x.Pods[i].Cause = end.cause(&r.Pods[i], why[keyOf(r.Pods[i].Pod)])
	}
	x.Consequences, x.LeftOut = consequences(s, plan, end, why), leftOut(s, m.LeftOut)
	x.Degraded = m.Degraded(r)
	if err := markWithoutManifest(ctx, s, r, &x.Consequences, x.Degraded); err != nil {
		return nil, err
	}
	x.Degraded = append(x.Degraded, newOutages(m.OtherOutages, x.Degraded)...)
	q := Queue{Plan: plan}
	if s.Manifest == nil {
		q.Wanted = func(*preemption.Pod) bool { return true }
	}
	asked := q.subjects(s)
	noteUnready(s, r, func(p *preemption.Pod) bool { return !situation.Started(p) || asked(p) })
	x.Warnings = s.Notes
	untried := slices.ContainsFunc(m.LeftOut, func(p *preemption.Pod) bool { return asked(p) && s.NotTried(p) != situation.BeingDeleted })
	short := q.short(s, r, x.Consequences)
	x.AllRun = r.End != simulate.Repeats && DrainBlockers(x.Consequences) == 0 && len(short) == 0 && !(untried && s.Manifest != nil)
	x.NoneTried = untried && len(s.Drained)+len(s.Failed) == 0 && len(short) == 0
	for i := range r.Pods {
		p := &r.Pods[i]
		if asked(p.Pod) && p.Now.NodeName == "" || displaced(p) && (s.Drained[p.Pod.NodeName] || s.Failed[p.Pod.NodeName]) {
			x.AllRun, x.NoneTried = x.AllRun && (p.State == simulate.Running || p.State == simulate.Departed), false
		}
	}
	return x, nil
}

// newOutages returns the first outage of each workload that is not among the known ones.
func newOutages(outages, known []explanation.DegradedWorkload) (list []explanation.DegradedWorkload) {
	nameOf := func(w explanation.DegradedWorkload) [3]string { return [3]string{w.Namespace, w.Kind, w.Name} }
	seen := map[[3]string]bool{}
	for _, w := range known {
		seen[nameOf(w)] = true
	}
	for _, o := range outages {
		if name := nameOf(o); !seen[name] {
			list, seen[name] = append(list, o), true
		}
	}
	return list
}

// knowsBudgets is false if there may be PDBs that the input lacks altogether.
func knowsBudgets(s *situation.Situation) bool {
	c := s.Contents
	return len(c.Cluster.PodDisruptionBudgets) > 0 || c.Live && !c.Unread("poddisruptionbudgets")
}

// kinds are the names of [simulate.Kind].
var kinds = map[simulate.Kind]string{
	simulate.Arrives: "arrives", simulate.Recreated: "recreated", simulate.Placed: "placed", simulate.Healthy: "healthy",
	simulate.Waits: "waits", simulate.Preempts: "preempts", simulate.Evicted: "evicted", simulate.Gone: "gone",
	simulate.Disclaims: "disclaims", simulate.Departs: "departs", simulate.GivesUp: "gives-up", simulate.Deleted: "deleted",
}

// simulation is the report in the form of the output for programs.
func simulation(s *situation.Situation, r *simulate.Report) *explanation.Simulation {
	x := &explanation.Simulation{
		APIVersion: explanation.APIVersion, Kind: explanation.SimulationKind,
		KubernetesVersion: s.State.Release.String(), End: r.End.String(), At: seconds(r.At),
		Events: []explanation.SimulationEvent{}, Pods: []explanation.SimulatedPod{}, Preemptions: []explanation.SimulatedPreemption{},
		Violations: []explanation.SimulatedViolation{}, Owners: []explanation.OwnerOutages{}, Budgets: []explanation.BudgetOutages{},
	}
	if c := r.Cycle; c != nil {
		x.Cycle = &explanation.SimulationCycle{From: seconds(c.From), PeriodSeconds: seconds(c.Period), Pods: references(c.Pods)}
	}
	texts := r.Descriptions()
	for i := range r.Events {
		e := &r.Events[i]
		x.Events = append(x.Events, explanation.SimulationEvent{
			At: seconds(e.At), Kind: kinds[e.Kind], Pod: reference(e.Pod), Node: e.Node, By: maybe(e.By), Of: maybe(e.Of), Pods: references(e.Pods),
			PDBViolations: e.Violations, GraceSeconds: seconds(e.Grace), Reason: e.Reason, Text: texts[i],
		})
	}
	for i := range r.Pods {
		x.Pods = append(x.Pods, simulated(&r.Pods[i]))
	}
	for i := range r.Preemptions {
		p := &r.Preemptions[i]
		out := explanation.SimulatedPreemption{
			At: seconds(p.At), By: reference(p.By), Node: p.Node, Victims: references(p.Victims), WaitsFor: references(p.Waiting),
			Caused: p.Caused, Depth: p.Depth,
		}
		if p.Gang != nil {
			out.PodGroup = p.Gang.Name
		}
		if p.Parent >= 0 {
			out.Parent = &p.Parent
		}
		x.Preemptions = append(x.Preemptions, out)
	}
	for _, v := range r.Violations {
		budget := explanation.Reference{Namespace: v.Budget.Namespace, Name: v.Budget.Name}
		x.Violations = append(x.Violations, explanation.SimulatedViolation{At: seconds(v.At), Budget: budget, Victim: reference(v.Victim), Preemption: v.Preemption})
	}
	for _, o := range r.Owners {
		x.Owners = append(x.Owners, explanation.OwnerOutages{Namespace: o.Namespace, Owner: explanation.Owner{Kind: o.Owner.Kind, Name: o.Owner.Name}, Outages: outages(o.Outages)})
	}
	for _, b := range r.Budgets {
		x.Budgets = append(x.Budgets, explanation.BudgetOutages{Namespace: b.Budget.Namespace, Name: b.Budget.Name, Outages: outages(b.Outages)})
	}
	return x
}

func simulated(p *simulate.PodReport) explanation.SimulatedPod {
	out := explanation.SimulatedPod{
		Namespace: p.Pod.Namespace, Name: p.Pod.Name, Priority: p.Pod.Priority, Owner: ownerOf(p.Pod), Lives: p.Lives, Now: p.Now.Name,
		State: p.State.String(), Node: p.Node, Reason: p.Reason, Deleted: p.Deleted, WaitedSeconds: seconds(p.Waited), WaitedFor: references(p.WaitedFor),
	}
	if p.Placed {
		first := seconds(p.First)
		out.FirstPlaced = &first
	}
	for _, e := range p.Evictions {
		out.Evictions = append(out.Evictions, explanation.SimulatedEviction{At: seconds(e.At), By: reference(e.By), Preemption: e.Preemption})
	}
	return out
}

func outages(list []simulate.Outage) []explanation.Outage {
	out := make([]explanation.Outage, len(list))
	for i, o := range list {
		out[i].From = seconds(o.From)
		if !o.Lasts {
			to := seconds(o.To)
			out[i].To = &to
		}
	}
	return out
}

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

func reference(p *preemption.Pod) explanation.Reference {
	return explanation.Reference{Namespace: p.Namespace, Name: p.Name}
}

func maybe(p *preemption.Pod) *explanation.Reference {
	if p == nil {
		return nil
	}
	r := reference(p)
	return &r
}
