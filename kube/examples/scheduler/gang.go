package main

import (
	"context"
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// byGang puts the members of each gang together, at the place of the first. Other pods stay alone.
func byGang(pods []*preemption.Pod) [][]*preemption.Pod {
	var units [][]*preemption.Pod
	place := map[string]int{}
	for _, pod := range pods {
		i, seen := place[gangOf(pod)]
		if !seen || pod.Group == "" {
			i = len(units)
			place[gangOf(pod)], units = i, append(units, nil)
		}
		units[i] = append(units[i], pod)
	}
	return units
}

func gangOf(pod *preemption.Pod) string { return pod.Namespace + "/" + pod.Group }

// boundGangs returns the bound members of each gang.
func boundGangs(c *preemption.Cluster) map[string][]*preemption.Pod {
	gangs := map[string][]*preemption.Pod{}
	for _, node := range c.Nodes() {
		for _, pod := range c.PodsOn(node) {
			if pod.Group != "" {
				gangs[gangOf(pod)] = append(gangs[gangOf(pod)], pod)
			}
		}
	}
	return gangs
}

// preempted looks at the object too: it is marked before it terminates.
func preempted(pod *preemption.Pod) bool {
	return pod.Termination == preemption.TerminatingByPreemption || stable.Preempted(stable.PodOf(pod))
}

func (s *scheduler) decideGang(ctx context.Context, c *preemption.Cluster, pending []*preemption.Pod) (plan, error) {
	first := pending[0]
	bound := boundGangs(c)[gangOf(first)]
	if slices.ContainsFunc(bound, preempted) {
		return plan{outcome: preemption.OutcomeWaiting}, nil // finishGangs would evict the new members too
	}
	missing, err := gangSize(stable.PodOf(first))
	if err != nil {
		return plan{}, err
	}
	for _, member := range bound {
		if member.Termination == preemption.NotTerminating {
			missing--
		}
	}
	if len(pending) < missing {
		return plan{outcome: preemption.OutcomeIneligible, why: fmt.Sprintf("gang %s lacks %d pods", first.Group, missing-len(pending))}, nil
	}

	gang := &preemption.Gang{Namespace: first.Namespace, Name: first.Group, Priority: first.Priority, Members: pending, MinCount: max(missing, 1)}
	r, err := s.evaluator.PreemptGroup(ctx, c, gang, preemption.BestPlacement{})
	if err != nil {
		return plan{}, err
	}
	p := plan{outcome: r.Outcome, victims: r.Delete, released: r.ClearNominations, why: r.Message()}
	for _, a := range r.Assignments {
		if a.Node != nil {
			p.assignments = append(p.assignments, a)
		} else if r.Nomination == preemption.ClearNomination && a.Pod.NominatedNode != "" {
			p.released = append(p.released, a.Pod)
		}
	}
	return p, c.CommitGroup(r)
}

// finishGangs evicts the rest of every gang that has a preempted member. A crash or a failed request
// between two evictions leaves such gangs, which hold nodes and do no work.
func (s *scheduler) finishGangs(ctx context.Context) error {
	var rest preemption.Result
	var err error
	s.tracker.Do(func(c *preemption.Cluster) {
		for _, members := range boundGangs(c) {
			if !slices.ContainsFunc(members, preempted) {
				continue
			}
			for _, pod := range members {
				if pod.Termination == preemption.NotTerminating && stable.PodOf(pod).Spec.SchedulerName == s.name {
					rest.Victims = append(rest.Victims, preemption.NewPodVictim(pod, c.Node(pod.NodeName)))
					rest.Delete = append(rest.Delete, pod)
				}
			}
		}
		err = c.Commit(&rest)
	})
	if err != nil {
		return err
	}
	return s.evict(ctx, rest.Delete, nil)
}
