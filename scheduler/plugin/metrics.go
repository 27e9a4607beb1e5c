package plugin

import (
	"sync"
	"time"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"example.com/preemption/scheduler/internal/decide"
)

// The metrics of the plugin. They come beside those of DefaultPreemption, which
// count attempts and victims as ever.
var (
	decisions = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "decisions_total", StabilityLevel: metrics.ALPHA,
		Help: "Decisions by outcome: preempts, waits (for terminating or nominated pods), delayed (by preemptionDelay), unhelpful, ineligible, or left to kube-scheduler's own search.",
	}, []string{"profile", "outcome"})
	latency = metrics.NewHistogramVec(&metrics.HistogramOpts{
		Subsystem: subsystem, Name: "decision_duration_seconds", StabilityLevel: metrics.ALPHA,
		Help:    "Time by phase: following the scheduler's snapshot, deciding, and checking by kube-scheduler's dry run of the chosen node.",
		Buckets: metrics.ExponentialBuckets(1e-6, 2, 21),
	}, []string{"profile", "phase"})
	nodes = metrics.NewHistogramVec(&metrics.HistogramOpts{
		Subsystem: subsystem, Name: "nodes_evaluated", StabilityLevel: metrics.ALPHA,
		Help:    "Nodes that a decision ranged over.",
		Buckets: metrics.ExponentialBuckets(1, 4, 9),
	}, []string{"profile"})
	agreement = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "agreement_total", StabilityLevel: metrics.ALPHA,
		Help: "What kube-scheduler made of decisions: agreed, refused, differs (another number of victims or violations), worse (cross-check only). All but the first are followed by its own whole search.",
	}, []string{"profile", "result"})
	betterThanSample = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "better_than_sample_total", StabilityLevel: metrics.ALPHA,
		Help: "Decisions better by kube-scheduler's criteria than what its sample of nodes would have led to. Counted by the cross-check only.",
	}, []string{"profile"})
	heldBack = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "held_back_total", StabilityLevel: metrics.ALPHA,
		Help: "Attempts of single pods that a rule kept from preempting: budgets, minRunTime, neverEvict, accept, backoff or stuck.",
	}, []string{"profile", "rule"})
	heldBackPods = metrics.NewGaugeVec(&metrics.GaugeOpts{
		Subsystem: subsystem, Name: "held_back_pods", StabilityLevel: metrics.ALPHA,
		Help: "Pods that are pending because their victims are protected or stuck, or because they back off.",
	}, []string{"profile"})
	oldestHeldBack = metrics.NewGaugeVec(&metrics.GaugeOpts{
		Subsystem: subsystem, Name: "held_back_oldest_seconds", StabilityLevel: metrics.ALPHA,
		Help: "For how long the oldest of those pods has been held back; 0 if there is none.",
	}, []string{"profile"})
	evictions = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "evictions_total", StabilityLevel: metrics.ALPHA,
		Help: "Evictions by result: evicted, refused (the victim has become protected since the decision), " +
			"throttled (the API server was busy) or failed. " +
			"Any result but the first ends the evictions of its decision.",
	}, []string{"profile", "result"})
	roomTaken = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "room_taken_total", StabilityLevel: metrics.ALPHA,
		Help: "Times that another scheduler's pod took the room made for a preemptor.",
	}, []string{"profile"})
	shadowDecisions = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "shadow_decisions_total", StabilityLevel: metrics.ALPHA,
		Help: "Preemptions in shadow mode by what the policy would have done: same, other_victims, held_back (by a protection or a wait) or unknown.",
	}, []string{"profile", "result"})
	shadowSpared = metrics.NewCounterVec(&metrics.CounterOpts{
		Subsystem: subsystem, Name: "shadow_spared_total", StabilityLevel: metrics.ALPHA,
		Help: "Pods evicted in shadow mode that a rule would have spared: budgets (PDB violations saved), minRunTime or neverEvict.",
	}, []string{"profile", "rule"})
	register = sync.OnceFunc(func() {
		legacyregistry.MustRegister(decisions, latency, nodes, agreement, betterThanSample, heldBack, heldBackPods,
			oldestHeldBack, evictions, roomTaken, shadowDecisions, shadowSpared)
	})
)

