package preemption

import (
	"context"
	"math"
	"slices"
	"sort"

	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/victimset"
)

// The search over sets of victims, internal/victimset, proposes a plan from the numbers of
// gang_problem.go. Dry runs of all filters and the rules between tenants confirm it.

// Steps of that search for each level of the cost. A step takes some tens of nanoseconds.
const (
	defaultSetSteps = 30_000
	bestSetSteps    = 300_000
)

// searchingSets returns the attempt of that search. If it is steered, Accept is asked about every set
// on the way, as if it refused more victims wherever it refuses fewer.
func searchingSets(steps int, steered bool) func(*gangChain) (finding, error) {
	return func(c *gangChain) (finding, error) {
		problem, err := c.problem(c.evict)
		if problem == nil || err != nil {
			return finding{}, err
		}
		problem.steered = steered
		return c.searchSets(problem, steps)
	}
}

// searchSets finds no plan if the search has none, or the dry runs reject its proposal.
func (q *gangQuery) searchSets(problem *gangProblem, steps int) (finding, error) {
	// If not all members can be placed, those are left out that are optional and largest.
	order := q.largestFirst(q.gang.Required)
	optional := order[q.gang.Required:]
	slices.SortStableFunc(optional, q.compareSizes)
	proposed, count := problem.solveForMost(order, steps)
	counted := problem.complete && !problem.steered
	if count == 0 {
		q.cutShort = q.cutShort || problem.search.GaveUp()
		return finding{proof: provedIf(counted)}, context.Cause(q.ctx)
	}
	p := q.newPlan()
	copy(p.nodes, proposed.nodes)
	reason := noRoom
	if q.ctx.Err() != nil {
		reason = "the search was cut short"
	}
	for _, i := range order[count:] {
		p.refused(i, reason, unschedulable(reason))
	}
	defer q.outlastContext()()
	p, err := q.confirm(p, proposed.evictions)
	if err != nil || !p.starts() {
		return finding{}, err
	}
	if p.free() {
		return finding{p, provedBest}, nil
	}
	differs := func(i int) bool { return q.sorted.alike[i] != q.sorted.alike[optional[0]] }
	return finding{p, provedIf(counted && (count == len(order) || !slices.ContainsFunc(optional, differs)))}, nil
}

func provedIf(counted bool) proof {
	if counted {
		return provedCounted
	}
	return provedNothing
}

// solveForMost returns a proposal for as many of the first members as it finds one for, and their
// number; zero if that is too few. It bisects the number with quick searches for any plan.
func (g *gangProblem) solveForMost(order []int, steps int) (best proposal, count int) {
	if all, ok := g.solve(order, steps, false); ok {
		return all, len(order)
	}
	least := g.query.gang.minCount()
	sort.Search(len(order)-least, func(more int) bool {
		plan, ok := g.solve(order[:least+more], steps/8, true)
		if ok {
			best, count = plan, least+more
		}
		return !ok
	})
	if count == 0 {
		return best, 0
	}
	if plan, ok := g.solve(order[:count], steps, false); ok && plan.cost.Compare(best.cost) <= 0 {
		best = plan
	}
	return best, count
}

// A steeredQuota also allows only the victims that Accept does.
type steeredQuota struct {
	reclaim.Quota
	query *gangQuery
}

func (s steeredQuota) Allows(unit int32) bool {
	q, t := s.query, s.query.tenancy()
	if !s.Quota.Allows(unit) || q.ctx.Err() != nil {
		return false
	}
	next := t.victim(s.Eviction(unit))
	victims := append(make([]*Victim, 0, len(t.plan.Evictions)+1), next)
	for _, e := range t.plan.Evictions {
		victims = append(victims, t.victim(e))
	}
	return q.Accept(q.gang.Members[0], next.Nodes[0], victims).Fits()
}

// noRoom is why a member is left out where others are placed.
const noRoom = "no node has room for more members"

// confirm completes a placement by those of some evictions that it needs. It returns a refusal if
// the filters, the rules between tenants or Accept reject that.
func (q *gangQuery) confirm(p *gangPlan, evictions []*eviction) (*gangPlan, error) {
	t := q.tenancy()
	defer t.plan.Clear()
	t.request(+1, p.members()...)
	t.plan.Reset(evictions)
	if b := t.plan.Breach(); b.Found() {
		return q.refusal(t.breachStatus(b)), nil
	}
	runs, status, _, err := q.startRuns(p.nodes, t.victimsOf(evictions))
	if err != nil || !status.Fits() {
		return q.refusal(status), err
	}
	room := tenantRoom{t, q.trialOf(p.nodes, runs, t.victimsOf(evictions))}
	s := reclaim.Search{Plan: t.plan, Cluster: t, Room: room}
	s.Minimize()
	if s.Err != nil {
		return nil, s.Err
	}
	return q.finish(p)
}

