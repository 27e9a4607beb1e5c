package main

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
)

// This file stands in for your scheduler's own allocator. It knows nothing of pods or preemption.

const (
	wholeGPU    = 1000 // amounts are in thousandths of a GPU
	slotsPerGPU = 8
)

// A machine lists the working GPUs of each of its NUMA nodes.
type machine [][]int

// A request is for the same amount of one or more GPUs, which have to be on one NUMA node.
type request struct {
	gpus   int
	amount int64
	slots  int // the size of a partition, or zero
}

func share(percent int64) request { return request{gpus: 1, amount: percent * wholeGPU / 100} }
func whole(gpus int) request      { return request{gpus: gpus, amount: wholeGPU} }

// partition asks for adjacent slots that begin at a multiple of their number, much as in MIG.
func partition(slots int) request {
	return request{gpus: 1, amount: int64(slots) * wholeGPU / slotsPerGPU, slots: slots}
}

func (r request) sum() int64 { return int64(r.gpus) * r.amount }

// A part is what a request gets of one GPU.
type part struct {
	gpu    int
	amount int64
	slots  uint8 // a bit for each slot of a partition
}

// An allocation is what one or more requests have got.
type allocation []part

// allocate returns the first allocation for a request beside what is used, or nil.
func (m machine) allocate(r request, used allocation) allocation {
	for _, numaNode := range m {
		var found allocation
		for _, gpu := range numaNode {
			options := r.optionsOn(gpu)
			if i := slices.IndexFunc(options, used.hasRoomFor); i >= 0 {
				found = append(found, options[i])
			}
			if len(found) == r.gpus {
				return found
			}
		}
	}
	return nil
}

func (r request) optionsOn(gpu int) (options []part) {
	if r.slots == 0 {
		return []part{{gpu: gpu, amount: r.amount}}
	}
	for first := 0; first+r.slots <= slotsPerGPU; first += r.slots {
		options = append(options, part{gpu, r.amount, (1<<r.slots - 1) << first})
	}
	return options
}

// isFree reports whether the GPUs of an earlier allocation still work, and have room for it.
func (m machine) isFree(a, used allocation) bool {
	working := slices.Concat(m...)
	return !slices.ContainsFunc(a, func(p part) bool { return !slices.Contains(working, p.gpu) || !used.hasRoomFor(p) })
}

// hasRoomFor reports whether a part can be added. A GPU is either shared or partitioned.
func (a allocation) hasRoomFor(p part) bool {
	total := p.amount
	for _, other := range a {
		if other.gpu != p.gpu {
			continue
		}
		if other.slots&p.slots != 0 || (other.slots == 0) != (p.slots == 0) {
			return false
		}
		total += other.amount
	}
	return total <= wholeGPU
}

func (a allocation) String() string {
	var texts []string
	for _, p := range a {
		text := fmt.Sprint("GPU ", p.gpu)
		if p.slots != 0 {
			text = fmt.Sprintf("slots %d to %d of %s", bits.TrailingZeros8(p.slots), bits.Len8(p.slots)-1, text)
		} else if p.amount < wholeGPU {
			text = fmt.Sprintf("%d%% of %s", 100*p.amount/wholeGPU, text)
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, " and ")
}
