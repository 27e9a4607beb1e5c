package properties

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/naive"
	"example.com/preemption/internal/testkit/replay"
	"example.com/preemption/preemptiontest"
	"pgregory.net/rapid"
)

// constrainedWorld draws small clusters in which affinity and spread decide.
type constrainedWorld struct {
	*rapid.T
	*preemption.Cluster
	made int
	// lawful leaves out what upstream's quirks apply to.
	lawful bool
}

func oneOf[T any](w *constrainedWorld, values ...T) T {
	return values[rapid.IntRange(0, len(values)-1).Draw(w.T, "choice")]
}

func someOf[T any](w *constrainedWorld, draw func() T, counts ...int) []T {
	var list []T
	for range oneOf(w, counts...) {
		list = append(list, draw())
	}
	return list
}

func newConstrainedWorld(t *rapid.T, lawful bool) *constrainedWorld {
	w := &constrainedWorld{T: t, lawful: lawful}
	state := preemption.ClusterState{
		AsKubeScheduler: rapid.Bool().Draw(t, "as kube-scheduler"),
		Release:         oneOf(w, preemption.Release137, preemption.Release138),
		Namespaces:      []*preemption.Namespace{w.namespace("a"), w.namespace("b")},
		PodGroups:       []*preemption.PodGroup{{Namespace: "a", Name: "g", DisruptionMode: preemption.DisruptAll}},
	}
	for i := range oneOf(w, 2, 3, 5) {
		n := w.node(fmt.Sprint("n", i))
		state.Nodes = append(state.Nodes, n)
		state.Pods = append(state.Pods, someOf(w, func() *preemption.Pod { return w.running(n.Name) }, 0, 2, 3, 4)...)
	}
	var err error
	w.Cluster, err = preemption.NewCluster(state)
	w.must(err)
	return w
}

func (w *constrainedWorld) must(err error) {
	if err != nil {
		w.Fatal(err)
	}
}

func (w *constrainedWorld) labels(values map[string][]string, keys ...string) map[string]string {
	labels := map[string]string{}
	for _, key := range keys {
		if value := oneOf(w, values[key]...); value != "" {
			labels[key] = value
		}
	}
	return labels
}

func (w *constrainedWorld) namespace(name string) *preemption.Namespace {
	return &preemption.Namespace{Name: name, Labels: w.labels(map[string][]string{"app": {"x", "y", ""}}, "app")}
}

func (w *constrainedWorld) node(name string) *preemption.Node {
	return &preemption.Node{
		Name: name, Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 9},
		Labels: w.labels(map[string][]string{"host": {name}, "zone": {"1", "2", "3", "1", "2", ""}}, "host", "zone"),
		Taints: someOf(w, func() preemption.Taint { return preemption.Taint{Key: "t", Effect: preemption.NoSchedule} }, 0, 0, 0, 0, 1),
	}
}

func (w *constrainedWorld) selector() *preemption.Selector {
	choices := []*preemption.Selector{
		{MatchLabels: map[string]string{"app": "x"}}, {MatchLabels: map[string]string{"app": "y"}},
		{MatchLabels: map[string]string{"app": "x", "rev": "1"}},
		{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: preemption.SelectorIn, Values: []string{"y", "x", "y"}}}},
		{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: preemption.SelectorNotIn, Values: []string{"x"}}}},
		nil,
	}
	if !w.lawful {
		choices = append(choices, &preemption.Selector{})
	}
	return oneOf(w, choices...)
}

func (w *constrainedWorld) term() preemption.PodAffinityTerm {
	t := preemption.PodAffinityTerm{TopologyKey: oneOf(w, "host", "zone"), Selector: w.selector(), Namespaces: oneOf(w, nil, nil, []string{"b"})}
	if oneOf(w, false, false, true) {
		t.NamespaceSelector = w.selector()
	}
	return t
}

