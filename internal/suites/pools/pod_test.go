package pools

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/workload"
)

func TestUpdateNodeSeesALabelInASharedMap(t *testing.T) {
	for _, copied := range []bool{false, true} {
		var s scene
		s.addPod(s.addNode("own"), 64)
		spare := s.addNode("foreign")
		s.addPod(spare, 64).Priority = -1
		c, p := s.cluster(t), pendingIn("own", 64)
		preempt(t, advised(), c, p) // This builds the index.
		if copied {
			shallow := *spare
			spare = &shallow
		}
		spare.Labels["pool"] = "own"
		check(t, c.UpdateNode(spare))
		if r := preempt(t, advised(), c, p); r.Node != spare {
			t.Errorf("copied %v: the pod goes to %v, although %s is cheaper and now in its pool", copied, r.Node, spare)
		}
	}
}

// A custom filter of the same name does not make a selector count.
func TestSelectorCountsOnlyWithItsFilter(t *testing.T) {
	var s scene
	s.addPod(s.addNode("foreign"), 64)
	anyNode := func(*preemption.Pod, *preemption.Node) preemption.Status { return preemption.Status{} }
	e := &preemption.Evaluator{Filters: []preemption.Filter{preemption.NodeResources(), preemption.TaintToleration(), preemption.NodeFilter("NodeAffinity", anyNode)}}
	if r := preempt(t, e, s.cluster(t), pendingIn("own", 64)); len(r.Delete) != 1 {
		t.Errorf("the pod evicts %v, want the foreign pod", r.Delete)
	}
	r, err := e.PreemptGroup(t.Context(), s.cluster(t), gangOf(2, pendingIn("own", 32)), preemption.BestPlacement{})
	check(t, err)
	if len(r.Delete) != 1 {
		t.Errorf("the gang evicts %v, want the foreign pod", r.Delete)
	}
}

// An opaque filter hides what it is, so that the library has to ask it about each node.
type opaque struct{ preemption.Filter }

// decideBothWays returns the evaluator's decision. It has to be the same if the rules for nodes cannot use the index.
func decideBothWays(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	t.Helper()
	asking := *e
	for _, f := range preemption.DefaultFilters() {
		if name := f.Name(); name == "NodeAffinity" || name == "TaintToleration" {
			f = opaque{f}
		}
		asking.Filters = append(asking.Filters, f)
	}
	summary := func(r *preemption.Result) string {
		return fmt.Sprintln(r.Outcome, r.Node, r.Delete, r.Waiting, r.Nomination, r.CutShort, r.Reason)
	}
	r := preempt(t, e, c, p)
	if got, want := summary(r), summary(preempt(t, &asking, c, p)); got != want {
		t.Fatalf("%s with %v and %+v:\ngot  %swant %s", p, p.NodeSelector, p.Constraints, got, want)
	}
	return r
}

func TestFullPoolAmongFiveThousandNodes(t *testing.T) {
	size.Slow(t)
	const mostFilterRuns = 1000 // The other pools have 4,450 nodes with room.
	for _, s := range settings() {
		c := s.cluster(t)
		for _, kind := range workload.PoolPods() {
			for i := range 3 {
				r := decideBothWays(t, s.evaluator, c, replica(t, kind, i))
				if r.FilterRuns > mostFilterRuns {
					t.Errorf("%s, %s: the filters ran %d times, want at most %d", s.name, kind.Name, r.FilterRuns, mostFilterRuns)
				}
				carryOut(t, c, r)
			}
		}
	}
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// randomLabel may have an empty value, which is not the same as a missing label.
func randomLabel(r *rand.Rand) (key, value string) {
	return pick(r, "pool", "disk", "zone"), pick(r, "", "a", "b", "c")
}

func randomlySelective(r *rand.Rand, nodes []*preemption.Node) *preemption.Pod {
	p := pendingIn("", 16+r.Int64N(48))
	p.NodeSelector, p.Constraints = map[string]string{}, new(preemption.Constraints)
	for range r.IntN(3) {
		key, value := randomLabel(r)
		p.NodeSelector[key] = value
	}
	for range r.IntN(4) {
		var term preemption.NodeSelectorTerm
		for range r.IntN(3) {
			key, value := randomLabel(r)
			operator := pick(r, preemption.SelectorIn, preemption.SelectorIn, preemption.SelectorNotIn)
			if r.IntN(4) == 0 {
				name := pick(r, pick(r, nodes...).Name, "gone")
				term.MatchFields = append(term.MatchFields, preemption.Requirement{Key: "metadata.name", Operator: operator, Values: []string{name}})
			} else {
				values := []string{value, pick(r, "b", "unknown")}
				term.MatchExpressions = append(term.MatchExpressions, preemption.Requirement{Key: key, Operator: operator, Values: values})
			}
		}
		p.Constraints.NodeAffinity = append(p.Constraints.NodeAffinity, term)
	}
	return p
}

// Between the decisions nodes are relabelled, removed and added, and pods begin to terminate.
func TestIndexChangesNoDecision(t *testing.T) {
	outcomes := map[preemption.Outcome]int{}
	for seed := range uint64(size.Of(40, 400)) {
		r := rand.New(rand.NewPCG(seed, 2))
		setting := settings()[seed%4]
		var s scene
		s.state.AsKubeScheduler = seed/4%2 == 1
		for range 100 + r.IntN(100) {
			n := s.addNode(pick(r, "a", "b", "c"))
			key, value := randomLabel(r)
			n.Labels[key] = value
			for range 2 + r.IntN(3) {
				s.addPod(n, 16).Priority = r.Int32N(120)
			}
		}
		if setting.queues {
			s.state.Queues = []*preemption.Queue{{Name: "idle"}}
		}
		c := s.cluster(t)
		for i := range 50 {
			p := randomlySelective(r, c.Nodes())
			p.Name = fmt.Sprintf("seed-%d-pod-%d", seed, i)
			result := decideBothWays(t, setting.evaluator, c, p)
			outcomes[result.Outcome]++
			carryOut(t, c, result)
			changeANode(t, r, c)
		}
	}
	if len(outcomes) < 3 {
		t.Errorf("the outcomes are %v, want fits, preemptions and refusals", outcomes)
	}
}

func changeANode(t *testing.T, r *rand.Rand, c *preemption.Cluster) {
	n := pick(r, c.Nodes()...)
	key, value := randomLabel(r)
	switch r.IntN(4) {
	case 0:
		n.Labels[key] = value
		check(t, c.UpdateNode(n))
	case 1:
		delete(n.Labels, key)
		check(t, c.UpdateNode(n))
	case 2:
		for len(c.PodsOn(n)) > 0 {
			check(t, c.RemovePod("", c.PodsOn(n)[0].Name))
		}
		check(t, c.RemoveNode(n.Name))
		check(t, c.AddNode(n))
	case 3:
		if pods := c.PodsOn(n); len(pods) > 0 {
			p := pick(r, pods...).Clone()
			p.Termination, p.TerminatesAt = preemption.TerminatingOther, noon
			check(t, c.UpdatePod(p))
		}
	}
}
