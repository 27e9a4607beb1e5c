package combinations

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// failing is a filter that fails in one step on one node, and accepts everything else.
type failing struct{ node, step string }

func (failing) Name() string   { return "Failing" }
func (failing) Monotone() bool { return true }

func (f failing) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	if f.step == "node" {
		return failingOnNode{f}, nil
	}
	return f, nil
}

func (f failing) Begin(n *preemption.Node) (preemption.DryRun, error) {
	at := func(step string) error { return fixture.FailIf(n.Name == f.node && step == f.step) }
	return preemption.NewDryRun(
		func(*preemption.Pod, *preemption.Node) error { return nil },
		func(*preemption.Pod, *preemption.Node) error { return at("remove") },
		func() (preemption.Status, error) { return preemption.Status{}, at("fits") },
	), errors.Join(at("begin"), at("node"))
}

type failingOnNode struct{ failing }

func (f failingOnNode) NodeStatus(n *preemption.Node) (preemption.Status, error) {
	return preemption.Status{}, fixture.FailIf(n.Name == f.node)
}

// eachWayToFail calls try with a filter that fails on a node, in each step and at each place among the filters. The
// cluster has 300 full nodes and the nodes of the state, with and without queues.
func eachWayToFail(t *testing.T, s state, node string, steps []string, try func(*testing.T, *preemption.Evaluator, *preemption.Cluster)) {
	for _, n := range manyMachines(300, 8) {
		s.Nodes, s.Pods = append(s.Nodes, n), append(s.Pods, pod("on-"+n.Name, "", n.Name, 5, gpus(8)))
	}
	for _, s.Queues = range [][]*preemption.Queue{nil, list(queue("unused", nil))} {
		for _, step := range steps {
			f := failing{node, step}
			for place, filters := range map[string][]preemption.Filter{
				"last": append(preemption.DefaultFilters(), f), "first": append([]preemption.Filter{f}, preemption.DefaultFilters()...),
			} {
				t.Run(fmt.Sprintf("queues=%d/%s/%s", len(s.Queues), step, place), func(t *testing.T) {
					try(t, &preemption.Evaluator{Filters: filters}, cluster(t, s))
				})
			}
		}
	}
}

var stepsAsItIs = []string{"node", "begin", "fits"}

func TestNobodyIsEvictedWhileAnEmptyNodeCannotBeTested(t *testing.T) {
	eachWayToFail(t, state{Nodes: machines("empty")}, "empty", stepsAsItIs, func(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster) {
		for _, e.Victims = range []preemption.VictimPolicy{preemption.VictimsReprieve, preemption.VictimsBest} {
			for way, decide := range fixture.BothWays(e) {
				if r, err := decide(t.Context(), c, pod("train", "", "", 100, gpus(8))); !errors.Is(err, fixture.ErrHook) {
					t.Errorf("%s: the result is %+v and the error %v, want the filter's error", way, r, err)
				}
			}
		}
		for _, planner := range bothPlanners {
			for members := 1; members <= 2; members++ {
				g := gang("job", 100, pods(members, "job", "", "", 100, gpus(8))...)
				if r, err := e.PreemptGroup(t.Context(), c, g, planner); !errors.Is(err, fixture.ErrHook) {
					t.Errorf("%T, %d members: the result is %+v and the error %v, want the filter's error", planner, members, r, err)
				}
			}
		}
	})
}

// The other side: one node whose filter fails does not stop preemption in the whole cluster.
func TestFailureOnAFullNodeCostsOnlyThatNode(t *testing.T) {
	s := state{Nodes: machines("broken", "next"), Pods: list(pod("lowest", "", "broken", 1, gpus(8)), pod("low", "", "next", 2, gpus(8)))}
	eachWayToFail(t, s, "broken", append(stepsAsItIs, "remove"), func(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster) {
		for way, decide := range fixture.BothWays(e) {
			if r, err := decide(t.Context(), c, pod("train", "", "", 100, gpus(8))); err != nil || fmt.Sprint(r.Delete) != "[ns/low]" {
				t.Errorf("%s: the result is %+v and the error %v, want low evicted", way, r, err)
			}
		}
	})
}

func TestPodThatFitsElsewhereIsNotHeldUpByAFailure(t *testing.T) {
	eachWayToFail(t, state{Nodes: machines("broken", "free")}, "broken", stepsAsItIs, func(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster) {
		for way, decide := range fixture.BothWays(e) {
			if r, err := decide(t.Context(), c, pod("train", "", "", 100, gpus(8))); err != nil || r.Outcome != preemption.OutcomeFits {
				t.Errorf("%s: the result is %+v and the error %v, want a fit", way, r, err)
			}
		}
	})
}

// refusing returns a custom filter that keeps every pod off these nodes. It is no NodeFilter, so no search sees that.
func refusing(nodes ...string) preemption.Filter {
	return preemption.PodsFilter("Refusing", true, func(_ *preemption.Pod, n *preemption.Node, _ []*preemption.Pod) preemption.Status {
		if slices.Contains(nodes, n.Name) {
			return preemption.Status{Code: preemption.Unschedulable}
		}
		return preemption.Status{}
	})
}

func TestFailureOnANodeThatAnotherFilterRefusesCostsOnlyThatNode(t *testing.T) {
	s := state{Nodes: machines("empty", "next"), Pods: list(pod("low", "", "next", 2, gpus(8)))}
	eachWayToFail(t, s, "empty", stepsAsItIs, func(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster) {
		for place, filters := range map[string][]preemption.Filter{
			"before": slices.Concat(list(refusing("empty")), e.Filters),
			"after":  slices.Concat(e.Filters, list(refusing("empty"))),
			"nested": list(preemption.All(preemption.All(e.Filters...), refusing("empty"))),
		} {
			for way, decide := range fixture.BothWays(&preemption.Evaluator{Filters: filters}) {
				if r, err := decide(t.Context(), c, pod("train", "", "", 100, gpus(8))); err != nil || fmt.Sprint(r.Delete) != "[ns/low]" {
					t.Errorf("%s, %s: the result is %+v and the error %v, want low evicted", place, way, r, err)
				}
			}
		}
	})
}

// One member fits and is enough, so the plan has two cycles. Whichever call of the filter fails, there is no plan.
func TestFailureWhileAGangsMinimumIsPlacedFirst(t *testing.T) {
	c, job := cluster(t, state{Nodes: machines("a1"), Pods: list(pod("low", "", "a1", 0, gpus(4)))}), gang("job", 9, pods(2, "job", "", "", 9, gpus(4))...)
	job.MinCount = 1
	ask := func(f fixture.Faltering) (string, error) {
		r, err := (&preemption.Evaluator{Filters: list[preemption.Filter](f)}).PreemptGroup(t.Context(), c, job, nil)
		if err != nil {
			return "", err
		}
		return fmt.Sprint(r.Delete), nil
	}
	fixture.EveryCall{What: "the gang", Filter: preemption.NodeResources(), Once: true, Ask: ask, Want: "[ns/low]", Says: fixture.OfResources}.Check(t)
}
