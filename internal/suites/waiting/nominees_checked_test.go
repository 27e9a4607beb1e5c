package waiting

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
	"example.com/preemption/preemptiontest"
)

// These tests are about preemptiontest.CheckResult for an Evaluator that has both WaitFor and CountNominees.

func (x *burst) checkResult(c *preemption.Cluster, r *preemption.Result) error {
	return preemptiontest.CheckResult(c, nil, x.pending, r, preemptiontest.Settings{Evaluator: *x.Evaluator, Most: 4})
}

// yieldingBurst has nodes of one CPU. n0 is empty, but the lower pod report is nominated to it. n1 and n2 each run a
// terminating pod, and a sibling is nominated to n2. So the pending pod fits only in the room of report, and waits on n1.
func yieldingBurst(constraints *preemption.Constraints) *burst {
	x := &burst{Evaluator: patientAt(0), pending: web("new", "")}
	x.CountNominees, x.pending.Constraints = true, constraints
	x.Nodes = nodes(3, 1)
	x.Pods = []*preemption.Pod{nominated(batch("report", ""), "n0"), ending(batch("old-1", "n1"), 30), ending(batch("old-2", "n2"), 30)}
	x.sibling = x.nominate("sibling", "n2")
	return x
}

func TestCheckResultAcceptsAWaitThatSparesALowerNominee(t *testing.T) {
	for name, constraints := range map[string]*preemption.Constraints{
		"no constraints":        nil,
		"anti-affinity by host": avoiding("web", "host"),
		"anti-affinity by zone": avoiding("web", "zone"),
		"a spread":              spreading("web", "zone"),
	} {
		t.Run(name, func(t *testing.T) {
			x := yieldingBurst(constraints)
			c := x.cluster()
			r := must(x.Preempt(t.Context(), c, x.pending))
			same(t, whatItDoes(r), "awaits [shop/old-1] on n1")
			check(t, x.checkResult(c, r))
		})
	}
}

// Each case spoils the right wait, or changes the cluster after the decision.
func TestCheckResultRejectsAWrongWait(t *testing.T) {
	for _, tt := range []struct {
		name  string
		spoil func(x *burst, r *preemption.Result)
		want  string
	}{
		{"n0 is free", func(x *burst, _ *preemption.Result) { x.remove("report") }, "fits on node n0"},
		{"n0 has room beside its nominee", func(x *burst, _ *preemption.Result) {
			x.Nodes[0] = nodes(1, 2)[0]
		}, "fits on node n0"},
		{"another node is free", func(x *burst, _ *preemption.Result) { x.Nodes = nodes(4, 1) }, "fits on node n3"},
		{"WaitFor is not set", func(x *burst, _ *preemption.Result) { x.WaitFor = nil }, "fits on node n0"},
		{"it awaits the sibling's room", func(x *burst, r *preemption.Result) {
			old := x.Pods[2]
			r.Node, r.Waiting = x.Nodes[2], []*preemption.Pod{old}
			r.Victims = []*preemption.Victim{preemption.NewPodVictim(old, r.Node)}
		}, "not enough on node n2"},
		{"it evicts too", func(_ *burst, r *preemption.Result) { r.Delete = r.Waiting }, "only waits, but evicts"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			x := yieldingBurst(avoiding("web", "host"))
			r := must(x.Preempt(t.Context(), x.cluster(), x.pending))
			tt.spoil(x, r)
			if err := x.checkResult(x.cluster(), r); !strings.Contains(fmt.Sprint(err), tt.want) {
				t.Errorf("the error is %v, want one with %q", err, tt.want)
			}
		})
	}
}

// A higher sibling is nominated to n0, and a further replica there would break its spread. Until it has started, the pod keeps out.
func TestCheckResultAcceptsThatASpreadRepels(t *testing.T) {
	for name, replicas := range map[string][]*preemption.Pod{
		"from free room": nil,
		"from the room of a replica that it could evict": {pod("web", "low", 1, "n0")},
	} {
		for _, mode := range []string{"default", "tenants"} {
			t.Run(name+"/"+mode, func(t *testing.T) {
				x := &burst{Evaluator: new(preemption.Evaluator), pending: pod("web", "new", 500, "")}
				x.pending.Constraints = spreading("web", "host")
				x.pending.Constraints.TopologySpread[0].MaxSkew = 3
				x.Nodes, x.Pods = nodes(2, 2), append(replicas, batch("batch-1", "n1"), batch("batch-2", "n1"))
				x.nominate("sibling", "n0").Constraints = spreading("web", "host")
				if len(replicas) > 0 {
					x.run("n1")
				}
				modes[mode](&x.ClusterState)
				c := x.cluster()
				r := must(x.Preempt(t.Context(), c, x.pending))
				same(t, r.Node.Name, "n1")
				check(t, x.checkResult(c, r))
			})
		}
	}
}

func TestCheckResultAcceptsEveryDecisionWithBothSettings(t *testing.T) {
	seen := make(map[string]int)
	rapid.Check(t, func(t *rapid.T) {
		w := world.New(world.Seeded(rapid.Uint64().Draw(t, "seed"), rapid.Uint64().Draw(t, "stream")))
		x := drawBurst(w)
		x.CountNominees, x.WaitFor = true, patientAt(0).WaitFor

		// A lower nominee holds the free room of some nodes, so that the pod often has to choose between that and a wait.
		for i, n := range x.Nodes {
			if w.OneIn(3) {
				n.Allocatable[preemption.CPU] += 1000
				x.Pods = append(x.Pods, nominated(batch(fmt.Sprint("report-", i), ""), n.Name))
			}
		}
		c := x.cluster()
		r := must(x.Preempt(t.Context(), c, x.pending))
		check(t, x.checkResult(c, r))

		if len(x.CountedNominees(t.Context(), c, x.pending)) > 0 && len(r.Waiting) > 0 && len(r.Victims) > 0 {
			withoutSettings := must(new(preemption.Evaluator).Preempt(t.Context(), c, x.pending))
			seen["a wait instead of "+withoutSettings.Outcome.String()]++
		}
	})
	wantSeen(t, seen, "a wait instead of fits", "a wait instead of preempt")
}
