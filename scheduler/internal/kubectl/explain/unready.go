package explain

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/simulate"
)

// noteUnready warns of the unready pods that the question is about, and counts them.
func (q Queue) noteUnready(s *situation.Situation, r *simulate.Report) int {
	concerned := q.concerned(s)
	if q.Wanted != nil && !q.OneWorkload {
		return noteUnready(s, r, func(p *preemption.Pod) bool { return !situation.Started(p) && concerned(p) })
	}
	return noteUnready(s, r, concerned)
}

// noteUnready keeps pods that have nodes from passing for healthy ones, and counts those that are concerned. It also
// names the pods that hold something up. They come first, because a long list is cut short.
func noteUnready(s *situation.Situation, r *simulate.Report, concerned func(*preemption.Pod) bool) (count int) {
	var causes, others []*preemption.Pod
	holdsUp := holdingUp(r)
	for _, p := range s.State.Pods {
		if n := s.AwaitedKubelet(p); n != nil && concerned(p) {
			s.NotePressure(p, n)
		}
		if !staysUnready(s, r, p) {
			continue
		}
		if concerned(p) {
			count++
		}
		if holdsUp(p) {
			causes = append(causes, p)
		} else if concerned(p) {
			others = append(others, p)
		}
	}
	noteByCause(s, append(causes, others...))
	return count
}

// staysUnready reports whether a bound pod of the input is still there at the end, and is not ready. A pod that
// cannot start for a known cause does not count, because it is reported as pending.
func staysUnready(s *situation.Situation, r *simulate.Report, p *preemption.Pod) bool {
	object := kube.PodOf(p)
	if p.NodeName == "" || !situation.Unready(object) && !s.NeverStarts(p) || s.CannotStart(p) != "" {
		return false
	}
	end := r.Cluster().Pod(p.Namespace, p.Name)
	return end != nil && kube.PodOf(end) == object && end.Termination == preemption.NotTerminating
}

// holdingUp returns the test for the unready pods that the answer would otherwise not blame: the members of a workload
// whose controller waits, and the pods of a PDB that blocks a drain or is broken.
func holdingUp(r *simulate.Report) func(*preemption.Pod) bool {
	awaited, budgets := map[string]bool{}, map[string][]*preemption.PodDisruptionBudget{}
	for _, w := range r.Workloads {
		if w.WaitsFor == nil {
			continue
		}
		for _, m := range w.Workload.Members {
			awaited[w.Workload.Namespace+"/"+m.Name] = true
		}
	}
	add := func(b *preemption.PodDisruptionBudget) {
		if b.Selector != nil && !slices.Contains(budgets[b.Namespace], b) {
			budgets[b.Namespace] = append(budgets[b.Namespace], b)
		}
	}
	for _, blocked := range r.Blocked {
		for _, b := range blocked.Budgets {
			add(b)
		}
	}
	for _, broken := range r.Broken {
		add(broken.Budget)
	}
	return func(p *preemption.Pod) bool {
		covers := func(b *preemption.PodDisruptionBudget) bool {
			return b.Selector.Matches(p.Labels) && b.Selector.Validate() == nil
		}
		return awaited[p.String()] || slices.ContainsFunc(budgets[p.Namespace], covers)
	}
}

func noteByCause(s *situation.Situation, unready []*preemption.Pod) {
	var broken, starting, unreachable []string
	for _, p := range unready {
		switch {
		case s.NeverStarts(p):
			unreachable = append(unreachable, p.String()+" on "+p.NodeName)
		case s.MayBeStarting(p):
			starting = append(starting, p.String())
		default:
			broken = append(broken, p.String())
		}
	}
	if len(broken) > 0 {
		s.Note("pods that have a node but are not ready, for a reason that kubectl describe tells: %s", someOf(broken))
	}
	if len(starting) > 0 {
		s.Note("pods that are not ready yet, and may only be starting: %s; they stay unready in this answer, "+
			"so ask again later if a drain or a rollout waits for them", someOf(starting))
	}
	if len(unreachable) > 0 {
		s.Note("pods that cannot start, because their node is unreachable: %s", someOf(unreachable))
	}
}
