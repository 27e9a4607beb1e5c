package wholecycle

import (
	"cmp"
	"context"
	"slices"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
)

const plainScoreName = "PlainScore"

// plainScore prefers the node with the largest share of cpu and memory left. The stock scores are rounded, so they often
// leave the choice to the order of the nodes.
type plainScore struct{}

func (plainScore) Name() string { return plainScoreName }

func (s plainScore) ScoreExtensions() fwk.ScoreExtensions { return s }

func (plainScore) Score(_ context.Context, _ fwk.CycleState, pod *v1.Pod, n fwk.NodeInfo) (int64, *fwk.Status) {
	const scale = 1e15 // keeps the digits of a float64
	requests, allocatable, used := pod.Spec.Containers[0].Resources.Requests, n.GetAllocatable(), n.GetRequested()
	cpu := shareLeft(allocatable.GetMilliCPU(), used.GetMilliCPU()+requests.Cpu().MilliValue())
	memory := shareLeft(allocatable.GetMemory(), used.GetMemory()+requests.Memory().Value())
	return int64((cpu + memory) * scale), nil
}

func shareLeft(allocatable, used int64) float64 {
	return float64(allocatable-used) / float64(allocatable)
}

// NormalizeScore gives all points to the best node. Of equal nodes, that is the first by name.
func (plainScore) NormalizeScore(_ context.Context, _ fwk.CycleState, _ *v1.Pod, scores fwk.NodeScoreList) *fwk.Status {
	best := slices.MinFunc(scores, func(a, b fwk.NodeScore) int {
		return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.Name, b.Name))
	})
	for i := range scores {
		scores[i].Score = 0
		if scores[i].Name == best.Name {
			scores[i].Score = fwk.MaxScore
		}
	}
	return nil
}
