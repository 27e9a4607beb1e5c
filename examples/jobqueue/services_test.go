package main

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
)

func replica(service string, i int, gpus int64) *job {
	j := gpuJob(fmt.Sprint(service, i), 50, 1, gpus)
	j.service = service
	return j
}

func withServices(t *testing.T, nodes []*preemption.Node, services ...service) *harness {
	h := newHarness(t)
	var err error
	h.scheduler, err = newScheduler(nodes, services...)
	h.must(err)
	return h
}

// Otherwise one node that dies would take the whole service with it.
func TestAServicesReplicasAreSpread(t *testing.T) {
	h := withServices(t, gpuNodes("a1", "a2", "a3"), service{name: "api", minimum: 2})
	h.expect("api0 on [a1], api1 on [a2], api2 on [a3]", replica("api", 0, 2), replica("api", 1, 2), replica("api", 2, 2))
}

// Dash is the youngest, and has no minimum.
func TestALastReplicaIsSpared(t *testing.T) {
	h := withServices(t, gpuNodes("a1", "a2", "a3", "a4"), service{name: "pool", minimum: 1}, service{name: "dash"})
	h.expect("pool0 on [a1], pool1 on [a2], pool2 on [a3]", replica("pool", 0, 8), replica("pool", 1, 8), replica("pool", 2, 8))
	h.now = h.now.Add(time.Minute)
	h.expect("dash0 on [a4]", replica("dash", 0, 8))
	h.must(h.submit(gpuJob("urgent", 100, 1, 8)))
	decisions, err := h.cycle(t.Context(), h.now)
	h.must(err)
	if victims := decisions[0].victims; len(victims) != 1 || victims[0].service != "pool" {
		t.Errorf("the victims are %v; want one replica of pool", victims)
	}
}

// Two jobs have each cleared a node. Without the reservations, the small one would take the large node after the restart,
// and the large one would evict again.
func TestARestartCostsNoSecondVictim(t *testing.T) {
	nodes := gpuNodes("a1", "a2", "a3")
	nodes[1].Allocatable[gpu] = 4
	boot := func() (h *harness, victims, queue []*job) {
		h = withServices(t, nodes)
		victims = []*job{h.runs(gpuJob("v8", 20, 1, 8), 0, "a1"), h.runs(gpuJob("v4", 10, 1, 4), 0, "a2")}
		h.runs(gpuJob("keep", 30, 1, 8), 0, "a3")
		queue = []*job{gpuJob("p4", 100, 1, 4), gpuJob("p8", 100, 1, 8)}
		for _, j := range queue {
			h.must(h.submit(j))
		}
		return h, victims, queue
	}
	before, _, stored := boot()
	before.expect("p4 evicts v4, p8 evicts v8")

	h, victims, queue := boot()
	for i := range queue {
		h.must(h.reserve(queue[i], stored[i].reservation))
		h.must(h.terminate(victims[i], preemption.TerminatingByPreemption, h.now))
	}
	h.must(h.remove(victims[0]))
	h.expect("p8 on [a1]")
}
