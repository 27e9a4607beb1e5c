package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"example.com/preemption"
)

// errDenied is what evict returns or wraps if asking again will not help, as when a webhook refuses.
var errDenied = errors.New("the eviction is denied")

const (
	denialLasts  = 10 * time.Minute
	defaultGrace = 30 * time.Second
)

// A scheduler needs its three functions. It remembers the rest from one pass to the next.
type scheduler struct {
	filter preemption.FilterFunc // it has to check each request against the node's Allocatable, as outlineFor does
	bind   func(pod *preemption.Pod, node string) error
	evict  func(victim *preemption.Pod) error

	arrived map[podID]time.Time // when each pending pod was first seen
	denied  map[podID]time.Time // when a pod's eviction was denied
}

type podID struct{ namespace, name, uid string }

func idOf(p *preemption.Pod) podID { return podID{p.Namespace, p.Name, p.UID} }

// schedule makes one pass. Call it after each change and every few seconds, with all pods that have not ended, the
// oldest first. It goes on after a failure, and returns all errors for your log.
//
// It records its work in the pods' NodeName, NominatedNode, Termination and TerminatesAt. If you make new pods for each
// pass, carry those over. Set the last two yourself on a pod that somebody else deletes.
func (s *scheduler) schedule(now time.Time, nodes []*preemption.Node, pods []*preemption.Pod, pdbs []pdb) error {
	pending := only(pods, func(p *preemption.Pod) bool { return p.NodeName == "" && isLive(p) })
	slices.SortStableFunc(pending, func(a, b *preemption.Pod) int { return cmp.Compare(b.Priority, a.Priority) })
	s.updateMemory(now, pending)

	current := s.newPass(now, nodes, pods)
	failures := []error{current.countPDBs(pdbs, pods)}
	for _, pod := range pending {
		err := current.try(pod)
		if err != nil {
			failures = append(failures, fmt.Errorf("scheduling %s: %w", pod, err))
		}
	}
	return errors.Join(failures...)
}

// try decides for one pod, and records that before the next is tried. A lower nominee whose room it takes notices that
// at its own turn.
func (s *pass) try(pod *preemption.Pod) error {
	outcome, chosen, err := s.decide(pod)
	if err != nil {
		return err
	}
	if chosen == nil {
		s.nominate(pod, "") // an old nomination would keep other pods out for nothing
		return nil
	}
	s.nominate(pod, chosen.Node.Name) // this keeps the room even if a request fails
	if outcome == preemption.OutcomeFits {
		return s.start(pod, s.byName[chosen.Node.Name])
	}
	s.charge(chosen.Pods()) // a request that times out may still have evicted its pod
	return s.evictAll(chosen.Pods())
}

func (s *pass) start(pod *preemption.Pod, n *node) error {
	err := s.bind(pod, n.Name)
	if err != nil {
		return fmt.Errorf("binding it to %s: %w", n.Name, err)
	}
	s.nominate(pod, "")
	pod.NodeName = n.Name
	n.pods = append(n.pods, pod)
	return nil
}

// evictAll stops at a denial, because the other victims would go in vain. The next pass repeats any other failed request.
func (s *pass) evictAll(victims []*preemption.Pod) (failures error) {
	for _, victim := range only(victims, isLive) {
		err := s.evict(victim)
		if err == nil {
			victim.Termination = preemption.TerminatingByPreemption
			victim.TerminatesAt = s.now.Add(cmp.Or(victim.GracePeriod, defaultGrace))
			continue
		}
		failures = errors.Join(failures, fmt.Errorf("evicting %s: %w", victim, err))
		if errors.Is(err, errDenied) {
			s.denied[idOf(victim)] = s.now
			break
		}
	}
	return failures
}

// updateMemory notes new pending pods, and forgets old denials and the pods that are no longer pending.
func (s *scheduler) updateMemory(now time.Time, pending []*preemption.Pod) {
	arrived := make(map[podID]time.Time)
	for _, p := range pending {
		arrived[idOf(p)] = cmp.Or(s.arrived[idOf(p)], now)
	}
	s.arrived = arrived
	if s.denied == nil {
		s.denied = make(map[podID]time.Time)
	}
	maps.DeleteFunc(s.denied, func(_ podID, at time.Time) bool { return now.Sub(at) >= denialLasts })
}
