package preemption

import (
	"maps"
	"slices"
	"strings"

	"example.com/preemption/internal/best"
)

// A job of 10,000 pods that is too large should cost one search. So [Cluster.Schedule] keeps its refusals until the cluster
// changes, and skips an applicant that has the same terms as a refused one and needs no less.

type refusals struct {
	cluster *Cluster
	updates uint64 // of the cluster when the refusals were made
	byTerms map[terms][]*knownRefusal
	// avoidedKeys are the label keys that some pod's anti-affinity reads. It is nil until a comparison needs it.
	avoidedKeys map[string]bool
	heard       hookAnswers // of the decision under way
}

const mostRefusals = 32 // that an applicant is compared with

type knownRefusal struct {
	*applicant
	text     string
	isProved bool
	orders   []best.Criterion
	eligible []eligibleAnswer
	waitFor  []waitForAnswer
}

// terms are what two applicants must have in common.
type terms struct {
	isGang, isPatient, mayPreempt bool
	queue, within                 string
	// These are zero where a lower priority or a larger request surely does not help.
	priority int32
	size     int64

	hasEligible, waits, anyPriority, anyClaim bool
	spares, counts, ignores                   bool
	victims                                   VictimPolicy
	budgets                                   BudgetPolicy
	pack                                      string
	recentVictims                             **Pod // the first of the list, which with its length tells it from others
	recentCount                               int
}

// termsOf reports false if an applicant is a case of its own.
func (m *refusals) termsOf(a *applicant, e *Evaluator) (terms, bool) {
	c, first := m.cluster, a.pods[0]
	_, builtinOrders := criteria(e.Orders)
	hasHook := e.Filters != nil || e.Statuses != nil || e.Extenders != nil || e.Accept != nil || e.Compare != nil || e.Sampling != nil
	if hasHook || !builtinOrders || slices.ContainsFunc(a.pods, func(p *Pod) bool { return p.Queue != first.Queue || c.standsApart(p) }) {
		return terms{}, false
	}
	t := terms{
		isPatient: a.isPatient && len(c.leaving) > 0, mayPreempt: first.PreemptionPolicy != PreemptNever, queue: first.Queue,
		hasEligible: e.Eligible != nil, waits: e.WaitFor != nil, anyPriority: e.AnyPriority, anyClaim: e.AnyClaim,
		spares: e.SpareLastReplicas, counts: e.CountNominees, ignores: e.IgnoreSiblings,
		victims: e.Victims, budgets: e.Budgets, pack: e.Pack, recentCount: len(e.RecentVictims),
	}
	if len(e.RecentVictims) > 0 {
		t.recentVictims = &e.RecentVictims[0]
	}
	if a.gang != nil {
		t.isGang, t.within, t.mayPreempt = true, a.gang.Within, a.gang.mayPreempt()
	}
	// A pod may wait for a deleted one of its own priority. Among tenants, the priority and the size also give claims.
	if len(c.leaving) > 0 || c.follows(quotasChooseVictims) {
		t.priority = a.priority
	}
	if c.follows(quotasChooseVictims) {
		for _, amount := range first.Requests {
			t.size += amount
		}
	}
	return t, true
}

// standsApart reports whether a pod has room of its own, or a group that has a say in its decision.
func (c *Cluster) standsApart(p *Pod) bool {
	if len(c.nominations) > 0 && c.nominationOf(p) != "" {
		return true
	}
	if p.Group == "" {
		return false
	}
	key := objectKey{p.Namespace, p.Group}
	g := c.groups.pod[key]
	return g == nil || g.Parent != "" || g.elastic() || len(c.inGroup[key]) > 0
}

func (m *refusals) forgetIfOutdated() {
	if m.updates != m.cluster.updates {
		m.updates, m.byTerms, m.avoidedKeys = m.cluster.updates, nil, nil
	}
}

// find returns the text of a refusal that also holds for this applicant, or "".
func (m *refusals) find(a *applicant, e *Evaluator) string {
	if m.forgetIfOutdated(); m.byTerms == nil {
		return ""
	}
	t, ok := m.termsOf(a, e)
	if !ok {
		return ""
	}
	for _, r := range slices.Backward(m.byTerms[t]) {
		if m.needsNoLess(a, r) && slices.Equal(r.orders, leadingCriteria(e.Orders)) && r.hooksAgree(a, e) {
			return r.text
		}
	}
	return ""
}

