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

// A restartedJob has an old pod with five minutes left on n0. A batch pod runs on n1.
type restartedJob struct {
	preemption.ClusterState
	preemption.Evaluator
	old, next *preemption.Pod
}

// share gives half of the old pod's room to a pod of a rollout, which is due so many seconds after noon.
func (s *restartedJob) share(second int) {
	other := ending(web("other", "n0"), second)
	s.old.Requests[preemption.CPU], other.Requests[preemption.CPU], s.Pods = 500, 500, append(s.Pods, other)
}

// The expected values are model-labelled.
func TestWhenPreemptWaitsForAnOldPod(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*restartedJob)
		evicts bool
	}{
		"without any setting":        {func(*restartedJob) {}, false},
		"beyond a WaitFor's minute":  {func(s *restartedJob) { s.Evaluator = *patientAt(0) }, false},
		"ten seconds overdue":        {func(s *restartedJob) { s.Now = after(310) }, false},
		"eleven seconds overdue":     {func(s *restartedJob) { s.Now = after(311) }, true},
		"the time is unknown":        {func(s *restartedJob) { s.Now = time.Time{} }, true},
		"the old pod has no date":    {func(s *restartedJob) { s.old.TerminatesAt = time.Time{} }, true},
		"as kube-scheduler":          {func(s *restartedJob) { s.AsKubeScheduler = true }, true},
		"another job's pod":          {func(s *restartedJob) { s.old.Owner.Name = "other" }, true},
		"another namespace's pod":    {func(s *restartedJob) { s.old.Namespace = "other" }, true},
		"a service's replica":        {func(s *restartedJob) { s.old.Owner.Kind, s.next.Owner.Kind = "ReplicaSet", "ReplicaSet" }, true},
		"the old pod was preempted":  {func(s *restartedJob) { s.old.Termination = preemption.TerminatingByPreemption }, true},
		"the job is system-critical": {func(s *restartedJob) { s.old.Priority, s.next.Priority = 2e9, 2e9 }, true},
		"a critical pod's WaitFor":   {func(s *restartedJob) { s.Evaluator, s.old.Priority, s.next.Priority = *patientAt(290), 2e9, 2e9 }, true},
		"a bare pod of its group": {func(s *restartedJob) {
			s.old.Owner, s.old.Group, s.next.Group = preemption.Owner{}, "job", "job"
			s.PodGroups = []*preemption.PodGroup{{Namespace: "shop", Name: "job", Priority: 1000}}
		}, false},
		"a pod of another role of its composite group": {func(s *restartedJob) {
			s.old.Owner.Name, s.old.Group, s.next.Group = "other", "launcher", "workers"
			s.CompositePodGroups = []*preemption.CompositePodGroup{{Namespace: "shop", Name: "job", Priority: 1000, DisruptionMode: preemption.DisruptAll}}
			for _, name := range []string{"launcher", "workers"} {
				s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Namespace: "shop", Name: name, Priority: 1000, Parent: "job", DisruptionMode: preemption.DisruptAll})
			}
		}, false},
		"it also needs a pod that WaitFor accepts": {func(s *restartedJob) { s.Evaluator = *patientAt(0); s.share(30) }, false},
		"it also needs a pod that WaitFor refuses": {func(s *restartedJob) { s.Evaluator = *patientAt(0); s.share(61) }, true},
		"it also needs a pod, and has no WaitFor":  {func(s *restartedJob) { s.share(30) }, true},
		"a critical job among tenants, whose Eligible limits its wait": {func(s *restartedJob) {
			s.Queues, s.Eligible = []*preemption.Queue{{Name: "team"}}, preemption.PriorityGap(100)
			s.old.Priority, s.next.Priority = 2e9, 2e9
		}, true},
		"tenants with an Eligible": {func(s *restartedJob) {
			s.Queues, s.Eligible = []*preemption.Queue{{Name: "team"}}, preemption.PriorityGap(100)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &restartedJob{old: ending(web("old", "n0"), 300), next: web("next", "")}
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

// Only the worker has an old pod. The launcher comes first, requests nothing, and differs from the worker in one way.
func TestAGangWaitsForTheOldPodOfAnyMember(t *testing.T) {
	for name, differ := range map[string]func(launcher, worker, old *preemption.Pod){
		"owner": func(launcher, _, _ *preemption.Pod) { launcher.Owner.Name = "launcher" },
		"group": func(_, worker, old *preemption.Pod) {
			old.Owner, old.Group, worker.Group = preemption.Owner{}, "workers", "workers"
		},
	} {
		t.Run(name, func(t *testing.T) {
			launcher, worker, old := web("launcher", ""), web("worker", ""), ending(web("old", "n0"), 300)
			launcher.Requests, launcher.Owner.Kind, worker.Owner.Kind, old.Owner.Kind = nil, "Job", "Job", "Job"
			differ(launcher, worker, old)
			c := must(preemption.NewCluster(preemption.ClusterState{
				Now: noon, Nodes: nodes(2, 1), Pods: []*preemption.Pod{old, batch("batch", "n1")},
				PodGroups: []*preemption.PodGroup{{Namespace: "shop", Name: "workers", Priority: 1000}},
			}))
			r := must(new(preemption.Evaluator).PreemptGroup(t.Context(), c, gangOf(launcher, worker), nil))
			same(t, verdict(r.Outcome, r.Delete, r.Waiting), verdict(preemption.OutcomePreempt, nil, []*preemption.Pod{old}))
		})
	}
}

// Without the time, a deleted pod has its whole grace period left. The victim would take 30 seconds.
func TestACriticalPodComparesGracePeriodsIfTheTimeIsUnknown(t *testing.T) {
	for grace, evicts := range map[time.Duration]bool{0: true, 30 * time.Second: false, 31 * time.Second: true} {
		old, victim := ending(pod("dns", "old", 2e9, "n0"), 10), batch("batch", "n1")
		old.GracePeriod, victim.GracePeriod = grace, 30*time.Second
		if r := must(patientAt(0).Preempt(t.Context(), clusterOf(nodes(2, 1), old, victim), pod("dns", "new", 2e9, ""))); (len(r.Delete) > 0) != evicts {
			t.Errorf("beside a grace period of %v it evicts %v", grace, r.Delete)
		}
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
