package victimset

import (
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption/internal/score"
	"example.com/preemption/internal/testkit/size"
)

// draw returns a problem of two dimensions and up to nine units, some on several nodes, under PDBs
// or of one elastic group, and a request with perhaps one other member.
func draw(seed uint64) (*Problem, Request) {
	r := rand.New(rand.NewPCG(seed, 52))
	some := func(most int64) []int64 { return []int64{r.Int64N(most + 1), r.Int64N(most + 1)} }
	p := &Problem{
		Worker: []int64{1 + r.Int64N(3), r.Int64N(3)}, Domains: make([][]int32, 1+r.IntN(2)),
		PDBs: some(2), Respect: r.IntN(2) == 0, Surplus: []int64{1 + r.Int64N(2)},
	}
	for n := range 2 + r.Int32N(3) {
		p.Nodes = append(p.Nodes, Node{Free: some(1), Most: 1 + r.IntN(4)})
		p.Domains[int(n)%len(p.Domains)] = append(p.Domains[int(n)%len(p.Domains)], n)
	}
	for unit := range 5 + r.Int32N(5) {
		u := Unit{Cost: score.Free, Spends: r.Int32N(5) / 4}
		for _, node := range r.Perm(len(p.Nodes))[:1+r.IntN(5)/4] {
			u.Cost = u.Cost.Plus(score.PlanOfPod(r.Int32N(3), score.Never))
			p.Shares, p.Amounts = append(p.Shares, Share{unit, int32(node)}), append(p.Amounts, some(4)...)
		}
		if r.IntN(3) == 0 {
			u.Charges = p.AddCharges([]int32{r.Int32N(2)})
		}
		p.Units = append(p.Units, u)
	}
	request := Request{Workers: 1 + r.IntN(4), Steps: 30_000, Stop: func() bool { return false }}
	if r.IntN(2) == 0 {
		barred := r.Int32N(4)
		request.Others = []Member{{some(3), func(node int32) bool { return node != barred }}}
	}
	return p, request
}

// without returns what is free on each node without some victims, and their cost, which is unreachable
// if they break a minimum or a respected PDB.
func (p *Problem) without(victims []int32) (free [][]int64, cost score.Plan) {
	for _, n := range p.Nodes {
		free = append(free, slices.Clone(n.Free))
	}
	for i, share := range p.Shares {
		for d := 0; d < 2 && slices.Contains(victims, share.Unit); d++ {
			free[share.Node][d] += p.Amounts[2*i+d]
		}
	}
	cost, surplus, allowed := score.Free, p.Surplus[0], slices.Clone(p.PDBs)
	for _, unit := range victims {
		u := p.Units[unit]
		cost, surplus = cost.Plus(u.Cost), surplus-int64(u.Spends)
		for _, pdb := range p.Charges[u.Charges[0]:u.Charges[1]] {
			allowed[pdb]--
		}
	}
	cost.Violations = max(-allowed[0], 0) + max(-allowed[1], 0)
	if surplus < 0 || p.Respect && cost.Violations > 0 {
		return free, score.Unreachable
	}
	return free, cost
}

// holds reports whether members fit on these nodes, all of one domain.
func (p *Problem) holds(free [][]int64, r Request, workers, others []int32) bool {
	all := slices.Concat(workers, others)
	outside := func(domain []int32) bool {
		return slices.ContainsFunc(all, func(node int32) bool { return !slices.Contains(domain, node) })
	}
	for node := range int32(len(p.Nodes)) {
		count := int64(len(slices.DeleteFunc(slices.Clone(workers), func(n int32) bool { return n != node })))
		need := []int64{count * p.Worker[0], count * p.Worker[1]}
		if slices.Contains(others, node) {
			need = []int64{need[0] + r.Others[0].Request[0], need[1] + r.Others[0].Request[1]}
		}
		if count > int64(p.Nodes[node].Most) || need[0] > free[node][0] || need[1] > free[node][1] {
			return false
		}
	}
	allowed := len(others) == 0 || r.Others[0].Allowed(others[0])
	return allowed && slices.ContainsFunc(p.Domains, func(d []int32) bool { return !outside(d) })
}

// places tries every placement that begins with these nodes, the other member's first.
func (p *Problem) places(free [][]int64, r Request, nodes []int32) bool {
	others := min(len(nodes), len(r.Others))
	if !p.holds(free, r, nodes[others:], nodes[:others]) {
		return false
	}
	for node := range int32(len(p.Nodes)) {
		if len(nodes) == r.Workers+len(r.Others) || p.places(free, r, append(nodes, node)) {
			return true
		}
	}
	return false
}

// Every plan holds and costs what it says, and none is missed without a word. The search is a
// deterministic heuristic, so the test has the number of plans that are not the best of all sets.
func TestAgainstAllSets(t *testing.T) {
	solvable, worse := 0, 0
	for seed := range uint64(size.Of(200, 3000)) {
		p, r := draw(seed)
		best := score.Unreachable
		for set := range 1 << len(p.Units) {
			var victims []int32
			for unit := range int32(len(p.Units)) {
				if set>>unit&1 == 1 {
					victims = append(victims, unit)
				}
			}
			if free, cost := p.without(victims); cost.Compare(best) < 0 && p.places(free, r, nil) {
				best = cost
			}
		}
		s := New(p)
		plan, found := s.Solve(r)
		free, cost := p.without(plan.Victims)
		complete := len(plan.Workers) == r.Workers && len(plan.Others) == len(r.Others)
		if found && (!complete || cost != plan.Cost || !p.holds(free, r, plan.Workers, plan.Others)) {
			t.Fatalf("seed %d: %+v does not hold, or costs %+v", seed, plan, cost)
		}
		if !best.Reachable() {
			continue
		}
		solvable++
		if !found && !s.GaveUp() {
			t.Errorf("seed %d: no plan, and it has not given up; want the cost %+v", seed, best)
		}
		if !found || cost != best {
			worse++
		}
	}
	if want := size.Of(0, 0); solvable < size.Of(100, 1500) || worse != want {
		t.Errorf("%d of %d plans are not the best, want %d", worse, solvable, want)
	}
}
