package explain

import (
	"context"
	"slices"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/predict"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// markWithoutManifest marks the victims and outages that the cluster also has without the manifest.
// That takes another simulation, so it is done only if there are any.
func markWithoutManifest(ctx context.Context, s *situation.Situation, r *simulate.Report,
	c *explanation.Consequences, degraded []explanation.DegradedWorkload) error {
	if s.Manifest == nil || len(r.Preemptions)+len(r.Down)+len(degraded) == 0 {
		return nil
	}
	other, degradedAnyway, err := simulateWithoutManifest(ctx, s)
	if err != nil { // as when handwritten pods need a class of the manifest
		s.Note("what happens without the manifest is not known: %v", err)
		return context.Cause(ctx)
	}
	pods := newEnding(other).pods
	for _, p := range r.Pods {
		if same := pods[keyOf(p.Pod)]; len(p.Evictions) > 0 && same != nil && len(same.Evictions) > 0 {
			c.VictimsWithoutManifest = append(c.VictimsWithoutManifest, reference(p.Pod))
		}
	}
	for i, w := range c.Workloads {
		c.Workloads[i].DownWithoutManifest = w.Down && slices.ContainsFunc(other.Down, func(x *simulate.Workload) bool {
			return KeyOf(w) == workload.Key{Namespace: x.Namespace, Owner: x.Owner}
		})
	}
	for i, w := range degraded {
		degraded[i].WithoutManifest = slices.ContainsFunc(degradedAnyway, func(x explanation.DegradedWorkload) bool {
			return x.Namespace == w.Namespace && x.Kind == w.Kind && x.Name == w.Name && x.Running <= w.Running
		})
	}
	return nil
}

func simulateWithoutManifest(ctx context.Context, s *situation.Situation) (*simulate.Report, []explanation.DegradedWorkload, error) {
	s, err := s.WithoutManifest()
	if err != nil {
		return nil, nil, err
	}
	plan, err := workload.PlanOf(s)
	if err != nil {
		return nil, nil, err
	}
	m, err := predict.Everything(s, plan)
	if err != nil {
		return nil, nil, err
	}
	r, err := m.Play(ctx)
	if err != nil {
		return nil, nil, err
	}
	return r, m.Degraded(r), nil
}
