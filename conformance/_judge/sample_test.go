package judge

import (
	"fmt"
	"slices"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/conformance/objects"
	"example.com/preemption/internal/testkit/golden"
	"example.com/preemption/internal/testkit/replay"
	"example.com/preemption/internal/testkit/workload"
)

// The generated cases have small samples. Here kube-scheduler's default arguments choose the size, on a cluster
// where the percentage decides. Some of the pods are infeasible on most nodes.
func TestSampleNodesGetsTheCandidatesOfDefaultPreemption(t *testing.T) {
	const nodes = 1200
	for name, c := range map[string]golden.Case{"few PDBs": workload.Production(nodes, seed), "most nodes violate": protectMost(nodes)} {
		t.Run(name, func(t *testing.T) {
			ctx := klog.NewContext(t.Context(), logr.Discard())
			s, err := newScheduler(ctx, &c, false)
			check(t, err)
			state, err := replay.State(&c, replay.Releases[Release])
			check(t, err)
			cluster, err := preemption.NewCluster(state)
			check(t, err)

			violating := 0
			for _, p := range workload.ProductionPods() {
				s.preemptor = objects.Pod(&p)
				f, err := s.filter(ctx)
				check(t, err)
				var potential []*preemption.Node
				for _, info := range f.potential {
					potential = append(potential, cluster.Node(info.Node().Name))
				}
				pod, err := replay.Pod(&p)
				check(t, err)
				victimsOn, err := workload.VictimsOn(cluster, pod, workload.ByHand(cluster))
				check(t, err)

				_, count := s.window.DefaultPreemption.GetOffsetAndNumCandidates(int32(len(potential)))
				for _, offset := range []int{len(potential) / 3, len(potential) - 7} { // the second wraps around
					theirs, _, err := s.window.Evaluator.DryRunPreemption(ctx, f.state, s.preemptor, f.potential, s.budgets, int32(offset), count)
					check(t, err)
					var want []string
					for _, x := range theirs {
						want = append(want, fmt.Sprint(x.Name(), keys(x.Victims().Pods), x.Victims().NumPDBViolations))
						violating += int(min(x.Victims().NumPDBViolations, 1))
					}
					for _, workers := range []int{1, 16} {
						ours, err := preemption.SampleNodes(potential, preemption.DefaultSampling(func(int) int { return offset }), workers, victimsOn)
						check(t, err)
						var got []string
						for _, x := range ours {
							got = append(got, fmt.Sprint(x.Node.Name, x.Pods(), x.Violations))
						}
						if !slices.Equal(got, want) {
							t.Fatalf("%s from offset %d with %d workers:\ngot  %v\nwant %v", p.Name, offset, workers, got, want)
						}
					}
				}
			}
			if name == "most nodes violate" && violating == 0 {
				t.Error("no candidate violates a PDB, so the case shows nothing")
			}
		})
	}
}

// protectMost puts the pods of all but two nodes under exhausted PDBs, so a sample has to go past its size.
func protectMost(nodes int) golden.Case {
	c := workload.Production(nodes, seed)
	for i := range c.Pods {
		p := &c.Pods[i]
		if p.Node != c.Nodes[200].Name && p.Node != c.Nodes[700].Name && p.Priority < 1000 {
			p.Namespace, p.Labels["protected"] = "default", "true"
		}
	}
	c.PDBs = []golden.PDB{{Namespace: "default", Name: "all", Selector: &golden.Selector{MatchLabels: map[string]string{"protected": "true"}}}}
	return c
}