const subsystem = "preemption_plugin"

// observer counts the decisions of one profile.
type observer struct{ profile string }

// newObserver creates every series, since a rate cannot show a counter's first increase otherwise.
func newObserver(profile string) observer {
	register()
	for _, outcome := range []decide.Outcome{decide.Left, decide.Preempts, decide.Unhelpful, decide.Ineligible, decide.Waits, decide.Delayed} {
		decisions.WithLabelValues(profile, outcome.String())
	}
	for _, phase := range []string{"following", "deciding", "checking"} {
		latency.WithLabelValues(profile, phase)
	}
	for _, result := range []decide.Agreement{decide.Agreed, decide.Refused, decide.Differs, decide.Worse} {
		agreement.WithLabelValues(profile, result.String())
	}
	for rule := decide.RuleBudgets; rule <= decide.RuleStuck; rule++ {
		heldBack.WithLabelValues(profile, rule.String())
	}
	for rule := decide.RuleBudgets; rule <= decide.RuleNeverEvict; rule++ {
		shadowSpared.WithLabelValues(profile, rule.String())
	}
	for _, result := range []decide.EvictionResult{
		decide.EvictionDone, decide.EvictionRefused, decide.EvictionFailed, decide.EvictionThrottled,
	} {
		evictions.WithLabelValues(profile, string(result))
	}
	for _, result := range []decide.ShadowResult{decide.ShadowSame, decide.ShadowOtherVictims, decide.ShadowHeldBack, decide.ShadowUnknown} {
		shadowDecisions.WithLabelValues(profile, string(result))
	}
	nodes.WithLabelValues(profile)
	betterThanSample.WithLabelValues(profile)
	heldBackPods.WithLabelValues(profile)
	oldestHeldBack.WithLabelValues(profile)
	roomTaken.WithLabelValues(profile)
	return observer{profile}
}

func (o observer) reports() decide.Reports {
	return decide.Reports{
		OldestHeldBack: func(age time.Duration) { oldestHeldBack.WithLabelValues(o.profile).Set(age.Seconds()) },
		Eviction:       func(result decide.EvictionResult) { evictions.WithLabelValues(o.profile, string(result)).Inc() },
		RoomTaken:      func() { roomTaken.WithLabelValues(o.profile).Inc() },
		Shadow: func(r decide.ShadowReport) {
			shadowDecisions.WithLabelValues(o.profile, string(r.Result)).Inc()
			for rule, pods := range r.Spared {
				shadowSpared.WithLabelValues(o.profile, rule.String()).Add(float64(pods))
			}
		},
	}
}

func (o observer) heldBack(pods int) { heldBackPods.WithLabelValues(o.profile).Set(float64(pods)) }

func (o observer) observe(d decide.Decision) {
	for _, rule := range d.HeldBy {
		heldBack.WithLabelValues(o.profile, rule.String()).Inc()
	}
	decisions.WithLabelValues(o.profile, d.Outcome.String()).Inc()
	if d.Outcome == decide.Left || d.Reason != "" { // a delayed pod may have been left to kube-scheduler too
		return
	}
	nodes.WithLabelValues(o.profile).Observe(float64(d.Nodes))
	latency.WithLabelValues(o.profile, "following").Observe(d.Following.Seconds())
	latency.WithLabelValues(o.profile, "deciding").Observe(d.Deciding.Seconds())
	if d.Outcome == decide.Preempts {
		latency.WithLabelValues(o.profile, "checking").Observe(d.Checking.Seconds())
	}
	agreement.WithLabelValues(o.profile, d.Agreement.String()).Inc()
	if d.BetterThanSample {
		betterThanSample.WithLabelValues(o.profile).Inc()
	}
}
