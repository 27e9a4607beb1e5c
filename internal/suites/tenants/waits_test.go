package tenants

import (
	"testing"
	"time"

	"example.com/preemption"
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
