package preemption

import (
	"context"
	"slices"
)

// This file serves internal/ownrules, which documents the methods.

var _ = Evaluator{}.pluginDoor // Without a use in this package, staticcheck takes them for dead code.

func (pluginRules) Set(e *Evaluator, own bool) { e.choice = ruleChoice{own: own} }

func (pluginRules) StopSparing(e *Evaluator) { e.choice.unrevised = true }

func (pluginRules) Outages(e *Evaluator, c *Cluster, victims []*Pod) []*Pod {
	return newLosses(c, e.RecentVictims, e.modeIn(c)).outagesBy(c.candidateEvicting(victims).Victims)
}

// Spares asks the steps of revision.go whether they would have found the substitutes, and taken them.
func (pluginRules) Spares(e *Evaluator, c *Cluster, preemptor *Pod, substitutes, victims []*Pod, atAnyPrice bool) bool {
	ctx, found := context.Background(), c.candidateEvicting(substitutes)
	rules := (&Evaluator{RecentVictims: e.RecentVictims, Orders: e.Orders}).resolveRules(ctx, c, e.modeIn(c), preemptor)
	d := &deliberation{ctx: ctx, cluster: c, pod: preemptor, firstPass: rules.firstPass(c)}
	d.standing.Candidate = c.candidateEvicting(victims)
	d.first = d.standing
	if atAnyPrice { // a price is measured against the first answer
		d.first.Candidate = c.candidateEvicting(slices.Concat(substitutes, victims))
	}
	return slices.ContainsFunc([]*revision{d.spareLastReplicas(), d.spareUniquePods()}, func(v *revision) bool {
		isKept := func(x *Victim) bool { return !v.pass.kept.allows(preemptor, x, x.Nodes[0]) }
		return v != nil && !slices.ContainsFunc(found.Victims, isKept) && v.accepts(&found)
	})
}

// candidateEvicting returns the victims that some bound pods are part of. It has no node.
func (c *Cluster) candidateEvicting(pods []*Pod) (k Candidate) {
	seen := make(map[*Pod]bool, len(pods))
	for _, p := range pods {
		if v := c.victimOf(p, c.Node(p.NodeName)); !seen[v.Pods[0]] {
			seen[v.Pods[0]], k.Victims = true, append(k.Victims, v)
		}
	}
	k.Violations = c.violationsBy(withoutTerminating(k.Victims))
	return k
}
