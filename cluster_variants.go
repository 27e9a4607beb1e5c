package preemption

import "slices"

// A cluster is compiled under one set of rules, but two kinds of decision need another. [BudgetsRespected] reads PDBs by the
// library's own rules, even with AsKubeScheduler, and a [Contrast] needs kube-scheduler's rules. This file makes the clone
// for such a decision, if the rules could change its answer.

// readingPDBsFor returns the cluster on which to decide under a policy.
func (c *Cluster) readingPDBsFor(policy BudgetPolicy) *Cluster {
	rules := c.selectors.under(policy)
	disputed := c.disputedBudgets(rules)
	if len(disputed) == 0 {
		return c
	}
	k := c.Clone()
	k.readSelectorsBy(rules, disputed)
	return k
}

// forContrast returns a cluster on which kube-scheduler's victims are found.
func (c *Cluster) forContrast() *Cluster {
	if c.repels && len(c.nominations) > 0 {
		c = c.Clone()
		c.repels = false
	}
	if c.asKubeScheduler {
		return c
	}
	disputed, chargesAll := c.disputedBudgets(c.release.selectors()), c.release.rules().chargesEveryBudget
	if len(disputed) == 0 && len(c.inGroup) == 0 && len(c.groups.pod) == 0 && !chargesAll {
		return c
	}
	k := c.Clone()
	k.asKubeScheduler = true
	k.engine.table.SetChargeAll(chargesAll)
	k.readSelectorsBy(c.release.selectors(), disputed)
	k.followMode()
	k.setStuckPodsApart()
	return k
}

// readSelectorsBy changes the rules for selectors in a clone, given the original's PDBs for which that matters.
func (c *Cluster) readSelectorsBy(rules selectorRules, disputed []*budgetEntry) {
	c.selectors = rules
	for _, original := range disputed {
		b := c.budgets.byName[original.key]
		c.budgets.replace(b, b.budget, rules)
		c.coverAnew(b, b.selector)
	}
}

// disputedBudgets returns the PDBs that cover other pods by other rules: those with an empty selector, those that select
// a pod without labels, and those with labels that Kubernetes refuses.
func (c *Cluster) disputedBudgets(other selectorRules) (disputed []*budgetEntry) {
	if other == c.selectors {
		return nil
	}
	for namespace, n := range c.budgets.byNamespace {
		for _, b := range n.others {
			if b.ignored && other.anyCharacters && c.hasBoundPod(namespace, b.selector.matches) {
				disputed = append(disputed, b)
			}
		}
		if other.unlabelled != c.selectors.unlabelled {
			lenient := keep(n.others, (*budgetEntry).matchesUnlabelled)
			if len(lenient) > 0 && !c.hasBoundPod(namespace, func(labels map[string]string) bool { return len(labels) == 0 }) {
				lenient = keep(lenient, func(b *budgetEntry) bool { return b.selector.empty() })
			}
			disputed = append(disputed, lenient...)
		}
	}
	if c.selectors.anyCharacters && !other.anyCharacters {
		for _, b := range c.budgets.byName {
			if b.selector.Validate() != nil {
				disputed = append(disputed, b)
			}
		}
	}
	slices.SortFunc(disputed, compareOrder)
	return slices.Compact(disputed)
}

func (c *Cluster) hasBoundPod(namespace string, matches func(labels map[string]string) bool) bool {
	for id := range c.pods.names.Within(namespace) {
		if e := c.pods.at(id); e.pod != nil && e.home != none && matches(e.pod.Labels) {
			return true
		}
	}
	return false
}

func (e *budgetEntry) matchesUnlabelled() bool { return e.selector.matches(nil) }

// budgetsThatMayCover is budgetsCovering for a NodeCase whose policy the caller has yet to choose.
func (c *Cluster) budgetsThatMayCover(victims []*Victim) []*PodDisruptionBudget {
	entries := c.entriesCovering(victims)
	if c.selectors != ownSelectors {
		onlyIfRespected := func(b *budgetEntry) bool { return b.ignored || !c.selectors.unlabelled && b.matchesUnlabelled() }
		for _, v := range victims {
			if n := c.budgets.byNamespace[v.Pods[0].Namespace]; n != nil {
				entries = append(entries, keep(n.others, onlyIfRespected)...)
			}
		}
	}
	return inOrderOfCharging(entries)
}

// budgetsOver returns the PDBs that the eviction of a bound pod is charged to under a policy. It is for updates, and the
// result is valid until the next one.
func (c *Cluster) budgetsOver(id int32, policy BudgetPolicy) []*budgetEntry {
	e := c.pods.at(id)
	if rules := c.selectors.under(policy); rules != c.selectors {
		return c.budgets.over(rules, e.pod)
	}
	return c.covers.budgets(e.cover)
}