func (w *constrainedWorld) pod(priority int32) *preemption.Pod {
	w.made++
	name := fmt.Sprint("p", w.made)
	return &preemption.Pod{
		Namespace: oneOf(w, "a", "a", "a", "b"), Name: name, UID: name, Priority: priority,
		Requests: preemption.Resources{preemption.CPU: oneOf[int64](w, 1, 1, 2)},
		Labels:   w.labels(map[string][]string{"app": {"x", "y", ""}, "rev": {"1", "2", ""}}, "app", "rev"),
	}
}

func (w *constrainedWorld) running(node string) *preemption.Pod {
	p := w.pod(oneOf[int32](w, 0, 0, 1, 9))
	if p.NodeName = node; p.Priority == 0 && p.Namespace == "a" {
		p.Group = oneOf(w, "", "", "", "g")
	}
	if terms := someOf(w, w.term, 0, 0, 0, 0, 1, 2); terms != nil {
		p.Constraints = &preemption.Constraints{PodAntiAffinity: terms}
	}
	if !w.lawful && oneOf(w, false, false, false, true) {
		p.Termination = preemption.TerminatingOther
	}
	return p
}

func (w *constrainedWorld) preemptor() *preemption.Pod {
	p := w.pod(5)
	p.NodeSelector = oneOf(w, nil, nil, nil, map[string]string{"zone": "1"})
	p.Constraints = &preemption.Constraints{
		PodAffinity: someOf(w, w.term, 0, 0, 0, 1, 2), PodAntiAffinity: someOf(w, w.term, 0, 0, 1, 2),
		TopologySpread: someOf(w, func() preemption.TopologySpreadConstraint {
			return preemption.TopologySpreadConstraint{
				TopologyKey: oneOf(w, "host", "zone"), MaxSkew: oneOf[int32](w, 1, 1, 2), Selector: w.selector(),
				MinDomains: oneOf[int32](w, 0, 0, 3), MatchLabelKeys: oneOf(w, nil, []string{"rev"}),
				NodeAffinityPolicy: oneOf(w, "", preemption.PolicyIgnore), NodeTaintsPolicy: oneOf(w, "", preemption.PolicyHonor),
			}
		}, 0, 1, 1, 2),
	}
	return p
}

// update changes something that the cluster's indexes follow.
func (w *constrainedWorld) update() {
	n := oneOf(w, w.Nodes()...)
	pods := slices.Clone(w.PodsOn(n))
	switch kind := oneOf(w, "add", "remove", "replace", "relabel", "node", "namespace", "clone"); {
	case kind == "remove" && len(pods) > 0:
		p := oneOf(w, pods...)
		w.must(w.RemovePod(p.Namespace, p.Name))
	case kind == "replace" && len(pods) > 0:
		p, other := oneOf(w, pods...).Clone(), w.running(n.Name)
		p.Labels, p.Constraints = oneOf(w, p.Labels, other.Labels), other.Constraints
		w.must(w.UpdatePod(p))
	case kind == "relabel":
		w.must(w.UpdateNode(w.node(n.Name)))
	case kind == "node":
		for _, p := range pods {
			w.must(w.RemovePod(p.Namespace, p.Name))
		}
		w.must(errors.Join(w.RemoveNode(n.Name), w.AddNode(w.node(n.Name))))
	case kind == "namespace":
		w.must(w.SetNamespace(w.namespace(oneOf(w, "a", "b"))))
	case kind == "clone":
		original := w.Cluster
		w.Cluster = original.Clone()
		for _, p := range pods { // which the clone must not notice
			w.must(original.RemovePod(p.Namespace, p.Name))
		}
	default:
		w.must(w.AddPod(w.running(n.Name)))
	}
}

