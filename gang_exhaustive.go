package preemption

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// Which legal plan is the best for a gang in a small cluster with tenants? This file finds it by
// exhaustive search, on three levels. It enumerates the sets of members, the largest first. For
// each of them, the branch and bound of internal/reclaim goes through the sets of victims. For each
// of those, backtracking looks for nodes for the members, in the members' order.
//
// Members that the filters cannot tell apart are interchangeable, so their permutations are skipped
// without losing a plan. The work is still exponential. If the steps run out, the best plan so far
// is returned, and is not marked as exact.

// exhaustiveSteps bounds the search through all plans for a gang in one domain. A step is a member
// tried on a node, or an eviction tried.
const exhaustiveSteps = 30_000_000

// stepsToPrepare is how many steps a fit test counts for if filters look across nodes, and so have
// to be prepared again for it. It is set above the real cost, because most of such a search only
// permutes one placement.
const stepsToPrepare = 2_000

// tryAllPlans is the attempt for a small cluster with tenants. Under a custom filter no members are interchangeable,
// which multiplies the work. So the best plan without that filter is tried first.
func tryAllPlans(in attemptInput) (finding, error) {
	search := func(q *gangQuery) (*gangPlan, error) {
		return q.inBestDomain(q.domains, func(d domain, _ *gangPlan) (*gangPlan, error) { return q.exhaustive(d, in.steps) })
	}
	if !in.filterSet.builtin && in.filterSet.withoutCustom.local {
		unfiltered := *in.gangQuery
		unfiltered.filterSet = in.filterSet.withoutCustom
		if p, err := search(&unfiltered); err == nil && p.exact {
			if p, err := in.unlessCustomRefuses(p); p != nil || err != nil {
				return findingOf(p, err)
			}
		}
	}
	return findingOf(search(in.gangQuery))
}

// exhaustive goes through all plans: the most members first, for each set of members every set of
// victims that could be the best, and for each of those the placements. If the steps run out it
// returns the best plan so far, not exact.
func (q *gangQuery) exhaustive(d domain, steps *allowance) (*gangPlan, error) {
	room := &anyPlacement{q: q, domain: d, allowance: steps, steps: exhaustiveSteps}
	if err := room.begin(); err != nil {
		return nil, err
	}
	var best reclaim.Result
	p := q.newPlan()
	try := func(members []int) error {
		t := q.beginPlan()
		for _, i := range members {
			t.request(+1, q.gang.Members[i])
		}
		t.classifyQueuesForEveryClaim() // a skipped claim could hide the best plan
		room.members = members
		s := &reclaim.Search{
			Plan: t.plan, Cluster: t, FitTest: tenantFitTest{t, room}, Nearby: t.Pool(quota.None), Monotone: q.filterSet.local,
			Compare: score.Plan.Compare, Steps: smallClusterSteps, Result: best,
		}
		s.Run()
		room.steps -= 1 + len(members) + smallClusterSteps - s.Steps
		if s.Err == nil && s.Found && (!best.Found || s.Cost != best.Cost) {
			s.Err = room.placeWithout(t.victimsOf(s.Best), p.nodes)
			if s.Err == nil {
				best = s.Result
			}
		}
		if s.Err == nil && (s.CutShort || room.steps < 0) {
			return errOutOfSteps
		}
		return s.Err
	}
	var err error
	for count := len(q.gang.Members); count >= q.gang.minCount() && !best.Found && err == nil; count-- {
		err = q.forEachMemberSubset(upTo(q.gang.Required), q.gang.Required, count, try)
	}
	if err != nil && !errors.Is(err, errOutOfSteps) {
		return nil, err
	}
	q.cutShort = q.cutShort || err != nil
	if !best.Found { // placing one by one has the reasons
		explained, failure := q.oneByOne(d, memberStrategy{order: upTo(len(p.nodes)), best: true, steps: &q.effort[memberSteps]})
		if failure == nil {
			explained.exact = err == nil && !explained.canStart()
		}
		return explained, failure
	}
	for i, n := range p.nodes {
		if n == nil {
			const reason = "no legal plan places it beside the others"
			p.refused(i, reason, unschedulable(reason))
		}
	}
	q.beginPlan(p.members()...).plan.Reset(best.Best)
	p.exact = err == nil
	return q.setVictimsAndAskAccept(p)
}

// forEachMemberSubset calls try with each set of count members that consists of the chosen ones and others
// whose index is at least from. Of interchangeable members it takes only the first ones.
func (q *gangQuery) forEachMemberSubset(chosen []int, from, count int, try func(members []int) error) error {
	if len(chosen) == count {
		return try(chosen)
	}
	for i := from; i+count-len(chosen) <= len(q.gang.Members); i++ {
		passedOver := false
		for j := q.gang.Required; j < i && !passedOver; j++ {
			_, taken := slices.BinarySearch(chosen, j)
			passedOver = q.filterSet.interchangeable(i, j) && !taken
		}
		if !passedOver {
			if err := q.forEachMemberSubset(append(chosen, i), i+1, count, try); err != nil {
				return err
			}
		}
	}
	return nil
}

