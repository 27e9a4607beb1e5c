package decide

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/kube/stable/ledger"
)

// A ShadowReport compares one of kube-scheduler's preemptions with what the policy would have done.
type ShadowReport struct {
	Result ShadowResult
	// Spared counts the victims that each rule would have spared. For budgets that is the number of
	// PDB violations saved.
	Spared map[Rule]int
}

// A ShadowResult is what the policy would have done.
type ShadowResult string

// The results.
const (
	ShadowSame         ShadowResult = "same"          // evicted these victims, or equally good ones
	ShadowOtherVictims ShadowResult = "other_victims" // evicted others
	ShadowHeldBack     ShadowResult = "held_back"     // evicted none
	ShadowUnknown      ShadowResult = "unknown"       // the library does not decide, as for a pod group
)

// shadow leaves the decision to kube-scheduler, and keeps the policy's for the comparison. That is
// made when the evictions start, since only the executor learns the final victims.
func (a *attempt) shadow() (*fwk.PostFilterResult, *fwk.Status) {
	a.decide()
	intent := a.decision
	a.guard, a.decision = nil, Decision{Pod: a.pod, Reason: "the policy is a shadow"}
	a.evictions.begin(a.pod.UID, &round{pods: []*v1.Pod{a.pod}, intent: &intent})
	return a.plain().Preempt(a.ctx, a.cycle, a.pod, a.statuses)
}

// reportShadow is called before the victims count in the ledger. Guard and intent may be nil.
func (d *Decider) reportShadow(ctx context.Context, g *guard, intent *Decision, c upstream.Candidate, preemptor upstream.ExecutorPreemptor) {
	if intent == nil {
		intent = &Decision{}
	}
	victims, violations := c.Victims().Pods, int(c.Victims().NumPDBViolations)
	report := ShadowReport{Result: ShadowUnknown, Spared: map[Rule]int{}}
	for _, pod := range victims {
		if rule, _ := d.policy.protectsPod(pod, time.Now()); rule != noRule {
			report.Spared[rule]++
		}
	}
	var violated []*ledger.Budget
	if g != nil && g.budgets != nil {
		violations, violated = g.budgets.Violations(victims), g.budgets.Tally().Try(victims)
		if saved := violations - intent.Violations; saved > 0 && (g.respects() || intent.Outcome == Preempts) {
			report.Spared[RuleBudgets] = saved
		}
	}
	switch {
	case intent.Outcome == Unhelpful:
		report.Result = ShadowHeldBack
	case intent.Outcome != Preempts:
	case len(report.Spared) == 0 && equallyGood(g, intent, victims, violations):
		report.Result = ShadowSame
	default:
		report.Result = ShadowOtherVictims
	}
	if report.Result == ShadowHeldBack || report.Result == ShadowOtherVictims || len(report.Spared) > 0 {
		klog.FromContext(ctx).Info("The shadow policy would have decided otherwise", "preemptor", klog.KObj(preemptor), "result", report.Result,
			"node", c.Name(), "victims", klog.KObjSlice(victims), "policyNode", intent.Node, "policyVictims", klog.KObjSlice(intent.Victims),
			"violatedPDBs", namesOf(slices.Values(violated)), "violationsSaved", report.Spared[RuleBudgets], "minRunTime", report.Spared[RuleMinRunTime], "neverEvict", report.Spared[RuleNeverEvict])
	}
	d.policy.Reports.shadow(report)
}

// equallyGood reports whether kube-scheduler's victims tie with the policy's. It breaks ties by
// chance, which is no difference worth a report. Custom hooks may tell any two nodes apart.
func equallyGood(g *guard, intent *Decision, victims []*v1.Pod, violations int) bool {
	if g != nil && (g.accept != nil || len(g.orders) > 0) && len(victims) > 0 && victims[0].Spec.NodeName != intent.Node {
		return false
	}
	ours := candidateOf(&extenderv1.Victims{Pods: intent.Victims, NumPDBViolations: int64(intent.Violations)})
	return compareCandidates(ours, candidateOf(&extenderv1.Victims{Pods: victims, NumPDBViolations: int64(violations)})) == 0
}
