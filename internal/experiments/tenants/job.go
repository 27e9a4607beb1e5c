package main

import (
	"fmt"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// GPUs are counted in thousandths, because a pod may ask for a part of one.
const (
	gpu      = "gpu-milli" // the name of the resource
	wholeGPU = 1000
	nodeGPUs = 8 * wholeGPU // a larger job is a gang
)

// A trace does not say these times, so they are assumed. Use those of your own jobs.
const (
	grace   = time.Minute // from an eviction until the pod is gone
	restart = time.Minute // from a start until a job does useful work
)

// A shape is what a job asks for.
type shape struct {
	team              string
	priority          int32
	gpus, cpu, memory int64
}

// nodes returns how many nodes a job needs. It has one pod on each. A job without GPUs needs one node.
func (s shape) nodes() int64 { return max((s.gpus+nodeGPUs-1)/nodeGPUs, 1) }

// A submission is a job as its owner submits it.
type submission struct {
	shape
	name     string
	at       time.Time
	duration time.Duration
	line     int // in the file of -jobs
}

// A job is one pod, or a gang of pods that start and stop together. After an eviction it is queued
// again, and resumes at its last checkpoint.
type job struct {
	shape
	name            string
	pods            []*preemption.Pod // as they are while pending
	checkpoint      time.Duration     // between the times at which it saves its work
	queued, started time.Time
	runs            int             // how often it has been queued
	moves           []relocate.Move // that have reserved nodes for its next start
}

func newJob(s submission, checkpoint time.Duration) *job {
	j := &job{shape: s.shape, name: s.name, checkpoint: checkpoint}
	j.queue(s.at)
	return j
}

// queue gives the job new pending pods. It divides the GPUs of a gang between them as evenly as whole GPUs allow.
func (j *job) queue(now time.Time) {
	j.queued, j.pods, j.runs = now, nil, j.runs+1
	for i := range j.nodes() {
		p := &preemption.Pod{
			Namespace: j.team, Name: j.name, Queue: j.team, Priority: j.priority, Object: j,
			Owner: preemption.Owner{Kind: "Job", Name: j.name}, Arrived: now, GracePeriod: grace,
			Requests: preemption.Resources{gpu: j.gpus, preemption.CPU: j.cpu, preemption.Memory: j.memory},
		}
		if j.nodes() > 1 {
			p.Name, p.Group = fmt.Sprint(j.name, "-", i), j.name
			p.Requests[gpu] = (j.gpus/wholeGPU + i) / j.nodes() * wholeGPU
		}
		p.UID, p.Cost = fmt.Sprint(p.Name, "/", j.runs), gpuSeconds(p.Requests[gpu], grace+restart)
		j.pods = append(j.pods, p)
	}
}

func jobOf(p *preemption.Pod) *job { return p.Object.(*job) }

func (j *job) isGang() bool { return len(j.pods) > 1 }

func (j *job) gang() *preemption.Gang {
	return &preemption.Gang{Namespace: j.team, Name: j.name, Priority: j.priority, Members: j.pods}
}

// group makes the library evict or move the pods of a gang together.
func (j *job) group() *preemption.PodGroup {
	return &preemption.PodGroup{
		Namespace: j.team, Name: j.name, Priority: j.priority, DisruptionMode: preemption.DisruptAll,
	}
}

func gpuSeconds(gpus int64, d time.Duration) int64 { return gpus * int64(d.Seconds()) / wholeGPU }

// waited returns the GPU seconds for which a pending job has waited.
func (j *job) waited(now time.Time) int64 { return gpuSeconds(j.gpus, now.Sub(j.queued)) }

// worked returns for how long a running job has done useful work.
func (j *job) worked(now time.Time) time.Duration { return max(now.Sub(j.started)-restart, 0) }

// workAtRisk returns the GPU seconds that evicting one running pod would destroy. It counts that
// pod's GPUs alone, because the library adds up the pods of a gang.
func workAtRisk(p *preemption.Pod, now time.Time) int64 {
	j := jobOf(p)
	return gpuSeconds(p.Requests[gpu], j.worked(now)%j.checkpoint+grace+restart)
}
