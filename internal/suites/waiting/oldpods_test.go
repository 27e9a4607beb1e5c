package waiting

import (
	"errors"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/naive"
	"example.com/preemption/internal/testkit/world"
	"example.com/preemption/preemptiontest"
)

// A job's old pod has five minutes left on n0, and a batch pod runs on n1. The expected values are model-labelled.
func TestWhenPreemptWaitsForAnOldPod(t *testing.T) {
	type scene struct {
		preemption.ClusterState
		preemption.Evaluator
		old, next *preemption.Pod
	}
	for name, tt := range map[string]struct {
		change func(*scene)
		evicts bool
	}{
		"without any setting":        {func(*scene) {}, false},
		"beyond a WaitFor's minute":  {func(s *scene) { s.Evaluator = *patientAt(0) }, false},
		"ten seconds overdue":        {func(s *scene) { s.Now = after(310) }, false},
		"eleven seconds overdue":     {func(s *scene) { s.Now = after(311) }, true},
		"the time is unknown":        {func(s *scene) { s.Now = time.Time{} }, true},
		"the old pod has no date":    {func(s *scene) { s.old.TerminatesAt = time.Time{} }, true},
		"as kube-scheduler":          {func(s *scene) { s.AsKubeScheduler = true }, true},
		"another job's pod":          {func(s *scene) { s.old.Owner.Name = "other" }, true},
		"another namespace's pod":    {func(s *scene) { s.old.Namespace = "other" }, true},
		"a service's replica":        {func(s *scene) { s.old.Owner.Kind, s.next.Owner.Kind = "ReplicaSet", "ReplicaSet" }, true},
		"the old pod was preempted":  {func(s *scene) { s.old.Termination = preemption.TerminatingByPreemption }, true},
		"the job is system-critical": {func(s *scene) { s.old.Priority, s.next.Priority = 2e9, 2e9 }, true},
		"a critical pod's WaitFor":   {func(s *scene) { s.Evaluator, s.old.Priority, s.next.Priority = *patientAt(290), 2e9, 2e9 }, true},
		"tenants with an Eligible": {func(s *scene) {
			s.Queues, s.Eligible = []*preemption.Queue{{Name: "team"}}, preemption.PriorityGap(100)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &scene{old: ending(web("old", "n0"), 300), next: web("next", "")}
			s.old.Owner.Kind, s.next.Owner.Kind = "Job", "Job"
			s.Now, s.Nodes, s.Pods = noon, nodes(2, 1), []*preemption.Pod{s.old, batch("batch", "n1")}
			tt.change(s)
			c := must(preemption.NewCluster(s.ClusterState))
			r := must(s.Preempt(t.Context(), c, s.next))
			if r.Outcome != preemption.OutcomePreempt || (len(r.Delete) > 0) != tt.evicts {
				t.Errorf("the pod: %v, and it evicts %v", r.Outcome, r.Delete)
			}
			plan := must(s.PreemptGroup(t.Context(), c, &preemption.Gang{Priority: s.next.Priority, Members: []*preemption.Pod{s.next}}, nil))
			if plan.Outcome != preemption.OutcomePreempt || (len(plan.Delete) > 0) != tt.evicts {
				t.Errorf("the gang: %s", plan.Explain())
			}
			settings := preemptiontest.Settings{Evaluator: s.Evaluator}
			if err := errors.Join(preemptiontest.CheckResult(c, nil, s.next, r, settings), preemptiontest.CheckGang(c, plan, settings)); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestTheCheckerRefusesAWaitThatNoSettingAllows(t *testing.T) {
	old, next := ending(web("old", "n0"), 30), web("next", "")
	c := must(preemption.NewCluster(preemption.ClusterState{Now: noon, Nodes: nodes(2, 1), Pods: []*preemption.Pod{old, batch("batch", "n1")}}))
	if preemptiontest.CheckResult(c, nil, next, must(patientAt(0).Preempt(t.Context(), c, next)), preemptiontest.Settings{}) == nil {
		t.Error("a service's replica may wait without WaitFor")
	}
}

// definition_test.go checks WaitFor. So a job has to decide as another one does whose WaitFor accepts just those pods.
func TestARestartedJobWaitsAsWaitForWould(t *testing.T) {
	waits := 0
	rapid.Check(t, func(t *rapid.T) {
		s, job := drawSituation(t), preemption.Owner{Kind: "Job", Name: "restarted"}
		next := s.world.Preemptor(nil)
		// It has no nomination, because only a restarted job may leave a node that has another terminating pod.
		next.Owner, next.Group, next.NominatedNode = job, "", ""
		isOld := func(p *preemption.Pod, _ []*preemption.Pod) bool {
			return p.Owner == job && p.Namespace == next.Namespace && p.Termination == preemption.TerminatingOther && !p.TerminatesAt.Before(after(-10))
		}
		for _, p := range s.state.Pods {
			if p.NodeName != "" && p.Termination != preemption.NotTerminating && !s.world.OneIn(4) {
				p.Owner = job
			}
		}
		s.state.AsKubeScheduler, s.state.Now = false, noon
		s.state = naive.Accepted(s.state)
		c, other, explicit := must(preemption.NewCluster(s.state)), *next, s.plain
		other.Owner.Name = "other"
		if slices.ContainsFunc(s.state.Pods, func(p *preemption.Pod) bool { return isOld(p, nil) }) {
			explicit.WaitFor = isOld
		}
		got := must(s.plain.Preempt(t.Context(), c, next))
		same(t, world.Decision(got, nil), world.Decision(must(explicit.Preempt(t.Context(), c, &other)), nil))
		same(t, world.Decision(got, nil), world.Decision(&must(s.plain.Examine(t.Context(), c, next)).Result, nil))
		if got.Outcome == preemption.OutcomePreempt && len(got.Waiting) > 0 {
			waits++
			check(t, preemptiontest.CheckResult(c, c.DisruptionBudgets(), next, got, preemptiontest.Settings{Evaluator: s.plain}))
		}
	})
	if waits == 0 {
		t.Error("no job has waited")
	}
}