// naiveRejection is the definition of the two filters, with a loop over all pods for every
// question. Removed pods are taken out as in a dry run. It returns the name of the rule that
// fails, or "".
func (w *constrainedWorld) naiveRejection(p *preemption.Pod, node *preemption.Node, removed []*preemption.Pod) string {
	if p.Constraints == nil {
		p = p.Clone()
		p.Constraints = &preemption.Constraints{}
	}
	for _, c := range p.Constraints.TopologySpread {
		if _, ok := node.Labels[c.TopologyKey]; !ok {
			return "node(s) didn't match pod topology spread constraints (missing required label)"
		}
		if w.naiveSkew(p, c, node, removed) > int(c.MaxSkew) {
			return "node(s) didn't match pod topology spread constraints"
		}
	}
	exists := func(is func(other *preemption.Pod, near func(key string) bool) bool) bool {
		return slices.ContainsFunc(w.Nodes(), func(n *preemption.Node) bool {
			near := func(key string) bool { return n.Labels[key] != "" && n.Labels[key] == node.Labels[key] }
			return slices.ContainsFunc(w.PodsOn(n), func(o *preemption.Pod) bool { return !slices.Contains(removed, o) && is(o, near) })
		})
	}
	terms := p.Constraints.PodAffinity
	attracts := func(o *preemption.Pod) bool {
		return !slices.ContainsFunc(terms, func(t preemption.PodAffinityTerm) bool { return !w.termMatches(t, p, o) })
	}
	first := attracts(p) && !exists(func(o *preemption.Pod, _ func(string) bool) bool {
		return attracts(o) && slices.ContainsFunc(terms, func(t preemption.PodAffinityTerm) bool { return w.Node(o.NodeName).Labels[t.TopologyKey] != "" })
	})
	for _, t := range terms {
		if node.Labels[t.TopologyKey] == "" || !first && !exists(func(o *preemption.Pod, near func(string) bool) bool { return attracts(o) && near(t.TopologyKey) }) {
			return "node(s) didn't match pod affinity rules"
		}
	}
	repels := func(a, b *preemption.Pod, near func(string) bool) bool {
		return a.Constraints != nil && slices.ContainsFunc(a.Constraints.PodAntiAffinity, func(t preemption.PodAffinityTerm) bool {
			return near(t.TopologyKey) && w.termMatches(t, a, b)
		})
	}
	switch {
	case exists(func(o *preemption.Pod, near func(string) bool) bool { return repels(p, o, near) }):
		return "node(s) didn't match pod anti-affinity rules"
	case exists(func(o *preemption.Pod, near func(string) bool) bool { return repels(o, p, near) }):
		return "node(s) didn't satisfy existing pods anti-affinity rules"
	}
	return ""
}

func (w *constrainedWorld) termMatches(t preemption.PodAffinityTerm, owner, p *preemption.Pod) bool {
	covered := slices.Contains(t.Namespaces, p.Namespace) || t.NamespaceSelector.Matches(w.NamespaceLabels()[p.Namespace]) ||
		t.Namespaces == nil && t.NamespaceSelector == nil && p.Namespace == owner.Namespace
	return covered && t.Selector.Matches(p.Labels)
}

func (w *constrainedWorld) naiveSkew(p *preemption.Pod, c preemption.TopologySpreadConstraint, node *preemption.Node, removed []*preemption.Pod) int {
	narrowed := len(c.MatchLabelKeys) > 0 && p.Labels["rev"] != ""
	matches := func(o *preemption.Pod) bool {
		return o.Namespace == p.Namespace && c.Selector.Matches(o.Labels) && (!narrowed || o.Labels["rev"] == p.Labels["rev"])
	}
	countsNone := w.Release() == preemption.Release137 && !narrowed && c.Selector != nil && len(c.Selector.MatchLabels)+len(c.Selector.MatchExpressions) == 0
	counts := map[string]int{}
	for _, n := range w.Nodes() {
		unlabelled := slices.ContainsFunc(p.Constraints.TopologySpread, func(c preemption.TopologySpreadConstraint) bool { return n.Labels[c.TopologyKey] == "" })
		if unlabelled || c.NodeAffinityPolicy == "" && p.NodeSelector != nil && n.Labels["zone"] != "1" || c.NodeTaintsPolicy != "" && n.Taints != nil {
			continue
		}
		count := counts[n.Labels[c.TopologyKey]]
		for _, o := range w.PodsOn(n) {
			if matches(o) && o.Termination == preemption.NotTerminating && !countsNone {
				count++
			}
			if matches(o) && slices.Contains(removed, o) {
				count--
			}
		}
		counts[n.Labels[c.TopologyKey]] = count
	}
	skew := counts[node.Labels[c.TopologyKey]]
	if matches(p) {
		skew++
	}
	if len(counts) >= max(int(c.MinDomains), 1) {
		least := 1 << 30
		for _, count := range counts {
			least = min(least, count)
		}
		skew -= least
	}
	return skew
}

