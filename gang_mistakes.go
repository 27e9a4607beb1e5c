package preemption

import (
	"fmt"
	"slices"
)

// completed returns the gang with the priority of its lowest member, if it states none.
func (c *Cluster) completed(g *Gang) *Gang {
	lowest := slices.MinFunc(g.Members, comparePriority).Priority
	if g.Priority != 0 || lowest == 0 || !c.follows(omissionsAreFilledIn) {
		return g
	}
	completed := *g
	completed.Priority = lowest
	return &completed
}

// mayPreempt reports whether a gang's policy lets it evict, and no member is being deleted.
func (c *Cluster) mayPreempt(g *Gang) bool {
	return g.mayPreempt() && !slices.ContainsFunc(g.Members, c.isBeingDeleted)
}

// checkMembersKeepRoom refuses a plan whose victim outranks a member that has no group to raise it. With AnyPriority, and
// between queues, the priorities say nothing about who keeps the room.
func (e *Evaluator) checkMembersKeepRoom(c *Cluster, r *GangResult) error {
	var lowest *Pod
	for _, a := range r.Assignments {
		if a.Node != nil && a.Pod.Group == "" && (lowest == nil || a.Pod.Priority < lowest.Priority) {
			lowest = a.Pod
		}
	}
	if lowest == nil || e.AnyPriority || !c.follows(mistakesAreRefused) {
		return nil
	}
	for _, p := range r.Delete {
		if p.Priority > lowest.Priority && p.Priority < r.Gang.Priority && p.Queue == lowest.Queue {
			return fmt.Errorf("preemption: gang %s: its victim %s has priority %d, but its member %s only %d, so the victim's replacement "+
				"would take the room back: give the members the gang's priority, or a Group", r.Gang, p, p.Priority, lowest, lowest.Priority)
		}
	}
	return nil
}
