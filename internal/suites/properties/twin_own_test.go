package properties

import (
	"math"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/naive"
)

// This file has what the twin knows of the library's own rules. No drawn pod has an owner, so the eviction of any running
// pod is an outage. internal/suites/bursts has the definitions for replicas.

// underItsRules returns the twin with the policy that its case's rules imply.
func (w twin) underItsRules() twin {
	w.Respects = w.policy != nil && w.policy.respected
	if !w.AsKubeScheduler {
		policy := twinPolicy{order: []int{0, 1, 2, 3, 4}}
		if w.policy != nil {
			policy = *w.policy
		}
		policy.best, w.policy = true, &policy
	}
	return w
}

// inOrderOfRemoval sorts victims as a report lists them. The search for the best ones sorts them first.
func (w twin) inOrderOfRemoval(victims []*preemption.Victim) []*preemption.Victim {
	if w.AsKubeScheduler {
		return victims
	}
	return naive.MostImportantFirst(victims)
}

// besideNomineesFirst puts the nodes in front on which the preemptor takes no nominee's place.
func (w twin) besideNomineesFirst(nodes []string) []string {
	if w.AsKubeScheduler {
		return nodes
	}
	displaces := func(name string) bool { return w.Displaces(w.Node(name)) }
	return append(naive.Filtered(nodes, func(n string) bool { return !displaces(n) }), naive.Filtered(nodes, displaces)...)
}

// revise tries to avoid the worst outage, and then to make do with the victims of earlier decisions.
func (w twin) revise(first *preemption.Candidate, potential []*preemption.Node) *preemption.Candidate {
	standing := first
	if worst := topPriority(running(first.Pods())); worst > math.MinInt64 {
		isLower := func(v *preemption.Victim) bool { return topPriority(running(v.Pods)) < worst }
		k := w.searchAmong(potential, isLower)
		if k != nil && !reachesHigher(k.Victims, first.Victims) && w.protectsAsMuch(k, first) &&
			len(running(k.Pods())) <= 2*len(running(first.Pods())) {
			standing = k
		}
	}
	if len(running(standing.Pods())) == 0 {
		return standing
	}

	isEvicted := func(p *preemption.Pod) bool { return p.Termination == preemption.TerminatingByPreemption }
	clearing := naive.Filtered(potential, func(n *preemption.Node) bool { return slices.ContainsFunc(w.PodsOn(n), isEvicted) })
	k := w.searchAmong(clearing, func(v *preemption.Victim) bool { return len(naive.Filtered(v.Pods, isEvicted)) == len(v.Pods) })
	if k == nil || !w.protectsAsMuch(k, standing) {
		return standing
	}
	const violations, topPriority = 0, 1 // earlier victims leave in any case, so nothing else counts
	for _, i := range w.policy.order {
		if (i == violations || i == topPriority) && naive.Cost(k)[i].Cmp(naive.Cost(standing)[i]) > 0 {
			return standing
		}
	}
	return k
}

// searchAmong returns the best candidate on some nodes if only some victims may go.
func (w twin) searchAmong(nodes []*preemption.Node, mayGo func(*preemption.Victim) bool) *preemption.Candidate {
	narrower := w
	narrower.eligible = func(p *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
		return mayGo(v) && (w.eligible == nil || w.eligible(p, v, n))
	}
	return narrower.search(new(verdict), nodes, map[*preemption.Node]preemption.Status{})
}

// protectsAsMuch compares the violations of two candidates, and the violations and priorities of their running pods.
func (w twin) protectsAsMuch(k, than *preemption.Candidate) bool {
	is, was := fixture.Running(k.Victims), fixture.Running(than.Victims)
	return k.Violations <= than.Violations && w.exactly(is) <= w.exactly(was) && !reachesHigher(is, was)
}

// reachesHigher compares the priorities of the pods, and those of the victims, which their groups may have raised.
func reachesHigher(victims, than []*preemption.Victim) bool {
	tops := func(victims []*preemption.Victim) (ofPods, ofVictims int64) {
		ofPods, ofVictims = math.MinInt64, math.MinInt64
		for _, v := range victims {
			ofPods, ofVictims = max(ofPods, topPriority(v.Pods)), max(ofVictims, int64(v.Priority))
		}
		return ofPods, ofVictims
	}
	a, b := tops(victims)
	c, d := tops(than)
	return a > c || b > d
}

func running(pods []*preemption.Pod) []*preemption.Pod {
	return naive.Filtered(pods, func(p *preemption.Pod) bool { return p.Termination == preemption.NotTerminating })
}

func topPriority(pods []*preemption.Pod) int64 {
	top := int64(math.MinInt64)
	for _, p := range pods {
		top = max(top, int64(p.Priority))
	}
	return top
}