// anyPlacement is the trial in which members fit if they do on any nodes of the domain.
type anyPlacement struct {
	q         *gangQuery
	domain    domain
	members   []int
	nodes     []*Node    // by member: the placement that was found last
	steps     int        // left in this domain
	allowance *allowance // for all domains
	// With local filters each kind has one dry run on each node, which hears of all victims and
	// members. With others a dry run is begun for each test, without those gone.
	tests map[*Node][]kindTest
	gone  []*Victim
}

type kindTest struct {
	kind int
	fitTest
}

func (a *anyPlacement) begin() error {
	q := a.q
	a.nodes, a.tests = make([]*Node, len(q.gang.Members)), make(map[*Node][]kindTest)
	if !q.filterSet.local {
		return nil
	}
	for _, members := range q.filterSet.membersByKind() {
		m := q.gang.Members[members[0]]
		prepared, err := q.filterSet.prepareBeside(m, q.cluster, nil)
		if err != nil {
			return err
		}
		for _, n := range a.domain.nodes {
			run, err := prepared.Begin(n)
			if err != nil {
				return &StepError{Step: "begin", Node: n.Name, Err: err}
			}
			test := fitTest{node: n, run: run, nominated: q.holding(m, n)}
			a.tests[n] = append(a.tests[n], kindTest{members[0], test})
		}
	}
	return nil
}

// move adds a pod to the dry runs of its node, or removes it.
func (a *anyPlacement) move(p *Pod, on *Node, step func(DryRun, *Pod, *Node) error) error {
	tests := a.tests[on]
	for i := range tests {
		if err := step(tests[i].run, p, on); err != nil {
			return tests[i].failed("move pod", p, err)
		}
	}
	return nil
}

func (a *anyPlacement) moveVictim(v *Victim, step func(DryRun, *Pod, *Node) error) (err error) {
	for i := 0; i < len(v.Pods) && err == nil; i++ {
		err = a.move(v.Pods[i], v.Nodes[i], step)
	}
	return err
}

func (a *anyPlacement) remove(v *Victim) error {
	a.gone = append(a.gone, v)
	return a.moveVictim(v, DryRun.Remove)
}

func (a *anyPlacement) add(v *Victim) error {
	a.gone = slices.DeleteFunc(a.gone, func(x *Victim) bool { return x == v })
	return a.moveVictim(v, DryRun.Add)
}

func (a *anyPlacement) fits() (Status, error) {
	clear(a.nodes)
	if placed, err := a.place(a.members, 0); placed || err != nil {
		return Status{}, err
	}
	return Status{Code: Unschedulable}, nil
}

// placeWithout copies the placement that some victims make room for.
func (a *anyPlacement) placeWithout(victims []*Victim, nodes []*Node) (err error) {
	for _, v := range victims {
		err = cmp.Or(err, a.remove(v))
	}
	if err == nil {
		_, err = a.fits()
	}
	if err == nil {
		copy(nodes, a.nodes)
	}
	for _, v := range victims {
		err = cmp.Or(err, a.add(v))
	}
	return err
}

// place looks for nodes for the members by backtracking. The first member tries only the nodes
// whose place in the domain is at least from.
func (a *anyPlacement) place(members []int, from int) (bool, error) {
	if len(members) == 0 {
		return true, nil
	}
	i, filters := members[0], a.q.filterSet
	alikeToTheEnd := !slices.ContainsFunc(members, func(j int) bool { return !filters.interchangeable(i, j) })
	for k, n := range a.domain.nodes[from:] {
		if takes, err := a.takes(i, n); err != nil {
			return false, err
		} else if !takes {
			continue
		}

		// Members of one kind may change places, so they take the nodes in order.
		next, m := 0, a.q.gang.Members[i]
		if len(members) > 1 && filters.interchangeable(i, members[1]) {
			next = from + k
		}
		a.nodes[i] = n
		if err := a.move(m, n, DryRun.Add); err != nil {
			return false, err
		}
		placed, err := a.place(members[1:], next)
		if err == nil {
			err = a.move(m, n, DryRun.Remove)
		}
		if placed || err != nil {
			return placed, err
		}
		a.nodes[i] = nil
		if alikeToTheEnd {
			break // filling the nodes in order places as many of one kind as any other way
		}
	}
	return false, nil
}

// takes reports whether a member fits on a node beside those before it.
func (a *anyPlacement) takes(member int, n *Node) (bool, error) {
	q := a.q
	a.steps--
	a.allowance.add(1, stepsPerBranch)
	if a.steps < 0 || a.allowance.usedUp() {
		return false, errOutOfSteps
	}
	if err := q.ctx.Err(); err != nil {
		return false, context.Cause(q.ctx)
	}
	if q.filterSet.local {
		tests := a.tests[n]
		ofKind := func(t kindTest) bool { return t.kind == q.filterSet.kindOf[member] }
		return tests[slices.IndexFunc(tests, ofKind)].passes()
	}
	a.steps -= stepsToPrepare
	a.allowance.add(1, stepsPerFilterRun)
	a.nodes[member] = n
	test, err := q.newRunStarter().start(member, a.nodes, a.gone)
	a.nodes[member] = nil
	if err != nil {
		return false, err
	}
	return test.passes()
}
