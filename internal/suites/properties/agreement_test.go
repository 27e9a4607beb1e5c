package properties

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/draw"
	"example.com/preemption/internal/testkit/naive"
	"example.com/preemption/preemptiontest"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

// sameVictims compares victims by what callers see of them.
var sameVictims = cmp.Options{cmpopts.EquateEmpty()}

// Preempt decides what Examine decides, in every field but for how often filters
// were run, also with a caller's filters and criteria. Where a filter fails it may
// decide otherwise in one way: it does not see a failure on a node that it did not
// have to ask about, so the node may be its answer, or there may be no error.
func TestAgreementProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		e, _ := drawEvaluator(t, s)
		drawPolicy(t, e)
		c := newCluster(t, s.ClusterState)
		x, errExamine := e.Examine(t.Context(), c, s.Preemptor)
		r, errPreempt := e.Preempt(t.Context(), c, s.Preemptor)
		if errPreempt != nil {
			if errExamine == nil || errExamine.Error() != errPreempt.Error() || !isProvoked(e, errPreempt) {
				t.Fatalf("Examine: %v, Preempt: %v", errExamine, errPreempt)
			}
			return
		}
		if failed := failures(x, errExamine); r.Node != nil && failed[r.Node.Name] {
			return
		}
		if errExamine != nil {
			if r.Outcome != preemption.OutcomeUnhelpful || len(failures(x, errExamine)) == 0 {
				t.Fatalf("Examine: %v, Preempt: %v", errExamine, r)
			}
			return
		}
		r.FilterRuns = x.FilterRuns
		if diff := cmp.Diff(&x.Result, r, sameVictims); diff != "" {
			t.Fatalf("Preempt differs (-Examine +Preempt):\n%s", diff)
		}
		if len(failures(x, nil)) == 0 {
			checkResult(t, c, s, e, r)
		}
	})
}

// isProvoked reports whether an error follows from a drawn setting: the flaky filter, or statuses that refuse a
// node with room.
func isProvoked(e *preemption.Evaluator, err error) bool {
	return errors.Is(err, errFlaky) || e.Statuses != nil && errors.Is(err, preemption.ErrNoVictim)
}

// needDecision ends a case that has no decision. After a provoked error rapid draws another case, and it fails if
// it finds too few.
func needDecision(t *rapid.T, e *preemption.Evaluator, err error) {
	t.Helper()
	if isProvoked(e, err) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// failures returns the names of the nodes on which a step failed.
func failures(x *preemption.Examination, err error) map[string]bool {
	failed := make(map[string]bool)
	note := func(err error) {
		if step, ok := errors.AsType[*preemption.StepError](err); ok {
			failed[step.Node] = true
		}
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, err := range joined.Unwrap() {
			note(err)
		}
	}
	if x != nil {
		for i := range x.Nodes {
			note(x.Nodes[i].Err)
		}
	}
	return failed
}

// drawPolicy puts filters and criteria of the caller's own into the evaluator. It reports whether one of them judges or
// orders sets of victims.
func drawPolicy(t *rapid.T, e *preemption.Evaluator) (hooked bool) {
	if draw.OneIn(t, 2, "own filters") {
		e.Filters = []preemption.Filter{}
		for _, f := range rapid.Permutation(append(preemption.DefaultFilters(), preemption.FilterFunc(apart), atMost{3}, flaky{"n1"})).Draw(t, "filters") {
			if f.Name() == "NodeResourcesFit" || draw.OneIn(t, 2, f.Name()) {
				e.Filters = append(e.Filters, f)
				same := func(d preemption.Filter) bool { return d.Name() == f.Name() }
				hooked = hooked || !slices.ContainsFunc(preemption.DefaultFilters(), same)
			}
		}
		if draw.OneIn(t, 3, "nested") {
			e.Filters = []preemption.Filter{preemption.All(e.Filters...)}
		}
	}
	if draw.OneIn(t, 4, "own importance") {
		e.Compare = func(a, b *preemption.Victim) int { return preemption.CompareImportance(b, a) }
	}
	if draw.OneIn(t, 4, "own orders") {
		e.Orders = rapid.Permutation(preemption.DefaultOrders()).Draw(t, "orders")
	}
	return hooked || e.Compare != nil
}

// apart refuses nodes with a pod of the app x. It is not told to be monotone.
func apart(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
	for _, p := range pods {
		if p.Labels["app"] == "x" {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"app x is there"}}
		}
	}
	return preemption.Status{}
}

// atMost refuses nodes with so many pods that are not of the tier y. It is
// monotone and says so.
type atMost struct{ pods int }

func (atMost) Name() string { return "AtMost" }

