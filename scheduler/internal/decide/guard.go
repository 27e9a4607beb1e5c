package decide

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/internal/redact"
	"example.com/preemption/kube"
	"example.com/preemption/kube/stable/ledger"
	"example.com/preemption/scheduler/internal/statustext"
)

// A guard applies the policy to one attempt to preempt. Every decision passes
// its method admit, and a round checks again when it evicts.
type guard struct {
	d              *Decider
	namespace      string // the preemptor's
	priority       int32  // the preemptor's
	now            time.Time
	ignoresRunTime bool
	budgetPolicy   preemption.BudgetPolicy
	budgets        *ledger.Budgets
	accept         acceptFunc
	orders         []preemption.Order
	customOrders   bool
	passedOver     map[types.UID]time.Time // until when, for victims whose eviction keeps being denied
	failing        sets.Set[types.UID]     // those, and the victims whose eviction keeps failing otherwise
	stuck          map[types.UID]*v1.Pod   // for each pod that is not expected to stop: itself, or the stuck victim on its node
	hasStopped     bool                    // the preemptor evicts nobody more, so every running pod is among those

	// These are set for a resumed decision.
	gone   []*v1.Pod           // the pods that it takes as gone
	hidden sets.Set[types.UID] // the pods that a group must not choose

	wanted sets.Set[types.UID] // set during a pause; see pace

	mu     sync.Mutex
	held   hold     // all that stood in the way
	vetoes []string // Accept's reasons
	// runTimeEnds says, for nodes where that may help, when minRunTime protects no pod any more.
	runTimeEnds map[string]time.Time
}

// newGuard returns the guard for a preemptor, or nil without Enforce.
func (d *Decider) newGuard(namespace string, priority int32) *guard {
	if d.siblings == nil {
		return nil
	}
	p := &d.policy
	g := &guard{d: d, namespace: namespace, priority: priority, now: time.Now(), budgetPolicy: p.BudgetsFor(priority),
		budgets: d.evictions.ledger.Budgets(), runTimeEnds: map[string]time.Time{}}
	if p.Accept != nil {
		g.accept = redacted(p.Accept(), namespace)
	}
	if p.Orders != nil {
		g.orders = p.Orders()
	}
	g.customOrders = len(g.orders) > 0
	if p.SparePinned {
		g.orders = OrdersSparingPinned(g.orders)
	}
	g.passedOver, g.failing, g.stuck = d.failures.passedOver(g.now), d.failures.lasting(g.now, briefOutage), d.stuckPods(g.now)
	return g
}

type acceptFunc = func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status

// redacted keeps the names of other namespaces out of Accept's reasons, which go into the preemptor's event.
func redacted(accept acceptFunc, namespace string) acceptFunc {
	if accept == nil {
		return nil
	}
	return func(preemptor *preemption.Pod, n *preemption.Node, victims []*preemption.Victim) preemption.Status {
		status := accept(preemptor, n, victims)
		status.Reasons = redact.Reasons(status.Reasons, namespace)
		return status
	}
}

// again returns a guard for another search of the same cluster, with nothing noted.
func (g *guard) again() *guard {
	return &guard{d: g.d, namespace: g.namespace, priority: g.priority, now: g.now, budgetPolicy: g.budgetPolicy,
		budgets: g.budgets, accept: g.accept, orders: g.orders, customOrders: g.customOrders, passedOver: g.passedOver,
		failing: g.failing, stuck: g.stuck, hasStopped: g.hasStopped, gone: g.gone, hidden: g.hidden, wanted: g.wanted,
		runTimeEnds: map[string]time.Time{}}
}

