package plugin

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/component-base/metrics/testutil"

	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/scheduler/internal/decide"
)

func TestMetrics(t *testing.T) {
	o := newObserver("metrics-test")
	o.observe(decide.Decision{Outcome: decide.Left, Reason: "an extender has a say", HeldBy: []decide.Rule{decide.RuleBudgets, decide.RuleMinRunTime}})
	o.heldBack(4)
	o.observe(decide.Decision{Outcome: decide.Unhelpful, Nodes: 7, Following: time.Millisecond, Deciding: time.Millisecond})
	o.observe(decide.Decision{Outcome: decide.Preempts, Nodes: 7, Following: time.Millisecond, Deciding: time.Millisecond, Checking: time.Millisecond, BetterThanSample: true})
	o.observe(decide.Decision{Outcome: decide.Preempts, Nodes: 7, Agreement: decide.Differs})

	got := slices.DeleteFunc(series(t, o.profile), func(s string) bool { return strings.HasSuffix(s, " 0") })
	want := []string{
		"agreement_total agreed 2", "agreement_total differs 1", "better_than_sample_total 1",
		"decision_duration_seconds checking 2", "decision_duration_seconds deciding 3", "decision_duration_seconds following 3",
		"decisions_total left 1", "decisions_total preempts 2", "decisions_total unhelpful 1",
		"held_back_pods 4", "held_back_total budgets 1", "held_back_total minRunTime 1", "nodes_evaluated 3",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(- want, + got):\n%s", d)
	}
}

// series returns the name, labels and value of each series of a profile.
func series(t *testing.T, profile string) []string {
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range families {
		for _, m := range f.Metric {
			name := strings.TrimPrefix(f.GetName(), subsystem+"_")
			mine := false
			for _, l := range m.Label {
				if mine = mine || l.GetValue() == profile; l.GetName() != "profile" {
					name += " " + l.GetValue()
				}
			}
			if mine {
				got = append(got, fmt.Sprint(name, " ", uint64(m.GetCounter().GetValue()+m.GetGauge().GetValue())+m.GetHistogram().GetSampleCount()))
			}
		}
	}
	slices.Sort(got)
	return got
}

func TestMetricsStartAtZero(t *testing.T) {
	got := series(t, newObserver("idle").profile)
	for _, want := range []string{"agreement_total worse", "decisions_total left", "evictions_total failed", "held_back_oldest_seconds", "held_back_pods",
		"held_back_total backoff", "room_taken_total", "shadow_decisions_total held_back", "shadow_spared_total budgets", "nodes_evaluated"} {
		if !slices.Contains(got, want+" 0") {
			t.Errorf("no series %s at zero in %q", want, got)
		}
	}
}

func TestAgeOfTheOldestHeldBackPod(t *testing.T) {
	s := guarded()
	s.nodes, s.pods = s.nodes[:2], s.pods[:2]
	b := newPolicyBench(t, s)
	await := func(what string, done func(seconds float64) bool) {
		controlplane.Await(t, time.Minute, what, func() bool {
			seconds, err := testutil.GetGaugeMetricValue(oldestHeldBack.WithLabelValues("test"))
			return err == nil && done(seconds)
		})
	}
	await("the age to grow across attempts", func(seconds float64) bool {
		b.wantHeld(urgent("a"), decide.RuleBudgets, byWeb)
		return seconds > 1
	})
	b.fatal(b.pods.Delete(urgent("a")))
	await("the age to be zero", func(seconds float64) bool { return seconds == 0 })
}

// A pod that evicts in vain between its back-offs starves all the same.
func TestAgeOutlastsAPreemption(t *testing.T) {
	s := guarded()
	s.nodes, s.pods = s.nodes[:2], s.pods[:2]
	b := newPolicyBench(t, s)
	age := func() float64 {
		seconds, err := testutil.GetGaugeMetricValue(oldestHeldBack.WithLabelValues("test"))
		b.fatal(err)
		return seconds
	}
	b.wantHeld(urgent("a"), decide.RuleBudgets, byWeb)
	heldSince := time.Now()
	controlplane.Await(t, time.Minute, "the age to grow", func() bool { return age() > 1 })
	b.fatal(b.pdbs.Update(pdb("web", 2, 1)))
	b.wantEvicts(urgent("a"), "n1", "web-1")
	controlplane.Await(t, time.Minute, "the pod not to count", func() bool { return age() == 0 })

	b.nominated["n1"] = []*v1.Pod{pod("rival", "", 200, 2000, 0)}
	b.nominated["n1"][0].Status.NominatedNodeName = "n1"
	want := time.Since(heldSince).Seconds()
	b.wantHeld(urgent("a"), decide.RuleBudgets, byWeb)
	controlplane.Await(t, time.Minute, "the pod to count again", func() bool { return age() > 0 })
	if got := age(); got < want {
		t.Errorf("held back for %.1f s, want at least %.1f", got, want)
	}
}
