package plugin

import (
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/scheduler/internal/decide"
)

// delaying has one victim, on n1.
func delaying() setup {
	s := guarded()
	s.args = Args{PreemptionDelay: "2m"}
	s.pods = []*v1.Pod{pod("batch", "n1", 10, 2000, 1), pod("db", "n2", 2e9, 2000, 1), pod("cache", "n3", 2e9, 2000, 1)}
	return s
}

func (b *policyBench) wantDelayed(p *v1.Pod, until string) {
	b.t.Helper()
	_, status := b.schedule(p)
	d, message := b.last(), "preemption: delayed until 2000-01-01T"+until+"Z"
	if d.Outcome != decide.Delayed || len(d.HeldBy) > 0 || b.result.NominatedNodeName != "" || !strings.Contains(status.Message(), message) {
		b.t.Fatalf("%s, held by %v, %+v, %v; want %q", d.Outcome, d.HeldBy, b.result.NominatingInfo, status, message)
	}
	if requests := b.client.Actions(); len(requests) > 0 {
		b.t.Fatalf("%s is delayed, but has made the requests %v", p.Name, requests)
	}
}

func TestEveryPathKeepsTheDelay(t *testing.T) {
	for name, change := range paths {
		inVirtualTime(t, name, func(t *testing.T) {
			s := delaying()
			change(&s)
			b, p := newPolicyBench(t, s), urgent("new")
			b.wantDelayed(p, "00:02:00")
			time.Sleep(118 * time.Second)
			b.wantDelayed(p, "00:02:00")
			b.wantAgreement()
			b.wantNotActivated()
			b.wantActivated("new")
			b.wantEvicts(p, "n1", "batch")
		})
	}
}

// The library chooses a placeholder on n3, which the filters refuse. kube-scheduler's search would evict batch.
func TestTheSearchAfterADisagreementKeepsTheDelay(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		s := delaying()
		s.custom, s.pods[2] = fickleFilter{}, pod("placeholder", "n3", -1, 2000, 1)
		b, p := newPolicyBench(t, s), urgent("new")
		b.wantDelayed(p, "00:02:00")
		time.Sleep(2 * time.Minute)
		b.wantEvicts(p, "n1", "batch")
	})
}

func TestWhoIsNotDelayed(t *testing.T) {
	for name, change := range map[string]func(*setup, *v1.Pod){
		"a placeholder's preemptor": func(s *setup, _ *v1.Pod) { *s.pods[0].Spec.Priority = -1 },
		"a critical pod":            func(_ *setup, p *v1.Pod) { *p.Spec.Priority = 2e9 },
		"a pinned pod":              func(_ *setup, p *v1.Pod) { ownedBy("DaemonSet", "logs", p) },
		"skipDelayFromPriority":     func(s *setup, p *v1.Pod) { s.args.SkipDelayFromPriority = p.Spec.Priority },
		"shadow mode":               func(s *setup, _ *v1.Pod) { s.args.Shadow = true },
	} {
		inVirtualTime(t, name, func(t *testing.T) {
			s, p := delaying(), urgent("new")
			change(&s, p)
			newPolicyBench(t, s).wantEvicts(p, "n1", "batch")
		})
	}
}

func TestAPodThatNeverPreemptsIsNotDelayed(t *testing.T) {
	p := urgent("new")
	p.Spec.PreemptionPolicy = new(v1.PreemptNever)
	if _, status := newPolicyBench(t, delaying()).schedule(p); !strings.Contains(status.Message(), "preemptionPolicy=Never") {
		t.Errorf("got %v, want its policy as the reason", status)
	}
}