func (f atMost) Prepare(_ *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	return preparedAtMost{f, view}, nil
}

type preparedAtMost struct {
	atMost
	view preemption.View
}

func (preparedAtMost) Monotone() bool { return true }

func (f preparedAtMost) Begin(n *preemption.Node) (preemption.DryRun, error) {
	r := &atMostRun{atMost: f.atMost, node: n}
	for _, p := range f.view.PodsOn(n) {
		if err := r.Add(p, n); err != nil {
			return nil, err
		}
	}
	return r, nil
}

type atMostRun struct {
	atMost
	node  *preemption.Node
	count int
}

func (r *atMostRun) Add(p *preemption.Pod, on *preemption.Node) error {
	if on == r.node && p.Labels["tier"] != "y" {
		r.count++
	}
	return nil
}

func (r *atMostRun) Remove(p *preemption.Pod, on *preemption.Node) error {
	if on == r.node && p.Labels["tier"] != "y" {
		r.count--
	}
	return nil
}

func (r *atMostRun) Fits() (preemption.Status, error) {
	if r.count >= r.pods {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"enough pods"}}, nil
	}
	return preemption.Status{}, nil
}

var errFlaky = errors.New("this node always fails")

// flaky fails on one node.
type flaky struct{ node string }

func (flaky) Name() string { return "Flaky" }

func (f flaky) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) { return f, nil }

func (f flaky) Begin(n *preemption.Node) (preemption.DryRun, error) {
	if n.Name == f.node {
		return nil, errFlaky
	}
	return f, nil
}

func (flaky) Monotone() bool                                 { return true }
func (flaky) Add(*preemption.Pod, *preemption.Node) error    { return nil }
func (flaky) Remove(*preemption.Pod, *preemption.Node) error { return nil }
func (flaky) Fits() (preemption.Status, error)               { return preemption.Status{}, nil }

// The composable functions, put together by hand, find on each node what the
// evaluator finds.
func TestComposedProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		e, w := drawEvaluator(t, s)
		hooked := drawPolicy(t, e)
		if e.Filters == nil {
			e.Filters = preemption.DefaultFilters()
		}
		c := newCluster(t, s.ClusterState)
		x, err := e.Examine(t.Context(), c, s.Preemptor)
		needDecision(t, e, err)
		groups := groupsOf(s, c)
		prepared, err := preemption.All(e.Filters...).Prepare(s.Preemptor, c)
		if err != nil {
			t.Fatal(err)
		}
		for i := range x.Nodes {
			report := &x.Nodes[i]
			if !report.Examined {
				continue
			}
			if _, err := prepared.Begin(report.Node); err != nil {
				continue // the flaky one, on its node
			}
			victims := s.Release.Victims(report.Node, c, groups)
			// After a revision, a node's report can come from a search that was offered fewer victims.
			spared := strings.HasPrefix(x.DecidedBy, "sparing")
			shared := strings.Contains(x.DecidedBy, "sharing") && report.Node == x.Node
			if !s.AsKubeScheduler && (spared || shared) {
				victims = naive.Filtered(victims, func(v *preemption.Victim) bool {
					return slices.ContainsFunc(report.Removed, func(o *preemption.Victim) bool { return o.Pods[0] == v.Pods[0] })
				})
			}
			nodeCase := func() preemption.NodeCase {
				run, err := prepared.Begin(report.Node)
				if err != nil {
					t.Fatal(err)
				}
				return preemption.NodeCase{
					Preemptor: s.Preemptor, Node: report.Node, DryRun: run, Nominated: w.heldOn(report.Node),
					Victims: victims, Budgets: s.DisruptionBudgets,
					Release: s.ForVictims(), Eligible: e.Eligible, Compare: e.Compare,
				}
			}
			selections, err := w.composed(nodeCase, hooked, e.Orders)
			if err != nil {
				t.Fatal(err)
			}
			selection := selections[0]
			got := preemption.Selection{Status: report.Status}
			if report.Candidate != nil {
				got = preemption.Selection{Victims: report.Candidate.Victims, Violations: report.Candidate.Violations}
			} else if report.Err != nil || selection.Status.Fits() {
				continue // fits with nothing evicted: the evaluator's affair
			}
			if spared && slices.Equal(got.Status.Reasons, tooFewSpares) && !selection.Status.Fits() {
				continue // the composed search has found no victims either
			}
			if !slices.ContainsFunc(selections, func(s preemption.Selection) bool { return cmp.Equal(s, got, sameVictims) }) {
				t.Fatalf("node %s (-composed +evaluator):\n%s", report.Node.Name, cmp.Diff(selection, got, sameVictims))
			}
		}
	})
}

var tooFewSpares = []string{"node(s) had too few spare replicas"}

