package main

import (
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// state is what the batch scheduler knows about the cluster.
type state struct {
	cluster     *preemption.Cluster
	now, priced time.Time        // priced is when the costs were last updated
	lowest      map[string]int32 // the lowest priority that a team has ever used
	terminating int              // the number of evicted pods that are not gone yet
	// bound and evicted stand for the calls to the API server.
	bound   func(*job)
	evicted func(*preemption.Pod)

	// These hold until the cluster changes. They keep a cycle quick when thousands of jobs wait.
	refused  map[shape]bool
	reserved map[*job]int64   // the GPUs of a job's nominated pods
	unused   map[string]int64 // of a team's guarantee; negative if the team borrows
}

// refresh forgets the refusals, and counts the nominations and unused guarantees again. Call it after
// the cluster has changed.
func (s *state) refresh() {
	s.refused, s.reserved, s.unused = map[shape]bool{}, map[*job]int64{}, map[string]int64{}
	for _, n := range s.cluster.Nodes() {
		for _, p := range s.cluster.NominatedTo(n.Name) {
			s.reserved[p.Object.(*job)] += p.Requests[gpu]
		}
	}
	for _, q := range s.cluster.Queues() {
		s.unused[q.Name] = q.Guarantee[gpu] - s.cluster.QueueUse(q.Name)[gpu]
	}
}

func (s *state) nominated(j *job) bool {
	_, isNominated := s.reserved[j] // a job without GPUs reserves none
	return isNominated
}

// withinGuarantee reports whether a pending job's team could run it without borrowing. Nominated
// pods are part of their queue's use already. No guarantee covers a job without GPUs.
func (s *state) withinGuarantee(j *job) bool {
	return j.gpus > 0 && j.gpus-s.reserved[j] <= s.unused[j.team]
}

// mayPreempt is false for a job that can only take free room. It has no guarantee to reclaim, not
// even a parent's, it outranks no job of its team, and there is no terminating pod to wait for.
func (s *state) mayPreempt(j *job) bool {
	hasParent := func(q *preemption.Queue) bool { return q.Name == j.team && q.Parent != "" }
	return s.withinGuarantee(j) || j.priority > s.lowest[j.team] || s.terminating > 0 ||
		slices.ContainsFunc(s.cluster.Queues(), hasParent)
}

func (s *state) costsAreStale() bool { return !s.priced.Equal(s.now) }

// updateCosts tells the cluster what evicting each running pod would destroy by now.
func (s *state) updateCosts() error {
	if !s.costsAreStale() {
		return nil
	}
	s.priced = s.now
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
func (s *state) add(j *job) error {
	if lowest, known := s.lowest[j.team]; !known || j.priority < lowest {
		s.lowest[j.team] = j.priority
	}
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

// remove takes a job out of the cluster when its pods are gone. A second call does nothing.
func (s *state) remove(j *job) error {
	if first := s.cluster.Pod(j.team, j.pods[0].Name); first == nil || first.Object != j {
		return nil
	}
	for _, p := range j.pods {
		if !s.cluster.Pod(p.Namespace, p.Name).TerminatesAt.IsZero() {
			s.terminating--
		}
		if err := s.cluster.RemovePod(p.Namespace, p.Name); err != nil {
			return err
		}
	}
	if j.isGang() && len(j.moves) == 0 { // the stand-ins of a moved gang still need their group
		return s.cluster.RemovePodGroup(j.team, j.name)
	}
	return nil
}

func (s *state) bind(j *job, assignments []preemption.Assignment) error {
	j.started, j.firstWait = s.now, time.Time{}
	for _, a := range assignments {
		running := *a.Pod
		running.NodeName, running.Start, running.Cost = a.Node.Name, s.now, workAtRisk(a.Pod, s.now)
		if err := s.cluster.UpdatePod(&running); err != nil {
			return err
		}
	}
	s.bound(j)
	return nil
}

// evict adds to what the commit has recorded when the victims have to be gone, which SpareStuck reads.
func (s *state) evict(victims []*preemption.Pod) error {
	for _, victim := range victims {
		leaving := *s.cluster.Pod(victim.Namespace, victim.Name)
		leaving.TerminatesAt = s.now.Add(grace)
		if err := s.cluster.UpdatePod(&leaving); err != nil {
			return err
		}
		s.terminating++
		s.evicted(victim)
	}
	return nil
}
