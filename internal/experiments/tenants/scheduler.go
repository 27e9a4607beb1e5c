package main

import (
	"context"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// A scheduler keeps a cluster up to date with the jobs, and lets Cluster.Schedule decide. It serves the replay, in which
// nothing fails and no job is cancelled. For a real platform, copy examples/jobqueue.
type scheduler struct {
	recipe
	cluster  *preemption.Cluster
	now      time.Time
	nextPlan map[shape]time.Time // when relocate may be asked again
	// bound and evicted stand for the calls to the platform.
	bound   func(*job)
	evicted func(*preemption.Pod)
}

func newScheduler(r recipe, c *preemption.Cluster) scheduler {
	return scheduler{recipe: r, cluster: c, nextPlan: map[shape]time.Time{}}
}

// cycle carries out the decisions of one call of Schedule. It returns the jobs that stay pending, in the order of their turns.
func (s *scheduler) cycle(ctx context.Context) (pending []*job, err error) {
	if err := s.updateCosts(); err != nil {
		return nil, err
	}
	for d, err := range s.cluster.Schedule(ctx, s.now, s.settingsAt(s.now)) {
		if err != nil {
			return nil, err
		}
		j := jobOf(d.Pods[0])
		for _, victim := range d.Stop {
			s.evicted(victim)
		}
		if len(d.Start) > 0 {
			j.started = s.now
			s.bound(j)
			continue
		}
		pending = append(pending, j)
		if s.moving && d.Refusal != "" && !d.Borrows {
			if err := s.moveFor(ctx, j); err != nil {
				return nil, err
			}
		}
	}
	return pending, nil
}

// updateCosts tells the cluster what evicting each running pod would destroy by now.
func (s *scheduler) updateCosts() error {
	if !s.byCost {
		return nil
	}
	for _, n := range s.cluster.Nodes() {
		for _, p := range slices.Clone(s.cluster.PodsOn(n)) {
			priced := *p
			priced.Cost = workAtRisk(p, s.now)
			if err := s.cluster.UpdatePod(&priced); err != nil {
				return err
			}
		}
	}
	return nil
}

// add puts the pending pods of a job into the cluster. A moved pod takes over its reservation.
func (s *scheduler) add(j *job) error {
	if j.isGang() {
		if err := s.cluster.SetPodGroup(j.group()); err != nil {
			return err
		}
	}
	for _, p := range j.pods {
		var err error
		if i := slices.IndexFunc(j.moves, func(m relocate.Move) bool { return m.Pod.Name == p.Name }); i >= 0 {
			err = j.moves[i].Replace(s.cluster, p)
		} else {
			err = s.cluster.AddPod(p)
		}
		if err != nil {
			return err
		}
	}
	j.moves = nil
	return nil
}

// remove takes a job out of the cluster when its pods are gone.
func (s *scheduler) remove(j *job) error {
	for _, p := range j.pods {
		if err := s.cluster.RemovePod(p.Namespace, p.Name); err != nil {
			return err
		}
	}
	if j.isGang() && len(j.moves) == 0 { // the stand-ins of a moved gang still need their group
		return s.cluster.RemovePodGroup(j.team, j.name)
	}
	return nil
}
