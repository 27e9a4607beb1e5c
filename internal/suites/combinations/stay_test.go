package combinations

import (
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// Ads is guaranteed 4 GPUs, and runs a small pod within them. A pod of 8 would borrow even without it.
func TestBorrowerDoesNotDisplaceAGuaranteedPodOfItsQueue(t *testing.T) {
	s := state{
		Nodes: list(node("a1", gpus(8)), node("a2", gpus(4))), Queues: list(queue("ads", gpus(4))),
		Pods: list(pod("small", "ads", "a1", 0, gpus(2))),
	}
	large := pod("large", "ads", "", 100, gpus(8))
	wantNoPlan(t, askEveryWay(t, byDefault, cluster(t, s), large))

	// A nominee takes the queue over its guarantee, but does not make the small pod a borrower.
	s.Pods = append(s.Pods, nominee("waits", "ads", "a2", 200, gpus(4)))
	wantNoPlan(t, askEveryWay(t, byDefault, cluster(t, s), large))
}

// The pod is nominated already, and its queue must not count it twice when it asks again.
func TestNominatedPreemptorStillReplacesAPodOfItsQueue(t *testing.T) {
	large := nominee("large", "ads", "a1", 100, gpus(8))
	c := cluster(t, state{
		Nodes: machines("a1"), Queues: list(queue("ads", gpus(8))),
		Pods: list(pod("small", "ads", "a1", 0, gpus(2)), large),
	})
	wantDeleted(t, askEveryWay(t, byDefault, c, large), "small")
}

// The sidecar holds no GPU, so only a higher priority may evict it. The worker's priority is not lower, and the
// two would go together. So the group ends, as one unit that has borrowed.
func TestPodsThatAGroupLosesAreOutrankedTogether(t *testing.T) {
	c := cluster(t, state{
		Nodes: append(machines("a1"), node("a2", gpus(1))), PodGroups: list(group("job", 1)),
		Queues: list(queue("ads", gpus(8)), queue("lab", nil)),
		Pods: inGroup("job", pod("sidecar", "lab", "a1", 0, size(0, 90)), pod("worker", "lab", "a1", 100, gpus(8)),
			pod("last", "lab", "a2", 100, gpus(1))),
	})
	wantDeleted(t, askEveryWay(t, byDefault, c, pod("train", "ads", "", 50, size(8, 90))), "last", "sidecar", "worker")
}

// Only kube-scheduler's method knows that a custom filter is satisfied by a victim on another node.
func TestGangEvictsOnAnotherNodeForACustomFilter(t *testing.T) {
	rival := pod("rival", "lab", "a2", 0, gpus(1))
	c := cluster(t, padded("lab", state{
		Nodes:  append(machines("a1"), node("a2", gpus(1))),
		Queues: list(queue("ads", gpus(8)), queue("lab", nil)), Pods: list(rival),
	}))
	e := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), notWhileRunning{rival})}
	wantDeleted(t, askPlanners(t, e, c, gang("job", 10, pods(2, "w", "ads", "", 10, gpus(4))...)), "rival")
}

// notWhileRunning refuses every node while a pod runs anywhere.
type notWhileRunning struct{ rival *preemption.Pod }

func (notWhileRunning) Name() string { return "NotWhileRunning" }

func (f notWhileRunning) Prepare(_ *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	run := rivalRun{rival: f.rival}
	for _, n := range view.Nodes() {
		for _, p := range view.PodsOn(n) {
			run.running = run.running || p == f.rival
		}
	}
	return run, nil
}

type rivalRun struct {
	rival   *preemption.Pod
	running bool
}

func (r rivalRun) Begin(*preemption.Node) (preemption.DryRun, error) { return &r, nil }

func (r *rivalRun) Add(p *preemption.Pod, _ *preemption.Node) error {
	r.running = r.running || p == r.rival
	return nil
}

func (r *rivalRun) Remove(p *preemption.Pod, _ *preemption.Node) error {
	r.running = r.running && p != r.rival
	return nil
}

func (r *rivalRun) Fits() (preemption.Status, error) {
	if r.running {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"the rival runs"}}, nil
	}
	return preemption.Status{}, nil
}

func TestPodWithoutAGPUSparesItsTeamsGuaranteedPods(t *testing.T) {
	s := state{Nodes: machines("a1"), Queues: list(queue("ads", gpus(8))), Pods: list(pod("train", "ads", "a1", 0, size(8, 96)))}
	urgent := pod("urgent", "ads", "", 100, size(0, 4))
	wantNoPlan(t, askEveryWay(t, byDefault, cluster(t, s), urgent))
	x, err := byDefault.Examine(t.Context(), cluster(t, s), urgent)
	if err != nil || !strings.Contains(x.Message(), "Stay rule: the preemptor requests nothing that is guaranteed") {
		t.Errorf("the refusal is %q with error %v, want the stay rule", x.Message(), err)
	}

	// It still evicts what the team has borrowed, and guaranteed pods if its cpu is guaranteed too.
	for _, guarantee := range list(gpus(4), size(8, 96)) {
		s.Queues = list(queue("ads", guarantee))
		wantDeleted(t, askEveryWay(t, byDefault, cluster(t, s), urgent), "train")
	}
}

// The urgent pod would borrow in any case, and can only have a2. It gets that node from a nominee exactly if it could
// evict that pod once all nominees ran.
func TestStayRuleProtectsNoNomineeThatWouldBorrow(t *testing.T) {
	batch := func() *preemption.Pod { return nominee("batch", "ads", "a2", 0, gpus(2)) }
	for name, all := range map[string][]*preemption.Pod{
		"beside a running pod":    list(batch(), pod("other", "ads", "a1", 1000, gpus(2))),
		"beside a higher nominee": list(batch(), nominee("other", "ads", "a1", 1000, gpus(2))),
		"beside a lower nominee":  list(batch(), nominee("other", "ads", "a1", 50, gpus(2))),
		"beside its own group":    inGroup("job", batch(), nominee("other", "ads", "a1", 0, gpus(2))),
	} {
		for guarantee, want := range map[int64]preemption.Outcome{3: preemption.OutcomeFits, 4: preemption.OutcomeUnhelpful} {
			s := state{
				Nodes: list(node("a1", gpus(2)), node("a2", gpus(8))), Pods: all,
				Queues: list(queue("ads", gpus(guarantee))), PodGroups: list(group("job", 0)),
			}
			urgent := pod("urgent", "ads", "", 100, gpus(8))
			askEveryWay(t, byDefault, cluster(t, s), urgent)
			r, err := byDefault.Preempt(t.Context(), cluster(t, s), urgent)
			if err != nil || r.Outcome != want || want == preemption.OutcomeFits && !slices.Contains(r.ClearNominations, all[0]) {
				t.Errorf("%s, with a guarantee of %d: got %+v and %v, want %s", name, guarantee, r, err, want)
			}
		}
	}
}
