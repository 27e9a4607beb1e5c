package waiting

import (
	"testing"

	"example.com/preemption"
)

func TestWhatIsWorthDelaying(t *testing.T) {
	inGroupOf137 := func(x *rollout, ofPod, ofGroup int32) {
		x.Release, x.AsKubeScheduler, x.batch.Priority, x.batch.Group = preemption.Release137, true, ofPod, "job"
		x.PodGroups = []*preemption.PodGroup{{Namespace: "shop", Name: "job", Priority: ofGroup}}
	}
	for _, tt := range []struct {
		name   string
		change func(x *rollout)
		want   bool
	}{
		{"a victim of priority zero", func(x *rollout) { x.batch.Priority = 0 }, true},
		{"a terminating victim", func(x *rollout) { x.Pods[0] = ending(x.batch, 3600) }, true},
		{"a placeholder", func(x *rollout) { x.batch.Priority = -1 }, false},
		{"a placeholder and a real victim", func(x *rollout) { x.Pods = append(x.Pods, pod("spare", "spare", -1, "n0")) }, true},
		{"a pod that runs at its group's priority", func(x *rollout) {
			x.batch.Priority, x.batch.Group = -1, "job"
			x.PodGroups = []*preemption.PodGroup{{Namespace: "shop", Name: "job", Priority: 10}}
		}, true},
		{"a placeholder that 1.37 raises to zero", func(x *rollout) { inGroupOf137(x, -1, 0) }, true},
		{"a pod of priority zero that 1.37 lowers", func(x *rollout) { inGroupOf137(x, 0, -1) }, true},
		{"a pinned preemptor", func(x *rollout) { x.pending.Owner.Kind = "DaemonSet" }, false},
		{"one that only selects a zone", func(x *rollout) { x.pending.NodeSelector = firstZone }, true},
		{"a critical one", func(x *rollout) { x.pending.Priority = 2_000_000_000 }, false},
		{"one just below", func(x *rollout) { x.pending.Priority = 1_999_999_999 }, true},
		{"a wait by WaitFor", func(x *rollout) { x.Evaluator = patientAt(0) }, false},
		{"a wait for earlier victims", func(x *rollout) {
			x.batch.Termination, x.pending.NominatedNode = preemption.TerminatingByPreemption, "n0"
		}, false},
		{"a fit", func(x *rollout) { x.Pods = nil }, false},
		{"a refusal", func(x *rollout) { x.batch.Priority = 1000 }, false},
		{"the policy Never", func(x *rollout) { x.pending.PreemptionPolicy = preemption.PreemptNever }, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			x := newRollout()
			x.WaitFor = nil
			tt.change(x)
			g := gangOf(x.pending)
			g.Priority = x.pending.Priority
			same(t, must(x.Preempt(t.Context(), x.cluster(), x.pending)).WorthDelaying(), tt.want)
			same(t, must(x.PreemptGroup(t.Context(), x.cluster(), g, nil)).WorthDelaying(), tt.want)
		})
	}
}

func TestAResizeAndAWaitForSiblingsAreNotDelayed(t *testing.T) {
	x := newBurst()
	resize := must(x.Preempt(t.Context(), x.cluster(), x.pending))
	refusal := *resize
	refusal.Outcome = preemption.OutcomeUnhelpful // as by a caller that overrules the decision
	same(t, refusal.WorthDelaying(), false)
	resize.Preemptor = web("growing", "n2") // as in the example of a resize
	same(t, resize.WorthDelaying(), false)
	x.freeButAhead()
	same(t, must(x.Preempt(t.Context(), x.cluster(), x.pending)).WorthDelaying(), false)
}

func TestAGangWithOnePinnedMemberIsDelayed(t *testing.T) {
	x, agent := newRollout(), web("agent", "")
	x.WaitFor, x.db.Priority, agent.Owner.Kind = nil, 10, "DaemonSet"
	same(t, must(x.PreemptGroup(t.Context(), x.cluster(), gangOf(agent, x.pending), nil)).WorthDelaying(), true)
}
