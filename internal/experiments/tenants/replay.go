package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// tick is the time between the replay's scheduling cycles.
const tick = time.Minute

// stepsPerCycle is about how many refusals take as long as the rest of a cycle. A refusal is one step.
const stepsPerCycle = 100

// A tally is what a replay cost. The sums are GPU seconds.
type tally struct {
	finished    int
	evictions   int // of jobs, moves included
	lost        int64
	owed        int64         // waited by jobs within their team's guarantee
	beyond      int64         // waited by other jobs
	longestOwed time.Duration // that one job waited within its team's guarantee for one start
}

// A stay is the time of a job in the cluster, from being queued until it has finished or is evicted.
type stay struct {
	number  int           // stays are numbered as they begin
	left    time.Duration // of the job's work
	owed    time.Duration // waited within the team's guarantee
	ends    int           // the tick at which the pods will be gone; zero while they are pending
	evicted bool
}

// A replay stands in for the API server and the nodes. It plays a workload through a scheduler.
type replay struct {
	scheduler
	tally
	workload *workload
	future   []submission
	pending  int // jobs
	stays    map[*job]*stay
	begun    int              // stays so far
	ticks    int              // so far
	steps    int              // of work so far; see stepsPerCycle
	leaving  map[int][]*job   // by the tick at which their pods will be gone
	running  map[string]int64 // GPUs by team
	deadline time.Time        // by which another job has to arrive or finish
}

func newReplay(w *workload, r recipe) (*replay, error) {
	cluster, err := preemption.NewCluster(preemption.ClusterState{Nodes: w.nodes, Queues: w.queues(r.rootQueues)})
	p := &replay{
		workload: w, future: w.jobs,
		stays: map[*job]*stay{}, leaving: map[int][]*job{}, running: map[string]int64{},
	}
	p.scheduler = newScheduler(r, cluster)
	p.now, p.bound, p.evicted = w.jobs[0].at, p.start, p.stop
	return p, err
}

// run plays until every job has finished. It calls progress after each tick.
func (p *replay) run(ctx context.Context, progress func()) error {
	// If for so long no job arrives or finishes, then they keep evicting each other, or none can start.
	standstill := longestDuration(p.workload.jobs) + 30*24*time.Hour
	for ctx.Err() == nil {
		before := p.finished - len(p.future)
		if err := p.advance(); err != nil || p.finished == len(p.workload.jobs) {
			return err
		}
		if len(p.stays) == 0 || p.finished-len(p.future) > before {
			p.deadline = p.now.Add(standstill)
		}
		if p.now.After(p.deadline) {
			return fmt.Errorf("%d jobs never finish: nothing has finished for %.0f days", len(p.stays), standstill.Hours()/24)
		}
		if p.pending > 0 {
			waiting, err := p.cycle(ctx)
			if err != nil {
				return err
			}
			p.countWaiting(waiting)
			p.steps += stepsPerCycle + len(waiting)
		}
		progress()
		p.now, p.ticks = p.now.Add(tick), p.ticks+1
	}
	return ctx.Err()
}

// advance removes the pods that are gone by now, and queues the evicted jobs and the new ones.
func (p *replay) advance() error {
	gone := p.leaving[p.ticks]
	delete(p.leaving, p.ticks)
	slices.SortFunc(gone, func(a, b *job) int { return cmp.Compare(p.stays[a].number, p.stays[b].number) })
	for _, j := range gone {
		if err := p.remove(j); err != nil {
			return err
		}
	}
	for _, j := range gone {
		if !p.stays[j].evicted {
			p.finished++
			p.running[j.team] -= j.gpus
			delete(p.stays, j)
			continue
		}
		j.queue(p.now)
		if err := p.enqueue(j, p.stays[j].left); err != nil {
			return err
		}
	}
	for ; len(p.future) > 0 && !p.future[0].at.After(p.now); p.future = p.future[1:] {
		if err := p.enqueue(newJob(p.future[0], p.workload.checkpoint), p.future[0].duration); err != nil {
			return err
		}
	}
	return nil
}

func (p *replay) enqueue(j *job, left time.Duration) error {
	p.begun++
	p.stays[j] = &stay{number: p.begun, left: left}
	p.pending++
	return p.add(j)
}

func (p *replay) start(j *job) {
	p.pending--
	p.running[j.team] += j.gpus
	p.leaveAfter(j, restart+p.stays[j].left)
}

// stop counts the work that an evicted pod loses. The first pod of a gang stops the whole job.
func (p *replay) stop(victim *preemption.Pod) {
	p.lost += workAtRisk(victim, p.now)
	j := jobOf(victim)
	s := p.stays[j]
	if s.evicted {
		return
	}
	p.evictions++
	p.running[j.team] -= j.gpus
	s.left, s.evicted = s.left-j.worked(p.now).Truncate(j.checkpoint), true
	p.leaving[s.ends] = slices.DeleteFunc(p.leaving[s.ends], func(other *job) bool { return other == j })
	p.leaveAfter(j, grace)
}

func (p *replay) leaveAfter(j *job, d time.Duration) {
	ends := p.ticks + int((d+tick-1)/tick)
	p.stays[j].ends, p.leaving[ends] = ends, append(p.leaving[ends], j)
}

// countWaiting adds a tick for each pending job. A team is owed only as many of them as its guarantee covers.
func (p *replay) countWaiting(pending []*job) {
	unused := make(map[string]int64)
	for _, t := range p.workload.teams {
		unused[t.name] = t.guarantee - p.running[t.name]
	}
	for _, j := range pending {
		if j.gpus > unused[j.team] {
			p.beyond += gpuSeconds(j.gpus, tick)
			continue
		}
		unused[j.team] -= j.gpus
		p.owed += gpuSeconds(j.gpus, tick)
		p.stays[j].owed += tick
		p.longestOwed = max(p.longestOwed, p.stays[j].owed)
	}
}
