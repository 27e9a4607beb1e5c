package gangs

import (
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/preemptiontest"
)

// A scheduler may wrap a filter to rename it or to time it. These tests hold pods and gangs to two laws about that.

type renamed struct {
	preemption.Filter
	name string
}

func (f renamed) Name() string { return f.name }

// A hiding filter wraps the dry runs too, so the library sees nothing of the filter inside.
type hiding struct{ preemption.Filter }

func (f hiding) Prepare(p *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	prepared, err := f.Filter.Prepare(p, view)
	if prepared == nil {
		return nil, err
	}
	return hidingRuns{prepared}, err
}

type hidingRuns struct{ preemption.Prepared }

func (p hidingRuns) Begin(n *preemption.Node) (preemption.DryRun, error) {
	run, err := p.Prepared.Begin(n)
	return struct{ preemption.DryRun }{run}, err
}

func (x *smallCase) decideForFirstMember(t *testing.T, c *preemption.Cluster) *preemption.Result {
	t.Helper()
	r, err := x.evaluator.Preempt(fixture.Strict(t), c, x.gang.Members[0])
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRenamingACustomFilterChangesNoVictim(t *testing.T) {
	t.Parallel()
	for seed := range uint64(size.Of(100, 1500)) {
		r := rand.New(rand.NewPCG(seed, 40))
		x := newSmallCase(r, 8+r.IntN(6))
		if oneIn(r, 3) {
			x.addConstraints(r)
		}
		c, filter := x.cluster(t), oneOf(r, customFilters...)
		victims := func(name string) [][]string {
			x.addFilter(renamed{filter, name})
			return [][]string{
				names(x.decideForFirstMember(t, c).Delete), names(x.decide(t, c, nil).Delete), names(x.decide(t, c, preemption.BestPlacement{}).Delete),
			}
		}
		name := oneOf(r, "", oneOf(r, preemption.DefaultFilters()...).Name())
		if got, want := victims(name), victims("Custom"); !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("seed %d: under the name %q the victims are %v, want %v", seed, name, got, want)
		}
	}
}

// The checks use the filters without wrappers, and hold an Exact answer to a brute force.
func TestWrappingABuiltInFilterKeepsPlansLegalAndExactTrue(t *testing.T) {
	t.Parallel()
	for seed := range uint64(size.Of(600, 10_000)) {
		r := rand.New(rand.NewPCG(seed, 41))
		x := newSmallCase(r, 2+r.IntN(3))
		x.addConstraints(r)
		x.addUncountedPods(r)
		x.evaluator.Victims = oneOf(r, preemption.VictimsReprieve, preemption.VictimsBest)
		c, plain := x.cluster(t), preemptiontest.Settings{Evaluator: x.evaluator, Most: 12, Release: x.state.Release}
		plain.Groups = c.Groups()
		want := x.decideForFirstMember(t, c)
		for _, f := range preemption.DefaultFilters() {
			x.evaluator.Filters = append(x.evaluator.Filters, oneOf[preemption.Filter](r, f, f, renamed{f, "Mine"}, hiding{f}))
		}
		got := x.decideForFirstMember(t, c)
		sameMethod := x.state.Queues == nil || got.Exact && want.Exact // among queues, the first plan depends on the sums
		if got.Outcome != want.Outcome || sameMethod && !slices.Equal(harm(c, 1, got.Delete), harm(c, 1, want.Delete)) {
			t.Errorf("seed %d: the pod gets %v of %v, want %v of %v", seed, got.Outcome, got.Victims, want.Outcome, want.Victims)
		}
		if err := preemptiontest.CheckResult(c, c.DisruptionBudgets(), got.Preemptor, got, plain); !sameMethod && err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		for _, planner := range bothPlanners {
			if err := preemptiontest.CheckGang(c, x.decide(t, c, planner), plain); err != nil {
				t.Errorf("seed %d, %T: %v", seed, planner, err)
			}
		}
	}
}

// addUncountedPods makes pods that a spread selects but does not count.
func (x *smallCase) addUncountedPods(r *rand.Rand) {
	for _, p := range x.state.Pods {
		if oneIn(r, 3) {
			p.Labels = jobSelector().MatchLabels
		}
		if p.NodeName != "" && oneIn(r, 3) {
			p.Termination = preemption.TerminatingOther
		}
	}
	if spreads := x.gang.Members[0].Constraints.TopologySpread; len(spreads) > 0 && oneIn(r, 5) {
		spreads[0].Selector = &preemption.Selector{}
	}
}