// add keeps the refusal of the decision under way, unless that has changed the cluster, as by freeing a nomination.
func (m *refusals) add(a *applicant, e *Evaluator, r ruling, reason string) {
	t, ok := m.termsOf(a, e)
	if !ok || !r.isFinal || m.updates != m.cluster.updates {
		return
	}
	name := a.pods[0].String()
	if a.gang != nil {
		name = a.gang.String()
	}
	added := &knownRefusal{
		applicant: a, text: strings.TrimPrefix(name, "/") + " is ahead of it, needs no more, and was refused: " + reason, isProved: r.Exact,
		orders: leadingCriteria(e.Orders), eligible: m.heard.eligibleAnswers(r.Exact), waitFor: slices.Clone(m.heard.waitFor),
	}
	if m.byTerms == nil {
		m.byTerms = make(map[terms][]*knownRefusal)
	}
	list := m.byTerms[t]
	m.byTerms[t] = append(list[max(len(list)-mostRefusals+1, 0):], added)
}

// needsNoLess reports whether an applicant has no chance that a refused one lacked. A search that was not complete is sure to
// fail only for an equal applicant. So is one with constraints, by which a further member or victim can help.
func (m *refusals) needsNoLess(a *applicant, r *knownRefusal) bool {
	if a.priority > r.priority || len(a.pods) < len(r.pods) {
		return false
	}
	isConstrained := func(p *Pod) bool { return p.Constraints != nil }
	mustEqual := !r.isProved || m.cluster.follows(quotasChooseVictims) || slices.ContainsFunc(r.pods, isConstrained)
	if mustEqual && (a.priority != r.priority || len(a.pods) != len(r.pods)) {
		return false
	}
	for i, refused := range r.pods {
		p := a.pods[i]
		if p.Priority > refused.Priority || mustEqual && (p.Priority != refused.Priority || len(p.Requests) != len(refused.Requests)) {
			return false
		}
		for resource, amount := range refused.Requests {
			if requested := p.Requests[resource]; requested < amount || mustEqual && requested != amount {
				return false
			}
		}
		if !p.Constraints.equal(refused.Constraints) || !maps.Equal(p.NodeSelector, refused.NodeSelector) ||
			!slices.Equal(p.Tolerations, refused.Tolerations) || !slices.Equal(p.HostPorts, refused.HostPorts) ||
			!m.looksTheSame(p, refused, r.pods) {
			return false
		}
	}
	return true
}

// looksTheSame reports whether every constraint takes two pods for the same. The pods of a Job differ in the label with
// their index, which constraints seldom read.
func (m *refusals) looksTheSame(a, b *Pod, members []*Pod) bool {
	if a.Namespace == b.Namespace && maps.Equal(a.Labels, b.Labels) {
		return true
	}
	if m.avoidedKeys == nil {
		m.avoidedKeys = m.cluster.avoidedKeys()
	}
	own := make(map[string]bool)
	for _, member := range members {
		member.constraints().addLabelKeys(own)
	}
	for _, keys := range []map[string]bool{m.avoidedKeys, own} {
		for key := range keys {
			x, inA := a.Labels[key]
			if y, inB := b.Labels[key]; x != y || inA != inB || a.Namespace != b.Namespace {
				return false
			}
		}
	}
	return true
}

// avoidedKeys returns the label keys that the anti-affinity of a bound or nominated pod reads.
func (c *Cluster) avoidedKeys() map[string]bool {
	keys := make(map[string]bool)
	for _, terms := range c.topology.terms {
		for _, shared := range terms {
			shared.term.Selector.addKeys(keys)
		}
	}
	for id := range c.nominations {
		for _, term := range c.pods.at(id).pod.constraints().PodAntiAffinity {
			term.Selector.addKeys(keys)
		}
	}
	return keys
}

func (c *Constraints) addLabelKeys(keys map[string]bool) {
	for _, term := range slices.Concat(c.PodAffinity, c.PodAntiAffinity) {
		term.Selector.addKeys(keys)
	}
	for _, spread := range c.TopologySpread {
		spread.Selector.addKeys(keys)
		for _, key := range spread.MatchLabelKeys {
			keys[key] = true
		}
	}
}

// addKeys also adds anyLabel, because even a selector without keys tells namespaces apart.
func (s *Selector) addKeys(keys map[string]bool) {
	if keys[anyLabel] = true; s == nil {
		return
	}
	for key := range s.MatchLabels {
		keys[key] = true
	}
	for _, r := range s.MatchExpressions {
		keys[r.Key] = true
	}
}
