package preemption

import (
	"context"
	"sort"
)

// An elastic job is guaranteed one worker, and asks for eight. It has an early turn for the sake of that one. If all eight started
// then, other teams would reclaim seven in the same cycle. So the further workers have a turn of their own, as the borrowers that
// they are. The whole job is planned first all the same, or the one worker might take a rack that has no room for the others.

// asClaimant returns the gang by whose claim an applicant gets its turn.
func (a *applicant) asClaimant(c *Cluster) *Gang {
	g := a.asGang(c)
	if a.hasUsedClaim {
		g.MinCount = 0
	}
	if use := c.queues.usage; g.MinCount > 0 && !use.Governs(c.leastQuotaOf(g)) { // a launcher has no claim, but the first worker may
		launchers := keep(g.Members, func(p *Pod) bool { return !use.Governs(c.quotaOf(p)) })
		g.MinCount = min(len(launchers)+1, len(g.Members))
	}
	return g
}

// keepingToItsClaim cuts an elastic job's plan down to the members whose turn it is, if another team comes before the others.
func (s *scheduling) keepingToItsClaim(a *applicant, e Evaluator, whole ruling) (ruling, error) {
	isElastic := a.gang != nil && a.gang.MinCount > 0
	if !isElastic || a.hasUsedClaim || whole.isRefusal() || !s.line.hasOtherTeamBefore(turn{withoutClaim, a.place}) {
		return whole, nil
	}
	seats := keep(whole.Assignments, func(seat Assignment) bool { return seat.Node != nil })
	if whole.Outcome == OutcomeWaiting {
		seats = whole.Ready
	}
	if len(seats) <= a.gang.minCount() {
		return whole, nil
	}
	if later := s.stageOfSeats(a, seats); later <= a.stage || !s.line.hasOtherTeamBefore(turn{later, a.place}) {
		return whole, nil
	}
	switch {
	case len(whole.Ready) > 0:
		seats = whole.Ready
	case len(whole.Delete) > 0: // too little is free for its minimum, and a second plan might evict more
		return whole, nil
	}
	least := a.gang.minCount()
	seats = seats[:least+sort.Search(len(seats)-least, func(more int) bool { return s.stageOfSeats(a, seats[:least+more+1]) > a.stage })]

	part, nodes := &Gang{Namespace: a.gang.Namespace, Name: a.gang.Name, Priority: a.priority}, make([]*Node, len(seats))
	for i, seat := range seats {
		part.Members, nodes[i] = append(part.Members, seat.Pod), seat.Node
	}
	asPlanned := func(context.Context, View, *Gang) ([]*Node, error) { return nodes, nil }
	r, err := e.PreemptGroup(s.ctx, s.cluster, part, GivenPlacement{Placer: asPlanned})
	if err != nil || r.placed() == 0 || len(r.Delete) > 0 { // these members may need the others, as for a spread
		return whole, err
	}
	if a.gang.Within != "" {
		return whole.startingOnly(r), nil
	}
	return ruling{GangResult: r, isPartial: true}, nil
}

// startingOnly is for a job that its first pod confines to one domain. Its further members are nominated, so that other teams
// fill other domains first. A pod with a claim can still take their room.
func (r ruling) startingOnly(part *GangResult) ruling {
	if part.Outcome != OutcomeFits {
		return r
	}
	if r.Ready, r.isPartial = part.Assignments, true; r.Outcome == OutcomeFits {
		r.Outcome, r.Nomination = OutcomePreempt, SetNomination
	}
	return r
}

// stageOfSeats returns the stage that a job would have if it needed just these members. The others' nominations do not count.
func (s *scheduling) stageOfSeats(a *applicant, seats []Assignment) stage {
	g, isSeated := &Gang{Priority: a.priority, MinCount: len(seats), Required: len(seats)}, make(map[*Pod]bool, len(seats))
	for _, seat := range seats {
		g.Members, isSeated[seat.Pod] = append(g.Members, seat.Pod), true
	}
	g.Members = append(g.Members, keep(a.pods, func(p *Pod) bool { return !isSeated[p] })...)
	return s.line.claims.stageOf(g)
}