func TestWhenTheDelayEnds(t *testing.T) {
	refused := func(reason string, ago time.Duration) func(*setup, *v1.Pod) {
		return func(_ *setup, p *v1.Pod) {
			since := metav1.NewTime(time.Now().Add(-ago))
			p.Status.Conditions = []v1.PodCondition{{Type: v1.PodScheduled, Status: v1.ConditionFalse, Reason: reason, LastTransitionTime: since}}
		}
	}
	for name, tt := range map[string]struct {
		change func(*setup, *v1.Pod)
		until  string
	}{
		"another leader has refused it": {refused(v1.PodReasonUnschedulable, time.Minute), "00:01:00"},
		"by a clock that is ahead":      {refused(v1.PodReasonUnschedulable, -time.Hour), "00:02:00"},
		"it was behind a gate":          {refused(v1.PodReasonSchedulingGated, time.Hour), "00:02:00"},
		"its condition has no time": {func(_ *setup, p *v1.Pod) {
			p.Status.Conditions = []v1.PodCondition{{Type: v1.PodScheduled, Reason: v1.PodReasonUnschedulable}}
		}, "00:02:00"},
		"just below the exemption":     {func(s *setup, _ *v1.Pod) { s.args.SkipDelayFromPriority = new(int32(101)) }, "00:02:00"},
		"its victim terminates slowly": {func(s *setup, _ *v1.Pod) { s.pods[0] = endingIn(time.Hour, s.pods[0]) }, "00:02:00"},
		"too slowly for waitForTerminating": {func(s *setup, _ *v1.Pod) {
			s.args.WaitForTerminating, s.pods[0] = "1m", endingIn(61*time.Second, s.pods[0])
		}, "00:02:00"},
	} {
		inVirtualTime(t, name, func(t *testing.T) {
			s, p := delaying(), urgent("new")
			tt.change(&s, p)
			newPolicyBench(t, s).wantDelayed(p, tt.until)
		})
	}
}

func TestDelaysAreCounted(t *testing.T) {
	b, o := newPolicyBench(t, delaying()), newObserver("delay-test")
	before := series(t, o.profile)
	b.schedule(urgent("new"))
	o.observe(b.last())
	if after := series(t, o.profile); !slices.Contains(before, "decisions_total delayed 0") || !slices.Contains(after, "decisions_total delayed 1") {
		t.Errorf("the series go from %q to %q, want one delay", before, after)
	}
}

func TestAGroupThatWaitsForMinRunTimeIsWokenWhenTheDelayEnds(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		s, member := oldAndYoung(), pod("a", "", 100, 4000, 0)
		s.args.PreemptionDelay, s.features.EnableGenericWorkload = "2m", true
		b := newPolicyBench(t, s)
		if status := b.scheduleGang(member); !status.IsRejected() {
			t.Fatalf("%v, want no nomination yet", status)
		}
		time.Sleep(118 * time.Second)
		b.wantNotActivated()
		b.wantActivated("a")
		if status := b.scheduleGang(member); len(b.nominated["n1"]) != 1 {
			t.Errorf("%v, want it to wait on n1", status)
		}
	})
}

// A group needs the whole of n1, and is nominated to it. It gives that up, unless old is the victim of its earlier attempt.
func TestAGroupThatHasEvictedKeepsItsNodeDuringTheDelay(t *testing.T) {
	for evicted, node := range map[bool]string{true: "n1", false: ""} {
		s, member := oldAndYoung(), pod("a", "", 100, 4000, 0)
		s.args.PreemptionDelay, s.features.EnableGenericWorkload = "2m", true
		member.Status.NominatedNodeName = "n1"
		if evicted {
			s.pods[0].DeletionTimestamp = new(metav1.Now())
			s.pods[0].Status.Conditions = []v1.PodCondition{{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler}}
		}
		b := newPolicyBench(t, s)
		if status := b.scheduleGang(member); len(b.nominated[node]) != 1 || !strings.Contains(status.Message(), "minRunTime") {
			t.Errorf("evicted=%t: %v, want its nomination set to %q", evicted, status, node)
		}
	}
}

// The end of the delay would change nothing for it, and a group's attempt is slow.
func TestAGroupThatNeverEvictHoldsBackIsNotWokenByTheDelay(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		s := delaying()
		s.args.NeverEvict, s.features.EnableGenericWorkload, s.pods[0] = selecting("kept"), true, ready(s.pods[0], "kept")
		b := newPolicyBench(t, s)
		if status := b.scheduleGang(urgent("a")); !strings.Contains(status.Message(), "neverEvict") {
			t.Fatalf("%v, want it to be held back", status)
		}
		time.Sleep(2 * time.Minute)
		b.wantNotActivated()
	})
}
