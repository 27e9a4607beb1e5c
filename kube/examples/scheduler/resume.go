package main

import (
	"errors"
	"math"
	"slices"

	"example.com/preemption"
)

// resume looks for the rest of a preemption that a failed eviction or a crash has cut off. Pods get
// OutcomeWaiting as soon as one victim terminates on their nodes, even if that is not enough.
//
// It calls decide while the nominations are lifted, with an evaluator that keeps to the nominated nodes.
// If that decision has pods to delete, they are the rest.
//
// A higher pod may have taken capacity there, and then other nodes may be cheaper. So the rest may have no
// pod above those that are awaited. Otherwise the pods wait, and are decided on all nodes afterwards.
func (s *scheduler) resume(c *preemption.Cluster, pods, awaited []*preemption.Pod,
	decide func(*preemption.Evaluator) error) error {
	nominees := nominationsOf(c, pods)
	own := preemption.NodeFilter("Nominated", func(_ *preemption.Pod, node *preemption.Node) preemption.Status {
		if slices.ContainsFunc(nominees, func(a preemption.Assignment) bool { return a.Node == node }) {
			return preemption.Status{}
		}
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) were not nominated"}}
	})
	e := *s.evaluator
	e.Filters, e.Compare = append(slices.Clone(e.Filters), own), terminatingFirst
	e.Eligible = preemption.EligibleIfAll(e.Eligible, noneAbove(awaited))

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

// noneAbove spares victims with a running pod of a higher priority than all of these.
func noneAbove(pods []*preemption.Pod) func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
	highest := int32(math.MinInt32)
	for _, pod := range pods {
		highest = max(highest, pod.Priority)
	}
	above := func(p *preemption.Pod) bool {
		return p.Termination == preemption.NotTerminating && p.Priority > highest
	}
	return func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return !slices.ContainsFunc(v.Pods, above)
	}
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

func terminating(v *preemption.Victim) bool {
	running := func(p *preemption.Pod) bool { return p.Termination == preemption.NotTerminating }
	return !slices.ContainsFunc(v.Pods, running)
}
