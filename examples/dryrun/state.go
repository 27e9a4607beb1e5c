package main

import (
	"cmp"
	"slices"
	"time"

	"example.com/preemption"
)

// This file has what a pass knows. Except for the histories, each pass reads that afresh from the pods.

// A pass is one walk over the pending pods.
type pass struct {
	*scheduler
	now    time.Time
	nodes  []*node
	byName map[string]*node
	pdbs   []*preemption.PodDisruptionBudget
}

// A node is what a pass knows about one node.
type node struct {
	*preemption.Node
	pods      []*preemption.Pod // all that are bound, until they are gone
	nominated []*preemption.Pod // the earliest first
}

// A history is what a pod's own fields do not tell. It is lost when the scheduler restarts.
type history struct {
	arrived      time.Time
	nomination   int       // the serial number of its latest one
	sparedUntil  time.Time // after a denied eviction
	chargedUntil time.Time // after any other failure, because the request may still have evicted the pod
}

type podID struct{ namespace, name, uid string }

func idOf(p *preemption.Pod) podID { return podID{p.Namespace, p.Name, p.UID} }

func (s *scheduler) newPass(now time.Time, nodes []*preemption.Node, pods []*preemption.Pod) *pass {
	s.keepHistoriesOf(pods)
	fresh := &pass{scheduler: s, now: now, byName: make(map[string]*node)}
	for _, n := range nodes {
		fresh.byName[n.Name] = &node{Node: n}
		fresh.nodes = append(fresh.nodes, fresh.byName[n.Name])
	}
	for _, p := range pods {
		switch n := fresh.byName[cmp.Or(p.NodeName, p.NominatedNode)]; {
		case n != nil && p.NodeName != "":
			n.pods = append(n.pods, p)
		case n != nil && isLive(p):
			n.nominated = append(n.nominated, p)
		}
	}
	for _, n := range fresh.nodes {
		slices.SortStableFunc(n.nominated, func(a, b *preemption.Pod) int { return fresh.recall(a).nomination - fresh.recall(b).nomination })
	}
	return fresh
}

// nominate moves a pod's nomination to a node. An empty name clears it.
func (s *pass) nominate(pod *preemption.Pod, to string) {
	if pod.NominatedNode == to {
		return // it keeps its place among the nominees
	}
	if n := s.byName[pod.NominatedNode]; n != nil {
		n.nominated = only(n.nominated, func(p *preemption.Pod) bool { return p != pod })
	}
	pod.NominatedNode = to
	if n := s.byName[to]; n != nil {
		n.nominated = append(n.nominated, pod)
		s.nominations++
		s.remember(pod).nomination = s.nominations
	}
}

// remember returns a pod's history, and begins one if there is none.
func (s *pass) remember(p *preemption.Pod) *history {
	if s.histories[idOf(p)] == nil {
		s.histories[idOf(p)] = &history{arrived: s.now}
	}
	return s.histories[idOf(p)]
}

// recall returns a pod's history, which is empty for most running pods.
func (s *pass) recall(p *preemption.Pod) history {
	if h := s.histories[idOf(p)]; h != nil {
		return *h
	}
	return history{}
}

// keepHistoriesOf forgets all other pods.
func (s *scheduler) keepHistoriesOf(pods []*preemption.Pod) {
	kept := make(map[podID]*history)
	for _, p := range pods {
		if h := s.histories[idOf(p)]; h != nil {
			kept[idOf(p)] = h
		}
	}
	s.histories = kept
}
