package decide

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/kube/stable/ledger"
	"example.com/preemption/scheduler/internal/statustext"
)

// A hold says what protects victims, and so what has to change.
type hold struct {
	rules   sets.Set[Rule]
	budgets sets.Set[*ledger.Budget] // those that are exceeded
	watched sets.Set[*ledger.Budget] // those whose change may allow other victims
	stuck   sets.Set[*v1.Pod]        // the stuck pods whose end may allow victims
	until   time.Time                // when the first run time, or the back-off, is over
	behind  *v1.Pod                  // the nominee that keeps the preemptor from waiting on a node
	begun   bool                     // the preemptor has evicted pods on the node where it waits

	node     *v1.Node           // the node on which it waits, as the attempt has seen it
	nominees func(*v1.Pod) bool // selects the pods for which the end of their nomination may change the decision

	overtakesOn string // the node on which Filter lets it take the room of lower nominees
}

func (h *hold) add(rule Rule, until time.Time, budgets ...*ledger.Budget) {
	if h.rules == nil {
		h.rules, h.budgets, h.watched = sets.New[Rule](), sets.New[*ledger.Budget](), sets.New[*ledger.Budget]()
		h.stuck = sets.New[*v1.Pod]()
	}
	h.rules.Insert(rule)
	h.budgets.Insert(budgets...)
	h.watched.Insert(budgets...)
	h.endBy(until)
}

func (h *hold) endBy(until time.Time) {
	if !until.IsZero() && (h.until.IsZero() || until.Before(h.until)) {
		h.until = until
	}
}

func heldByBudgets(exceeded ...*ledger.Budget) (h hold) {
	h.add(RuleBudgets, time.Time{}, exceeded...)
	return h
}

func heldByStuck(pods []*v1.Pod) (h hold) {
	h.add(RuleStuck, time.Time{})
	h.stuck.Insert(pods...)
	return h
}

// reasons returns the reasons for the preemptor's event. Whoever can read that learns nothing of
// other namespaces, nor which label would protect their own pods.
func (g *guard) reasons(h hold) (reasons []string) {
	for b := range h.budgets {
		if b.Name().Namespace == g.namespace {
			reasons = append(reasons, preemption.ReasonProtectedBy+b.Name().String())
		} else {
			reasons = append(reasons, statustext.ProtectedByForeignPDB)
		}
	}
	if h.rules.Has(RuleMinRunTime) {
		reasons = append(reasons, statustext.ProtectedByMinRunTime(g.d.policy.MinRunTime))
	}
	if h.rules.Has(RuleNeverEvict) {
		reasons = append(reasons, statustext.ProtectedByNeverEvict)
	}
	if h.rules.Has(RuleBackoff) {
		reasons = append(reasons, statustext.Denied)
	}
	if h.rules.Has(RuleStuck) {
		reasons = append(reasons, g.stuckReason(h))
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}

// maxLogged keeps a log line short where thousands of PDBs are in the way.
const maxLogged = 20

// namesOf lists PDBs or pods for the log.
func namesOf[T any](objects iter.Seq[T], name func(T) types.NamespacedName) string {
	var names []string
	for object := range objects {
		names = append(names, name(object).String())
	}
	slices.Sort(names)
	if more := len(names) - maxLogged; more > 0 {
		names = append(names[:maxLogged], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, " ")
}

// describe says all about a hold, for the log.
func (d *Decider) describe(h hold) string {
	var parts []string
	details := map[Rule]string{
		RuleBudgets:    namesOf(maps.Keys(h.budgets), (*ledger.Budget).Name),
		RuleMinRunTime: d.policy.MinRunTime.String(),
		RuleNeverEvict: fmt.Sprint(d.policy.NeverEvict),
		RuleStuck:      namesOf(maps.Keys(h.stuck), nameOf),
	}
	for _, rule := range sets.List(h.rules) {
		parts = append(parts, strings.TrimSpace(rule.String()+" "+details[rule]))
	}
	return strings.Join(parts, "; ")
}

// holdBack ends an attempt that has evicted nothing. It logs what the pods' events leave out, when
// that changes.
func (d *Decider) holdBack(ctx context.Context, t turn, h hold, nominated bool) {
	switch {
	case len(h.rules) == 0:
		t.end(phaseIdle, h)
		return
	case nominated:
		t.end(phaseWaiting, h)
	default:
		t.end(phaseHeld, h)
	}
	p := t.preemptor
	p.mu.Lock()
	defer p.mu.Unlock()
	if description := d.describe(h); description != p.logged {
		p.logged = description
		for _, pod := range t.pods {
			klog.FromContext(ctx).Info("A preemptor is held back", "pod", klog.KObj(pod), "by", description)
		}
	}
}
