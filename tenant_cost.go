package preemption

import (
	"slices"

	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// This file says what victims cost among tenants, and whose borrowed capacity they give back.

// costLeads reports whether the orders ask for the lowest cost before the lowest top priority.
func costLeads(orders []Order) bool {
	at := slices.IndexFunc(orders, LowestCost.same)
	return at >= 0 && !slices.ContainsFunc(orders[:at], LowestHighestPriority.same)
}

// withCost returns a plan with a sum of [Pod.Cost], ranked as the orders say.
func (t *tenancy) withCost(plan score.Plan, cost score.Total) score.Plan {
	plan.Cost, plan.CostFirst = cost, t.costFirst
	return plan
}

// costOf returns what victims cost, but for violations. It reads nothing that a search changes.
func (t *tenancy) costOf(victims ...*Victim) score.Plan {
	c, cost := t.cluster, score.Free
	for _, v := range victims {
		running := 0
		for _, p := range v.Pods {
			if p.Termination != NotTerminating {
				cost = cost.Plus(score.Waiting)
				continue
			}
			running++
			own := score.PlanOfPod(p.Priority, startOf(p.Start))
			own = t.withCost(own, score.TotalOf(p.Cost))
			own.Top = int64(c.groups.runsAt(p))
			if t.byPinned {
				own.Pinned = countPinned(p)
			}
			if p.Queue == t.preemptor.Queue || t.lastResort(p) {
				own.Own = 1
			}
			cost = cost.Plus(own)
		}
		if running > 0 && c.isOutsideQuotas(v) {
			cost.Own = 1
		}
		if v.Kind == KindPodGroup && v.Group != "" {
			if g := c.groups.pod[objectKey{v.Pods[0].Namespace, v.Group}]; g.elastic() && running > g.MinCount {
				cost.Ended++
			}
		}
	}
	return cost
}

func (t *tenancy) lastResort(p *Pod) bool {
	tree := t.plan.Tree()
	q, _ := tree.Find(p.Queue)
	return t.plan.LastResort(q, func(r int) bool { return p.Requests[tree.Resources()[r]] > 0 })
}

// borrowings lists the queues on the sides of foreign victims that were over in an asked resource.
func (t *tenancy) borrowings(victims []*Victim) (list []Borrowing) {
	tree := t.plan.Tree()
	var leaves []int
	for _, v := range withoutTerminating(victims) {
		if t.plan.Standing != reclaim.Critical && !t.cluster.isOutsideQuotas(v) {
			q, _ := tree.Find(v.Pods[0].Queue)
			leaves = append(leaves, q)
		}
	}
	for _, b := range t.plan.Borrowings(leaves) {
		guarantee := tree.Guarantee(b.Queue, b.Resource)
		list = append(list, Borrowing{tree.Name(b.Queue), tree.Resources()[b.Resource], b.Use, guarantee})
	}
	return list
}
