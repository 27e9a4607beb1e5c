package explain

import (
	"fmt"
	"slices"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// removed reports whether a rollout or a scale-down has deleted a pod of the input.
func removed(s *situation.Situation, p *simulate.PodReport) bool {
	return p.State == simulate.Departed && s.Cluster.Pod(p.Pod.Namespace, p.Pod.Name) != nil
}

// noteRemoved says why pending pods that were asked about are not in the answer, and counts them.
func (q Queue) noteRemoved(s *situation.Situation, r *simulate.Report) int {
	var names []string
	for i := range r.Pods {
		if p := &r.Pods[i]; q.Wanted != nil && p.Pod.NodeName == "" && removed(s, p) && q.Wanted(p.Pod) {
			names = append(names, p.Pod.String())
		}
	}
	if len(names) > 0 {
		s.Note("pending pods that a rollout or a scale-down removes: %s", someOf(names))
	}
	return len(names)
}

// outdatedWarning is for the answer about one cycle, which cannot tell whether a rollout removes the pod.
func outdatedWarning(s *situation.Situation, r *Report) []string {
	if r.State != explanation.StateNoHelp {
		return nil
	}
	w := workload.NewIndex(s).Of(r.Pod)
	if w == nil || !slices.ContainsFunc(w.Members, func(m simulate.Member) bool { return m.Outdated && m.Name == r.Pod.Name }) {
		return nil
	}
	return []string{fmt.Sprintf("the pod is of an earlier revision: explain %s -n %s tells whether the rollout removes it", w.Owner, w.Namespace)}
}
