package gangs

import (
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cases"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// The recorded plans spare nobody, so optimal_test.go holds them against BestPlacement with AsKubeScheduler. Here the default
// rules and the nil planner have to do as well as that, unless sparing has bought something.
func TestRecordedGangsByDefault(t *testing.T) {
	t.Parallel()
	all, spared := slices.Concat(gpuCases(t), cases.Read(t, "../../../testdata/mixed-gangs.jsonl.gz")), 0
	for i := 0; i < len(all); i += size.ByLevel(53, 13, 1) {
		x := all[i]
		state, e := x.State(), x.Evaluator(preemption.Evaluator{})
		best := legalPlan(t, fixture.Strict(t), e, fixture.NewCluster(t, state), x.Gang(), preemption.BestPlacement{})
		state.AsKubeScheduler = false
		got := legalPlan(t, fixture.Strict(t), e, fixture.NewCluster(t, state), x.Gang(), nil)

		is, was := rank(x, placed(got), names(got.Delete)), rank(x, placed(best), names(best.Delete))
		if slices.Compare(is, was) <= 0 {
			continue
		}
		spared++
		const members, violations, lastResort = 0, 2, 3
		if is[members] > was[members] || is[violations] > was[violations] || is[lastResort] > was[lastResort] {
			t.Errorf("%s: the plan ranks %v, and without sparing %v", x.Name, is, was)
		}
		if err := fixture.CheckSparing(state, got.Delete, best.Delete); err != nil {
			t.Errorf("%s: %v", x.Name, err)
		}
	}
	t.Logf("sparing has made %d plans dearer", spared)
	if spared == 0 && size.Full() {
		t.Error("no plan spares anybody")
	}
}

// No pod has an owner, so every plan has outages. The search block by block needs all its steps to find the rack of priority
// 20, whether or not a second search for spare replicas follows.
func TestOutagesCostAGangNoHigherPriority(t *testing.T) {
	size.Slow(t)
	for _, hasSpareReplicas := range []bool{false, true} {
		s := oneCheapRack(44, 3400)
		s.state.AsKubeScheduler = false
		for _, p := range s.state.Pods {
			p.Owner = preemption.Owner{}
		}
		if hasSpareReplicas {
			s.state.Pods[0].Owner.Kind, s.state.Pods[1].Owner.Kind = "ReplicaSet", "ReplicaSet"
		}
		g := gangOf(role("head", 1, 0, 8), role("loader", 40, 0, 24), inOneRack(role("worker", 128, 2, 20)))
		r, err := new(preemption.Evaluator).PreemptGroup(fixture.Strict(t), fixture.NewCluster(t, *s.state), g, nil)
		if err != nil {
			t.Fatal(err)
		}
		isHigher := func(p *preemption.Pod) bool { return p.Priority > 20 }
		if want := 128 + 4 + 12*40; len(r.Delete) != want || slices.ContainsFunc(r.Delete, isHigher) {
			t.Errorf("spare replicas: %t; %d victims, want %d up to priority 20", hasSpareReplicas, len(r.Delete), want)
		}
	}
}