// composed returns what the evaluator may select on a node. By the library's own rules that is the best victims. With a
// hook it is the reprieve's, unless a PDB may have misled that.
func (w twin) composed(nodeCase func() preemption.NodeCase, hooked bool, orders []preemption.Order) ([]preemption.Selection, error) {
	c := nodeCase()
	if w.AsKubeScheduler {
		reprieve, err := preemption.SelectVictimsOnNode(c)
		return []preemption.Selection{reprieve}, err
	}
	c.BudgetPolicy = preemption.BudgetsExact
	reprieve, err := preemption.SelectVictimsOnNode(c)
	best, errBest := preemption.SelectBestVictimsOnNode(nodeCase(), orders...)
	best.Exact, err = false, errors.Join(err, errBest) // a report does not say it
	aboveLowest := func(v *preemption.Victim) bool {
		return slices.ContainsFunc(c.Victims, func(o *preemption.Victim) bool { return o.Priority < v.Priority })
	}
	switch {
	case !hooked || reprieve.Violations > 0:
		return []preemption.Selection{best}, err
	case len(c.Budgets) > 0 && slices.ContainsFunc(reprieve.Victims, aboveLowest):
		return []preemption.Selection{reprieve, best}, err
	}
	return []preemption.Selection{reprieve}, err
}

// heldOn returns the nominees of a node, at the priorities with which they hold their room.
func (w twin) heldOn(n *preemption.Node) (held []*preemption.Pod) {
	for _, p := range w.NominatedTo(n) {
		raised := *p
		raised.Priority = w.HoldsAt(p)
		held = append(held, &raised)
	}
	return held
}

// Release.Victims finds the units of the twin, on every node.
func TestVictimsProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		w := twin{Case: s}
		c := newCluster(t, s.ClusterState)
		groups := groupsOf(s, c)
		for _, n := range s.Nodes {
			got := s.Release.Victims(n, c, groups)
			if diff := cmp.Diff(w.VictimsOn(n), got, sameVictims); diff != "" {
				t.Fatalf("%v.Victims(%s) (-twin +got):\n%s", s.Release, n.Name, diff)
			}
			if diff := cmp.Diff(got, s.Release.Victims(n, c, c.Groups()), sameVictims); diff != "" {
				t.Fatalf("the victims differ with the cluster's own groups:\n%s", diff)
			}
			newest := s
			newest.Release = preemption.ReleaseNewest
			if diff := cmp.Diff(newest.VictimsOn(n), preemption.Victims(n, c, c.Groups()), sameVictims); diff != "" {
				t.Fatalf("Victims is not the newest release's:\n%s", diff)
			}
		}
	})
}

// What is removed from a node are its units of lower priority that may be
// evicted: those that Release.Victims finds are those that the cluster compiled.
func TestRemovedProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		e, w := drawEvaluator(t, s)
		c := newCluster(t, s.ClusterState)
		x, err := e.Examine(t.Context(), c, s.Preemptor)
		needDecision(t, e, err)
		groups := groupsOf(s, c)
		if w.decide().Revised { // the reports are then those of a narrower search
			return
		}
		for i := range x.Nodes {
			r := &x.Nodes[i]
			if !r.Examined {
				continue
			}
			want := naive.Filtered(s.Release.Victims(r.Node, c, groups), w.mayEvict)
			if diff := cmp.Diff(w.inOrderOfRemoval(want), r.Removed, sameVictims); diff != "" {
				t.Fatalf("removed from %s (-Victims +removed):\n%s", r.Node.Name, diff)
			}
		}
	})
}

// The built-in filters obey the laws that preemptiontest checks, by themselves
// and together; and so do functions, and the filters of these tests.
func TestFilterLawsProperty(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("each check is hundreds of dry runs")
	}
	rapid.Check(t, func(t *rapid.T) {
		if !draw.OneIn(t, 8, "this one") { // an eighth will do
			return
		}
		s := draw.Case(t)
		c := newCluster(t, s.ClusterState)
		f := draw.Pick(t, "filter", append(preemption.DefaultFilters(), preemption.All(preemption.DefaultFilters()...), preemption.FilterFunc(apart), atMost{3})...)
		if err := preemptiontest.TestFilter(f, c, s.Preemptor, draw.Preemptor(t)); err != nil {
			t.Fatal(err)
		}
	})
}

// groupsOf returns the groups of a case. Only a cluster's own know the library's rules.
func groupsOf(s naive.Case, c *preemption.Cluster) *preemption.Groups {
	if s.AsKubeScheduler {
		return preemption.NewGroups(s.PodGroups, s.CompositePodGroups)
	}
	return c.Groups()
}