// scanned hides the cluster's indexes.
type scanned struct{ *preemption.Cluster }

func TestConstraintsAreTheirDefinition(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	rapid.Check(t, func(t *rapid.T) {
		w := newConstrainedWorld(t, false)
		for range 4 {
			p, node := w.preemptor(), oneOf(w, w.Nodes()...)
			removed := slices.DeleteFunc(w.State().Pods, func(*preemption.Pod) bool { return oneOf(w, true, true, false) })
			want := w.naiveRejection(p, node, removed)
			seen[want] = true
			for _, view := range []preemption.View{w.Cluster, scanned{w.Cluster}} {
				prepared, err := preemption.All(preemption.PodTopologySpread(), preemption.InterPodAffinity()).Prepare(p, view)
				if w.must(err); prepared == nil && want == "" {
					continue
				}
				run, err := prepared.Begin(node)
				w.must(err)
				for _, o := range removed {
					w.must(run.Remove(o, w.Node(o.NodeName)))
				}
				if got, err := run.Fits(); err != nil || got.Message() != want {
					t.Fatalf("%T, node %s without %v: %v, %v; want %q", view, node.Name, removed, got, err, want)
				}
			}
			w.update()
			w.update()
		}
	})
	wantSeen(t, len(seen) == 6, "answers seen: %v, want a fit and five reasons", seen)
}

func TestConstraintsKeepTheLawsOfFilters(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		w := newConstrainedWorld(t, true)
		if !oneOf(w, true, false, false, false, false, false, false, false) { // the laws take long to check
			return
		}
		p := w.preemptor()
		w.must(preemptiontest.TestFilter(preemption.PodTopologySpread(), w.Cluster, p))
		// Without a term of its own the filter is skipped unless a bound pod repels the pod.
		p.Constraints.PodAntiAffinity = append(p.Constraints.PodAntiAffinity, w.term())
		w.must(preemptiontest.TestFilter(preemption.InterPodAffinity(), w.Cluster, p))
	})
}

// The engine skips nodes that constraints rule out. Examine skips none.
func TestConstraintsInDecisions(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		w := newConstrainedWorld(t, false)
		e := preemption.Evaluator{
			Victims: oneOf(w, preemption.VictimsReprieve, preemption.VictimsBest),
			Budgets: oneOf(w, preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected),
		}
		b := &preemption.PodDisruptionBudget{Namespace: "a", Name: "b", Selector: w.selector(), Allowed: oneOf[int32](w, 0, 1)}
		if w.State().AsKubeScheduler || !naive.Refused(b.Selector) {
			w.must(w.SetBudget(b))
		}
		p := w.preemptor()
		for range 3 {
			x, err := e.Examine(t.Context(), w.Cluster, p)
			w.must(err)
			r, err := e.Preempt(t.Context(), w.Cluster, p)
			w.must(err)
			if got, want := replay.Summary(r), replay.Summary(&x.Result); got != want {
				t.Fatalf("Preempt: %s\nExamine: %s", got, want)
			}
			if r.Outcome == preemption.OutcomePreempt {
				later, removed := *w, slices.Concat(r.Delete, r.Terminating)
				// Only kube-scheduler's reprieve subtracts pods that a spread never counted. Other plans must hold
				// once the victims are gone.
				if !w.State().AsKubeScheduler || e.Victims == preemption.VictimsBest {
					later.Cluster = w.Clone()
					for _, v := range removed {
						w.must(later.RemovePod(v.Namespace, v.Name))
					}
					removed = nil
					// The plan may count on nominated siblings, and then holds once they have started.
					for _, o := range e.CountedNominees(t.Context(), w.Cluster, p) {
						started := o.Clone()
						started.NodeName = nominationIn(w.Cluster, o)
						w.must(later.UpdatePod(started))
					}
				}
				if why := later.naiveRejection(p, r.Node, removed); why != "" {
					t.Fatalf("%s: %s", replay.Summary(r), why)
				}
			}
			if oneOf(w, false, true) {
				w.must(w.Commit(r))
				w.update()
			}
			// The next differs in its constraints alone, so no remembered answer may serve.
			next := w.preemptor()
			next.Requests, next.NodeSelector = p.Requests, p.NodeSelector
			p = next
		}
	})
}

