package properties

import (
	"fmt"
	"maps"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/naive"
	"github.com/google/go-cmp/cmp"
)

// The twin decides as the package promises to, written down as plainly as the
// rules allow: from scratch at each step, in sets of pods and big numbers,
// without filters, dry runs or a compiled cluster. It shares no code with the
// package. Properties compare the two.
type twin struct {
	naive.Case
	// The settings of the evaluator that the twin knows.
	eligible func(preemptor *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool
	sampling *preemption.Sampling
	statuses func(n *preemption.Node) (preemption.Status, bool)
	policy   *twinPolicy // nil: that of the case's rules
}

// --- one node ---

func (w twin) selectVictims(n *preemption.Node) (status preemption.Status, victims []*preemption.Victim, violations int) {
	if w.policy != nil {
		return w.selectByPolicy(n)
	}
	all := naive.MostImportantFirst(naive.Filtered(w.VictimsOn(n), w.mayEvict))
	if len(all) == 0 {
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{preemption.ReasonNoVictims}}, nil, 0
	}
	left := w.PodsOn(n)
	for _, v := range all {
		left = naive.Without(left, v.Pods)
	}
	if s := w.FitsTwice(n, left); !s.Fits() {
		return s, nil, 0
	}
	counts := w.Violations(all)
	for _, violating := range []bool{true, false} {
		for i, v := range all {
			if counts[i] > 0 != violating {
				continue
			}
			// Put back those of its pods that ran here.
			with := naive.Without(w.PodsOn(n), naive.Without(naive.Without(w.PodsOn(n), left), v.Pods))
			if w.FitsTwice(n, with).Fits() {
				left = with
			} else {
				victims = append(victims, v)
				violations += counts[i]
			}
		}
	}
	return preemption.Status{}, naive.Filtered(all, func(v *preemption.Victim) bool { return slices.Contains(victims, v) }), violations
}

func (w twin) mayEvict(v *preemption.Victim) bool {
	for _, n := range v.Nodes {
		if w.eligible != nil && !w.eligible(w.Preemptor, v, n) {
			return false
		}
	}
	return v.Priority < w.Preemptor.Priority
}

// --- the decision ---

// A verdict is a decision in words, to be compared.
type verdict struct {
	Outcome, Reason, Node string
	Victims               []string // pods
	Violations            int
	Delete, Terminating   []string
	Waiting               []string
	ClearNominations      []string
	Nomination            string
	Statuses              []string // by node, of those where there is no candidate
	Candidates            []string
	Potential             int
	FitNodes              []string
	Failed                []string // nodes
	Revised               bool     // a further search has changed the decision
}

func (w twin) decide() verdict {
	w = w.underItsRules()
	d := verdict{Outcome: "unhelpful", Nomination: "clear"}
	filter := map[*preemption.Node]preemption.Status{}
	var potential []*preemption.Node
	for _, n := range w.Nodes {
		s := w.FitsTwice(n, w.PodsOn(n))
		if w.statuses != nil {
			if known, ok := w.statuses(n); ok {
				s = known
			}
		}
		filter[n] = s
		switch s.Code {
		case preemption.Fits:
			d.FitNodes = append(d.FitNodes, n.Name)
		case preemption.Unschedulable:
			potential = append(potential, n)
		}
	}
	d.Potential = len(potential)
	status := maps.Clone(filter)
	reason, waiting := w.ineligible(filter)
	switch {
	case len(d.FitNodes) > 0:
		d.Outcome, d.Node, d.Nomination = "fits", w.nominatedFirst(w.besideNomineesFirst(d.FitNodes))[0], "keep"
	case len(waiting) > 0:
		d.Outcome, d.Reason, d.Nomination = "waiting", reason, "keep"
		d.Node, d.Waiting = w.Preemptor.NominatedNode, podNames(waiting)
	case reason != "":
		d.Outcome, d.Reason, d.Nomination = "ineligible", reason, "keep"
	default:
		best := w.search(&d, potential, status)
		if best != nil && !w.AsKubeScheduler {
			first := best
			best = w.revise(first, potential)
			d.Revised = best != first
		}
		if best != nil {
			w.carryOut(&d, best)
		}
	}
	for _, n := range w.Nodes {
		d.Statuses = append(d.Statuses, n.Name+" "+status[n].Filter+" "+status[n].String())
	}
	return d
}

// nominatedFirst puts the preemptor's nominated node in front.
func (w twin) nominatedFirst(nodes []string) []string {
	is := func(n string) bool { return n == w.Preemptor.NominatedNode }
	return append(naive.Filtered(nodes, is), naive.Filtered(nodes, func(n string) bool { return !is(n) })...)
}

func (w twin) ineligible(filter map[*preemption.Node]preemption.Status) (reason string, waiting []*preemption.Pod) {
	if w.Preemptor.PreemptionPolicy == preemption.PreemptNever {
		return "not eligible due to preemptionPolicy=Never.", nil
	}
	n := w.Node(w.Preemptor.NominatedNode)
	if n == nil || filter[n].Code == preemption.Unresolvable {
		return "", nil
	}
	var leaving []*preemption.Victim
	for _, p := range w.PodsOn(n) {
		unit, v := w.UnitOf(p)
		if unit != "" { // looked at alone, it ranks no higher than a member does
			v.Kind, v.Group = preemption.KindPod, ""
			if w.ForVictims() == preemption.Release137 {
				v.Kind = preemption.KindPodGroup
			}
		}
		v.Pods, v.Nodes = []*preemption.Pod{p}, []*preemption.Node{n}
		if p.Termination == preemption.TerminatingByPreemption && w.mayEvict(&v) {
			leaving = append(leaving, &v)
		}
	}
	for _, v := range naive.MostImportantFirst(leaving) {
		waiting = append(waiting, v.Pods[0])
		reason = "not eligible due to a terminating pod on the nominated node."
	}
	return reason, waiting
}

