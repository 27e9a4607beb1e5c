package combinations

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// A hopelessGang is one that a sum rules out.
type hopelessGang struct {
	name, reason string
	state        state
	evaluator    preemption.Evaluator
	workers      int // of 8 GPUs; with one fewer there is a plan, unless this is 16
}

func (h hopelessGang) gang(workers int) *preemption.Gang {
	return gang("job", 0, role(workers, "worker", gpus(8), nil)...)
}

var respecting = preemption.Evaluator{Budgets: preemption.BudgetsRespected}

// protecting puts all bound pods under one PDB.
func protecting(allowed int32, s state) state {
	for _, p := range s.Pods {
		p.Labels = map[string]string{"app": "batch"}
	}
	s.DisruptionBudgets = list(&preemption.PodDisruptionBudget{
		Namespace: "ns", Name: "batch", Selector: selecting(s.Pods[0]), Allowed: allowed,
	})
	return s
}

// hopelessGangs returns the cases on so many nodes, a multiple of four.
func hopelessGangs(nodes int) []hopelessGang {
	all, half := int64(8*nodes), nodes/2
	full := func(ads, lab int64) state { return lentOut(manyMachines(nodes, 16), ads, lab, 1) }

	scattered := full(all, 0)
	scattered.Queues = append(scattered.Queues, queue("steady", gpus(all)))
	for i := 0; i < len(scattered.Pods); i += 8 {
		scattered.Pods[i].Queue = "steady"
	}
	inUse := full(all/2, 0)
	for _, p := range inUse.Pods[:all/4] {
		p.Queue = "ads"
	}
	limited := full(all, 0)
	limited.Queues[0].Limit, limited.Pods = gpus(all/2), nil
	twoPDBs := protecting(int32(all/2), full(all, 0))
	twoPDBs.DisruptionBudgets = append(twoPDBs.DisruptionBudgets, protecting(int32(all), twoPDBs).DisruptionBudgets[0])
	twoPDBs.DisruptionBudgets[1].Name = "loose"
	return []hopelessGang{
		{"no node can be cleared", "Borrowed rule: queue steady", scattered, byDefault, 16},
		{"beyond the guarantee", "Claim rule", full(all/2, 0), byDefault, half + 1},
		{"the guarantee is in use", "Claim rule", inUse, byDefault, nodes/4 + 1},
		{"beyond what is borrowed", "may be evicted", full(all, all/2), byDefault, half + 1},
		{"beyond the limit", "Limit rule", limited, byDefault, half + 1},
		{"beyond a PDB", "may be evicted", protecting(int32(all/2), full(all, 0)), respecting, half + 1},
		{"beyond the tighter of two PDBs", "may be evicted", twoPDBs, respecting, half + 1},
	}
}

func wantProved(t *testing.T, r *preemption.GangResult, reason string) {
	t.Helper()
	if r.Outcome != preemption.OutcomeUnhelpful || !r.Exact || r.CutShort || strings.Contains(r.Reason, "cut short") ||
		!strings.Contains(r.Reason, reason) {
		t.Errorf("%v, exact %t, cut short %t: %s; want a proved refusal that says %q",
			r.Outcome, r.Exact, r.CutShort, r.Reason, reason)
	}
}

// The refusal is proved before any victim is looked at, so Eligible hears of a few nodes at most.
func TestSumsRefuseAHopelessGang(t *testing.T) {
	const nodes = 200
	for _, h := range hopelessGangs(nodes) {
		t.Run(h.name, func(t *testing.T) {
			c, e, asked := cluster(t, h.state), h.evaluator, map[*preemption.Node]bool{}
			e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
				if v.Pods[0].Queue == "lab" {
					asked[n] = true
				}
				return true
			}
			for _, planner := range bothPlanners {
				r, err := e.PreemptGroup(t.Context(), c, h.gang(h.workers), planner)
				if err != nil {
					t.Fatal(err)
				}
				wantProved(t, r, h.reason)
			}
			if len(asked) > 32 {
				t.Errorf("victims on %d of %d nodes were looked at", len(asked), nodes)
			}
			if r, err := h.evaluator.PreemptGroup(t.Context(), c, h.gang(h.workers-1), nil); err != nil ||
				(r.Outcome == preemption.OutcomeUnhelpful) != (h.workers == 16) {
				t.Errorf("with one worker fewer: %v, %v", r, err)
			}
		})
	}
}

// The sums of the search know Eligible, and that each node takes one of these workers.
func TestSearchProvesARefusalToo(t *testing.T) {
	c := cluster(t, lentOut(manyMachines(8, 8), 64, 0, 1))
	sparingAll := preemption.Evaluator{Eligible: preemption.SpareSelected(&preemption.Selector{})}
	for _, planner := range bothPlanners {
		wantProved(t, askGang(t, sparingAll, c, gang("job", 0, role(2, "w", gpus(1), nil)...), planner), "not eligible")
		apart := gang("job", 0, role(9, "w", gpus(1), avoids("w", "host"))...)
		wantProved(t, askGang(t, byDefault, c, apart, planner), "no node takes it")
	}
}

// No search states that three roles need a zone each, so nothing proves that two zones are too few.
func TestRefusalThatIsNotProvedIsCutShort(t *testing.T) {
	c := cluster(t, lentOut(manyMachines(8, 8), 64, 0, 1))
	apart := &preemption.Constraints{PodAntiAffinity: append(towards("a", "zone"), towards("b", "zone")...)}
	job := gang("job", 0, slices.Concat(
		role(1, "a", gpus(1), nil), role(1, "b", gpus(1), avoids("a", "zone")), role(2, "c", gpus(1), apart))...)
	for _, planner := range bothPlanners {
		r := askGang(t, byDefault, c, job, planner)
		if r.Outcome != preemption.OutcomeUnhelpful || r.Exact || !r.CutShort ||
			!strings.Contains(r.Reason, "cut short") {
			t.Errorf("%T: exact %t, cut short %t: %s", planner, r.Exact, r.CutShort, r.Reason)
		}
	}
}

