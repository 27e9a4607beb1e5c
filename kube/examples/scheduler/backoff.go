package main

import (
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// Another scheduler ignores this one's nominations, and may put the victims' replacements where the victims
// were. Without a delay the preemptor would evict those again and again.
const (
	firstDelay   = 10 * time.Second
	longestDelay = 5 * time.Minute
)

// A history is what a pending pod or gang has evicted so far.
type history struct {
	before map[string][]string // for each node of a victim, the UIDs of its pods at the time
	last   time.Time
	delay  time.Duration

	node     string // the first that a single pod has begun to clear
	lostNode bool   // see keepsItsNode
}

// refilled reports whether a victim has come to its node since the preemptor last evicted there.
func (h *history) refilled(victims []*preemption.Pod) bool {
	return slices.ContainsFunc(victims, func(victim *preemption.Pod) bool {
		before, evictedThere := h.before[victim.NodeName]
		return evictedThere && !slices.Contains(before, victim.UID)
	})
}

// pace returns why the preemptor may not evict these victims yet. If it may, pace records that it does and
// returns "".
func (s *scheduler) pace(c *preemption.Cluster, preemptor *preemption.Pod, victims []*preemption.Pod) (why string) {
	if len(victims) == 0 {
		return ""
	}
	h := s.histories[preemptor.UID]
	if h == nil {
		h = &history{before: map[string][]string{}}
		s.histories[preemptor.UID] = h
	}
	if h.refilled(victims) {
		delay := min(max(2*h.delay, firstDelay), longestDelay)
		if time.Since(h.last) < delay {
			return fmt.Sprintf("backing off for %v, because new pods have taken the place of its victims", delay)
		}
		h.delay = delay
	}
	h.last = time.Now()
	for _, victim := range victims {
		var uids []string
		for _, pod := range c.PodsOn(c.Node(victim.NodeName)) {
			uids = append(uids, pod.UID)
		}
		h.before[victim.NodeName] = uids
	}
	return ""
}

// keepsItsNode reports false for good once a pod has left a node on which it began to evict. Such a pod must not count
// nominees, or it would evict in vain whenever a sibling whose evictions keep failing is nominated again.
func (s *scheduler) keepsItsNode(c *preemption.Cluster, pod *preemption.Pod) bool {
	h := s.histories[pod.UID]
	if h == nil {
		return true
	}
	isPod := func(p *preemption.Pod) bool { return p.UID == pod.UID }
	h.lostNode = h.lostNode || !slices.ContainsFunc(c.NominatedTo(h.node), isPod)
	return !h.lostNode
}
