package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// errDenied is what evict returns or wraps if asking again will not help, as when a webhook refuses.
var errDenied = errors.New("the eviction is denied")

const (
	denialLasts  = 10 * time.Minute
	chargeLasts  = 2 * time.Minute // by then your pods have to show whether a failed eviction took effect
	defaultGrace = 30 * time.Second
)

// A scheduler needs its three functions. It remembers the rest from one pass to the next.
type scheduler struct {
	filter preemption.FilterFunc // it has to check each request against the node's Allocatable, as outlineFor does
	bind   func(pod *preemption.Pod, node string) error
	evict  func(victim *preemption.Pod) error

	histories   map[podID]*history
	nominations int // so far
}

// schedule makes one pass. Call it after each change and every few seconds, with all pods that have not ended, the
// oldest first. It goes on after a failure, and returns all errors for your log.
//
// It records its work in the pods' NodeName, NominatedNode, Termination and TerminatesAt. If you make new pods for each
// pass, carry those over. Set the last two yourself on a pod that somebody else deletes.
func (s *scheduler) schedule(now time.Time, nodes []*preemption.Node, pods []*preemption.Pod, pdbs []pdb) error {
	pending := only(pods, func(p *preemption.Pod) bool { return p.NodeName == "" && isLive(p) })
	slices.SortStableFunc(pending, func(a, b *preemption.Pod) int { return cmp.Compare(b.Priority, a.Priority) })

	current := s.newPass(now, nodes, pods)
	current.countPDBs(pdbs, pods)
	var failures []error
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
	s.remember(pod) // its waits count from its first try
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
	return s.evictAll(only(chosen.Pods(), isLive))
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

// evictAll stops at a denial, because the other victims would go in vain. For the same reason it begins with those that
// have been denied before. The next pass repeats any other failed request.
func (s *pass) evictAll(victims []*preemption.Pod) (failures error) {
	slices.SortStableFunc(victims, func(a, b *preemption.Pod) int { return s.recall(b).sparedUntil.Compare(s.recall(a).sparedUntil) })
	for _, victim := range victims {
		err := s.evict(victim)
		if err != nil {
			failures = errors.Join(failures, fmt.Errorf("evicting %s: %w", victim, err))
		}
		if errors.Is(err, errDenied) {
			s.remember(victim).sparedUntil = s.now.Add(denialLasts)
			break
		}
		s.charge(victim)
		if err != nil {
			s.remember(victim).chargedUntil = s.now.Add(chargeLasts)
			continue
		}
		victim.Termination = preemption.TerminatingByPreemption
		victim.TerminatesAt = s.now.Add(cmp.Or(victim.GracePeriod, defaultGrace))
	}
	return failures
}
