package preemption

import "slices"

// Most decisions are made on the cluster itself. This file has the two settings that need a clone, which takes milliseconds.

// membersStuckByCaller returns the pods of atomic groups that only the caller's Eligible takes for stuck. Those that are stuck
// by the cluster's time have left their groups already, and with tenants every terminating pod has.
func (r ruleSet) membersStuckByCaller(c *Cluster, preemptor *Pod) (ids []int32) {
	if r.stuck.byCaller == nil {
		return nil
	}
	for id := range c.leavingMembers {
		u := c.unitOf[id]
		atomic := u != nil && u.key != groupKey{}
		if atomic && r.mayReach(c, preemptor, u) && r.stuck.has(c.pods.at(id).pod, c.slotOf(id).node) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// mayReach reports whether a decision could evict or await any part of a group.
// By kube-scheduler's rules a group can lower its pods' priorities, so those say nothing.
func (e *Evaluator) mayReach(c *Cluster, preemptor *Pod, group *groupUnit) bool {
	isLower := func(id int32) bool { return c.pods.at(id).pod.Priority < preemptor.Priority }
	return e.AnyPriority || e.WaitFor != nil || c.asKubeScheduler || slices.ContainsFunc(group.members, isLower)
}

// withStuckMembers returns a cluster in which these pods have left their atomic groups.
func (c *Cluster) withStuckMembers(ids []int32) *Cluster {
	if len(ids) == 0 {
		return c
	}
	apart := c.Clone()
	apart.groups.stuck = make(map[*Pod]bool)
	for _, id := range ids {
		apart.groups.stuck[c.pods.at(id).pod] = true
	}
	apart.rejoin(ids)
	return apart
}

// informingWrappedSpreads returns the cluster to decide on for pods whose spreads must not have kube-scheduler's quirk; see
// [PodTopologySpread]. Any custom filter may wrap that filter and its dry runs, and then only the view reaches it. So
// where the quirk could show, the decision is made on a clone that tells it.
func (e *Evaluator) informingWrappedSpreads(c *Cluster, members ...*Pod) *Cluster {
	if e.Filters == nil || c.spreadMembers != nil || !slices.ContainsFunc(members, c.spreadMayMiscount) || !e.hasCustomDryRuns() {
		return c
	}
	informing := c.Clone()
	informing.spreadMembers = (&Gang{Members: slices.Clone(members)}).membership()
	return informing
}
