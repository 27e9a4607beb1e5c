package decide

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"example.com/preemption"
	"example.com/preemption/kube/stable/ledger"
)

// A guard applies the policy to one attempt to preempt. Every eviction under a policy passes
// its method admit.
type guard struct {
	d            *Decider
	now          time.Time
	budgetPolicy preemption.BudgetPolicy
	budgets      *ledger.Budgets // nil where they are as upstream
	accept       func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status
	orders       []preemption.Order

	mu     sync.Mutex
	held   hold     // all that stood in the way
	vetoes []string // Accept's reasons
}

// newGuard returns the guard for a preemptor of that priority, or nil if there is no policy.
func (d *Decider) newGuard(priority int32) *guard {
	p := &d.policy
	g := &guard{d: d, now: time.Now(), budgetPolicy: p.BudgetsFor(priority)}
	if p.Accept != nil {
		g.accept = p.Accept()
	}
	if p.Orders != nil {
		g.orders = p.Orders()
	}
	if p.Budgets != preemption.BudgetsAsUpstream {
		g.budgets = d.evictions.ledger.Budgets()
	} else if p.Victims == preemption.VictimsReprieve && p.MinRunTime == 0 && p.NeverEvict == nil && g.accept == nil && len(g.orders) == 0 {
		return nil
	}
	return g
}

// again returns a guard for another search, with the latest budgets and nothing noted.
func (g *guard) again() *guard {
	next := &guard{d: g.d, now: g.now, budgetPolicy: g.budgetPolicy, accept: g.accept, orders: g.orders}
	if g.budgets != nil {
		next.budgets = g.d.evictions.ledger.Budgets()
	}
	return next
}

// configure applies the policy, if there is one, to the library's evaluator. The map that it
// returns collects Accept's refusals.
func (g *guard) configure(e *preemption.Evaluator) (vetoes map[*preemption.Node]preemption.Status) {
	if g == nil {
		return nil
	}
	e.Victims, e.Budgets, e.Orders = g.d.policy.Victims, g.budgetPolicy, g.orders
	if rules := g.d.policy.Eligible(g.now); rules != nil && e.Eligible != nil {
		e.Eligible = preemption.EligibleIfAll(rules, e.Eligible)
	} else if rules != nil {
		e.Eligible = rules
	}
	if g.accept != nil {
		vetoes = map[*preemption.Node]preemption.Status{}
		e.Accept = func(preemptor *preemption.Pod, n *preemption.Node, victims []*preemption.Victim) preemption.Status {
			status := g.accept(preemptor, n, victims)
			if !status.Fits() {
				vetoes[n] = status
			}
			return status
		}
	}
	return vetoes
}

func (g *guard) respects() bool { return g.budgetPolicy == preemption.BudgetsRespected }

// A hold says what protects victims, and so what has to change.
type hold struct {
	rules   sets.Set[Rule]
	budgets sets.Set[*ledger.Budget] // those that are exceeded
	watched sets.Set[*ledger.Budget] // those whose change may allow other victims
	until   time.Time                // when the first run time is over
}

func (h *hold) add(rule Rule, until time.Time, budgets ...*ledger.Budget) {
	if h.rules == nil {
		h.rules, h.budgets, h.watched = sets.New[Rule](), sets.New[*ledger.Budget](), sets.New[*ledger.Budget]()
	}
	h.rules.Insert(rule)
	h.budgets.Insert(budgets...)
	h.watched.Insert(budgets...)
	if !until.IsZero() && (h.until.IsZero() || until.Before(h.until)) {
		h.until = until
	}
}

// note records that a hold stood in the way and returns the reasons for the pod's event.
func (g *guard) note(h hold) (reasons []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for rule := range h.rules {
		g.held.add(rule, h.until, h.budgets.UnsortedList()...)
	}
	maps.Copy(g.held.watched, h.watched)
	for b := range h.budgets {
		reasons = append(reasons, preemption.ReasonProtectedBy+b.Name().String())
	}
	if h.rules.Has(RuleMinRunTime) {
		reasons = append(reasons, "Victims are protected by minRunTime "+g.d.policy.MinRunTime.String())
	}
	if h.rules.Has(RuleNeverEvict) {
		reasons = append(reasons, "Victims are protected by neverEvict "+g.d.policy.NeverEvict.String())
	}
	slices.Sort(reasons)
	return reasons
}

// vetoed records that Accept refused a node and returns the reasons for the pod's event.
func (g *guard) vetoed(status preemption.Status) []string {
	reasons := status.Reasons
	if len(reasons) == 0 {
		reasons = []string{"Victims are refused by Accept"}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.held.add(RuleAccept, time.Time{})
	g.vetoes = append(g.vetoes, reasons...)
	return reasons
}

// A protection classifies potential victims by the strongest rule that protects each.
type protection struct {
	rules []Rule // by victim
	holds [RuleNeverEvict + 1]hold
}

// classify takes the pods of each potential victim, the least important victim first: that is
// the order in which they use up budgets.
func (g *guard) classify(victims [][]*v1.Pod) *protection {
	p := &protection{rules: make([]Rule, len(victims))}
	tally := g.budgets.Tally()
	for i, pods := range victims {
		rule, until := g.ruleFor(pods)
		var exceeded []*ledger.Budget
		if rule == noRule && g.respects() {
			if exceeded = tally.Try(pods); len(exceeded) > 0 {
				rule = RuleBudgets
			}
		}
		if p.rules[i] = rule; rule != noRule {
			p.holds[rule].add(rule, until, exceeded...)
		}
	}
	// Other victims than those over budget may become available first.
	if h := &p.holds[RuleBudgets]; len(h.rules) > 0 {
		h.until = p.holds[RuleMinRunTime].until
		h.watched.Insert(slices.Collect(tally.Budgets())...)
	}
	return p
}

// ruleFor returns the strongest rule other than budgets that protects any of the pods, and when
// the run time of all is over.
func (g *guard) ruleFor(pods []*v1.Pod) (strongest Rule, until time.Time) {
	for _, pod := range pods {
		rule, end := g.d.policy.protects(pod.Labels, startOf(pod), pod.DeletionTimestamp != nil, g.now)
		if rule == RuleNeverEvict {
			return rule, time.Time{}
		}
		if end.After(until) {
			strongest, until = rule, end
		}
	}
	return strongest, until
}

// objection returns what forbids evicting all these pods; it has no rules if nothing does.
func (g *guard) objection(pods []*v1.Pod) hold {
	if p := g.classify([][]*v1.Pod{pods}); p.rules[0] != noRule {
		return p.holds[p.rules[0]]
	}
	return hold{}
}

// A refusal is the policy's no to a set of victims.
type refusal struct{ reasons []string }

func (r *refusal) Error() string { return strings.Join(r.reasons, ", ") + "." }

func refused(err error) *refusal {
	r, _ := errors.AsType[*refusal](err)
	return r
}

// admit checks the final victims against the rules and the latest budgets, and reserves them.
// The reservation is nil if no profile tracks budgets. An error is a *refusal.
func (g *guard) admit(victims []*v1.Pod) (*ledger.Reservation, error) {
	h := g.objection(victims)
	if len(h.rules) == 0 {
		reservation, exceeded := g.d.evictions.reserve(victims, g.respects())
		if len(exceeded) == 0 {
			return reservation, nil
		}
		h.add(RuleBudgets, time.Time{}, exceeded...)
	}
	return nil, &refusal{g.note(h)}
}
