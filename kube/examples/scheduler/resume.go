package main

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"example.com/preemption"
)

// resume looks for the rest of a preemption that a failed eviction or a crash has cut off. Pods get
// OutcomeWaiting as soon as one victim terminates on their nodes, even if that is not enough.
//
// It calls decide while the nominations are lifted, with an evaluator for which terminating victims cost
// nothing. If that decision has pods to delete, they are the rest. The victims so far have made the
// nominated nodes cheaper, so the rest is elsewhere only if the cluster has changed, for example because a
// higher pod has taken the room. Nobody is evicted on the node of a victim that is stuck.
func (s *scheduler) resume(c *preemption.Cluster, pods, awaited []*preemption.Pod,
	decide func(*preemption.Evaluator) error) error {
	e := *s.evaluator
	e.Compare, e.Orders = terminatingFirst, append([]preemption.Order{cheapestRest, begunWith(awaited)}, e.Orders...)

	nominees := nominationsOf(c, pods)
	if accepts := e.WaitFor; accepts != nil {
		// Without its nomination a pod could count on room anywhere, which nothing would hold for it.
		e.WaitFor = func(p *preemption.Pod, victims []*preemption.Pod) bool {
			onItsNode := func(a preemption.Assignment) bool { return a.Node.Name == p.NodeName }
			return slices.ContainsFunc(nominees, onItsNode) && accepts(p, victims)
		}
	}
	var errs []error
	for _, a := range nominees {
		errs = append(errs, c.Nominate(a.Pod, ""))
	}
	errs = append(errs, decide(&e))
	for _, a := range nominees {
		errs = append(errs, c.Nominate(a.Pod, a.Node.Name))
	}
	return errors.Join(errs...)
}

// cheapestRest compares the victims that still run, by their highest priority and then by their number.
var cheapestRest = preemption.Order{
	Name: "cheapest rest",
	Compare: func(a, b *preemption.Candidate) int {
		priorityA, podsA := restOf(a)
		priorityB, podsB := restOf(b)
		return cmp.Or(cmp.Compare(priorityA, priorityB), cmp.Compare(podsA, podsB))
	},
}

func restOf(c *preemption.Candidate) (highest int32, pods int) {
	highest = math.MinInt32
	for _, pod := range c.Pods() {
		if running(pod) {
			highest, pods = max(highest, pod.Priority), pods+1
		}
	}
	return highest, pods
}

// begunWith prefers the node of the awaited pods.
func begunWith(awaited []*preemption.Pod) preemption.Order {
	rank := func(c *preemption.Candidate) int {
		if slices.ContainsFunc(awaited, func(p *preemption.Pod) bool { return p.NodeName == c.Node.Name }) {
			return 0
		}
		return 1
	}
	return preemption.Order{Name: "begun", Compare: func(a, b *preemption.Candidate) int { return rank(a) - rank(b) }}
}

// nominationsOf asks the cluster, because a pod's status may not show its nomination yet.
func nominationsOf(c *preemption.Cluster, pods []*preemption.Pod) (nominees []preemption.Assignment) {
	for _, node := range c.Nodes() {
		for _, nominee := range c.NominatedTo(node.Name) {
			if slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return p.UID == nominee.UID }) {
				nominees = append(nominees, preemption.Assignment{Pod: nominee, Node: node})
			}
		}
	}
	return nominees
}

// terminatingFirst makes terminating victims the least important, so that no running pod is evicted in
// the place of one.
func terminatingFirst(a, b *preemption.Victim) int {
	switch {
	case terminating(a) == terminating(b):
		return preemption.CompareImportance(a, b)
	case terminating(a):
		return -1
	}
	return 1
}

func terminating(v *preemption.Victim) bool { return !slices.ContainsFunc(v.Pods, running) }

func running(pod *preemption.Pod) bool { return pod.Termination == preemption.NotTerminating }
