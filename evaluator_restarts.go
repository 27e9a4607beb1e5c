package preemption

import (
	"slices"
	"time"

	"example.com/preemption/internal/waiting"
)

// A job is restarted, and its old pods need five minutes to stop. The job is their replacement, so no other will take their room.
// And it gains little from starting while they still save its work. So it waits for them without any setting, until they are overdue.

// jobNames are the owners and groups of a preemptor.
type jobNames []jobName

type jobName struct {
	namespace, group string
	owner            Owner
}

func jobNamesOf(members []*Pod) (names jobNames) {
	for _, m := range members {
		if name := (jobName{m.Namespace, m.Group, m.Owner}); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func (names jobNames) have(p *Pod) bool {
	return slices.ContainsFunc(names, func(n jobName) bool {
		return p.Namespace == n.namespace && (p.Owner != Owner{} && p.Owner == n.owner || p.Group != "" && p.Group == n.group)
	})
}

// oldPodsOf returns a test for the deleted pods that some members replace. A service's new replica is needed at once, so it has none.
func (c *Cluster) oldPodsOf(members []*Pod) func(*Pod) bool {
	job, unit := jobNamesOf(members), c.jobOf(members[0]).unit
	return func(p *Pod) bool {
		return p.Termination == TerminatingOther && (job.have(p) && !isReplica(p) || unit != groupKey{} && p.Group != "" && c.jobOf(p).unit == unit)
	}
}

// isOverdue reports whether a pod that was due at that time may hang. One without a time may too.
func isOverdue(due, now time.Time) bool { return due.Before(now.Add(-waiting.CleanUp)) }

// listOldPods returns the pods that oldPodsOf accepts, some perhaps twice. It reads only the members' own owners and groups.
func (c *Cluster) listOldPods(members []*Pod) (old []*Pod) {
	if len(c.leaving) == len(c.evicted) {
		return nil
	}
	add := func(ids []int32) {
		for _, id := range ids {
			if c.isLeaving(id) {
				old = append(old, c.pods.at(id).pod)
			}
		}
	}
	for i, m := range members {
		if i > 0 && m.Namespace == members[i-1].Namespace && m.Owner == members[i-1].Owner && m.Group == members[i-1].Group {
			continue
		}
		if w, owned := workloadOf(m); owned {
			add(c.deleted.pods[w])
		}
		if m.Group != "" && len(c.leavingMembers) > 0 {
			add(c.inGroup[objectKey{m.Namespace, m.Group}])
		}
	}
	if u := c.units[c.jobOf(members[0]).unit]; u != nil && len(c.leavingMembers) > 0 {
		add(u.members)
	}
	if len(old) == 0 {
		return nil
	}
	return keep(old, c.oldPodsOf(members))
}

// awaitedOldPodsOf returns a test for the old pods that are not overdue, or nil if there are none.
func (c *Cluster) awaitedOldPodsOf(members []*Pod, dueAt func(*Pod) time.Time, now time.Time) func(*Pod) bool {
	isInTime := func(p *Pod) bool { return !isOverdue(dueAt(p), now) }
	if !slices.ContainsFunc(c.listOldPods(members), isInTime) {
		return nil
	}
	isOld := c.oldPodsOf(members)
	return func(p *Pod) bool { return isOld(p) && isInTime(p) }
}

// awaitOldPods adds that wait to the caller's hooks. [Cluster.Schedule] has done so itself, because its caller can turn it off.
func (r *ruleSet) awaitOldPods(c *Cluster, members []*Pod) {
	if !r.mode.follows(jobsAwaitOldPods) || c.now.IsZero() || r.choice.bringsItsWaits {
		return
	}
	isAwaited := c.awaitedOldPodsOf(members, func(p *Pod) time.Time { return p.TerminatesAt }, c.now)
	if isAwaited == nil {
		return
	}
	hooks, forOthers := *r.Evaluator, r.WaitFor
	hooks.WaitFor = func(p *Pod, victims []*Pod) bool { return isAwaited(p) || forOthers != nil && forOthers(p, victims) }
	if r.mode.follows(waitingIsFree) && highestPriority(members) < criticalPriority { // its caller may limit a critical job's wait
		hooks.alsoEligible(isAwaited)
	}
	r.Evaluator = &hooks
}

// alsoEligible is for tenants, who wait only for what Eligible accepts. A hook such as [PriorityGap] rejects a job's own pods.
func (e *Evaluator) alsoEligible(isAwaited func(*Pod) bool) {
	if eligible := e.Eligible; eligible != nil {
		e.Eligible = func(p *Pod, v *Victim, n *Node) bool { return isAwaited(v.Pods[0]) || eligible(p, v, n) }
	}
}
