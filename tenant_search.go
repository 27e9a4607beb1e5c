package preemption

import (
	"cmp"
	"context"
	"slices"

	"example.com/preemption/internal/score"
)

// tenantSearch finds the evictions that make a placement legal, by branch and bound. While
// something is unmet (a resource on the node, the filters, a limit, a claim), some further eviction
// has to help with it, so the search tries each that does, the most expendable first, and leaves it
// out of the branches that follow. Rules 3 and 6 and the PDBs only get worse with more victims, so
// a breach of one ends a branch. The search therefore reaches every plan from which no victim can
// be spared. docs/tenants.md has the argument.
type tenantSearch struct {
	tenancy  *tenancy
	room     trial       // has the plan's victims removed
	monotone bool        // more victims never turn a fit into a refusal
	nearby   []*eviction // those that may help with room
	lacks    []lack      // what is missing of room, as far as it is known in numbers
	// compare orders plans, to find the best one. If it is nil the first plan ends the search.
	compare func(a, b score.Plan) int
	steps   int // left
	passed  int

	best     []*eviction
	bestCost score.Plan
	found    bool
	cut      bool          // the steps ran out
	obstacle breach        // the first rule that ended a branch
	guarded  []Violation   // the first victims for which a PDB that has to be respected ended one
	settled  []*eviction   // taken for other members, of which room knows nothing
	only     *elasticGroup // if set, only its single pods may be taken
	offers   offers
	err      error
}

// A lack is an amount that is missing with no victim evicted.
type lack struct {
	missing int64
	of      func(*Pod) int64
	frees   []int64 // parallel to nearby
}

// Limits of one search, in steps: an eviction tried, eight sorted for a bound, or 64 skipped. The
// sets of victims are exponentially many, and a decision may search every node.
const (
	firstPlanSteps = 2_000
	bestPlanSteps  = 20_000
	// A cluster of up to smallCluster running pods has few enough plans to go through all.
	smallCluster      = 14
	smallClusterSteps = 20_000_000
)

func (t *tenancy) newSearch(room trial, compare func(a, b score.Plan) int, steps int) *tenantSearch {
	if t.small {
		steps = smallClusterSteps
	}
	return &tenantSearch{tenancy: t, room: room, compare: compare, steps: steps}
}

// small reports whether the cluster runs at most smallCluster pods.
func (c *Cluster) small() bool {
	pods := 0
	for _, s := range c.slots {
		pods += len(s.pods)
		if pods > smallCluster {
			return false
		}
	}
	return true
}

// searchNode looks for a plan in which a member fits on a node, beside the evictions so far. The
// test has every bound pod in place; it is left with those evictions removed.
func (t *tenancy) searchNode(test *fitTest, node int, prepared Prepared, compare func(a, b score.Plan) int, steps int) *tenantSearch {
	s := t.newSearch(test, compare, steps)
	s.nearby, s.settled = t.on(node), slices.Clone(t.plan.evictions)
	for _, e := range t.plan.evictions {
		if slices.Contains(e.victim.Nodes, test.node) && !slices.Contains(s.nearby, e) {
			s.nearby = append(s.nearby, e)
		}
	}
	numbers := arithmetic{whole: true}
	numbers.read(test.run)
	for _, m := range numbers.amounts {
		l := lack{missing: m.missing, of: m.of}
		for _, p := range test.nominated {
			l.missing = saturated(l.missing, m.of(p))
		}
		if l.missing <= 0 {
			continue
		}
		l.frees = make([]int64, len(s.nearby))
		for i, e := range s.nearby {
			for k, p := range e.victim.Pods {
				if e.victim.Nodes[k] == test.node {
					l.frees[i] += m.of(p)
				}
			}
		}
		s.lacks = append(s.lacks, l)
	}
	spans := func(e *eviction) bool {
		return slices.ContainsFunc(e.victim.Nodes, func(n *Node) bool { return n != test.node })
	}
	s.monotone = numbers.whole || monotone(prepared) && !slices.ContainsFunc(s.nearby, spans)
	for _, e := range t.plan.evictions {
		s.vacate(e)
	}
	s.extend()
	return s
}

// noteContext makes the end of the context the search's error.
func (s *tenantSearch) noteContext() {
	if s.err == nil && s.tenancy.ctx.Err() != nil {
		s.err = context.Cause(s.tenancy.ctx)
	}
}

// done reports whether the search has failed, or has the first plan where that is all it wants.
func (s *tenantSearch) done() bool { return s.err != nil || s.found && s.compare == nil }

