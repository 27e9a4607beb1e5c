package explain

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"k8s.io/kubernetes/pkg/apis/scheduling"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// MinPriority finds the lowest priority of a possible class at which the pod would get a node.
//
// Between two priorities of others that follow each other the decision is the
// same, so one priority of each such range is tried, from the lowest up. That
// needs no assumption about filters.
func MinPriority(ctx context.Context, s *situation.Situation, pod *preemption.Pod) (*explanation.MinPriority, error) {
	s.NoteAlone("--min-priority", pod)
	steps := thresholds(s)
	for i, priority := range steps {
		s.Progress(fmt.Sprintf("trying priority %d (%d of %d)", priority, i+1, len(steps)))
		changed := *pod
		changed.Priority = priority
		r, err := s.EvaluatorFor(&changed).Preempt(ctx, s.Cluster, &changed)
		if err == nil {
			err = s.Require(pod, r.Outcome)
		}
		if err != nil {
			return nil, err
		}
		if r.Outcome == preemption.OutcomeFits || r.Outcome == preemption.OutcomePreempt {
			if priority > systemNodeCritical {
				return &explanation.MinPriority{Reason: "it would have to outrank pods of the class " +
					"system-node-critical, and no PriorityClass can"}, nil
			}
			if r.Outcome == preemption.OutcomePreempt {
				s.NoteMissingBudgets()
			}
			if situation.Unreachable(r.Node) {
				s.Note("at the lowest priority that gets the pod a node, %s", s.Plugins.Obstacle(pod, r.Node.Name, nil))
			}
			d := decision(r)
			return &explanation.MinPriority{Found: true, Priority: priority, Decision: &d}, nil
		}
	}
	m := &explanation.MinPriority{}
	if pod.PreemptionPolicy == preemption.PreemptNever {
		m.Reason = "its preemptionPolicy is Never: however high its priority, it evicts nothing (--what-if preemptionPolicy=PreemptLowerPriority)"
		if situation.PinnedTo(pod) != "" {
			m.Reason = "spec.nodeName bypasses the scheduler, which evicts nothing for it at any priority"
		}
	}
	return m, nil
}

// thresholds are the priorities at which a decision can become another one: the
// lowest of all, and just above those of potential victims and nominated pods.
func thresholds(s *situation.Situation) []int32 {
	set := map[int32]bool{math.MinInt32: true}
	above := func(priority int32) {
		if priority < math.MaxInt32 {
			set[ofAClass(priority+1)] = true
		}
	}
	groups := preemption.NewGroups(s.State.PodGroups, s.State.CompositePodGroups)
	for _, n := range s.Cluster.Nodes() {
		for _, v := range s.State.Release.Victims(n, s.Cluster, groups) {
			above(v.Priority)
			// A pod that is terminating is judged by itself.
			for i, p := range v.Pods {
				above(s.State.Release.PodVictim(p, v.Nodes[i], groups).Priority)
			}
		}
		for _, p := range s.Cluster.NominatedTo(n.Name) {
			above(p.Priority)
		}
	}
	return slices.Sorted(maps.Keys(set))
}

const systemNodeCritical = scheduling.SystemCriticalPriority + 1000

// ofAClass rounds a priority up to one that a PriorityClass can have, if there is one. Above the
// range of custom classes there are only the two system classes.
func ofAClass(priority int32) int32 {
	switch {
	case priority <= scheduling.HighestUserDefinablePriority || priority > systemNodeCritical:
		return priority
	case priority <= scheduling.SystemCriticalPriority:
		return scheduling.SystemCriticalPriority
	}
	return systemNodeCritical
}
