package api_test

import (
	"fmt"
	"testing"

	"example.com/preemption"
)

// The recipe of kube/writing-a-scheduler.md for extended resources that are DRA devices, step by step.
func TestRecipeForDRADevices(t *testing.T) {
	const gpu = "nvidia.com/gpu"
	allCPUs, theGPU := preemption.Resources{preemption.CPU: 4000}, preemption.Resources{gpu: 1}
	for _, c := range []struct {
		name              string
		low               preemption.Resources // what the pod of low priority uses
		counted, filtered bool                 // the recipe's first and second step
		want              string
	}{
		{"free GPU, no step", allCPUs, false, false, "unhelpful []"},
		{"free GPU, first step", allCPUs, true, false, "preempt [shop/low]"},
		{"free GPU, both steps", allCPUs, true, true, "preempt [shop/low]"},
		{"used GPU, first step", theGPU, true, false, "preempt [shop/low]"},
		{"used GPU, both steps", theGPU, true, true, "unhelpful []"},
	} {
		t.Run(c.name, func(t *testing.T) {
			node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}}
			if c.counted {
				node.Allocatable[gpu] = 1
			}
			var e preemption.Evaluator
			if c.filtered {
				hasFreeGPU := func(p *preemption.Pod, _ *preemption.Node) (s preemption.Status) {
					if c.low[gpu]+p.Requests[gpu] > 1 {
						s.Code = preemption.Unresolvable
					}
					return s
				}
				e.Filters = append(preemption.DefaultFilters(), preemption.NodeFilter("FreeGPU", hasFreeGPU))
			}
			cluster, err := preemption.NewCluster(preemption.ClusterState{
				Nodes: []*preemption.Node{node},
				Pods:  []*preemption.Pod{{Namespace: "shop", Name: "low", NodeName: node.Name, Priority: 100, Requests: c.low}},
			})
			if err != nil {
				t.Fatal(err)
			}
			requests := preemption.Resources{preemption.CPU: 2000, gpu: 1}
			r, err := e.Preempt(t.Context(), cluster, &preemption.Pod{Namespace: "shop", Name: "high", Priority: 1000, Requests: requests})
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(r.Outcome, r.Delete); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

// A terminating victim of 8 CPUs makes room for two pods of 4, not three.
func TestRecipeForABurst(t *testing.T) {
	node := &preemption.Node{Name: "n"}
	batch := &preemption.Pod{Name: "batch", Priority: 100, Object: 8}
	var nominated []*preemption.Pod
	for i, want := range []bool{true, true, false} {
		pod, free := &preemption.Pod{Name: fmt.Sprint("urgent-", i), Priority: 1000, Object: 4}, 0
		add := func(p *preemption.Pod, _ *preemption.Node) error { free -= p.Object.(int); return nil }
		remove := func(p *preemption.Pod, _ *preemption.Node) error { free += p.Object.(int); return nil }
		fits := func() (s preemption.Status, err error) {
			if free < pod.Object.(int) {
				s.Code = preemption.Unschedulable
			}
			return s, nil
		}
		s, err := preemption.SelectVictimsOnNode(preemption.NodeCase{
			Preemptor: pod, Node: node, DryRun: preemption.NewDryRun(add, remove, fits),
			Nominated: nominated, Victims: []*preemption.Victim{preemption.NewPodVictim(batch, node)},
		})
		if err != nil || s.Status.Fits() != want || want && len(s.Victims) != 1 {
			t.Fatalf("%s: got %+v and %v, want a candidate: %t", pod, s, err, want)
		}
		batch.Termination, nominated = preemption.TerminatingByPreemption, append(nominated, pod)
	}
}
