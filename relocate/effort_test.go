package relocate

import (
	"fmt"
	"testing"

	"example.com/preemption"
)

// Each member needs a node of its own, whose pod has to move. The free room adds up to enough for all, but half of the
// pods may not move. So every round places many members before it fails.
func TestJobHasOneAllowance(t *testing.T) {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n, preemption.PodCount: 110} }
	var state preemption.ClusterState
	job := &preemption.Gang{Name: "job"}
	for i := range 200 {
		name := fmt.Sprint(i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: gpus(8)})
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: name, Priority: int32(i % 2), Requests: preemption.Resources{"gpu": 1}})
		if i <= 100 {
			job.Members = append(job.Members, &preemption.Pod{Name: "member-" + name, Requests: preemption.Resources{"gpu": 8}})
		}
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	workWithin := func(allowance int) int {
		d, err := newDraft(t.Context(), &Mover{Movable: func(p *preemption.Pod) bool { return p.Priority == 0 }}, c, job)
		if err != nil {
			t.Fatal(err)
		}
		s := newSearch(d)
		s.allowance = min(s.allowance, allowance)
		if plan, err := s.run(); plan != nil || err != nil {
			t.Fatalf("the plan is %v and the error %v, want neither", plan, err)
		}
		return s.work
	}
	all := workWithin(1 << 30)
	if work := workWithin(all / 10); work > all/5 {
		t.Errorf("the search took %d steps with an allowance of %d, and %d without one", work, all/10, all)
	}
}

func TestTriesRaiseTheAllowance(t *testing.T) {
	c, err := preemption.NewCluster(preemption.ClusterState{Nodes: []*preemption.Node{{Name: "a"}}})
	if err != nil {
		t.Fatal(err)
	}
	allowanceWith := func(tries int) int {
		mover := &Mover{Tries: tries, Movable: func(*preemption.Pod) bool { return true }}
		d, err := newDraft(t.Context(), mover, c, &preemption.Gang{Members: []*preemption.Pod{{Name: "member"}}})
		if err != nil {
			t.Fatal(err)
		}
		return newSearch(d).allowance
	}
	if got, want := allowanceWith(3*defaultTries), 3*allowanceWith(0); got != want {
		t.Errorf("three times the tries allow %d steps, want %d", got, want)
	}
}
