package main

import (
	"context"
	"time"

	"example.com/preemption"
)

// This file is the loop of README.md. It serves the replay, in which nothing fails and no job
// is cancelled. For a real platform, copy examples/jobqueue.
//
// Three shortcuts keep a cycle quick when many jobs wait:
//
//   - Update the costs only before a decision that evicts. Most decisions evict nobody. If one does,
//     schedule updates the running pods and asks again. Once in a cycle is enough.
//   - Do not ask again for a job that equals one just refused. The answer holds until the cluster
//     changes. Equal jobs have the same team, priority, requests and constraints, and no nomination.
//   - Count nodes for a job that has nobody to evict, and skip the job if Fitting yields too few.
//     mayPreempt says which jobs these are. Drop this shortcut, which is isHopeless, if you set
//     AnyClaim or AnyPriority, or have queues with ByPriority.

// A scheduler keeps one cluster up to date, and decides for the pending jobs.
type scheduler struct {
	recipe
	state
	nextPlan  map[shape]time.Time // when relocate may be asked again
	decisions int                 // how often the library was asked
}

func newScheduler(r recipe, c *preemption.Cluster) scheduler {
	return scheduler{recipe: r, cluster: c, lowest: map[string]int32{}, nextPlan: map[shape]time.Time{}}
}

// cycle tries each pending job once. The caller sorts them by priority, and then by their wait.
func (s *scheduler) cycle(ctx context.Context, pending []*job) error {
	s.refresh()
	var borrowers []*job
	for _, j := range pending {
		if s.guaranteedFirst && !s.nominated(j) && !s.withinGuarantee(j) {
			borrowers = append(borrowers, j)
		} else if err := s.try(ctx, j); err != nil {
			return err
		}
	}
	for _, j := range borrowers {
		if err := s.try(ctx, j); err != nil {
			return err
		}
	}
	return nil
}

// try schedules a job, unless it is hopeless, or an equal job was refused and nothing has changed since.
func (s *scheduler) try(ctx context.Context, j *job) error {
	if !s.nominated(j) && (s.refused[j.shape] || s.isHopeless(ctx, j)) {
		s.refused[j.shape] = true
		return nil
	}
	acted, err := s.schedule(ctx, j)
	// If the job was nominated, a refusal has cleared the nomination, and that changes the cluster too.
	if acted || s.nominated(j) {
		s.refresh()
	} else {
		s.refused[j.shape] = true
	}
	return err
}

// isHopeless reports whether a job has no right to evict, and too few nodes have room for it. Most
// jobs that wait in a busy cluster are such, and counting nodes costs far less than a refusal. The count
// relies on newJob: a gang's first pod is its smallest, and no two of its pods fit on one node.
func (s *scheduler) isHopeless(ctx context.Context, j *job) bool {
	if s.mayPreempt(j) {
		return false
	}
	missing := len(j.pods)
	for _, err := range s.evaluator(s.now).Fitting(ctx, s.cluster, j.pods[0]) {
		missing--
		if missing == 0 || err != nil { // the decision will report the error
			return false
		}
	}
	return true
}

// schedule decides for one job, and reports whether it has bound, evicted or moved anything.
func (s *scheduler) schedule(ctx context.Context, j *job) (acted bool, err error) {
	d, err := s.decide(ctx, j)
	if err == nil && d.outcome == preemption.OutcomePreempt && s.byCost && s.costsAreStale() {
		if err := s.updateCosts(); err != nil {
			return false, err
		}
		d, err = s.decide(ctx, j)
	}
	if err != nil || s.shouldWait(j, d.victims) {
		return false, err
	}
	if err := d.commit(); err != nil {
		return false, err
	}
	switch d.outcome {
	case preemption.OutcomeFits:
		return true, s.bind(j, d.assignments)
	case preemption.OutcomePreempt:
		if j.firstWait.IsZero() {
			j.firstWait = s.now
		}
		return true, s.evict(d.victims)
	case preemption.OutcomeUnhelpful:
		return s.moveFor(ctx, j)
	}
	return false, nil
}

// A decision is what the results for a pod and for a gang have in common.
type decision struct {
	outcome     preemption.Outcome
	assignments []preemption.Assignment
	victims     []*preemption.Pod
	commit      func() error
}

func (s *scheduler) decide(ctx context.Context, j *job) (decision, error) {
	s.decisions++
	e := s.evaluator(s.now)
	if !j.firstWait.IsZero() && s.now.Sub(j.firstWait) > waitLimit {
		e.Eligible = preemption.EligibleIfAll(e.Eligible, notLeavingAnyway)
	}
	if j.isGang() {
		r, err := e.PreemptGroup(ctx, s.cluster, j.gang(), nil)
		if err != nil {
			return decision{}, err
		}
		return decision{r.Outcome, r.Assignments, r.Delete, func() error { return s.cluster.CommitGroup(r) }}, nil
	}
	r, err := e.Preempt(ctx, s.cluster, j.pods[0])
	if err != nil {
		return decision{}, err
	}
	assignments := []preemption.Assignment{{Pod: j.pods[0], Node: r.Node}}
	return decision{r.Outcome, assignments, r.Delete, func() error { return s.cluster.Commit(r) }}, nil
}

// shouldWait reports whether a job beyond its team's guarantee has waited for less GPU time than
// its plan would destroy.
func (s *scheduler) shouldWait(j *job, victims []*preemption.Pod) bool {
	return s.patient && !s.withinGuarantee(j) && j.waited(s.now) < totalCost(victims)
}

func totalCost(pods []*preemption.Pod) (sum int64) {
	for _, p := range pods {
		sum += p.Cost
	}
	return sum
}
