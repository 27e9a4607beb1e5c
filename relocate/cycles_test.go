package relocate_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// A rollout is a scheduler that carries a committed plan out, over many cycles.
type rollout struct {
	*testing.T
	question
	evaluator preemption.Evaluator
	to        map[string]string // the planned node of each pod that is still pending
	pending   []*preemption.Pod // the replacements that have appeared
	members   *preemption.Gang  // those that have a place in the plan
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func commit(t *testing.T, q question, plan *relocate.Plan) *rollout {
	t.Helper()
	must(t, plan.Commit(t.Context(), q.cluster))
	members := *q.job
	members.Members, members.MinCount = nil, 0
	r := &rollout{T: t, question: q, to: make(map[string]string), members: &members}
	for _, a := range plan.Assignments {
		if a.Node != nil {
			members.Members, r.to[a.Pod.Name] = append(members.Members, a.Pod), a.Node.Name
		}
	}
	return r
}

// rollOut commits a plan and carries it out. Every planned pod has to end on its planned node.
func rollOut(t *testing.T, q question, plan *relocate.Plan, random *rand.Rand) {
	t.Helper()
	if r := commit(t, q, plan); !r.run(plan, random) {
		t.Errorf("still pending at the end: %v", slices.Sorted(maps.Keys(r.to)))
	}
}

// run lets the pods leave and their replacements appear in a random order. Until the last of these events, every
// planned pod has to wait or to fit on its planned node. It reports whether all are bound after it.
func (r *rollout) run(plan *relocate.Plan, random *rand.Rand) bool {
	var events []func()
	for _, m := range plan.Moves {
		events = append(events, func() { r.replace(m) })
	}
	for _, p := range r.cluster.State().Pods {
		if p.Termination != preemption.NotTerminating && r.mover.Movable(p) {
			events = append(events, func() { must(r, r.cluster.RemovePod(p.Namespace, p.Name)) })
		}
	}
	random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
	for _, event := range events {
		r.bindThoseThatFit()
		r.askAll(false)
		event()
	}
	r.bindThoseThatFit()
	return len(r.to) == 0
}

// replace does what the caller has to do when the replacement of a moved pod appears.
func (r *rollout) replace(m relocate.Move) {
	next := m.Pod.Clone()
	next.Name, next.UID, next.NodeName = m.Pod.Name+"-2", m.Pod.UID+"-2", ""
	must(r, m.Replace(r.cluster, next))
	r.pending, r.to[next.Name] = append(r.pending, next), m.To.Name
}

// bindThoseThatFit goes on until no more pods fit, because one may need another for its affinity or spread.
func (r *rollout) bindThoseThatFit() {
	for before := -1; before != len(r.to); {
		before = len(r.to)
		r.askAll(true)
	}
}

func (r *rollout) askAll(onlyFits bool) {
	for _, p := range r.pending {
		if r.to[p.Name] != "" {
			r.ask(p, onlyFits)
		}
	}
	switch members := r.members.Members; {
	case r.to[members[0].Name] == "":
	case len(members) == 1:
		r.ask(members[0], onlyFits)
	default:
		r.askAboutJob(onlyFits)
	}
}

func (r *rollout) ask(p *preemption.Pod, onlyFits bool) {
	result, err := r.evaluator.Preempt(r.Context(), r.cluster, p)
	must(r, err)
	if onlyFits && (result.Outcome != preemption.OutcomeFits || result.Node.Name != r.to[p.Name]) {
		return
	}
	r.expectHarmless(p.Name, result.Outcome, result.ClearNominations)
	must(r, r.cluster.Commit(result))
	if result.Outcome == preemption.OutcomeFits {
		r.bind(p, result.Node)
	}
}

func (r *rollout) askAboutJob(onlyFits bool) {
	byDefault, err := r.evaluator.PreemptGroup(r.Context(), r.cluster, r.members, nil)
	must(r, err)
	if !onlyFits {
		r.expectHarmless("the job, by the default planner,", byDefault.Outcome, byDefault.ClearNominations)
	}
	result, err := r.evaluator.PreemptGroup(r.Context(), r.cluster, r.members, preemption.BestPlacement{})
	must(r, err)
	elsewhere := func(a preemption.Assignment) bool { return a.Node.Name != r.to[a.Pod.Name] }
	if onlyFits && (result.Outcome != preemption.OutcomeFits || slices.ContainsFunc(result.Assignments, elsewhere)) {
		return
	}
	r.expectHarmless("the job", result.Outcome, result.ClearNominations)
	must(r, r.cluster.CommitGroup(result))
	for _, a := range result.Assignments {
		if result.Outcome == preemption.OutcomeFits {
			r.bind(a.Pod, a.Node)
		}
	}
}

func (r *rollout) expectHarmless(who string, outcome preemption.Outcome, cleared []*preemption.Pod) {
	if outcome != preemption.OutcomeFits && outcome != preemption.OutcomeWaiting || len(cleared) > 0 {
		r.Fatalf("%s: the outcome is %s and displaces %v, want it to wait or fit", who, outcome, cleared)
	}
}

func (r *rollout) bind(p *preemption.Pod, n *preemption.Node) {
	if n.Name != r.to[p.Name] {
		r.Fatalf("%s goes to %s, but was planned for %s", p.Name, n.Name, r.to[p.Name])
	}
	bound := p.Clone()
	bound.NodeName = n.Name
	must(r, r.cluster.UpdatePod(bound))
	delete(r.to, p.Name)
}
