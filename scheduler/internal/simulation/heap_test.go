package simulation

import (
	"runtime"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

func heapBytes() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its objects for two collections
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// passJobs adds jobs, each with its own node, pod and PDB. One pod preempts, and then everything is deleted.
func (p *play) passJobs(t *testing.T, jobs int) {
	urgent := &workload{kind: "Job", priority: preemptorPriority, milliCPU: nodeCPU, scheduler: v1.DefaultSchedulerName}
	p.locked(func() {
		urgent.name = "urgent" + p.nextVersion()
		for i := range jobs {
			id := p.nextVersion()
			job := &workload{name: "job" + id, kind: "Job", milliCPU: nodeCPU, scheduler: v1.DefaultSchedulerName}
			p.addNode(&node{name: "node" + id, milliCPU: nodeCPU})
			p.addOldPod(job, p.nodes[i], time.Hour)
			p.addPDB(job, 0)
		}
	})
	time.Sleep(time.Second)
	started := p.runBriefly(urgent, 1, time.Minute)
	if started != 1 {
		t.Error("the preemptor does not start")
	}
	p.locked(p.deleteEverything)
	time.Sleep(2 * startTime)
}

// deleteEverything also drops the play's own records.
func (p *play) deleteEverything() {
	for name := range p.pods {
		p.removePod(name)
	}
	for name := range p.pdbs {
		p.removePDB(name)
	}
	for _, n := range p.nodes {
		p.publish(func() error {
			return p.informed.Tracker().Delete(v1.SchemeGroupVersion.WithResource("nodes"), "", n.name)
		})
	}
	p.nodes = nil
	clear(p.workloads)
	clear(p.history)
	clear(p.victims)
	clear(p.setbacks)
}

func TestHeapStaysFlatWhileObjectsPassThrough(t *testing.T) {
	const waves, jobsPerWave, bytesPerJob = 50, 20, 100
	_, policy := trouble{minRunTime: time.Minute, services: true}.profiles(t)
	for name, profile := range map[string]config.KubeSchedulerProfile{"default": withoutArgs(policy), "policy": policy} {
		t.Run(name, func(t *testing.T) {
			stage(t, trouble{}, 0, profile, func(*play) {}, func(p *play) {
				var heaps [2]int64
				for i := range heaps {
					for range waves {
						p.passJobs(t, jobsPerWave)
					}
					time.Sleep(time.Hour) // the plugin remembers its victims for so long
					p.passJobs(t, jobsPerWave)
					heaps[i] = heapBytes()
				}
				grown := (heaps[1] - heaps[0]) / (waves * jobsPerWave)
				t.Logf("the heap grows by %d bytes for each job", grown)
				if grown > bytesPerJob {
					t.Errorf("want at most %d", bytesPerJob)
				}
			})
		})
	}
}
