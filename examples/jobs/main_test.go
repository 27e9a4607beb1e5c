package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

func Example() {
	main()
	// Output:
	// Racks a, b and c each have two machines of 8 GPUs.
	//   search-1  priority  10  2 x 8 GPUs  running on [a1 a2]
	//   search-2  priority  20  2 x 8 GPUs  running on [b1 b2]
	//   render    priority  30  2 x 8 GPUs  running on [c1 c2]
	//
	// A single task evicts a whole job. A PDB keeps 2 of the 4 search tasks running.
	//   debug     priority 100  1 x 8 GPUs  waiting on [a1], evicts search-1 from [a1 a2]
	// The next task shares the freed room. The third finds the PDB spent, and spares search-2.
	//   test      priority 100  1 x 8 GPUs  waiting on [a2]
	//   notebook  priority 100  1 x 8 GPUs  waiting on [c1], evicts render from [c1 c2]
	//
	// The same racks start afresh. A gang that fits evicts nobody.
	//   render    priority  30  2 x 8 GPUs  running on [a1 a2]
	//   sweep     priority  10  2 x 6 GPUs  running on [b1 b2]
	//   logs      priority   5  2 x 2 GPUs  running on [b1 b2]
	//   index     priority  20  2 x 8 GPUs  running on [c1 c2]
	//
	// Two gangs arrive together. The first takes the cheapest rack, and holds its room.
	//   train     priority 100  4 x 3 GPUs  waiting on [b1 b1 b2 b2], evicts sweep from [b1 b2]
	//   tune      priority 100  2 x 6 GPUs  waiting on [c1 c2], evicts index from [c1 c2]
	// Now sweep is gone, but index is still terminating.
	//   train     priority 100  4 x 3 GPUs  running on [b1 b1 b2 b2]
	//   tune      priority 100  2 x 6 GPUs  waiting on [c1 c2]
}

func TestServiceWhosePDBWouldProtectNothingIsRefused(t *testing.T) {
	_, err := newService("report/nightly", 1)
	if err == nil || !strings.Contains(err.Error(), "report/nightly") {
		t.Errorf("the error is %v, want one that names the service", err)
	}
}

// This is the limit that the guide describes. A PDB allows one eviction, and only that of large makes room.
func TestRespectedPDBGivesItsAllowanceToTheLeastImportantJob(t *testing.T) {
	for policy, findsThePlan := range map[preemption.BudgetPolicy]bool{preemption.BudgetsRespected: false, preemption.BudgetsExact: true} {
		w := newWorld(policy)
		w.racks = []domain{rack("a")}
		large, small := gpuJob("large", 20, 1, 8), gpuJob("small", 10, 1, 1)
		large.service = w.addService(t, "web", 1)
		small.service = large.service
		for i, j := range []*job{large, small} {
			j.reserve(w.racks[0][i : i+1])
			j.start(time.Time{})
		}
		victims, err := w.schedule(gpuJob("gang", 100, 2, 6), time.Time{})
		if err != nil || slices.Equal(victims, []*job{large}) != findsThePlan {
			t.Errorf("%v: %d victims with error %v; should it evict large: %t", policy, len(victims), err, findsThePlan)
		}
	}
}
