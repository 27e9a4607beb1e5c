package situation

import (
	"context"
	"maps"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
	"example.com/preemption/scheduler/internal/decide"
)

// The plugin waits for no stuck pod. It avoids evicting beside a stuck victim, because the node may be at fault.

// hangs says what the input shows of stuck pods.
type hangs struct {
	possible bool            // some pod is stuck, or would be after an eviction
	victimOn map[string]bool // the nodes that have a stuck victim
}

func (s *Situation) findHangs() hangs {
	h := hangs{victimOn: map[string]bool{}}
	for _, n := range s.Cluster.Nodes() {
		h.possible = h.possible || s.IsUnreachable(n.Name) || slices.ContainsFunc(s.Cluster.PodsOn(n), s.Stuck)
		for _, p := range s.stuckOn(n) {
			h.possible = true
			h.victimOn[n.Name] = h.victimOn[n.Name] || p.Termination == preemption.TerminatingByPreemption
		}
	}
	return h
}

func (s *Situation) stuckOn(n *preemption.Node) (stuck []*preemption.Pod) {
	isNotStuck := preemption.SpareStuck(s.Now, decide.Overdue)
	for _, p := range s.Cluster.PodsOn(n) {
		if p.Termination != preemption.NotTerminating && !isNotStuck(nil, preemption.NewPodVictim(p, n), n) {
			stuck = append(stuck, p)
		}
	}
	return stuck
}

// sparingStuck returns both rules as an Eligible, or nil if they cannot matter. A critical pod, and one that has no other victims,
// gets one try beside a stuck victim.
func (s *Situation) sparingStuck(preemptor *preemption.Pod, now time.Time) func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
	if !s.Config.ownRules || !s.hangs().possible {
		return nil
	}
	notStuck := preemption.SpareStuck(now, decide.Overdue)
	both := preemption.EligibleIfAll(notStuck, func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return !slices.ContainsFunc(v.Pods, s.RunsBesideStuckVictim)
	})
	hasHadItsTry := s.hangs().victimOn[preemptor.NominatedNode]
	if !hasHadItsTry && (preemptor.Priority >= waiting.CriticalPriority || s.hasOnlyHangingNodes(preemptor, now, both)) {
		return notStuck
	}
	return both
}

// hasOnlyHangingNodes reports whether the cluster of the input has no victims for a pod if it spares all nodes with a stuck victim.
func (s *Situation) hasOnlyHangingNodes(p *preemption.Pod, now time.Time, sparing func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool) bool {
	if !slices.Contains(slices.Collect(maps.Values(s.hangs().victimOn)), true) {
		return false
	}
	e := s.Evaluator
	e.Eligible, e.Contrast = preemption.EligibleIfAll(sparing, s.Config.policy.Eligible(now)), false
	r, err := e.Preempt(context.Background(), s.Cluster, p)
	return err == nil && r.Outcome == preemption.OutcomeUnhelpful // the decision itself reports an error
}

// GivenUpOn returns the pods of a node that the first rule spares.
func (s *Situation) GivenUpOn(n *preemption.Node) []*preemption.Pod {
	if !s.Config.ownRules || !s.hangs().possible {
		return nil
	}
	return s.stuckOn(n)
}

// RunsBesideStuckVictim reports whether the second rule spares a pod.
func (s *Situation) RunsBesideStuckVictim(p *preemption.Pod) bool {
	return s.Config.ownRules && p.Termination == preemption.NotTerminating && s.hangs().victimOn[p.NodeName]
}

// ContrastBesideStuckPods gives a result the contrast that the rules for stuck pods have switched off, unless they have
// changed the decision. It has to be made without them, because kube-scheduler does not know them.
func (s *Situation) ContrastBesideStuckPods(ctx context.Context, r *preemption.Result) error {
	if !s.Evaluator.Contrast || s.sparingStuck(r.Preemptor, s.Now) == nil {
		return nil
	}
	healthy := *s
	healthy.hangs = func() hangs { return hangs{} }
	plain, err := healthy.EvaluatorFor(r.Preemptor).Preempt(ctx, s.Cluster, r.Preemptor)
	samePods := func(a, b *preemption.Victim) bool { return slices.Equal(a.Pods, b.Pods) }
	if err == nil && plain.Outcome == r.Outcome && plain.Node == r.Node && slices.EqualFunc(plain.Victims, r.Victims, samePods) {
		r.Contrast = plain.Contrast
	}
	return err
}
