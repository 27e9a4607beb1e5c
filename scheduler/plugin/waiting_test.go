package plugin

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/scheduler/internal/decide"
)

func TestNotWokenByAPDBThatAllowsNoMore(t *testing.T) {
	s := guarded()
	s.nodes, s.pods = s.nodes[:2], s.pods[:2]
	b := newPolicyBench(t, s)
	b.wantHeld(urgent("a"), decide.RuleBudgets, byWeb)
	flapped := pdb("web", 2, 0)
	flapped.Status.CurrentHealthy = 1
	b.fatal(b.pdbs.Update(flapped))
	select {
	case <-b.activated:
		t.Fatal("activated although the PDB allows nothing")
	case <-time.After(1100 * time.Millisecond):
	}
}

func TestWokenWhenTheVictimsHaveVanished(t *testing.T) {
	for _, args := range []Args{{}, {Budgets: BudgetsRespected}} {
		s := best()
		s.args, s.features.EnableAsyncPreemption = args, true
		b := newPolicyBench(t, s)
		b.fatal(b.client.Tracker().Delete(v1.SchemeGroupVersion.WithResource("pods"), "default", "p1"))
		// Not schedule: its nomination would race with the executor's read of the fake nominator.
		b.fatal(b.pods.Add(urgent("a")))
		b.postFilter(urgent("a"))
		b.fatal(b.pods.Delete(s.pods[0]))
		b.wantActivated("a")
	}
}

// n1 would also need a PDB to recover, so the pod waits on n2, although that takes longer.
func TestNominatedWhileItWaitsForMinRunTime(t *testing.T) {
	eachPath(t, func(t *testing.T, s setup) {
		s.args.MinRunTime = "1h"
		s.pods[1], s.pods[2] = pod("young", "n2", 10, 2000, 0), pod("younger", "n3", 10, 2000, 0)
		for i, p := range s.pods[:3] {
			p.Status.StartTime.Time = time.Now().Add(time.Duration(i-3) * time.Minute)
		}
		for _, c := range []struct{ nominated, want string }{{"", "n2"}, {"n1", "n2"}, {"n3", "n3"}} {
			b, a := newPolicyBench(t, s), urgent("a")
			a.Status.NominatedNodeName = c.nominated
			b.wantHeld(a, decide.RuleMinRunTime, "minRunTime")
			if got := b.result.NominatedNodeName; got != c.want {
				t.Errorf("nominated to %q before: now to %q, want %s", c.nominated, got, c.want)
			}
		}
	})
}

// n1 would also need a PDB to recover.
func TestGroupIsNominatedWhileItWaitsForMinRunTime(t *testing.T) {
	s := guarded()
	s.args.MinRunTime, s.features.EnableGenericWorkload = "3s", true
	s.nodes, s.pods[1] = s.nodes[:2], ready(pod("young", "n2", 10, 2000, 0), "db")
	s.pods, s.budgets = s.pods[:2], append(s.budgets, pdb("db", 1, 1))
	b := newPolicyBench(t, s)
	s.pods[1].Status.StartTime.Time = time.Now()
	status := b.scheduleGang(urgent("a"))
	if len(b.nominated["n2"]) != 1 || !strings.Contains(status.Message(), "minRunTime 3s") || b.requests() != "" {
		t.Fatalf("%v, requests %q; want it to wait on n2", status, b.requests())
	}
	b.wantActivated("a")
	if status := b.scheduleGang(urgent("a")); b.requests() != "create young" {
		t.Errorf("%v, requests %q; want young evicted", status, b.requests())
	}

	s.budgets[1] = pdb("db", 1, 0)
	b = newPolicyBench(t, s)
	s.pods[1].Status.StartTime.Time = time.Now()
	if status := b.scheduleGang(urgent("a")); !status.IsRejected() {
		t.Errorf("%v, want no nomination where a PDB is in the way too", status)
	}
}

func TestBacksOffWhenAnotherSchedulerTakesTheRoom(t *testing.T) {
	for scheduler, backsOff := range map[string]bool{"other": true, "": false} {
		s := best()
		b := newPolicyBench(t, s)
		b.wantEvicts(urgent("a"), "n1", "p1")

		refill := pod("refill", "n1", 10, 2000, 1)
		refill.Spec.SchedulerName = scheduler
		b.fatal(b.pods.Add(refill))
		b.fatal(b.client.Tracker().Add(refill))
		*b.snapshot = *snapshotOf([]*v1.Pod{refill, s.pods[1]}, s.nodes)
		if !backsOff {
			b.wantEvicts(urgent("a"), "n1", "refill")
			continue
		}
		b.wantHeld(urgent("a"), decide.RuleBackoff, "backing off for 10s because a pod of scheduler other has taken the room that was made on node n1")
		if _, status := b.schedule(urgent("a")); !strings.Contains(status.Message(), "for 10s") {
			t.Errorf("%v: a second attempt has changed the back-off", status)
		}
	}
}

