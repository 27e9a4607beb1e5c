package preemptiontest

import (
	"cmp"
	"math"
	"math/big"
	"slices"

	"example.com/preemption"
)

// A teammate is a running pod or an atomic group, with the priority at which it counts in its team.
type teammate struct {
	*preemption.Victim
	priority int32
}

// prioritiesInTeams returns the priority at which each running pod counts beside its teammates. For a group with DisruptAll
// that is the highest of its pods.
func (t *tenants) prioritiesInTeams() map[*preemption.Pod]int32 {
	priorities := make(map[*preemption.Pod]int32)
	for _, u := range t.units {
		highest := int32(math.MinInt32)
		for _, p := range u.Pods {
			highest = max(highest, t.alone(p).Priority)
		}
		for _, p := range u.Pods {
			priorities[p] = highest
		}
	}
	return priorities
}

// evictableTeammates lists what the gang could evict in a queue, whatever the priorities: Eligible accepts it, and so do
// respected PDBs, which are charged from the lowest priority upwards. An elastic group's pods go one by one.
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
		priority := t.inTeam[pods[0]]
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
	pdbs := t.cluster.DisruptionBudgets()
	isPreference := t.evaluator.Budgets != preemption.BudgetsRespected
	for _, x := range all {
		with := append(gone, x.Victim)
		if t.accepts(x.Victim) && (len(pdbs) == 0 || isPreference || t.countViolations(t.cluster.Release(), t.evaluator, with, pdbs) == 0) {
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

// rankProtects is the rank rule for one of a plan's victims. Its team's victims of at least its priority are gone.
func (t *tenants) rankProtects(victim []*preemption.Pod, gone podSet, placed []*preemption.Pod) bool {
	queue, priority := victim[0].Queue, t.inTeam[victim[0]]
	others := slices.DeleteFunc(t.left(nil), func(p *preemption.Pod) bool {
		return gone[p] && p.Queue == queue && t.inTeam[p] >= priority
	})
	return t.fitsBesidePeers(victim, priority, others, placed) && !t.rankYields(victim, t.left(gone), placed)
}

// rankYields reports whether the rank rule gives way for some pods of another queue. The pods that are left have to fill the
// guarantee of each queue on their side, and the gang has to stay within its own.
func (t *tenants) rankYields(pods, left, placed []*preemption.Pod) bool {
	use, asked := t.useBy(left), slices.DeleteFunc(t.governed(pods), func(r string) bool { return !anyRequests(placed, r) })
	fallsShort := func(queue string) bool {
		fills := func(r string) bool {
			return exceeds(new(big.Int).Sub(t.guarantee(queue, r), big.NewInt(1)), queue, r, use)
		}
		return !slices.ContainsFunc(t.counted(queue, pods), fills) || !slices.ContainsFunc(asked, fills)
	}
	return !slices.ContainsFunc(t.side(pods[0].Queue, t.home), fallsShort) && t.staysWithinGuarantee()
}
