package combinations

import (
	"context"
	"testing"

	"example.com/preemption"
)

// The pod web waits for its victim on node a. One member fits beside both of them, and the other one evicts on node b.
// The first two rows are from a run of kube-scheduler 1.38.0-rc.0 on such a cluster.
func TestAReadyMemberClearsNoNomination(t *testing.T) {
	acceptsAll := func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
		return preemption.Status{}
	}
	oneOnEachNode := func(_ context.Context, view preemption.View, _ *preemption.Gang) ([]*preemption.Node, error) {
		return view.Nodes(), nil
	}
	type question struct {
		state     state
		gang      *preemption.Gang
		evaluator preemption.Evaluator
		planner   preemption.Planner
	}
	for _, row := range []struct {
		name    string
		change  func(*question)
		cleared string
	}{
		{"the minimum fits", func(*question) {}, ""},
		{"all members are needed", func(q *question) { q.gang.MinCount = 2 }, "web"},
		{"a further member preempts on that node", func(q *question) {
			q.gang.Members = append(q.gang.Members, pod("third", "", "", 100, gpus(4)))
		}, "web"},
		{"a placer places all members", func(q *question) {
			q.planner = preemption.GivenPlacement{Placer: oneOnEachNode}
		}, "web"},
		{"no group would keep the other member in the rack", func(q *question) {
			q.gang.Within = "rack"
			inGroup("", q.gang.Members...)
		}, "web"},
		{"BestPlacement", func(q *question) { q.planner = preemption.BestPlacement{} }, ""},
		{"Accept", func(q *question) { q.evaluator.Accept = acceptsAll }, ""},
		{"BudgetsRespected", func(q *question) { q.evaluator.Budgets = preemption.BudgetsRespected }, ""},
		{"SpareLastReplicas", func(q *question) { q.evaluator.SpareLastReplicas = true }, ""},
		{"Pack", func(q *question) { q.evaluator.Pack = gpu }, ""},
		{"1.37", func(q *question) { q.state.Release = preemption.Release137 }, ""},
		{"the default rules", func(q *question) { q.state.AsKubeScheduler = false }, "web"},
		{"tenants", func(q *question) { q.state.Queues = list(queue("unused", nil)) }, "web"},
	} {
		t.Run(row.name, func(t *testing.T) {
			web := pod("web", "", "", 50, gpus(4))
			web.NominatedNode = "a"
			q := &question{
				state: state{AsKubeScheduler: true, Nodes: machines("a", "b"), Pods: list(
					evicted(pod("old", "", "a", 10, gpus(4))), web, pod("batch", "", "b", 5, gpus(4)), pod("db", "", "b", 200, gpus(4)),
				)},
				gang: gang("job", 100, pod("first", "", "", 100, gpus(4)), pod("second", "", "", 100, gpus(4))),
			}
			q.gang.MinCount = 1
			for _, n := range q.state.Nodes {
				n.Labels = map[string]string{"rack": "r"}
			}
			row.change(q)
			c := cluster(t, q.state)
			r := askGang(t, q.evaluator, c, q.gang, q.planner)
			if got := listed(r.ClearNominations); got != row.cleared || r.Outcome != preemption.OutcomePreempt {
				t.Fatalf("the plan clears [%s], want a preemption that clears [%s]:\n%s", got, row.cleared, r.Explain())
			}
			if err := c.CommitGroup(r); err != nil {
				t.Fatal(err)
			}
			if keeps := c.NominatedTo("a")[0].Name == "web"; keeps != (row.cleared == "") {
				t.Errorf("after the commit, the pods %v are nominated to a", c.NominatedTo("a"))
			}
		})
	}
}
