package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"example.com/preemption"
)

const (
	patience   = time.Minute               // a pod waits for old pods that are due this soon
	waitLimit  = patience + 10*time.Second // after this long it evicts instead, or a higher rollout could keep it waiting
	overdue    = 2 * time.Minute           // a pod that is this late hangs, and nobody counts on its room
	deniedFor  = 10 * time.Minute          // a denied pod is no victim for this long
	recentFor  = time.Hour                 // a workload's losses count for this long
	mostRecent = 10_000                    // and only so many of them, because each decision reads them
	retryAfter = 5 * time.Second
)

// errDenied is for evict to wrap if that pod will keep being refused, as by an admission webhook. Any other failure is
// retried without end, so a timeout or a PDB's status 429 is no denial.
var errDenied = errors.New("the eviction is denied")

// api has your clock, and your requests to the API server. The requests must not change the scheduler's cluster.
type api struct {
	now   func() time.Time
	bind  func(ctx context.Context, pod *preemption.Pod, node string) error
	evict func(ctx context.Context, victim *preemption.Pod) error
}

// A scheduler places pods, and evicts for those that fit nowhere. Between its passes, tell the cluster of all changes to
// nodes, pods and PDBs, but skip a pod's update that is older than your own binding or eviction. Give each pod its UID,
// Owner and GracePeriod, and a bound pod that is being deleted its Termination and TerminatesAt.
type scheduler struct {
	api
	cluster *preemption.Cluster
	queue   []arrival
	victims []*preemption.Pod    // the oldest first
	denied  map[string]time.Time // by namespace and name
}

type arrival struct {
	pod *preemption.Pod
	at  time.Time
}

func newScheduler(cluster *preemption.Cluster, calls api) *scheduler {
	return &scheduler{api: calls, cluster: cluster, denied: make(map[string]time.Time)}
}

// submit queues a pending pod that the cluster has, whether it is new or was there at the start. If the pod is deleted,
// remove it from the cluster at once, because that ends its nomination.
func (s *scheduler) submit(pod *preemption.Pod) {
	s.queue = append(s.queue, arrival{pod, s.now()})
}

// pass tries each pending pod once, the highest priority first. Call it after each change, and again at the time that it
// returns. That is zero if no pod is pending. Just log its errors, because a later pass tries those pods again.
func (s *scheduler) pass(ctx context.Context) (next time.Time, err error) {
	s.forget()
	slices.SortStableFunc(s.queue, func(a, b arrival) int { return cmp.Compare(b.pod.Priority, a.pod.Priority) })
	for _, a := range s.queue {
		if pod := s.pending(a); pod != nil {
			err = errors.Join(err, s.schedule(ctx, pod, a.at))
		}
	}
	s.queue = slices.DeleteFunc(s.queue, func(a arrival) bool { return s.pending(a) == nil })
	switch {
	case len(s.queue) == 0:
		return time.Time{}, err
	case errors.Is(err, errDenied): // the next decision has other victims
		return s.now(), err
	}
	return s.now().Add(retryAfter), err
}

// schedule decides for one pod. If the pod preempts or waits, it stays pending, and starts in a later pass.
func (s *scheduler) schedule(ctx context.Context, pod *preemption.Pod, arrived time.Time) error {
	result, err := s.evaluator(arrived).Preempt(ctx, s.cluster, pod)
	if err != nil {
		return err
	}
	// Commit only the nomination for now. An eviction that fails then leaves its victim and its PDBs as they were.
	nomination := *result
	nomination.Victims = nil
	if err := s.cluster.Commit(&nomination); err != nil {
		return err
	}
	if result.Outcome == preemption.OutcomeFits {
		return s.start(ctx, pod, result.Node.Name)
	}
	for _, victim := range result.Delete {
		if err := s.stop(ctx, victim); err != nil {
			return fmt.Errorf("evicting %s for %s: %w", victim, pod, err) // the other victims alone are of no use
		}
	}
	return nil
}

// evaluator is made anew for each decision, because its hooks contain the time.
func (s *scheduler) evaluator(arrived time.Time) *preemption.Evaluator {
	now := s.now()
	e := &preemption.Evaluator{SpareLastReplicas: true, CountNominees: true, RecentVictims: s.victims}
	e.Budgets = preemption.BudgetsRespected // as the Eviction API does; without it, a PDB gives way if nothing else helps
	e.Eligible = preemption.EligibleIfAll(preemption.SpareStuck(now, overdue), s.notDenied)
	if now.Sub(arrived) <= waitLimit {
		e.WaitFor = preemption.EndingWithin(now, patience)
	}
	return e
}

func (s *scheduler) notDenied(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
	isDenied := func(p *preemption.Pod) bool { return !s.denied[p.String()].IsZero() }
	return len(s.denied) == 0 || !slices.ContainsFunc(v.Pods, isDenied)
}

// start binds a pod. Once that has succeeded, the pod takes its room in the cluster.
func (s *scheduler) start(ctx context.Context, pod *preemption.Pod, node string) error {
	if err := s.bind(ctx, pod, node); err != nil {
		// The nomination holds the room. A lower pod would otherwise take it, and be evicted in the next pass.
		return errors.Join(fmt.Errorf("binding %s: %w", pod, err), s.cluster.Nominate(pod, node))
	}
	bound := pod.Clone()
	bound.NodeName, bound.Start = node, s.now()
	return s.cluster.UpdatePod(bound)
}

// stop evicts a pod. Once that has succeeded, Commit charges its PDBs.
func (s *scheduler) stop(ctx context.Context, victim *preemption.Pod) error {
	if err := s.evict(ctx, victim); err != nil {
		if errors.Is(err, errDenied) {
			s.denied[victim.String()] = s.now()
		}
		return err
	}
	evicted := []*preemption.Victim{preemption.NewPodVictim(victim, s.cluster.Node(victim.NodeName))}
	if err := s.cluster.Commit(&preemption.Result{Victims: evicted}); err != nil {
		return err
	}
	dated := victim.Clone() // Commit knows no time, and without one nobody would notice that the victim hangs
	dated.Termination, dated.TerminatesAt = preemption.TerminatingByPreemption, s.now().Add(victim.GracePeriod)
	s.victims = append(s.victims, dated)
	return s.cluster.UpdatePod(dated)
}

// pending returns the latest version of a queued pod, or nil if it has been bound or deleted.
func (s *scheduler) pending(a arrival) *preemption.Pod {
	p := s.cluster.Pod(a.pod.Namespace, a.pod.Name)
	if p == nil || p.UID != a.pod.UID || p.NodeName != "" || p.Termination != preemption.NotTerminating {
		return nil
	}
	return p
}

// forget drops old victims and denials.
func (s *scheduler) forget() {
	now := s.now()
	s.victims = s.victims[max(len(s.victims)-mostRecent, 0):]
	s.victims = slices.DeleteFunc(s.victims, func(p *preemption.Pod) bool { return now.Sub(p.TerminatesAt) > recentFor })
	maps.DeleteFunc(s.denied, func(_ string, at time.Time) bool { return now.Sub(at) > deniedFor })
}