// configure applies the policy to the library's evaluator. The map that it
// returns collects Accept's refusals.
func (g *guard) configure(e *preemption.Evaluator) (vetoes map[*preemption.Node]preemption.Status) {
	if g == nil {
		return nil
	}
	g.setOwnRules(e)
	e.Victims, e.Orders = g.victimPolicy(), g.orders
	if rules := g.d.policy.Eligible(g.now); rules != nil {
		restrict(e, func(v *preemption.Victim) bool { return rules(nil, v, nil) })
	}
	if len(g.passedOver) > 0 || len(g.stuck) > 0 {
		restrict(e, func(v *preemption.Victim) bool {
			pods := objectsOf(v.Pods)
			return !slices.ContainsFunc(pods, g.passesOver) && !g.stuckVictim(pods)
		})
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

// victimPolicy asks for the best victims. The library would not search for them by itself, because the profile's filters look like a
// custom dry run; see TestBestVictimsAreTheOnesEvicted. It leaves the choice to the library where a program's hooks say what is best.
func (g *guard) victimPolicy() preemption.VictimPolicy {
	_, err := preemption.SelectBestVictimsOnNode(preemption.NodeCase{}, g.orders...) // it checks the orders first
	if errors.Is(err, preemption.ErrOrders) || g.d.customImportance() != nil {
		return preemption.VictimsReprieve
	}
	return preemption.VictimsBest
}

// setOwnRules has an evaluator decide by the library's own rules.
func (g *guard) setOwnRules(e *preemption.Evaluator) {
	library.Rules.SetOwnRules(e, true)
	e.Budgets, e.RecentVictims = g.budgetPolicy, g.d.siblings.recent.list()
}

// restrict adds a rule about whole victims to the evaluator's Eligible.
func restrict(e *preemption.Evaluator, mayEvict func(*preemption.Victim) bool) {
	mayEvict = oncePerGroup(mayEvict)
	eligible := func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool { return mayEvict(v) }
	if e.Eligible != nil {
		eligible = preemption.EligibleIfAll(eligible, e.Eligible)
	}
	e.Eligible = eligible
}

func objectsOf(pods []*preemption.Pod) []*v1.Pod {
	objects := make([]*v1.Pod, len(pods))
	for i, p := range pods {
		objects[i] = kube.PodOf(p)
	}
	return objects
}

func (g *guard) respects() bool { return g.budgetPolicy == preemption.BudgetsRespected }

func (g *guard) passesOver(pod *v1.Pod) bool { return running(pod) && !g.passedOver[pod.UID].IsZero() }

// protects reports whether the policy can forbid an eviction.
func (g *guard) protects() bool {
	return g != nil && (g.respects() || g.d.policy.MinRunTime > 0 || g.d.policy.NeverEvict != nil)
}

// note records that a hold stood in the way and returns the reasons for the pod's event.
func (g *guard) note(h hold) (reasons []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for rule := range h.rules {
		g.held.add(rule, h.until, h.budgets.UnsortedList()...)
	}
	maps.Copy(g.held.watched, h.watched)
	maps.Copy(g.held.stuck, h.stuck)
	return g.reasons(h)
}

// noteEnding records the protections that can end without a change of a label.
func (g *guard) noteEnding(p *protection) {
	for _, rule := range []Rule{RuleBudgets, RuleMinRunTime, RuleBackoff} {
		g.note(p.holds[rule])
	}
}

// noteOn is note for the rule that is in the way on a node.
func (g *guard) noteOn(node string, p *protection, rule Rule) (reasons []string) {
	if rule <= RuleMinRunTime && !p.runTimeEnds.IsZero() {
		g.mu.Lock()
		g.runTimeEnds[node] = p.runTimeEnds
		g.mu.Unlock()
	}
	return g.note(p.holds[rule])
}

// vetoed records that Accept refused a node and returns the reasons for the pod's event.
func (g *guard) vetoed(status preemption.Status) []string {
	reasons := status.Reasons
	if len(reasons) == 0 {
		reasons = []string{statustext.RefusedByAccept}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.held.add(RuleAccept, time.Time{})
	g.vetoes = append(g.vetoes, reasons...)
	return reasons
}

// A protection classifies potential victims by the strongest rule that protects each.
type protection struct {
	rules       []Rule // by victim
	holds       [RuleStuck + 1]hold
	runTimeEnds time.Time // the last to end
}

// An assessment is what the policy says of one victim, whichever others are evicted with it.
type assessment struct {
	rule    Rule // see ruleFor
	until   time.Time
	stuck   []*v1.Pod // the reasons for RuleStuck
	charged []*v1.Pod // its pods, if no other rule protects it and respected PDBs may
}

func (g *guard) assess(pods []*v1.Pod) (a assessment) {
	a.rule, a.until = g.ruleFor(pods)
	switch {
	case a.rule == RuleStuck:
		a.stuck = g.stuckAround(pods)
	case a.rule == noRule && g.respects() && (len(pods) == 1 || g.chargesAnyBudget(pods)):
		a.charged = pods
	}
	return a
}

// chargesAnyBudget spares a large job without a PDB from being read again at each of its nodes.
func (g *guard) chargesAnyBudget(pods []*v1.Pod) bool {
	alone := g.budgets.Tally()
	alone.Try(pods)
	return len(slices.Collect(alone.Budgets())) > 0
}

// classify takes the pods of each potential victim, the least important victim first: that is
// the order in which they use up budgets.
func (g *guard) classify(victims [][]*v1.Pod) *protection {
	assessments := make([]assessment, len(victims))
	for i, pods := range victims {
		assessments[i] = g.assess(pods)
	}
	return g.protectionOf(assessments)
}

// protectionOf is classify for victims that have been assessed.
func (g *guard) protectionOf(victims []assessment) *protection {
	p := &protection{rules: make([]Rule, len(victims))}
	tally := g.budgets.Tally()
	for i, v := range victims {
		rule := v.rule
		if rule == RuleMinRunTime && v.until.After(p.runTimeEnds) {
			p.runTimeEnds = v.until
		}
		exceeded := tally.Try(v.charged)
		if len(exceeded) > 0 {
			rule = RuleBudgets
		}
		p.rules[i] = rule
		if rule != noRule {
			p.holds[rule].add(rule, v.until, exceeded...)
			p.holds[rule].stuck.Insert(v.stuck...)
		}
	}
	// Other victims than those over budget may become available first.
	if h := &p.holds[RuleBudgets]; len(h.rules) > 0 {
		h.until = p.holds[RuleMinRunTime].until
		for b := range tally.Budgets() {
			h.watched.Insert(b)
		}
	}
	for rule := range p.holds {
		p.holds[rule].endBy(p.holds[RuleBackoff].until)
	}
	return p
}

// ruleFor returns the strongest rule other than budgets that protects any of the pods, and when
// that is over. A victim that is passed over counts as RuleBackoff.
func (g *guard) ruleFor(pods []*v1.Pod) (strongest Rule, until time.Time) {
	if g.stuckVictim(pods) {
		return RuleStuck, time.Time{}
	}
	if i := slices.IndexFunc(pods, g.passesOver); i >= 0 {
		return RuleBackoff, g.passedOver[pods[i].UID]
	}
	for _, pod := range pods {
		rule, end := g.d.policy.protectsPod(pod, g.now)
		if rule == RuleNeverEvict {
			return rule, time.Time{}
		}
		if end.After(until) && !g.ignoresRunTime {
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
type refusal struct {
	reasons []string
	late    bool // the budgets that the guard began with allowed them
}

func (r *refusal) Error() string { return strings.Join(r.reasons, ", ") + "." }

func refused(err error) *refusal {
	r, _ := errors.AsType[*refusal](err)
	return r
}

// admit checks the final victims against the rules and the latest budgets, and reserves them.
// An error is a *refusal.
func (g *guard) admit(victims []*v1.Pod) (*ledger.Reservation, error) {
	if h := g.objection(victims); len(h.rules) > 0 {
		return nil, &refusal{reasons: g.note(h)}
	}
	reservation, exceeded := g.d.evictions.ledger.Reserve(victims, g.respects())
	if len(exceeded) > 0 {
		return nil, &refusal{reasons: g.note(heldByBudgets(exceeded...)), late: true}
	}
	return reservation, nil
}
