package defaults

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
)

func inQueue(name string) func(*preemption.Pod) { return func(p *preemption.Pod) { p.Queue = name } }

func guaranteeing(queue string, cpu int64) *preemption.Queue {
	return &preemption.Queue{Name: queue, Guarantee: preemption.Resources{preemption.CPU: cpu}}
}

// The team ads runs a low pod, and research borrows. A service has spare replicas that make no room.
func TestSparingMakesNoPlanALastResort(t *testing.T) {
	for _, owner := range []preemption.Owner{{}, {Kind: "ReplicaSet", Name: "lone"}, {Kind: "Job", Name: "batch"}} {
		for guarantee, victim := range map[int64]string{4: "borrower", 2: "own"} {
			state := full(alone("own", 9, inQueue("ads"), ofJob), alone("borrower", 9, inQueue("research"), owned(owner.Kind, owner.Name), withPriority(50)),
				pod("web-1", "c", 0, 0, 9, of("web"), inQueue("research")), pod("web-2", "c", 0, 0, 9, of("web"), inQueue("research")))
			state.Queues = list(guaranteeing("ads", guarantee), guaranteeing("research", 0))
			c, urgent := build(t, state), pod("urgent", "", 100, 2, 0, inQueue("ads"))
			want(t, decide(t, c, urgent).Delete, victim)
			want(t, plan(t, c, urgent).Delete, victim)
		}
	}
}

func TestALowMemberMayReclaimFromAHigherBorrower(t *testing.T) {
	state := full(alone("borrower", 9, inQueue("lab"), withPriority(50)))
	state.Queues = list(guaranteeing("ads", 2), guaranteeing("lab", 0))
	gang := &preemption.Gang{Name: "job", Priority: 100, Members: list(pending("member", inQueue("ads")))}
	r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), build(t, state), gang, nil)
	check(t, err)
	want(t, r.Delete, "borrower")
}

// With these orders the best plan may violate more PDBs than the first. It is searched only to keep them, so it is not taken then.
func TestTheSecondSearchAmongTenantsAddsNoViolation(t *testing.T) {
	orders := list(preemption.LowestHighestPriority, preemption.FewestPods, preemption.FewestViolations)
	refused := 0
	for seed := range uint64(size.Of(2400, 6000)) {
		r := rand.New(rand.NewPCG(seed, 4))
		var pods []*preemption.Pod
		for i := range 7 {
			pods = append(pods, pod(fmt.Sprint("p", i), "a", r.Int32N(3), 1+r.Int64N(4), i, of(list("web", "web", "api")[r.IntN(3)]), ofJob))
		}
		state, urgent := full(pods...), pod("urgent", "", 1000, 3+r.Int64N(5), 0)
		state.Queues, state.DisruptionBudgets = list(guaranteeing("unused", 0)), pdb(selecting("web"), 0)
		violations := func(asKubeScheduler bool, victims preemption.VictimPolicy) int {
			state.AsKubeScheduler = asKubeScheduler
			result, err := (&preemption.Evaluator{Orders: orders, Victims: victims}).Preempt(t.Context(), build(t, state), urgent)
			check(t, err)
			return result.Violations
		}
		first := violations(true, preemption.VictimsReprieve)
		if got := violations(false, preemption.VictimsReprieve); got > first {
			t.Fatalf("seed %d: %d violations, but the first plan has %d", seed, got, first)
		}
		if first > 0 && violations(true, preemption.VictimsBest) > first {
			refused++
		}
	}
	if refused == 0 {
		t.Error("the best plan never has more violations")
	}
}
