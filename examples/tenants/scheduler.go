package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// The batch scheduler of docs/batch-scheduler.md. The file batch.go plays days of jobs through it.

// A recipe is the choices that a batch scheduler makes. The zero value is the library's defaults.
type recipe struct {
	rootQueues bool // teams have no parent
	byCost     bool // victims are chosen by the work that they would lose
	packed     bool // free GPUs are kept together
	patient    bool // a job beyond its guarantee waits before it evicts
}

// evaluator returns the settings for a scheduling cycle.
func (r recipe) evaluator(now time.Time) *preemption.Evaluator {
	if r == (recipe{}) {
		return &preemption.Evaluator{}
	}
	e := &preemption.Evaluator{
		Budgets:  preemption.BudgetsRespected,
		Eligible: preemption.SpareStuck(now, 2*time.Minute),
	}
	if r.byCost {
		e.Orders = slices.Insert(preemption.DefaultOrders(), 1, preemption.LowestCost)
	}
	if r.packed {
		e.Pack = trace.GPU
	}
	return e
}

// A scheduler keeps one cluster up to date, and decides for the pending jobs.
type scheduler struct {
	recipe
	cluster   *preemption.Cluster
	guarantee int64 // of each team
	now       time.Time
	// bound and evicted stand for the calls to the API server.
	bound, evicted func(*job)
}

// cycle tries each pending job once, in the order given.
func (s *scheduler) cycle(ctx context.Context, pending []*job) error {
	if err := s.updateCosts(); err != nil {
		return err
	}
	e := s.evaluator(s.now)
	for _, j := range pending {
		if err := s.schedule(ctx, e, j); err != nil {
			return err
		}
	}
	return nil
}

// schedule decides for one job, and carries the decision out.
func (s *scheduler) schedule(ctx context.Context, e *preemption.Evaluator, j *job) error {
	r, err := e.Preempt(ctx, s.cluster, j.pod)
	if err != nil {
		return err
	}
	if s.patient && s.shouldWait(j, r) {
		return nil
	}
	if err := s.cluster.Commit(r); err != nil {
		return err
	}
	switch r.Outcome {
	case preemption.OutcomeFits:
		return s.bind(j, r.Node)
	case preemption.OutcomePreempt:
		for _, victim := range r.Delete {
			err = errors.Join(err, s.evict(victim))
		}
	}
	return err
}

// shouldWait reports whether a job beyond its team's guarantee has waited for less GPU time than its
// plan would destroy.
func (s *scheduler) shouldWait(j *job, r *preemption.Result) bool {
	var destroyed int64
	for _, victim := range r.Delete {
		destroyed += victim.Cost
	}
	waited := j.gpuSeconds(s.now.Sub(j.queued))
	return waited < destroyed && !s.withinGuarantee(j)
}

// withinGuarantee reports whether a pending job's team could run it without borrowing.
func (s *scheduler) withinGuarantee(j *job) bool {
	use := s.cluster.QueueUse(j.pod.Queue)[trace.GPU]
	if !s.nominated(j) { // a nominated pod is part of its queue's use already
		use += j.pod.Requests[trace.GPU]
	}
	return use <= s.guarantee
}

func (s *scheduler) nominated(j *job) bool {
	isJob := func(p *preemption.Pod) bool { return p.Object == j }
	return slices.ContainsFunc(s.cluster.Nodes(), func(n *preemption.Node) bool {
		return slices.ContainsFunc(s.cluster.NominatedTo(n.Name), isJob)
	})
}

// updateCosts tells the cluster what evicting each running pod would destroy by now.
func (s *scheduler) updateCosts() error {
	for _, n := range s.cluster.Nodes() {
		for _, p := range slices.Clone(s.cluster.PodsOn(n)) {
			priced := *p
			priced.Cost = p.Object.(*job).workAtRisk(s.now)
			if err := s.cluster.UpdatePod(&priced); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *scheduler) bind(j *job, n *preemption.Node) error {
	j.started = s.now
	running := *j.pod
	running.NodeName, running.Start, running.Cost = n.Name, s.now, j.workAtRisk(s.now)
	s.bound(j)
	return s.cluster.UpdatePod(&running)
}

// evict adds to what Commit has recorded when the victim has to be gone, which SpareStuck reads.
func (s *scheduler) evict(victim *preemption.Pod) error {
	leaving := *s.cluster.Pod(victim.Namespace, victim.Name)
	leaving.TerminatesAt = s.now.Add(grace)
	s.evicted(victim.Object.(*job))
	return s.cluster.UpdatePod(&leaving)
}
