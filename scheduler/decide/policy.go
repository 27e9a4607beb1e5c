package decide

import (
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/ledger"
)

// A Policy departs from kube-scheduler's choice of victims. The zero value does not.
type Policy struct {
	// Budgets and Victims are those of [preemption.Evaluator]. Unless budgets are as upstream,
	// evictions count against a PDB from the moment they are decided.
	Budgets preemption.BudgetPolicy
	Victims preemption.VictimPolicy
	// ViolateBudgetsFromPriority, if not nil, is the lowest priority of the preemptors for which
	// respected budgets are only counted exactly.
	ViolateBudgetsFromPriority *int32
	// MinRunTime protects pods for so long after their start.
	MinRunTime time.Duration
	// NeverEvict, if not nil, protects the pods that it matches.
	NeverEvict labels.Selector
	// Accept and Orders return those of [preemption.Evaluator], or nil. They are called for each
	// decision about a single pod.
	Accept func() func(preemptor *preemption.Pod, n *preemption.Node, victims []*preemption.Victim) preemption.Status
	Orders func() []preemption.Order
	// HeldBack, if not nil, is told how many pods the policy keeps pending when that changes.
	HeldBack func(pods int)
}

// BudgetsFor returns the budget policy for a preemptor of that priority.
func (p *Policy) BudgetsFor(priority int32) preemption.BudgetPolicy {
	if from := p.ViolateBudgetsFromPriority; p.Budgets == preemption.BudgetsRespected && from != nil && priority >= *from {
		return preemption.BudgetsExact
	}
	return p.Budgets
}

// Eligible returns the rules MinRunTime and NeverEvict at a time as an Eligible of
// [preemption.Evaluator], or nil if there are none.
func (p *Policy) Eligible(now time.Time) func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
	if p.MinRunTime == 0 && p.NeverEvict == nil {
		return nil
	}
	return func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		for _, pod := range v.Pods {
			if rule, _ := p.protects(pod.Labels, pod.Start, pod.Termination != preemption.NotTerminating, now); rule != noRule {
				return false
			}
		}
		return true
	}
}

// protects returns the rule that protects a pod, and when that ends if it does. A terminating
// pod is beyond protection, and a preemptor has to be able to wait for it.
func (p *Policy) protects(podLabels labels.Set, start time.Time, terminating bool, now time.Time) (Rule, time.Time) {
	switch {
	case terminating:
	case p.NeverEvict != nil && p.NeverEvict.Matches(podLabels):
		return RuleNeverEvict, time.Time{}
	case p.MinRunTime > 0 && !start.IsZero() && now.Sub(start) < p.MinRunTime:
		return RuleMinRunTime, start.Add(p.MinRunTime)
	}
	return noRule, time.Time{}
}

func startOf(pod *v1.Pod) time.Time {
	if pod.Status.StartTime == nil {
		return time.Time{}
	}
	return pod.Status.StartTime.Time
}

// A Rule is a part of a Policy that can keep a pod pending.
type Rule int

// The rules. From RuleBudgets to RuleNeverEvict each protects for longer than the one before.
const (
	noRule Rule = iota
	RuleBudgets
	RuleMinRunTime
	RuleNeverEvict
	RuleAccept
)

// String returns "budgets", "minRunTime", "neverEvict" or "accept".
func (r Rule) String() string {
	return [...]string{"", "budgets", "minRunTime", "neverEvict", "accept"}[r]
}

// Enforce sets the policy. It must be called once, before the informers of the handle are
// started; the context ends its background work. Call it with the zero Policy in profiles that
// have none, so that their evictions count for the profiles that do.
func (d *Decider) Enforce(ctx context.Context, policy Policy) error {
	d.policy = policy
	d.evictions.attach(ledger.For(ctx, d.handle.SharedInformerFactory()), d.handle.ClientSet())
	if policy.Budgets != preemption.BudgetsAsUpstream {
		if err := d.evictions.ledger.Enable(); err != nil {
			return fmt.Errorf("tracking budgets: %w", err)
		}
	}
	go d.retry(ctx)
	return nil
}