// kube-scheduler calls it a success, too, when a group only waits for its victims.
func TestGroupBacksOffWhenAnotherSchedulerTakesTheRoom(t *testing.T) {
	for _, args := range []Args{{}, {NeverEvict: selecting("kept")}} {
		s := crowded()
		s.args, s.features.EnableGenericWorkload = args, true
		b, member := newPolicyBench(t, s), urgent("a")
		if status := b.scheduleGang(member); len(b.deleted()) != 2 {
			t.Fatalf("%v, want both pods evicted", status)
		}
		member = nominatedTo("n1", member)
		b.fatal(b.pods.Update(member))

		refill, slow := pod("refill", "n1", 10, 1000, 1), s.pods[0].DeepCopy()
		refill.Spec.SchedulerName, slow.DeletionTimestamp = "other", new(metav1.Now())
		slow.Status.Conditions = []v1.PodCondition{{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler}}
		b.fatal(errors.Join(b.pods.Add(refill), b.client.Tracker().Add(refill)))
		*b.snapshot = *snapshotOf([]*v1.Pod{refill, slow}, s.nodes)
		if status := b.scheduleGang(member); !status.IsSuccess() || b.requests() != "" {
			t.Fatalf("%v, requests %q; want it to wait", status, b.requests())
		}

		*b.snapshot = *snapshotOf([]*v1.Pod{refill}, s.nodes)
		if status := b.scheduleGang(member); !strings.Contains(status.Message(), "backing off for 10s because a pod of scheduler other") || b.requests() != "" {
			t.Errorf("%v, requests %q; want a back-off", status, b.requests())
		}
	}
}

// The terminating pod is another preemptor's victim, so the group has made no room that could be taken.
func TestWaitingGroupHasMadeNoRoom(t *testing.T) {
	s := crowded()
	s.args, s.features.EnableGenericWorkload, s.pods = Args{NeverEvict: selecting("kept")}, true, s.pods[:1]
	s.pods[0].DeletionTimestamp = new(metav1.Now())
	s.pods[0].Status.Conditions = []v1.PodCondition{{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler}}
	b, member := newPolicyBench(t, s), urgent("a")
	member.Status.NominatedNodeName = "n1"
	if status := b.scheduleGang(member); !status.IsSuccess() || b.requests() != "" {
		t.Fatalf("%v, requests %q; want it to wait", status, b.requests())
	}

	refill := pod("refill", "n1", 10, 1000, 1)
	refill.Spec.SchedulerName = "other"
	b.fatal(errors.Join(b.pods.Add(refill), b.client.Tracker().Add(refill)))
	*b.snapshot = *snapshotOf([]*v1.Pod{refill}, s.nodes)
	if status := b.scheduleGang(member); b.requests() != "delete refill" {
		t.Errorf("%v, requests %q; want refill evicted without a back-off", status, b.requests())
	}
}

// oldAndYoung has one node with room for two urgent pods. Only old may be evicted so far.
func oldAndYoung() setup {
	s := setup{args: Args{MinRunTime: "1h"}, nodes: []*v1.Node{node("n1", 4000)},
		pods: []*v1.Pod{pod("old", "n1", 10, 2000, 1), pod("young", "n1", 10, 2000, 0)}}
	s.pods[1].Status.StartTime.Time = time.Now()
	return s
}

// waitsOn schedules a pod that evicts nobody, and returns the node that it is nominated to.
func (b *policyBench) waitsOn(path string, p *v1.Pod) string {
	b.t.Helper()
	b.result = nil
	status := b.attempt(path, p.DeepCopy()) // the plugin goes on reading the pod that it is given
	if deleted := b.deleted(); len(deleted) > 0 || !strings.Contains(status.Message(), "minRunTime") {
		b.t.Fatalf("%s: %v, deleted %v; want it to wait", p.Name, status, deleted)
	}
	if b.result != nil && b.result.NominatedNodeName != "" {
		b.nominated["n1"] = append(b.nominated["n1"], p)
	}
	if slices.ContainsFunc(b.nominated["n1"], func(nominee *v1.Pod) bool { return nominee.Name == p.Name }) {
		p.Status.NominatedNodeName = "n1"
		b.fatal(b.pods.Update(p.DeepCopy()))
	}
	return p.Status.NominatedNodeName
}

