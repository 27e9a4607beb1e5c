package cases

import (
	"cmp"
	"slices"

	"example.com/preemption"
)

// ClaimsOnlyWeakly reports whether the preemptor has a claim against a queue only because its lower teammates are left out.
// It serves the recorded gangs, whose leaves all name the same resources, and whose parents state no guarantee.
func (x *Case) ClaimsOnlyWeakly(against string) bool {
	home := x.Preemptor.Queue
	if len(x.Queues) == 0 || against == home {
		return false
	}
	sides := [][]*preemption.Queue{x.queuesThat(func(q *preemption.Queue) bool { return q.Name == home })}
	parent := sides[0][0].Parent
	family := x.queuesThat(func(q *preemption.Queue) bool { return q.Parent == parent })
	if parent != "" && !slices.ContainsFunc(family, func(q *preemption.Queue) bool { return q.Name == against }) {
		sides = append(sides, family)
	}
	claimsWithout := func(gone []*Pod) bool {
		return slices.ContainsFunc(sides, func(queues []*preemption.Queue) bool { return x.fits(queues, gone) })
	}
	return !claimsWithout(nil) && claimsWithout(x.lowerTeammates())
}

func (x *Case) queuesThat(match func(*preemption.Queue) bool) []*preemption.Queue {
	return slices.DeleteFunc(slices.Clone(x.Queues), func(q *preemption.Queue) bool { return !match(q) })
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

// lowerTeammates returns the lower pods of the preemptor's queue that the PDBs let go, the lowest priority first.
func (x *Case) lowerTeammates() (gone []*Pod) {
	lower := slices.DeleteFunc(slices.Clone(x.Pods), func(p *Pod) bool {
		return p.Queue != x.Preemptor.Queue || p.Priority >= x.Preemptor.Priority
	})
	slices.SortFunc(lower, func(a, b *Pod) int { return cmp.Or(cmp.Compare(a.Priority, b.Priority), cmp.Compare(a.Name, b.Name)) })
	atomic := make(map[string]bool)
	for _, g := range x.Groups {
		atomic[g.Name] = g.Min == 0
	}
	for _, p := range lower {
		with := slices.DeleteFunc(slices.Clone(lower), func(o *Pod) bool {
			return o != p && !slices.Contains(gone, o) && !(atomic[p.Group] && o.Group == p.Group)
		})
		if x.keepsPDBs(with) {
			gone = with
		}
	}
	return gone
}

func (x *Case) keepsPDBs(victims []*Pod) bool {
	charged := make(map[string]int32)
	for _, p := range victims {
		charged[p.Budget]++
	}
	for _, b := range x.Budgets {
		if charged[b.Name] > b.Allowed {
			return false
		}
	}
	return true
}
