package combinations

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// failingOn is a filter that accepts every node but the one of this name, where it fails.
type failingOn string

func (failingOn) Name() string { return "Failing" }

func (f failingOn) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	return f, nil
}

func (f failingOn) Begin(n *preemption.Node) (preemption.DryRun, error) {
	ignore := func(*preemption.Pod, *preemption.Node) error { return nil }
	return preemption.NewDryRun(ignore, ignore, func() (preemption.Status, error) {
		if n.Name == string(f) {
			return preemption.Status{}, errors.New("the node's devices are unknown")
		}
		return preemption.Status{}, nil
	}), nil
}

func TestProvedRefusalSurvivesAFailingFilter(t *testing.T) {
	e := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), failingOn("a"))}
	for proof, limit := range map[string]int64{"limit": 16, "room for at most 2": 99} {
		s := state{Nodes: machines("a", "b"), Queues: list(&preemption.Queue{Name: "ads", Limit: justGPUs(limit)})}
		s.Pods = onEach(s.Nodes, 1, "ads", 0, gpus(8))
		for _, planner := range bothPlanners {
			r := askGang(t, e, cluster(t, s), gang("job", 9, pods(3, "w", "ads", "", 9, gpus(8))...), planner)
			if !r.Exact || r.Nomination != preemption.ClearNomination || !strings.Contains(r.Reason, proof) {
				t.Errorf("%T: want a refusal that is proved by %q:\n%s", planner, proof, r.Explain())
			}
		}
	}
}

// Two launchers select the one node without GPUs, and three workers need the others.
func TestRefusalBlamesTheMembersThatLackRoom(t *testing.T) {
	const selector, cordon = "selector", "unschedulable"
	for name, c := range map[string]struct {
		change func(*state)
		blamed string
	}{
		"a worker's node is cordoned": {func(s *state) { s.Nodes[3].Unschedulable = true }, cordon},
		"the launchers' node is full": {func(s *state) { s.Pods = append(s.Pods, pod("db", "ads", "cpu", 99, size(0, 8))) }, selector},
		"the queue has a limit":       {func(s *state) { s.Queues[0].Limit = justGPUs(8) }, ""},
	} {
		s := state{Nodes: append(list(node("cpu", size(0, 8))), machines("a", "b", "c")...), Queues: list(queue("ads", nil))}
		s.Nodes[0].Labels, s.Pods = map[string]string{"pool": "cpu"}, list(pod("batch", "ads", "a", 0, gpus(1)))
		c.change(&s)
		launchers := pods(2, "launcher", "ads", "", 9, size(0, 1))
		for _, p := range launchers {
			p.NodeSelector = s.Nodes[0].Labels
		}
		job := gang("job", 9, slices.Concat(launchers, pods(3, "w", "ads", "", 9, gpus(8)))...)
		for _, planner := range bothPlanners {
			r := askGang(t, byDefault, cluster(t, s), job, planner)
			want(t, name, r.Outcome, preemption.OutcomeUnhelpful)
			for _, word := range list(selector, cordon) {
				if strings.Contains(r.Reason, word) != (word == c.blamed) {
					t.Errorf("%s, %T: want only %q in the reason %q", name, planner, c.blamed, r.Reason)
				}
			}
		}
	}
}