func TestWaiterDelaysNoPodThatHasMadeItsRoom(t *testing.T) {
	for priority, want := range map[int32]string{50: "", 100: "", 200: "n1"} {
		eachPreemptor(t, oldAndYoung, func(t *testing.T, s setup, path string) {
			b, first := newPolicyBench(t, s), pod("first", "", priority, 2000, 0)
			b.wantEvicts(first, "n1", "old")
			second := urgent("second")
			if priority < 100 {
				second = pod("second", "", 100, 4000, 0) // or it would take the first's room
			}
			if got := b.waitsOn(path, second); got != want {
				t.Fatalf("beside a nominee of priority %d the waiter is nominated to %q, want %q", priority, got, want)
			}
			if priority != 100 {
				return
			}
			bound := pod("first", "n1", priority, 2000, 0)
			b.replacePods(s.nodes, bound, s.pods[1])
			clear(b.nominated)
			b.wantActivated("second")
			if got := b.waitsOn(path, second); got != "n1" {
				t.Errorf("once the first runs the waiter is nominated to %q", got)
			}
		})
	}
}

// Two equals would each need both pods' room, and so wait for the later run time.
func TestOneWaiterOfAPriorityKeepsTheRoom(t *testing.T) {
	for priority, want := range map[int32]string{50: "n1", 100: ""} {
		eachPreemptor(t, oldAndYoung, func(t *testing.T, s setup, path string) {
			s.pods[0].Status.StartTime.Time = time.Now()
			b, first := newPolicyBench(t, s), pod("first", "", priority, 2000, 0)
			b.waitsOn("library", first)
			if got := b.waitsOn(path, urgent("second")); got != want {
				t.Errorf("beside a waiter of priority %d the second is nominated to %q, want %q", priority, got, want)
			}
			if priority == 100 && b.waitsOn("library", first) != "n1" {
				t.Error("the first has lost its nomination")
			}
		})
	}
}

// A more important pod's victim terminates on the node.
func TestWaiterDoesNotWaitForAnothersVictim(t *testing.T) {
	eachPreemptor(t, oldAndYoung, func(t *testing.T, s setup, path string) {
		s.pods[0].DeletionTimestamp = new(metav1.Now())
		s.pods[0].Status.Conditions = []v1.PodCondition{
			{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler},
		}
		b, a := newPolicyBench(t, s), urgent("a")
		b.nominated["n1"] = []*v1.Pod{pod("rival", "", 200, 2000, 0)}
		if got := b.waitsOn(path, a); got != "n1" {
			t.Fatalf("nominated to %q", got)
		}
		s.pods[1].Status.StartTime.Time = time.Now().Add(-2 * time.Hour)
		b.replacePods(s.nodes, s.pods[0], s.pods[1].DeepCopy())
		if status := b.attempt(path, a); b.requests() != "delete young" {
			t.Errorf("%v, requests %q; want young evicted", status, b.requests())
		}
	})
}

// At first the PDB is in the way too, so the pod may not keep the room.
func TestWaiterIsNominatedWhenThePDBRecovers(t *testing.T) {
	eachPreemptor(t, guarded, func(t *testing.T, s setup, path string) {
		s.args.MinRunTime, s.nodes, s.pods = "1h", s.nodes[:1], s.pods[:1]
		s.pods[0].Status.StartTime.Time, s.budgets[0] = time.Now(), pdb("web", 1, 0)
		b, a := newPolicyBench(t, s), urgent("a")
		if got := b.waitsOn(path, a); got != "" {
			t.Fatalf("nominated to %s", got)
		}
		b.fatal(b.pdbs.Update(pdb("web", 1, 1)))
		b.wantActivated("a")
		if got := b.waitsOn(path, a); got != "n1" {
			t.Errorf("nominated to %q, want n1", got)
		}
	})
}

// The new leader cannot know that the lower nominee only waits too.
func TestWaiterKeepsItsNominationUnderANewLeader(t *testing.T) {
	eachPreemptor(t, oldAndYoung, func(t *testing.T, s setup, path string) {
		s.pods[0].Status.StartTime.Time = time.Now()
		b := newPolicyBench(t, s)
		b.nominated["n1"] = []*v1.Pod{nominatedTo("n1", pod("lower", "", 50, 2000, 0))}
		if status := b.attempt(path, nominatedTo("n1", urgent("a"))); len(b.nominated["n1"]) == 1 &&
			(b.result == nil || b.result.NominatedNodeName != "n1") {
			t.Errorf("%v, want it to stay nominated", status)
		}
	})
}
