package cases

import (
	"slices"

	"example.com/preemption"
)

// ClaimsOnlyWeakly reports whether the preemptor has a claim against a queue only because its lower teammates are left out.
// It serves the recorded gangs, whose leaves all name the same resources, and whose parents state no guarantee.
func (x *Case) ClaimsOnlyWeakly(against string) bool {
	if len(x.Queues) == 0 {
		return false
	}
	theirs := x.path(against)
	side := slices.DeleteFunc(x.path(x.Preemptor.Queue), func(queue string) bool { return slices.Contains(theirs, queue) })
	claimsWithout := func(gone []*Pod) bool {
		return slices.ContainsFunc(side, func(queue string) bool { return x.fits(x.leavesUnder(queue), gone) })
	}
	return !claimsWithout(nil) && claimsWithout(x.lowerTeammates())
}

// path lists a queue and its ancestors.
func (x *Case) path(queue string) []string {
	for _, q := range x.Queues {
		if q.Name == queue {
			return append([]string{queue}, x.path(q.Parent)...)
		}
	}
	return nil
}

// leavesUnder returns the queue itself if it is a leaf.
func (x *Case) leavesUnder(queue string) []*preemption.Queue {
	return slices.DeleteFunc(slices.Clone(x.Queues), func(q *preemption.Queue) bool {
		return q.Guarantee == nil || !slices.Contains(x.path(q.Name), queue)
	})
}

// fits reports whether the members stay within the joint guarantee of some leaves.
func (x *Case) fits(leaves []*preemption.Queue, gone []*Pod) bool {
	for resource := range leaves[0].Guarantee {
		var excess int64
		for _, m := range x.Preemptor.Members {
			excess += int64(max(m.Count, 1)) * m.Req[resource]
		}
		if excess == 0 {
			continue
		}
		for _, q := range leaves {
			excess -= q.Guarantee[resource]
			for _, p := range x.Pods {
				if p.Queue == q.Name && !slices.Contains(gone, p) {
					excess += p.Req[resource]
				}
			}
		}
		if excess > 0 {
			return false
		}
	}
	return true
}

// lowerTeammates returns the lower pods of the preemptor's queue. No recorded gang with queues respects PDBs, so all could go.
func (x *Case) lowerTeammates() []*Pod {
	return slices.DeleteFunc(slices.Clone(x.Pods), func(p *Pod) bool {
		return p.Queue != x.Preemptor.Queue || p.Priority >= x.Preemptor.Priority
	})
}