// finish gives a placement the evictions of the tenancy, and asks Accept.
func (q *gangQuery) finish(p *gangPlan) (*gangPlan, error) {
	p.victims = q.tenancy().victimsOf(q.tenancy().plan.Evictions)
	if err := q.countViolations(p); err != nil {
		return nil, err
	}
	return q.accepted(p), nil
}

// countViolations counts those of a plan's running pods, as the policy says. Without tenants it lists
// the victims as the release does.
func (q *gangQuery) countViolations(p *gangPlan) error {
	c := q.cluster
	p.violations = c.violationsBy(p.victims)
	if c.hasTenants() || len(p.victims) == 0 || q.Budgets == BudgetsRespected {
		return nil
	}
	violating, err := q.violating()
	if err != nil {
		return err
	}
	if q.Budgets == BudgetsAsUpstream {
		p.violations = 0
		for _, v := range p.victims {
			p.violations += violating[v.Pods[0]]
		}
	}
	if c.groupRelease().rules().gangVictimsAsTried {
		slices.SortStableFunc(p.victims, func(a, b *Victim) int {
			return compareBools(violating[b.Pods[0]] > 0, violating[a.Pods[0]] > 0)
		})
	}
	return nil
}

// findViolating counts, by the first pod of a victim, its running pods that violate a PDB as
// kube-scheduler sees it: with all potential victims of the cluster charged, wherever the members go.
func (q *gangQuery) findViolating() (map[*Pod]int, error) {
	victims := q.gather(q.cluster.coveredAt)
	sortByImportance(victims, q.comparison())
	if q.interrupted {
		return nil, context.Cause(q.ctx)
	}
	running := q.cluster.violatingPods(withoutTerminating(victims))
	violating := make(map[*Pod]int, len(running))
	for _, v := range victims {
		if part := runningPart(v); len(part.Pods) > 0 && running[part.Pods[0]] > 0 {
			violating[v.Pods[0]] = running[part.Pods[0]]
		}
	}
	return violating, nil
}

func (c *Cluster) violatingPods(victims []*Victim) map[*Pod]int {
	violating, _ := c.classify(victims)
	pods := make(map[*Pod]int, len(violating))
	for _, v := range violating {
		pods[v.Victim.Pods[0]] = v.Pods
	}
	return pods
}

// A gangShape is what the workers' constraints mean for counting. Three shapes can be counted:
//
//   - workers that are attracted by each other, or by a launcher, go to one domain with it;
//   - workers that repel each other from a zone go one to each;
//   - a spread that counts the workers bounds how many go to each zone.
//
// Affinity towards running pods rules nodes out as things stand. Other anti-affinity is a [repulsion].
type gangShape struct {
	worker   *Pod
	affinity *preparedAffinity // nil: none is concerned with a worker
	spread   *preparedSpread
	together []*domains // of which the workers share one
	zones    *domains   // nil: none
	skew     *spread    // of the zones; nil if each takes one worker
	counted  []bool     // by zone: it counts for the skew
	// complete says that nothing is ruled out that the filters could allow.
	complete bool
}

func (q *gangQuery) shapeOf(worker *Pod) (gangShape, error) {
	s := gangShape{worker: worker, complete: true}
	for _, f := range sortFilters(q.sorted.present).own {
		if !isTopologyFilter(f) {
			continue
		}
		prepared, err := f.Prepare(worker, q.cluster)
		if err != nil {
			return s, &FilterError{f.Name(), err}
		}
		switch p := prepared.(type) {
		case *preparedAffinity:
			s.readAffinity(p, topologyOf(q.cluster), q.gang.Members)
		case *preparedSpread:
			s.readSpread(p, q.cluster.nodes)
		}
	}
	return s, nil
}

func (s *gangShape) readAffinity(p *preparedAffinity, t topology, members []*Pod) {
	s.affinity = p
	attracts := func(m *Pod) bool { return matchesAll(p.affinity, m) }
	if p.anywhere == 0 && slices.ContainsFunc(members, attracts) {
		for _, a := range p.attractors {
			s.together = append(s.together, a.domains)
		}
	} else if len(p.affinity) > 0 {
		s.complete = false
	}
	for _, term := range p.antiAffinity {
		if d := t.domains(term.key); term.matches(s.worker) && !d.perNode() && s.zones == nil {
			s.zones = d
		}
	}
}