// The pod needs 8 of a node's 24 pods, and their PDB allows 5.
func TestRefusalByAPDBIsNotCutShort(t *testing.T) {
	forRoom := state{Nodes: machines("a1"), Queues: list(queue("ads", size(0, 96)), queue("lab", nil))}
	forRoom.Pods = onEach(forRoom.Nodes, 24, "lab", 0, size(0, 4))
	forQuota := state{Nodes: machines("a1", "a2"), Queues: list(&preemption.Queue{Name: "ads", Limit: size(0, 96)})}
	forQuota.Pods = onEach(forQuota.Nodes[:1], 24, "ads", 0, size(0, 4))
	large := pod("large", "ads", "", 10, size(0, 32))
	for _, s := range list(forRoom, forQuota) {
		c, e := cluster(t, protecting(5, s)), respecting
		for _, e.Victims = range list(preemption.VictimsReprieve, preemption.VictimsBest) {
			x, err := e.Examine(t.Context(), c, large)
			r := askPod(t, e, c, large)
			if err != nil || r.Outcome != preemption.OutcomeUnhelpful || r.CutShort || x.CutShort ||
				!strings.Contains(x.Message(), preemption.ReasonProtectedBy+"ns/batch") {
				t.Errorf("%v: %v, cut short %t: %s", e.Victims, err, r.CutShort, x.Message())
			}
		}
		for _, planner := range bothPlanners {
			wantProved(t, askGang(t, e, c, gang("job", 10, large), planner), preemption.ReasonProtectedBy)
		}
		wantDeleted(t, askEveryWay(t, respecting, cluster(t, protecting(8, s)), large), times(8, s.Pods[0].Queue)...)
	}
}

// The parent caps its children, so ads would have to evict all 48 pods of its sibling before it may reclaim.
func TestClaimThatTakesTooManyVictimsIsCutShort(t *testing.T) {
	s := scatteredSibling(48, gpus(8))
	s.Queues[2].Guarantee = gpus(1)
	c, train := cluster(t, s), pod("train", "ads", "", 0, gpus(8))
	r := askPod(t, byDefault, c, train)
	if r.Outcome != preemption.OutcomeUnhelpful || !r.CutShort || !strings.Contains(r.Reason, "cut short") {
		t.Errorf("%v, cut short %t: %s", r.Outcome, r.CutShort, r.Reason)
	}
	for _, planner := range bothPlanners {
		if r := askGang(t, byDefault, c, gang("job", 0, train), planner); !r.CutShort || r.Exact {
			t.Errorf("%T: %s", planner, r.Explain())
		}
	}
}

// The job is beyond its guarantee and all pods have one priority, so there is nobody to evict.
func TestRefusingABorrowerDoesNotAllocateForEachPodOfItsTeam(t *testing.T) {
	allocations := func(nodes int) float64 {
		s := state{Nodes: manyMachines(nodes+1, nodes), Queues: list(queue("ads", gpus(8)), queue("lab", nil))}
		s.Pods = append(onEach(s.Nodes[:1], 1, "lab", 0, gpus(8)), onEach(s.Nodes[1:], 8, "ads", 0, gpus(1))...)
		c, job := cluster(t, s), pod("job", "ads", "", 0, gpus(1))
		return testing.AllocsPerRun(5, func() {
			if r, err := byCost.Preempt(t.Context(), c, job); err != nil || r.Outcome != preemption.OutcomeUnhelpful {
				t.Fatal(r, err)
			}
		})
	}
	if few, many := allocations(10), allocations(1000); many > 2*few {
		t.Errorf("%v allocations with 80 pods, and %v with 8,000", few, many)
	}
}

// The sums count the places of only eight kinds of members. The ninth kind needs a node that no other can use.
func TestSumsCountTheNodesOfEveryKind(t *testing.T) {
	s := state{Nodes: machines("a1", "b1"), Queues: list(queue("ads", gpus(16)), queue("lab", nil))}
	s.Pods = onEach(s.Nodes, 1, "lab", 0, gpus(8))
	var members []*preemption.Pod
	for i := range int64(9) {
		m := pod(fmt.Sprint("role", i), "ads", "", 0, size(1, 1+i))
		m.NodeSelector = map[string]string{"rack": []string{"a", "b"}[i/8]}
		members = append(members, m)
	}
	wantDeleted(t, askPlanners(t, byDefault, cluster(t, s), gang("job", 0, members...)), "lab", "lab")
}

// The launcher asks for nothing guaranteed, so it has no claim by itself. With its optional worker it has.
func TestOptionalMemberMayGiveAGangItsClaim(t *testing.T) {
	s := state{Nodes: machines("a1"), Queues: list(queue("ads", gpus(8)), queue("lab", nil))}
	s.Pods = list(pod("borrower", "lab", "a1", 0, size(8, 96)))
	g := gang("job", 0, pod("launcher", "ads", "", 0, size(0, 1)), pod("worker", "ads", "", 0, gpus(8)))
	g.MinCount, g.Required = 1, 1
	for _, s := range list(s, padded("lab", s)) {
		wantDeleted(t, askPlanners(t, byDefault, cluster(t, s), g), "borrower")
	}
}
