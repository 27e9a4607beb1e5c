package mistakes_test

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// service has 5,000 nodes with ten pods each. So many of the pods belong to the service web, and the others to services of ten.
func service(replicas int) preemption.ClusterState {
	var s preemption.ClusterState
	for i := range 5000 {
		s.Nodes = append(s.Nodes, nodes(fmt.Sprint("n", i))...)
		s.Nodes[i].Allocatable[preemption.CPU] = 11_000
	}
	for i := range 50_000 {
		name := fmt.Sprint("app", i/10, "-", i)
		if i < replicas {
			name = fmt.Sprint("web-", i)
		}
		s.Pods = append(s.Pods, pod(name, s.Nodes[i%len(s.Nodes)].Name, 100, 1))
	}
	return s
}

// One PDB covers 50,000 pods, of which some are not ready. One pod changes its readiness.
func BenchmarkUpdateUnderOnePDB(b *testing.B) {
	for _, unready := range list(0, 1000) {
		for kind, budget := range list(pdb("web", 1), keeping(40_000, "web")) {
			b.Run(fmt.Sprint("unready=", unready, "/", list("Allowed", "MinAvailable")[kind]), func(b *testing.B) {
				state := service(50_000)
				state.DisruptionBudgets = list(budget)
				for _, p := range state.Pods[1 : 1+unready] {
					p.NotReady = true
				}
				c, versions := fixture.NewCluster(b, state), list(state.Pods[0].Clone(), state.Pods[0])
				versions[0].NotReady = true
				for i := 0; b.Loop(); i++ {
					if err := c.UpdatePod(versions[i%2]); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

// A further replica fits on every node, and the first ones have its siblings. Only the library's own rules avoid those.
func BenchmarkFit(b *testing.B) {
	for _, replicas := range list(3, 250, 5000) {
		for _, asKubeScheduler := range list(true, false) {
			b.Run(fmt.Sprint("replicas=", replicas, "/AsKubeScheduler=", asKubeScheduler), func(b *testing.B) {
				state := service(replicas)
				state.AsKubeScheduler = asKubeScheduler
				c, p := fixture.NewCluster(b, state), pod("web-new", "", 100, 1)
				for b.Loop() {
					if r, err := new(preemption.Evaluator).Preempt(ctx, c, p); err != nil || r.Outcome != preemption.OutcomeFits {
						b.Fatal(r, err)
					}
				}
			})
		}
	}
}

func BenchmarkNewCluster(b *testing.B) {
	for kind, name := range list("Allowed", "MinAvailable") {
		b.Run(name, func(b *testing.B) {
			state := service(0)
			for i := range 5000 {
				app := fmt.Sprint("app", i)
				state.DisruptionBudgets = append(state.DisruptionBudgets, list(pdb(app, 1), keeping(9, app))[kind])
			}
			for b.Loop() {
				fixture.NewCluster(b, state)
			}
		})
	}
}