// readSpread takes the first constraint that counts the workers for the zones.
func (s *gangShape) readSpread(p *preparedSpread, nodes []*Node) {
	s.spread = p
	for i := range p.spreads {
		x := &p.spreads[i]
		s.complete = s.complete && x.self == 1 && slices.Max(append(x.counts, 0)) == 0
		if x.self == 0 || s.zones != nil {
			continue
		}
		s.zones, s.skew, s.counted = x.domains, x, make([]bool, len(x.counts))
		for node, n := range nodes {
			if p.labelled(node) && x.admits(s.worker, n) {
				s.counted[x.ofNode[node]] = true
			}
		}
	}
}

// perNode reports whether every node is a domain of its own, as by its host name.
func (d *domains) perNode() bool { return len(d.numbers) == len(d.ofNode) }

// split returns the nodes of the gang's domains, divided further where workers attract each other.
func (s *gangShape) split(list []domain) (parts [][]int) {
	for _, d := range list {
		parts = append(parts, d.indices)
	}
	for _, d := range s.together {
		var finer [][]int
		for _, part := range parts {
			numbers := make(map[int32]int)
			for _, node := range part {
				value := d.ofNode[node]
				if value == noDomain {
					continue
				}
				if _, known := numbers[value]; !known {
					numbers[value], finer = len(finer), append(finer, nil)
				}
				finer[numbers[value]] = append(finer[numbers[value]], node)
			}
		}
		parts = finer
	}
	return parts
}

// place returns how many workers the constraints let a node take, and its zone. Zone 0 is that of
// the nodes in none.
func (s *gangShape) place(node int) (most int, zone int32) {
	if s.spread != nil && !s.spread.labelled(node) || s.affinity != nil && s.rejects(node) {
		return 0, 0
	}
	if s.zones != nil {
		zone = s.zones.ofNode[node] + 1
	}
	return math.MaxInt, zone
}

// rejects reports whether a node lacks the running pods that attract a worker.
func (s *gangShape) rejects(node int) bool {
	unattracted := func(a domainCounts) bool { return a.at(a.ofNode[node]) == 0 }
	return s.together == nil && slices.ContainsFunc(s.affinity.attractors, unattracted)
}

// zonesFor returns the bounds on zones that are worth a search for so many workers. Under a spread
// every zone ends at a floor or above, and none that gets a worker ends more than the skew above
// it. Of the possible floors the lowest, the highest and the one between are tried.
func (s *gangShape) zonesFor(workers int) (choices [][]victimset.Zone) {
	switch {
	case s.zones == nil:
		return [][]victimset.Zone{nil}
	case s.skew == nil:
		single := slices.Repeat([]victimset.Zone{{Most: 1}}, len(s.zones.numbers))
		return [][]victimset.Zone{append([]victimset.Zone{{Most: workers}}, single...)}
	case len(s.skew.levels) == 0: // with fewer domains than MinDomains the floor is zero
		zones, _, _ := s.zonesAt(0)
		return [][]victimset.Zone{zones}
	}
	lowest := int(s.skew.levels[0].pods)
	from := lowest + sort.Search(workers, func(i int) bool {
		_, _, most := s.zonesAt(lowest + i)
		return most >= workers
	})
	to := lowest + sort.Search(workers+1, func(i int) bool {
		_, least, _ := s.zonesAt(lowest + i)
		return least > workers
	}) - 1
	for _, floor := range slices.Compact([]int{to, (from + to) / 2, from}) {
		zones, _, _ := s.zonesAt(floor)
		choices = append(choices, zones)
	}
	return choices
}

// zonesAt returns the bounds for a floor, and their sums.
func (s *gangShape) zonesAt(floor int) (zones []victimset.Zone, least, most int) {
	zones = make([]victimset.Zone, 1+len(s.counted))
	for z, pods := range s.skew.counts {
		if s.counted[z] {
			short := floor - int(pods)
			zones[z+1] = victimset.Zone{Least: max(short, 0), Most: max(short+int(s.skew.constraint.MaxSkew), 0)}
			least, most = least+zones[z+1].Least, most+zones[z+1].Most
		}
	}
	return zones, least, most
}
