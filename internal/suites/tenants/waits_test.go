package tenants

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
	"pgregory.net/rapid"
)

// slow has a pod of web that was deleted at noon, and another pod.
func slow(t *testing.T, grace time.Duration, other *preemption.Pod) *preemption.Cluster {
	return cluster(t, nodes(8, 8), teams(0, 16), deleted(grace, pod("drain", "web", 0, 8, "n0")), other)
}

// The borrower needs 30 seconds to stop.
func TestAPodEvictsIfThatIsOverFiveMinutesSooner(t *testing.T) {
	for name, x := range map[string]struct {
		grace  time.Duration
		now    time.Time
		evicts bool
	}{
		"six hours":                          {6 * time.Hour, noon, true},
		"six hours, and the time is unknown": {6 * time.Hour, time.Time{}, true},
		"a minute":                           {time.Minute, noon, false},
		"a minute, and the time is unknown":  {time.Minute, time.Time{}, false},
		"a minute, by a clock that lags":     {time.Minute, noon.Add(-6 * time.Hour), false},
		"five minutes sooner":                {330 * time.Second, noon, false},
		"a second more":                      {331 * time.Second, noon, true},
		"the last minute of six hours":       {6 * time.Hour, noon.Add(359 * time.Minute), false},
	} {
		t.Run(name, func(t *testing.T) {
			c, deletes, awaits := slow(t, x.grace, pod("borrower", "ads", 0, 8, "n1")), "", "drain"
			if x.evicts {
				deletes, awaits = "borrower", ""
			}
			c.SetNow(x.now)
			wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 100, 8, ""), deletes, awaits)
		})
	}
}

func TestAPodGoesOnWaitingIfNoEvictionIsBetter(t *testing.T) {
	asSlow := pod("borrower", "ads", 0, 8, "n1")
	asSlow.GracePeriod = 6 * time.Hour
	protected := slow(t, 6*time.Hour, pod("borrower", "ads", 0, 8, "n1"))
	protect(t, protected, 0, "borrower")
	for _, c := range []*preemption.Cluster{slow(t, 6*time.Hour, asSlow), slow(t, 6*time.Hour, pod("higher", "web", 1000, 8, "n1")), protected} {
		wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 100, 8, ""), "", "drain")
	}
}

func TestARestartedJobWaitsForItsOwnPod(t *testing.T) {
	fresh := pod("new", "web", 0, 8, "")
	fresh.Owner.Name = "drain"
	wantAloneAndAsGang(t, byDefault, slow(t, 20*time.Minute, pod("borrower", "ads", 0, 8, "n1")), fresh, "", "drain")
}

func TestAPodDoesNotExchangeOneLongWaitForAnother(t *testing.T) {
	for grace, x := range map[time.Duration]struct{ deletes, awaits string }{3 * time.Hour: {"borrower", ""}, time.Minute: {"", "second"}} {
		c := cluster(t, nodes(8, 8, 8), teams(0, 16), deleted(6*time.Hour, pod("first", "web", 0, 8, "n0")),
			deleted(grace, pod("second", "web", 0, 8, "n1")), pod("borrower", "ads", 0, 8, "n2"))
		c.SetNow(noon)
		wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 100, 8, ""), x.deletes, x.awaits)
	}
}

func TestAPodThatHasEvictedWaitsForItsVictim(t *testing.T) {
	c, p := slow(t, 6*time.Hour, pod("borrower", "ads", 0, 8, "n1")), pod("new", "web", 100, 8, "")
	want(t, decide(t, c, p), "borrower", "")
	if r := decide(t, c, p); r.Outcome != preemption.OutcomeWaiting {
		t.Errorf("the next outcome is %v, and it deletes %v; want it to wait", r.Outcome, r.Delete)
	}
}

// In these worlds a running pod stops at once. Whatever a pod waits for, it has no plan without the terminating pods that
// end at most five minutes sooner, unless that plan violates more PDBs.
func TestNoPlanIsOverFiveMinutesSooner(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t, 4, 10)
		w.state.AsKubeScheduler, w.state.Now = false, noon
		for _, p := range w.state.Pods {
			if p.NodeName != "" && w.oneIn(3) {
				deleted(time.Duration(w.choose(5))*4*time.Minute, p)
			}
		}
		c, p := w.cluster(), w.preemptor()
		r := agree(w, &byDefault, c, p)
		w.must(preemptiontest.CheckResult(c, nil, p, r, preemptiontest.Settings{Most: bruteForcePods}))
		var wait time.Duration
		for _, awaited := range r.Terminating {
			wait = max(wait, awaited.GracePeriod)
		}
		if wait <= 5*time.Minute {
			return
		}
		sooner := preemption.Evaluator{Victims: preemption.VictimsBest, Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return p.GracePeriod >= wait-5*time.Minute })
		}}
		other, err := sooner.Preempt(fixture.Strict(t), c, p)
		w.must(err)
		if other.Outcome == preemption.OutcomePreempt && other.Violations <= r.Violations {
			t.Fatalf("it waits %v for %v, but could take %v\n%v%s", wait, r.Terminating, other.Victims, w, describe(p))
		}
	})
}
