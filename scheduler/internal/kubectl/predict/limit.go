package predict

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/simulate"
)

// A pod of the input may have begun to wait long ago, so the limit in its status can end before its room is free. The
// plugin tries it again then, but a simulation does not. So a trial finds the pods that are still waiting at their limit,
// and for those it ends in their last cycle before it.

// lastWaits has the time of that cycle for each such pod.
type lastWaits map[*v1.Pod]time.Duration

func (m *Model) findLastWaits(ctx context.Context) (lastWaits, error) {
	s := m.situation
	hasLimit := func(p *preemption.Pod) bool { return s.EndOfWaits(p).After(m.Now) }
	if m.plan == nil || !slices.ContainsFunc(s.State.Pods, hasLimit) {
		return nil, nil
	}
	found := lastWaits{}
	inTime := func(p *preemption.Pod, at time.Duration) bool {
		return hasLimit(p) && !m.Now.Add(at).After(s.EndOfWaits(p))
	}
	observe := func(d simulate.Decision) error {
		switch p := d.Pods[0]; {
		case !inTime(p, d.At):
		case awaitsTermination(d.Result):
			found[kube.PodOf(p)] = d.At
		default:
			delete(found, kube.PodOf(p))
		}
		return nil
	}
	trial, err := m.replay(ctx, order{apply: func(again *Model, _ *simulate.Report) { again.Observe = observe }}, nil)
	if err != nil {
		return nil, err
	}
	for _, e := range trial.Events {
		if e.Kind == simulate.Deleted && inTime(e.Pod, e.At) { // by its controller
			delete(found, kube.PodOf(e.Pod))
		}
	}
	if len(found) > 0 {
		s.Note("the waits of some pods end before their room is free; the simulation lets them evict earlier than the limit in their status")
	}
	return found, nil
}

func awaitsTermination(r *preemption.Result) bool {
	return r != nil && r.Outcome == preemption.OutcomePreempt && len(r.Waiting) > 0 && len(r.Terminating) > 0
}

// over reports whether a pod's limit counts as over at that time of the simulation.
func (l lastWaits) over(p *preemption.Pod, at time.Duration) bool {
	last, found := l[kube.PodOf(p)]
	return found && at >= last
}