// step counts one step of a search that is not done.
func (s *tenantSearch) step() {
	s.noteContext()
	if !s.done() {
		s.steps--
		s.cut = s.cut || s.steps < 0
	}
}

// passOver counts the work of skipping an eviction in a list. Those of the plan are free, so that a
// plan with many victims does not run out of steps.
func (s *tenantSearch) passOver(e *eviction) {
	if !e.taken {
		s.passed++
		if s.passed%64 == 0 {
			s.steps--
		}
	}
}

// The dry runs are of no use after an error, so these do nothing then.

func (s *tenantSearch) vacate(e *eviction) {
	if s.err == nil {
		s.err = s.room.remove(e.victim)
	}
}

func (s *tenantSearch) restore(e *eviction) {
	if s.err == nil {
		s.err = s.room.add(e.victim)
	}
}

func (s *tenantSearch) fits() bool {
	if s.err != nil {
		return false
	}
	status, err := s.room.fits()
	s.err = err
	return err == nil && status.Fits()
}

// evict adds an eviction to the plan and the dry run, and spare takes it out of both.

func (s *tenantSearch) evict(e *eviction) {
	s.tenancy.take(e)
	s.vacate(e)
}

func (s *tenantSearch) spare(e *eviction) {
	s.tenancy.release(e)
	s.restore(e)
}

// usable reports whether an eviction may be added. The end of a group replaces single pods of it
// only on the way to the first plan: other branches reach the same sets.
func (s *tenantSearch) usable(e *eviction) bool {
	g := e.group
	outOfScope := s.only != nil && (g != s.only || e.ends())
	switch {
	case e.taken || e.excluded || outOfScope:
		return false
	case g == nil:
		return true
	case e.ends():
		return g.lost == 0 || !s.found
	}
	return g.end == nil || !g.end.taken
}

// extend goes through the plans that contain the evictions so far.
func (s *tenantSearch) extend() {
	cost := score.Free
	if s.found {
		cost = s.tenancy.priceOf(s.tenancy.plan.evictions)
		if !s.improves(cost) {
			return
		}
	}
	helpers, short, possible := s.scarcest(cost)
	unmet := s.tenancy.plan.unmet()
	if possible && unmet.found() {
		possible = s.mayFree(unmet, cost)
	}
	if !possible {
		return
	}
	inQueue := func(e *eviction) bool {
		return unmet.found() && e.freed[unmet.resource] > 0 && s.tenancy.plan.after.Contains(unmet.queue, e.queue)
	}
	switch {
	case short: // what helps twice comes first
		slices.SortStableFunc(helpers, func(a, b *eviction) int {
			return cmp.Or(compareBools(a.violates, b.violates), compareBools(inQueue(b), inQueue(a)))
		})
		s.branch(helpers, s.usable)
	case unmet.found():
		s.branch(s.tenancy.pool(unmet.queue), func(e *eviction) bool { return s.usable(e) && inQueue(e) })
	case s.fits():
		s.record()
	default:
		s.branch(s.blockersFirst(), s.usable)
	}
}

// improves reports whether a plan that costs at least so much may be better than the best.
func (s *tenantSearch) improves(least score.Plan) bool {
	if s.tenancy.reordered { // a victim of higher priority may bring a later start
		least.Start = score.Free.Start
	}
	return !s.found || s.compare(least, s.bestCost) < 0
}

// scarcest returns the evictions that help with the lack that the fewest help with, and whether
// there is one. It reports as impossible that all lacks are covered by a plan better than the best.
func (s *tenantSearch) scarcest(cost score.Plan) (helpers []*eviction, short, possible bool) {
	for _, l := range s.lacks {
		var list []*eviction
		missing := l.missing
		s.offers = s.offers[:0]
		for i, e := range s.nearby {
			if e.taken {
				missing -= l.frees[i]
			} else if l.frees[i] > 0 && s.usable(e) && s.improves(cost.Plus(e.cost)) {
				list = append(list, e)
				s.offers = append(s.offers, offer{e.cost, l.frees[i]})
			}
		}
		if missing <= 0 {
			continue
		}
		if !s.mayCover(missing, cost) {
			return nil, true, false
		}
		if !short || len(list) < len(helpers) {
			helpers, short = list, true
		}
	}
	return helpers, short, true
}