// Members of a gang attract and repel each other: each must be feasible beside those before it.
func TestConstraintsInGangs(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		// Only kube-scheduler's method has the quirks of its filters.
		best := rapid.Bool().Draw(t, "best")
		w := newConstrainedWorld(t, !best)
		g := &preemption.Gang{Namespace: "a", Name: "gang", Priority: 5}
		first := w.preemptor()
		for i := range oneOf(w, 2, 3) {
			m := oneOf(w, first.Clone(), w.preemptor(), w.pod(5), w.pod(5))
			if m.Constraints == nil && oneOf(w, false, true) {
				m.Constraints = &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{{MatchFields: []preemption.Requirement{
					{Key: preemption.NodeNameField, Operator: preemption.SelectorIn, Values: []string{oneOf(w, "n0", "n1")}},
				}}}}
			}
			m.Namespace, m.Name, m.UID = "a", fmt.Sprint("m", i), fmt.Sprint("m", i)
			g.Members = append(g.Members, m)
		}
		var planner preemption.Planner = preemption.GivenPlacement{}
		if best {
			planner = preemption.BestPlacement{}
		}
		r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), w.Cluster, g, planner)
		if w.must(err); r.Outcome != preemption.OutcomePreempt && r.Outcome != preemption.OutcomeFits {
			return
		}
		for _, v := range slices.Concat(r.Delete, r.Terminating) {
			w.must(w.RemovePod(v.Namespace, v.Name))
		}
		for _, a := range r.Assignments {
			if why := w.naiveRejection(a.Pod, a.Node, nil); why != "" {
				t.Fatalf("%T: %s on %s without %v: %s", planner, a.Pod, a.Node.Name, r.Delete, why)
			}
			if c := a.Pod.Constraints; c != nil && c.NodeAffinity != nil && c.NodeAffinity[0].MatchFields[0].Values[0] != a.Node.Name {
				t.Fatalf("%T: %s on %s, against its node affinity", planner, a.Pod, a.Node.Name)
			}
			bound := a.Pod.Clone()
			bound.NodeName = a.Node.Name
			w.must(w.AddPod(bound))
		}
	})
}

func TestConstraintsAfterTermination(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		w := newConstrainedWorld(t, false)
		p, e, later := w.preemptor(), new(preemption.Evaluator), w.Clone()
		for _, o := range w.State().Pods {
			if o.Termination != preemption.NotTerminating {
				w.must(later.RemovePod(o.Namespace, o.Name))
			}
		}
		got, err := e.FitsAfterTermination(t.Context(), w.Cluster, p)
		w.must(err)
		then, err := e.Examine(t.Context(), later, p)
		if w.must(err); got.Outcome != preemption.OutcomeFits && (got.Outcome == preemption.OutcomeWaiting) != (then.Outcome == preemption.OutcomeFits) {
			t.Fatalf("%v, but once the terminating pods are gone: %v", got.Outcome, then.Outcome)
		}
	})
}
