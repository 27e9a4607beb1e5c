package combinations

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	testsize "example.com/preemption/internal/testkit/size"
)

// sharedByBorrowers returns a full cluster whose guarantees add up to its capacity. Ads has lent all of its
// half. Evicting every pod on the nodes labelled "planted" takes each borrower exactly to its guarantee.
func sharedByBorrowers(seed uint64, nodes, borrowers int, sizes ...int64) state {
	random := rand.New(rand.NewPCG(seed, 1))
	s := state{Nodes: manyMachines(nodes, nodes), Queues: list(queue("ads", gpus(int64(4*nodes))))}
	for k := range borrowers {
		s.Queues = append(s.Queues, queue(fmt.Sprint("b", k), resources{gpu: 0}))
	}
	for i, k := range random.Perm(nodes) {
		for left := int64(8); left > 0; {
			q := s.Queues[1+random.IntN(borrowers)]
			request := min(left, sizes[random.IntN(len(sizes))])
			left -= request
			s.Pods = append(s.Pods, pod(fmt.Sprint("p", len(s.Pods)), q.Name, s.Nodes[k].Name, 0, gpus(request)))
			if i < nodes/2 {
				s.Nodes[k].Labels["planted"] = "yes"
			} else {
				q.Guarantee[gpu] += request
			}
		}
	}
	return s
}

// Confining the workers to the planted nodes shows that there is a plan.
func TestGangGetsItsWholeGuarantee(t *testing.T) {
	c := cluster(t, sharedByBorrowers(1, 16, 8, 1))
	for _, selector := range list(map[string]string{"planted": "yes"}, nil) {
		job := gang("job", 0, role(8, "worker", gpus(8), nil)...)
		for _, m := range job.Members {
			m.NodeSelector = selector
		}
		wantDeleted(t, askPlanners(t, byDefault, c, job), times(64, "p")...)
	}
}

// The clusters have 16 to 128 nodes, and 2, 4 or 8 borrowers.
func TestWholeGuaranteesAreSeldomMissed(t *testing.T) {
	t.Parallel()
	clusters := testsize.Of(12, 240)
	for i, planner := range bothPlanners[:testsize.Of(1, 2)] {
		missed := 0
		for k := range clusters {
			nodes, sizes := 16<<(k%4), list(list[int64](1), list[int64](1, 2, 4, 8))[k/12%2]
			c := cluster(t, sharedByBorrowers(uint64(k/24), nodes, 2<<(k/4%3), sizes...))
			job := gang("job", 0, role(nodes/2, "w", gpus(8), nil)...)
			r, err := byDefault.PreemptGroup(fixture.Strict(t), c, job, planner)
			if err != nil {
				t.Fatal(err)
			}
			if r.Outcome != preemption.OutcomePreempt {
				missed++
				want(t, "cut short", r.CutShort, true)
			}
		}
		t.Logf("%T misses %d plans in %d clusters", planner, missed, clusters)
		if most := min(clusters/10>>i, list(11, 5)[i]); missed > most {
			t.Errorf("%T: want at most %d", planner, most)
		}
	}
}