// search dry-runs the nodes and picks one, with status updated for the others.
func (w twin) search(d *verdict, potential []*preemption.Node, status map[*preemption.Node]preemption.Status) *preemption.Candidate {
	var clean, violating []*preemption.Candidate
	count, start := len(potential), 0
	if w.sampling != nil && count > 0 {
		count, start = w.sampling.Count(count), w.sampling.Offset(count)
	}
	var all []*preemption.Candidate // in node order
	for i := range potential {
		if w.sampling != nil && len(clean) > 0 && len(clean)+len(violating) >= count {
			break
		}
		n := potential[(start+i)%len(potential)]
		s, victims, violations := w.selectVictims(n)
		c := &preemption.Candidate{Node: n, Victims: victims, Violations: violations}
		switch {
		case !s.Fits():
			status[n] = s
		case len(victims) == 0 && w.VictimsBefore("1.38"):
			d.Failed = append(d.Failed, n.Name)
		case len(victims) == 0:
			status[n] = preemption.Status{Code: preemption.Unresolvable, Reasons: []string{preemption.ReasonNoVictims}}
		case violations == 0 && len(clean) < count:
			clean, all = append(clean, c), append(all, c)
		case violations > 0 && len(violating) < count:
			violating, all = append(violating, c), append(all, c)
		}
	}
	if w.sampling != nil {
		all = slices.Concat(clean, violating)
	}
	var best *preemption.Candidate
	for _, c := range all {
		d.Candidates = append(d.Candidates, fmt.Sprint(c.Node.Name, podNames(c.Pods()), c.Violations))
		if best == nil || w.better(c, best) {
			best = c
		}
	}
	return best
}

func (w twin) carryOut(d *verdict, best *preemption.Candidate) {
	d.Outcome, d.Node, d.Nomination, d.Violations = "preempt", best.Node.Name, "set", best.Violations
	d.Victims = podNames(best.Pods())
	alive := func(p *preemption.Pod) bool { return p.Termination == preemption.NotTerminating }
	d.Delete = podNames(naive.Filtered(best.Pods(), alive))
	d.Terminating = podNames(naive.Filtered(best.Pods(), func(p *preemption.Pod) bool { return !alive(p) }))
	if len(d.Delete) == 0 && !w.VictimsBefore("1.35") { // kube-scheduler clears nominations only when it sends a request for a victim
		return
	}
	d.ClearNominations = podNames(naive.Filtered(w.NominatedTo(best.Node), func(p *preemption.Pod) bool {
		return w.HoldsAt(p) < w.Preemptor.Priority && !w.IsPreemptor(p)
	}))
}

func (w twin) better(a, b *preemption.Candidate) bool {
	x, y := naive.Cost(a), naive.Cost(b)
	order := []int{0, 1, 2, 3, 4}
	if w.policy != nil {
		order = w.policy.order
	}
	for _, i := range order {
		if c := x[i].Cmp(y[i]); c != 0 {
			return c < 0
		}
	}
	return false
}

func podNames(pods []*preemption.Pod) []string {
	var names []string
	for _, p := range pods {
		names = append(names, p.String())
	}
	return names
}

// diffFrom returns how an examination differs from a verdict. After a revision, the reports on the nodes are those of a
// narrower search, so only the decision is compared.
func (want verdict) diffFrom(x *preemption.Examination) string {
	got := verdictOf(x)
	if want.Revised {
		got.Statuses, got.Candidates, got.Potential, got.Revised = want.Statuses, want.Candidates, want.Potential, true
	}
	slices.Sort(want.Failed) // sampling may look at nodes out of order
	return cmp.Diff(want, got)
}

// verdictOf puts an examination in the twin's words.
func verdictOf(x *preemption.Examination) verdict {
	d := verdictOfResult(&x.Result)
	d.Potential = x.Potential
	for _, n := range x.FitNodes {
		d.FitNodes = append(d.FitNodes, n.Name)
	}
	for i := range x.Nodes {
		r := &x.Nodes[i]
		d.Statuses = append(d.Statuses, r.Node.Name+" "+r.Status.Filter+" "+r.Status.String())
		if r.Err != nil {
			d.Failed = append(d.Failed, r.Node.Name)
		}
	}
	for _, c := range x.Candidates {
		d.Candidates = append(d.Candidates, fmt.Sprint(c.Node.Name, podNames(c.Pods()), c.Violations))
	}
	return d
}

func verdictOfResult(r *preemption.Result) verdict {
	d := verdict{
		Outcome: r.Outcome.String(), Reason: r.Reason, Violations: r.Violations,
		Delete: podNames(r.Delete), Terminating: podNames(r.Terminating), Waiting: podNames(r.Waiting),
		ClearNominations: podNames(r.ClearNominations), Nomination: r.Nomination.String(),
	}
	if r.Node != nil {
		d.Node = r.Node.Name
	}
	d.Victims = podNames((&preemption.Candidate{Victims: r.Victims}).Pods())
	return d
}
