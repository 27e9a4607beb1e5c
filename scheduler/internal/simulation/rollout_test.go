package simulation

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// addService gives each node one pod of a service and one batch pod, which fill it.
func (p *play) addService(hangs bool) {
	web := &workload{name: "web", kind: "ReplicaSet", priority: preemptorPriority, milliCPU: nodeCPU / 2, graceSeconds: 30,
		scheduler: v1.DefaultSchedulerName}
	batch := &workload{name: "batch", kind: "Job", milliCPU: nodeCPU / 2, graceSeconds: 600, scheduler: v1.DefaultSchedulerName}
	for i := range largeNodes {
		p.addNode(&node{name: fmt.Sprint("node", i), milliCPU: nodeCPU, hangs: hangs})
		p.addOldPod(web, p.nodes[i], time.Hour)
		p.addOldPod(batch, p.nodes[i], time.Hour)
	}
}

const restartedPods = 32

// restartSome deletes pods of the service, and its controller replaces them at once.
func (p *play) restartSome() {
	p.locked(func() {
		for _, pod := range p.podsOf(p.workloads["web"], healthy)[:restartedPods] {
			p.terminate(pod)
		}
	})
}

func (p *play) wantVictims(t *testing.T, n int) {
	t.Helper()
	p.locked(func() {
		if len(p.victims) != n {
			t.Errorf("%d victims after %v, want %d", len(p.victims), time.Since(p.began), n)
		}
	})
}

func TestRestartedPodsTakeTheRoomOfOldOnes(t *testing.T) {
	_, profile := trouble{waitForTerminating: time.Minute}.profiles(t)
	stage(t, trouble{}, 0, profile, func(p *play) { p.addService(false) }, func(p *play) {
		for range 3 {
			p.restartSome()
			time.Sleep(32*time.Second + startTime)
			p.wantVictims(t, 0)
			p.locked(func() {
				if ready := len(p.podsOf(p.workloads["web"], healthy)); ready != largeNodes {
					t.Errorf("%d pods are ready, want %d", ready, largeNodes)
				}
			})
		}
	})
}

// All old pods hang, so all waits end in the same moment.
func TestWaitsForHangingPodsEndWithoutStarvingOthers(t *testing.T) {
	_, profile := trouble{waitForTerminating: time.Minute}.profiles(t)
	stage(t, trouble{}, 0, withSlowCycles(profile), func(p *play) {
		p.cycleTime = 100 * time.Millisecond
		p.addService(true)
	}, func(p *play) {
		p.restartSome()
		time.Sleep(39 * time.Second)
		p.wantVictims(t, 0)
		time.Sleep(3 * time.Second) // the waits have ended by then
		late := p.smallPodsLeftPending(time.Since(p.began) + 16*time.Second)
		if late > 0 {
			t.Errorf("%d small pods are late", late)
		}
		p.wantVictims(t, restartedPods)
	})
}