// mayFree reports whether further victims may fix a breach, in a plan better than the best.
func (s *tenantSearch) mayFree(b breach, cost score.Plan) bool {
	s.offers = s.offers[:0]
	missing := b.excess
	for _, e := range s.tenancy.pool(b.queue) {
		covered := missing <= 0 && !s.found // with a plan to beat, the bound needs all offers
		if b.excess == 0 || covered {
			break
		}
		if amount := e.freed[b.resource]; amount > 0 && s.usable(e) && s.improves(cost.Plus(e.cost)) {
			s.offers = append(s.offers, offer{e.cost, amount})
			missing = saturated(missing, -amount)
		} else {
			s.passOver(e)
		}
	}
	possible := b.excess > 0 && s.mayCover(b.excess, cost)
	if !possible {
		s.obstacle = cmp.Or(s.obstacle, b)
	}
	return possible
}

// mayCover reports whether the offers may cover what is missing, in a plan better than the best.
func (s *tenantSearch) mayCover(missing int64, cost score.Plan) bool {
	if !s.found {
		return s.offers.enough(missing)
	}
	s.steps -= len(s.offers) / 8
	more, ok := s.offers.least(missing)
	return ok && s.improves(cost.Plus(more))
}

// blockersFirst returns what to try where the filters refuse for a reason that is not known in
// numbers. Monotone ones have to pass with all that is nearby gone, and the victims of a reprieve
// from there come first.
func (s *tenantSearch) blockersFirst() []*eviction {
	if !s.monotone {
		return s.nearby
	}
	var all []*eviction
	for _, e := range s.nearby {
		switch g := e.group; {
		case g == nil || len(g.singles) == 0:
			if s.usable(e) {
				all = append(all, e)
			}
		case !e.taken && !e.ends() && (g.end == nil || !g.end.taken): // the end evicts excluded pods too
			all = append(all, e)
		}
	}
	for _, e := range all {
		s.vacate(e)
	}
	possible := s.fits()
	var blockers []*eviction
	for _, e := range slices.Backward(all) {
		s.restore(e)
		if possible && !s.found && !s.fits() {
			s.vacate(e)
			blockers = append(blockers, e)
		}
	}
	for _, e := range blockers {
		s.restore(e)
	}
	if !possible {
		return nil
	}
	return append(blockers, s.nearby...)
}

// branch tries each of the evictions that passes, without those tried before it.
func (s *tenantSearch) branch(list []*eviction, pass func(*eviction) bool) {
	var tried []*eviction
	for _, e := range list {
		if !pass(e) {
			s.passOver(e)
			continue
		}
		s.step()
		if s.done() || s.cut {
			break
		}
		s.try(e)
		e.excluded = true
		tried = append(tried, e)
	}
	for _, e := range tried {
		e.excluded = false
	}
}

// try extends the plan with one more eviction, unless that breaks a rule for good.
func (s *tenantSearch) try(e *eviction) {
	var replaced []*eviction
	if e.ends() {
		for _, single := range e.group.singles {
			if single.taken {
				s.spare(single)
				replaced = append(replaced, single)
			}
		}
	}
	t := s.tenancy
	t.take(e)
	respected := e.covered && t.evaluator.Budgets == BudgetsRespected
	switch b := cmp.Or(e.minimum(), t.plan.borrowed()); {
	case b.found():
		s.obstacle = cmp.Or(s.obstacle, b)
	case respected && t.violationsOf(t.plan.evictions) > 0:
		if s.guarded == nil {
			victims := t.victimsOf(t.plan.evictions)
			_, s.guarded = protect(victims, t.cluster.coverage(victims))
		}
	default:
		s.vacate(e)
		s.extend()
		s.restore(e)
	}
	t.release(e)
	for _, single := range replaced {
		s.evict(single)
	}
}

// record takes a legal plan, without the victims that it can spare, if it is the best so far.
func (s *tenantSearch) record() {
	plan := slices.Clone(s.tenancy.plan.evictions)
	if s.only == nil {
		s.minimize()
	}
	cost := s.tenancy.priceOf(s.tenancy.plan.evictions)
	better := !s.found || s.compare(cost, s.bestCost) < 0
	if s.err == nil && better {
		s.best, s.bestCost, s.found = slices.Clone(s.tenancy.plan.evictions), cost, true
	}
	s.adopt(plan)
}

// adopt makes these the evictions of the plan.
func (s *tenantSearch) adopt(plan []*eviction) {
	if slices.Equal(plan, s.tenancy.plan.evictions) {
		return
	}
	for len(s.tenancy.plan.evictions) > 0 {
		s.spare(s.tenancy.plan.evictions[len(s.tenancy.plan.evictions)-1])
	}
	for _, e := range plan {
		s.evict(e)
	}
}
