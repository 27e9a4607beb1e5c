package explain

import (
	"context"
	"strings"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// WhatIf describes the changes and the decision without them. It must be called before they
// are made.
func WhatIf(ctx context.Context, s *situation.Situation, pod *preemption.Pod, changes []situation.Change) (*explanation.WhatIf, error) {
	without, err := s.EvaluatorFor(pod).Preempt(ctx, s.Cluster, pod)
	if err != nil {
		return nil, err
	}
	w := &explanation.WhatIf{Without: decision(without)}
	for _, c := range changes {
		w.Changes = append(w.Changes, c.String())
	}
	w.Change = strings.Join(w.Changes, ", ")
	return w, s.Require(pod, without.Outcome)
}
