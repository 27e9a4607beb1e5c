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

// rollOutFirstCycle commits a plan, and asks about every planned pod while all moved pods are still terminating.
func rollOutFirstCycle(t *testing.T, q question, plan *relocate.Plan) {
	t.Helper()
	r := commit(t, q, plan)
	for _, m := range plan.Moves {
		r.replace(m)
	}
	if len(plan.Moves) > 0 {
		r.cycle()
	}
}

// rollOut commits a plan, and lets the pods leave and their replacements appear in a random order. After each
// event it asks about every planned pod, which has to wait or to fit on its planned node.
func rollOut(t *testing.T, q question, plan *relocate.Plan, random *rand.Rand) {
	t.Helper()
	r := commit(t, q, plan)
	var events []func()
	for _, m := range plan.Moves {
		events = append(events, func() { r.replace(m) })
	}
	for _, p := range q.cluster.State().Pods {
		if p.Termination != preemption.NotTerminating && q.mover.Movable(p) {
			events = append(events, func() { must(t, q.cluster.RemovePod(p.Namespace, p.Name)) })
		}
	}
	random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
	r.cycle()
	for _, event := range events {
		event()
		r.cycle()
	}
	if len(r.to) > 0 {
		t.Errorf("still pending at the end: %v", slices.Sorted(maps.Keys(r.to)))
	}
}

// replace does what the caller has to do when the replacement of a moved pod appears.
func (r *rollout) replace(m relocate.Move) {
	next := m.Pod.Clone()
	next.Name, next.UID, next.NodeName = m.Pod.Name+"-2", m.Pod.UID+"-2", ""
	must(r, r.cluster.RemovePod(m.StandIn.Namespace, m.StandIn.Name))
	must(r, r.cluster.Nominate(next, m.To.Name))
	r.pending, r.to[next.Name] = append(r.pending, next), m.To.Name
}

func (r *rollout) cycle() {
	for _, p := range r.pending {
		if r.to[p.Name] != "" {
			r.ask(p)
		}
	}
	switch members := r.members.Members; {
	case r.to[members[0].Name] == "":
	case len(members) == 1:
		r.ask(members[0])
	default:
		r.askAboutJob()
	}
}

func (r *rollout) ask(p *preemption.Pod) {
	result, err := r.evaluator.Preempt(r.Context(), r.cluster, p)
	must(r, err)
	r.expectHarmless(p.Name, result.Outcome, result.ClearNominations)
	must(r, r.cluster.Commit(result))
	if result.Outcome == preemption.OutcomeFits {
		r.bind(p, result.Node)
	}
}

func (r *rollout) askAboutJob() {
	result, err := r.evaluator.PreemptGroup(r.Context(), r.cluster, r.members, preemption.BestPlacement{})
	must(r, err)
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
