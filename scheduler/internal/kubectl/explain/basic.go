package explain

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/simulate"
)

// This file gives each pod of a group with the policy basic an answer of its own.

// A groupCycle is a cycle of a simulation that concerns a pod group.
type groupCycle struct {
	*Gang
	decided *preemption.GangResult
	shares  []basic.Share // of a basic group, for each of its Members
}

// groupCycleOf returns nil for a cycle of a pod without a group. A pod of a basic group that fits has a cycle of its own.
func groupCycleOf(s *situation.Situation, d simulate.Decision) *groupCycle {
	r := d.Gang
	if pod := d.Pods[0]; r == nil && s.InBasicGroup(pod) {
		r = &preemption.GangResult{
			Gang:    &preemption.Gang{Namespace: pod.Namespace, Name: pod.Group, Priority: pod.Priority, Members: d.Pods},
			Release: s.State.Release, Outcome: d.Result.Outcome, ClearNominations: d.Result.ClearNominations,
			Assignments: []preemption.Assignment{{Pod: pod, Node: d.Result.Node}},
		}
	}
	if r == nil {
		return nil
	}
	c := &groupCycle{Gang: decidedGang(s, r), decided: r}
	if c.basic {
		c.shares = basic.Split(d.Cluster, r)
	}
	return c
}

// partOf returns the part of the cycle that is about its ith pod. The members of a gang share all of it.
func (c *groupCycle) partOf(s *situation.Situation, i int) (*Gang, *preemption.GangResult) {
	if !c.basic {
		return c.Gang, c.decided
	}
	g, members := *c.Gang, *c.Gang.Gang
	g.Gang, members.Members = &members, c.Members[i:i+1]
	r := *c.shareOf(c.Members[i], c.decided)
	if i < len(c.shares) {
		r.Assignments = c.decided.Assignments[i : i+1]
	}
	if r.Outcome == preemption.OutcomePreempt {
		share := c.shares[i]
		r.Victims, r.Delete, r.Terminating, r.ClearNominations = share.Victims, share.Delete, share.Terminating, share.ClearNominations
		r.Violations = violating(s, share.Victims)
	}
	return &g, &r
}

// violating counts the victims' pods that would violate a PDB if nobody else were evicted.
func violating(s *situation.Situation, victims []*preemption.Victim) (count int) {
	violations, _ := s.State.Release.FilterVictimsWithPDBViolation(victims, s.State.DisruptionBudgets)
	for _, v := range violations {
		count += v.Pods
	}
	return count
}

// candidatesInGroup returns the candidates of a pod that preempts with its group. These are its own node, with the victims
// that the group has there, and those of its candidates alone that the other pods leave.
func candidatesInGroup(s *situation.Situation, r *Report, alone []explanation.Candidate, victims []*preemption.Victim) []explanation.Candidate {
	byNode := make(map[string]explanation.Candidate, len(alone))
	for _, c := range alone {
		byNode[c.Node] = c
	}
	for _, a := range r.Gang.Assignments {
		if a.Node != nil {
			delete(byNode, a.Node.Name)
		}
	}
	victims = slices.DeleteFunc(slices.Clone(victims), func(v *preemption.Victim) bool {
		return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return p.NodeName == r.Node })
	})
	own := explanation.Candidate{Node: r.Node, Victims: []explanation.Reference{}, PDBViolations: violating(s, victims)}
	for _, v := range victims {
		own.Victims = append(own.Victims, references(v.Pods)...)
	}
	byNode[r.Node] = own
	var list []explanation.Candidate
	for _, n := range s.Cluster.Nodes() {
		if c, found := byNode[n.Name]; found {
			list = append(list, c)
		}
	}
	return list
}

// joinShares returns the preemption that the list begins with. That of a basic group has an entry for each pod, so the
// entries are joined until they have the given number of victims.
func joinShares(list []simulate.Preemption, victims int) *simulate.Preemption {
	joined := list[0]
	for _, p := range list[1:] {
		if joined.Gang == nil || p.Gang != joined.Gang || p.At != joined.At || len(joined.Victims)+len(joined.Waiting) >= victims {
			break
		}
		joined.Victims, joined.Caused = slices.Concat(joined.Victims, p.Victims), joined.Caused+p.Caused
		for _, w := range p.Waiting {
			if !slices.Contains(joined.Victims, w) && !slices.Contains(joined.Waiting, w) {
				joined.Waiting = append(slices.Clip(joined.Waiting), w)
			}
		}
	}
	return &joined
}
