package trace

import (
	"cmp"
	"slices"
)

const wholeGPU = 1000

// GPUs has the free thousandths of each GPU of a node.
type GPUs []int64

// IdleGPUs returns the GPUs of an empty node that has so many thousandths in all.
func IdleGPUs(total int64) GPUs { return slices.Repeat(GPUs{wholeGPU}, int(max(total, 0)/wholeGPU)) }

// perGPU returns how many GPUs a pod needs, and how much of each. The trace has shares of one GPU, and whole GPUs.
func (p *Pod) perGPU() (count int, share int64) {
	return int((max(p.GPU, 0) + wholeGPU - 1) / wholeGPU), min(p.GPU, wholeGPU)
}

// HaveRoomFor reports whether enough GPUs have the pod's share free.
func (g GPUs) HaveRoomFor(p *Pod) bool {
	missing, share := p.perGPU()
	for _, free := range g {
		if free >= share {
			missing--
		}
	}
	return missing <= 0
}

// Choose returns the fullest GPUs that have room for the pod. There must be enough of them.
func (g GPUs) Choose(p *Pod) []int {
	count, share := p.perGPU()
	var feasible []int
	for i, free := range g {
		if free >= share {
			feasible = append(feasible, i)
		}
	}
	slices.SortStableFunc(feasible, func(a, b int) int { return cmp.Compare(g[a], g[b]) })
	return feasible[:count]
}

// Take puts a pod on these GPUs.
func (g GPUs) Take(p *Pod, gpus []int) {
	_, share := p.perGPU()
	for _, i := range gpus {
		g[i] -= share
	}
}

// BestFitOnGPUs is [BestFit] without pooling. It also returns each pod's GPUs.
func BestFitOnGPUs(nodes []Node, pods []Pod) (where []int, gpus [][]int) {
	free := make([]GPUs, len(nodes))
	for i, n := range nodes {
		free[i] = IdleGPUs(n.GPU)
	}
	gpus = make([][]int, len(pods))
	feasible := func(pod, node int) bool { return free[node].HaveRoomFor(&pods[pod]) }
	where = bestFit(nodes, pods, feasible, func(pod, node int) {
		gpus[pod] = free[node].Choose(&pods[pod])
		free[node].Take(&pods[pod], gpus[pod])
	})
	return where, gpus
}
