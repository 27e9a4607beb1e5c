package decide

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/klog/v2"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption"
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
	ShadowHeldBack     ShadowResult = "held_back"     // evicted none, because of a protection or a wait
	ShadowUnknown      ShadowResult = "unknown"       // the library does not decide, as for a pod group
)

// shadow leaves the decision to kube-scheduler, and keeps the policy's for the comparison.
func (a *attempt) shadow() (*fwk.PostFilterResult, *fwk.Status) {
	a.decide()
	e, in := a.plain(), &intent{Decision: a.decision}
	e.Interface = judgedDryRun{e.Interface, a.guard, a.choice.preemptor(), in}
	a.turn.preemptor.intent.Store(in)
	a.guard, a.wait, a.decision = nil, nil, Decision{Pod: a.pod, Reason: "the policy is a shadow"}
	return e.Preempt(a.ctx, a.cycle, a.pod, a.statuses)
}

// An intent is what the policy would have done.
type intent struct {
	Decision
	harmful sync.Map // the nodes on which kube-scheduler's victims are as cheap as the policy's, but do a harm that those avoid
}

// judgedDryRun has the library judge kube-scheduler's victims. When they are evicted, its cluster may have moved on.
type judgedDryRun struct {
	upstream.Interface
	guard     *guard
	preemptor *preemption.Pod
	intent    *intent
}

func (j judgedDryRun) SelectVictimsOnNode(ctx context.Context, cycle fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo,
	potential []*upstream.DomainVictim, budgets []*policyv1.PodDisruptionBudget) ([]*v1.Pod, int, *fwk.Status) {
	victims, violations, status := j.Interface.SelectVictimsOnNode(ctx, cycle, pod, node, potential, budgets)
	ours := &j.intent.Decision
	if len(victims) > 0 && ours.Outcome == Preempts && equallyGood(j.guard, ours, victims, ours.Violations) &&
		j.guard.spares(j.preemptor, ours.Victims, victims, true) {
		j.intent.harmful.Store(node.Node().Name, true)
	}
	return victims, violations, status
}

// A comparison is the policy's view of a preemption, from before its victims count in the ledger.
type comparison struct {
	guard  *guard
	intent Decision
	now    time.Time
	spares bool // the policy's victims avoid an outage, or spare unique pods
}

func (p *preemptor) compareWithIntent(g *guard, node string) *comparison {
	in := cmp.Or(p.intent.Load(), &intent{}) // a group has none
	_, spares := in.harmful.Load(node)
	return &comparison{g, in.Decision, time.Now(), spares}
}

// reportShadow reports a round that has evicted anybody. kube-scheduler repeats one that has failed.
func (r *round) reportShadow(ctx context.Context) {
	evicted := slices.DeleteFunc(slices.Clone(r.victims), func(pod *v1.Pod) bool { return !r.lost(pod) })
	if len(evicted) == 0 {
		return
	}
	d, c, g, intent := r.d, r.candidate, r.shadow.guard, &r.shadow.intent
	victims, violations := r.victims, g.budgets.Violations(r.victims)
	report := ShadowReport{Result: ShadowUnknown, Spared: map[Rule]int{}}
	for _, pod := range evicted {
		if rule, _ := d.policy.protectsPod(pod, r.shadow.now); rule != noRule {
			report.Spared[rule]++
		}
	}
	violated := g.budgets.Tally().Try(evicted)
	saved := g.budgets.Violations(evicted) - intent.Violations
	if saved > 0 && (g.respects() || intent.Outcome == Preempts || intent.Outcome == Waits) {
		report.Spared[RuleBudgets] = saved
	}
	switch {
	case intent.Outcome == Unhelpful, intent.Outcome == Waits:
		report.Result = ShadowHeldBack
	case intent.Outcome != Preempts:
	case len(report.Spared) == 0 && !r.shadow.spares && equallyGood(g, intent, victims, violations):
		report.Result = ShadowSame
	default:
		report.Result = ShadowOtherVictims
	}
	if report.Result == ShadowHeldBack || report.Result == ShadowOtherVictims || len(report.Spared) > 0 {
		klog.FromContext(ctx).Info("The shadow policy would have decided otherwise",
			"preemptor", klog.KObj(r.preemptor), "result", report.Result, "policyOutcome", intent.Outcome,
			"node", c.Name(), "victims", klog.KObjSlice(victims), "policyNode", intent.Node, "policyVictims", klog.KObjSlice(intent.Victims),
			"violatedPDBs", namesOf(slices.Values(violated), (*ledger.Budget).Name), "violationsSaved", report.Spared[RuleBudgets], "minRunTime", report.Spared[RuleMinRunTime], "neverEvict", report.Spared[RuleNeverEvict])
	}
	d.policy.Reports.shadow(report)
}

// equallyGood reports whether kube-scheduler's victims tie with the policy's. It breaks ties by
// chance, which is no difference worth a report. Custom hooks may tell any two nodes apart.
func equallyGood(g *guard, intent *Decision, victims []*v1.Pod, violations int) bool {
	if (g.accept != nil || g.customOrders) && len(victims) > 0 && victims[0].Spec.NodeName != intent.Node {
		return false
	}
	if g.d.policy.SparePinned && countPinned(victims) != countPinned(intent.Victims) {
		return false
	}
	ours := candidateOf(&extenderv1.Victims{Pods: intent.Victims, NumPDBViolations: int64(intent.Violations)})
	return compareCandidates(ours, candidateOf(&extenderv1.Victims{Pods: victims, NumPDBViolations: int64(violations)})) == 0
}
