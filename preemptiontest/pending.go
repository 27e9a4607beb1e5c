package preemptiontest

import (
	"cmp"
	"slices"

	"example.com/preemption"
)

// This file has what the rank rule asks about the pending pods of the gang's team.

// staysWithinGuarantee reports whether the gang's minimum fits its team's guarantee together with the running pods, the
// nominees, and the minimum of each higher pending job that is guaranteed.
func (t *tenants) staysWithinGuarantee() bool {
	own := t.minimumOf(t.gang.Members, t.gang.Required, t.gang.MinCount)
	all := slices.Concat(t.left(nil), t.nominated, own)
	for _, job := range t.pendingJobs() {
		priority := t.holdsAt(slices.MinFunc(job, func(a, b *preemption.Pod) int { return cmp.Compare(t.holdsAt(a), t.holdsAt(b)) }))
		peers := slices.DeleteFunc(slices.Clone(t.state.Pods), func(p *preemption.Pod) bool {
			if p.NodeName == "" {
				return p.NominatedNode == "" || t.holdsAt(p) < priority
			}
			return p.Termination != preemption.NotTerminating || t.inTeam[p] < priority && !t.spansQueues(p)
		})
		least := t.minimumOf(job, 0, t.missingOfMinimum(job[0]))
		isGuaranteed := priority >= systemCritical || len(t.governed(least)) > 0 && !t.borrows(t.home, least, t.useBy(peers, least))
		if priority > t.gang.Priority && isGuaranteed && !slices.ContainsFunc(job, t.isMember) {
			all = append(all, least...)
		}
	}
	return len(t.governed(own)) > 0 && !t.borrows(t.home, own, t.useBy(all))
}

func (t *tenants) spansQueues(p *preemption.Pod) bool {
	return slices.ContainsFunc(t.units, func(u unit) bool {
		return slices.Contains(u.Pods, p) && slices.ContainsFunc(u.Pods, func(o *preemption.Pod) bool { return o.Queue != p.Queue })
	})
}

// pendingJobs gathers the pending pods of the gang's team that have no nomination. Those of an atomic group are one job.
func (t *tenants) pendingJobs() (jobs [][]*preemption.Pod) {
	places := map[[3]string]int{}
	for _, p := range t.state.Pods {
		if p.NodeName+p.NominatedNode != "" || p.Queue != t.home || p.Termination != preemption.NotTerminating {
			continue
		}
		kind, name := t.outermostAtomicGroup(p)
		key := [3]string{p.Namespace, kind, name}
		if _, known := places[key]; !known {
			places[key], jobs = len(jobs), append(jobs, nil)
		}
		jobs[places[key]] = append(jobs[places[key]], p)
	}
	return jobs
}

// outermostAtomicGroup returns the pod itself if it is in none.
func (t *tenants) outermostAtomicGroup(p *preemption.Pod) (kind, name string) {
	kind, name = "pod", p.Name
	parent := ""
	for _, g := range t.state.PodGroups {
		if g.Namespace == p.Namespace && g.Name == p.Group {
			if parent = g.Parent; g.DisruptionMode == preemption.DisruptAll {
				kind, name = "group", g.Name
			}
		}
	}
	for range t.state.CompositePodGroups { // a circle of parents ends too
		for _, g := range t.state.CompositePodGroups {
			if g.Namespace == p.Namespace && g.Name == parent {
				if parent = g.Parent; g.DisruptionMode == preemption.DisruptAll {
					kind, name = "composite", g.Name
				}
			}
		}
	}
	return kind, name
}

// missingOfMinimum returns how many more pods of an elastic group have to start together, and zero for any other pod.
func (t *tenants) missingOfMinimum(p *preemption.Pod) int {
	kind, _ := t.outermostAtomicGroup(p)
	for _, g := range t.state.PodGroups {
		if kind == "group" && g.Namespace == p.Namespace && g.Name == p.Group && g.MinCount > 0 {
			runs := slices.DeleteFunc(t.left(nil), func(o *preemption.Pod) bool { return o.Namespace != p.Namespace || o.Group != p.Group })
			return max(g.MinCount-len(runs), 1)
		}
	}
	return 0
}

// minimumOf returns pods that request, of each resource, the least that so many of some members do. Zero counts all.
func (t *tenants) minimumOf(members []*preemption.Pod, required, count int) []*preemption.Pod {
	if count = max(cmp.Or(count, len(members)), required); count >= len(members) {
		return members
	}
	least := make([]*preemption.Pod, count)
	for i := range least {
		least[i] = &preemption.Pod{Queue: t.home, Requests: preemption.Resources{}}
	}
	for _, resource := range t.governed(members) {
		sorted := slices.Clone(members)
		slices.SortFunc(sorted[required:], func(a, b *preemption.Pod) int { return cmp.Compare(a.Requests[resource], b.Requests[resource]) })
		for i, p := range least {
			p.Requests[resource] = sorted[i].Requests[resource]
		}
	}
	return least
}

// fitsBesidePeers reports whether some pods of another queue would not borrow beside the others, if their lower
// teammates were left out. That protects them only from a gang that needs a claim.
func (t *tenants) fitsBesidePeers(pods []*preemption.Pod, priority int32, others, placed []*preemption.Pod) bool {
	return t.needsClaim() && t.guaranteed(pods, t.useBy(t.withoutLowerTeammates(others, pods[0].Queue, priority)), placed)
}
