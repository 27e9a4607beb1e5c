package preemptiontest

import (
	"cmp"
	"math"
	"slices"

	"example.com/preemption"
)

// A teammate is a running pod or an atomic group, with the priority at which it counts in its team.
type teammate struct {
	*preemption.Victim
	priority int32
}

// evictableTeammates lists what the gang could evict in a queue, whatever the priorities: Eligible accepts it, and so do
// the PDBs, which are charged from the lowest priority upwards. An elastic group's pods go one by one, at its highest priority.
func (t *tenants) evictableTeammates(queue string) []teammate {
	if list, known := t.lower[queue]; known {
		return list
	}
	var all, list []teammate
	for _, u := range t.units {
		pods := running(u.Pods)
		if len(pods) == 0 || slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return p.Queue != queue }) {
			continue
		}
		priority := int32(math.MinInt32)
		for _, p := range pods {
			priority = max(priority, t.alone(p).Priority)
		}
		if u.minimum == 0 {
			all = append(all, teammate{u.Victim, priority})
			continue
		}
		for _, p := range pods {
			all = append(all, teammate{t.alone(p), priority})
		}
	}
	slices.SortFunc(all, func(a, b teammate) int {
		x, y := a.Pods[0], b.Pods[0]
		return cmp.Or(cmp.Compare(a.priority, b.priority), cmp.Compare(x.UID, y.UID), cmp.Compare(x.Namespace, y.Namespace), cmp.Compare(x.Name, y.Name))
	})
	var gone []*preemption.Victim
	release, pdbs := t.releaseForPDBs(t.cluster.Release(), t.evaluator), t.cluster.DisruptionBudgets()
	for _, x := range all {
		with := append(gone, x.Victim)
		if t.accepts(x.Victim) && (len(pdbs) == 0 || release.CountViolations(with, pdbs) == 0) {
			gone, list = with, append(list, x)
		}
	}
	t.lower[queue] = list
	return list
}

// withoutLowerTeammates returns some pods without those of a queue that have a lower priority, and that the gang could evict.
func (t *tenants) withoutLowerTeammates(pods []*preemption.Pod, queue string, priority int32) []*preemption.Pod {
	lower := podSet{}
	for _, x := range t.evictableTeammates(queue) {
		for _, p := range x.Pods {
			lower[p] = x.priority < priority
		}
	}
	return slices.DeleteFunc(slices.Clone(pods), func(p *preemption.Pod) bool { return lower[p] })
}

// shielded is the rank rule. Unless the gang has a higher priority, some pods of another queue have to borrow beside the
// others even without their lower teammates.
func (t *tenants) shielded(pods []*preemption.Pod, priority int32, others, placed []*preemption.Pod) bool {
	if priority < t.gang.Priority || !t.needsClaim() {
		return false
	}
	peers := slices.DeleteFunc(t.withoutLowerTeammates(others, pods[0].Queue, priority), func(p *preemption.Pod) bool {
		return slices.Contains(pods, p)
	})
	return t.guaranteed(pods, t.useBy(peers), placed)
}
