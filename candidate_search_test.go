package preemption_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Each decision is carried out, so the cheapest victims are used up as in a real cluster.
func TestSearchNodesNeedsFewDryRuns(t *testing.T) {
	const decisions = 60
	for _, priorities := range []int32{1, 6, 1000} {
		t.Run(fmt.Sprint("priorities=", priorities), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(1, 1))
			cluster, dryRuns := unevenCluster(t, rng, 1000, 30, priorities), 0
			for i := range decisions {
				pod := &preemption.Pod{Name: fmt.Sprint("urgent-", i), Priority: priorities,
					Requests: preemption.Resources{preemption.CPU: 3000 + rng.Int64N(2000), preemption.Memory: 2000 + rng.Int64N(2000)}}
				want, err := new(preemption.Evaluator).Preempt(t.Context(), cluster, pod)
				if err != nil || want.Outcome != preemption.OutcomePreempt {
					t.Fatalf("decision %d: Preempt gives %+v with error %v", i, want, err)
				}
				got, runs := searchCluster(t, cluster, pod)
				if !slices.Equal(got.Pods(), want.Delete) {
					t.Fatalf("decision %d: the victims are %v, want %v", i, got.Pods(), want.Delete)
				}
				dryRuns += runs

				for _, victim := range want.Delete {
					err = errors.Join(err, cluster.RemovePod(victim.Namespace, victim.Name))
				}
				pod.NodeName = got.Node.Name
				if err := errors.Join(err, cluster.AddPod(pod)); err != nil {
					t.Fatal(err)
				}
			}
			t.Logf("%d decisions take %d dry runs", decisions, dryRuns)
			if dryRuns > 5*decisions {
				t.Error("want at most 5 dry runs for a decision")
			}
		})
	}
}

// BenchmarkSearchNodes shows that the time for a pod depends little on the numbers of nodes, pods and priorities.
func BenchmarkSearchNodes(b *testing.B) {
	for _, s := range []struct{ nodes, pods, priorities int }{{500, 30, 6}, {5000, 30, 6}, {5000, 30, 1000}, {150, 1000, 1000}} {
		b.Run(fmt.Sprintf("nodes=%d/pods=%d/priorities=%d", s.nodes, s.pods, s.priorities), func(b *testing.B) {
			cluster := unevenCluster(b, rand.New(rand.NewPCG(1, 1)), s.nodes, s.pods, int32(s.priorities))
			half := preemption.Resources{preemption.CPU: 1000 * int64(s.pods)}
			b.ReportAllocs()
			for b.Loop() {
				searchCluster(b, cluster, &preemption.Pod{Name: "urgent", Priority: 1000, Requests: half})
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*s.nodes*s.pods), "ns/pod")
		})
	}
}

// unevenCluster returns full nodes whose pods have random requests, priorities and starts.
func unevenCluster(t testing.TB, rng *rand.Rand, nodes, podsOnEach int, priorities int32) *preemption.Cluster {
	var s preemption.ClusterState
	for i := range nodes {
		node := &preemption.Node{Name: fmt.Sprint("node-", i), Allocatable: preemption.Resources{preemption.PodCount: 2000}}
		for j := range podsOnEach {
			requests := preemption.Resources{preemption.CPU: 100 + rng.Int64N(3800), preemption.Memory: 100 + rng.Int64N(3800)}
			s.Pods = append(s.Pods, &preemption.Pod{Name: fmt.Sprint(node.Name, "-", j), NodeName: node.Name,
				Priority: rng.Int32N(priorities), Start: time.Unix(1e9+rng.Int64N(1e7), 0), Requests: requests})
			for resource, amount := range requests {
				node.Allocatable[resource] += amount
			}
		}
		s.Nodes = append(s.Nodes, node)
	}
	return fixture.NewCluster(t, s)
}

func searchCluster(t testing.TB, cluster *preemption.Cluster, pod *preemption.Pod) (best *preemption.Candidate, dryRuns int) {
	const cpu, memory = preemption.CPU, preemption.Memory
	filters, err := preemption.NodeResources().Prepare(pod, cluster)
	if err != nil {
		t.Fatal(err)
	}
	outline := func(n *preemption.Node, o *preemption.Outline) {
		lacksCPU, lacksMemory := pod.Requests[cpu]-n.Allocatable[cpu], pod.Requests[memory]-n.Allocatable[memory]
		for _, p := range cluster.PodsOn(n) {
			lacksCPU += p.Requests[cpu]
			lacksMemory += p.Requests[memory]
			if p.Priority < pod.Priority {
				o.Add(p.Priority, p.Start, p.Requests[cpu], p.Requests[memory])
			}
		}
		o.Lacks(lacksCPU, lacksMemory)
	}
	best, err = preemption.SearchNodes(cluster.Nodes(), outline, func(n *preemption.Node) (*preemption.Candidate, error) {
		dryRuns++
		c, err := cluster.NodeCase(pod, n, filters)
		if err != nil {
			return nil, err
		}
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil || !s.Status.Fits() {
			return nil, err
		}
		return &preemption.Candidate{Node: n, Victims: s.Victims, Violations: s.Violations}, nil
	})
	if best == nil {
		t.Fatalf("no node is feasible, and the error is %v", err)
	}
	return best, dryRuns
}
