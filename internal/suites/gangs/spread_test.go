package gangs

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// A spreadCase is a small cluster in uneven zones, and a gang under a topology spread. An exhausted PDB protects some
// pods. The placer does not know that, so kube-scheduler's method often fails and the answer rests on the counting.
type spreadCase struct {
	preemption.ClusterState
	gang *preemption.Gang
	// anyNode says that the filters look at neither taints nor node selectors.
	anyNode bool
}

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func spreadWithoutNodes(members int, skew int32) *spreadCase {
	x := &spreadCase{gang: workers(members, 1)}
	x.DisruptionBudgets = []*preemption.PodDisruptionBudget{budgetOver("exhausted", "d", 0)}
	constrain(x.gang, &preemption.Constraints{TopologySpread: spreadOver("zone", skew)})
	return x
}

func newSpreadCase(r *rand.Rand) *spreadCase {
	x := spreadWithoutNodes(3+r.IntN(5), 1)
	for range 3 + r.IntN(3) {
		n := x.addNode(r.IntN(3), r.IntN(2), oneOf(r, 0, 1, 1, 2, 3, 5), oneOf(r, 0, 0, 2, 4))
		n.Allocatable["gpu"] += oneOf[int64](r, 0, 0, 1)
	}
	return x
}

// addNode adds a node that is full with so many pods that may be evicted, and so many that the PDB protects.
func (x *spreadCase) addNode(zone, rack, evictable, protected int) *preemption.Node {
	n := &preemption.Node{
		Name:        fmt.Sprint("n", len(x.Nodes)),
		Allocatable: preemption.Resources{preemption.PodCount: 110},
		Labels:      map[string]string{"zone": fmt.Sprint(zone), "rack": fmt.Sprint(rack), "pool": "yes"},
	}
	x.Nodes = append(x.Nodes, n)
	for range evictable {
		x.addPod(n, 0)
	}
	for range protected {
		x.addPod(n, 0).Labels = map[string]string{"app": "d"}
	}
	return n
}

// addPod adds a pod of one GPU, and that GPU to its node.
func (x *spreadCase) addPod(n *preemption.Node, priority int32) *preemption.Pod {
	name := fmt.Sprint("p", len(x.Pods))
	p := &preemption.Pod{Name: name, UID: name, NodeName: n.Name, Priority: priority, Requests: preemption.Resources{"gpu": 1}}
	x.Pods = append(x.Pods, p)
	n.Allocatable["gpu"]++
	return p
}

// addMatching adds up to three pods that the spread selects. The gang may evict some of them.
func (x *spreadCase) addMatching(r *rand.Rand) (added []*preemption.Pod) {
	for range 1 + r.IntN(3) {
		p := x.addPod(oneOf(r, x.Nodes...), oneOf[int32](r, 0, 20))
		p.Labels, added = jobSelector().MatchLabels, append(added, p)
	}
	return added
}

// workersSpread returns the constraint that all workers share.
func (x *spreadCase) workersSpread() *preemption.TopologySpreadConstraint {
	return &x.gang.Members[1].Constraints.TopologySpread[0]
}

// spreadVariants are the ways in which a case departs from equal workers that alone count for one spread.
var spreadVariants = []struct {
	name   string
	change func(*spreadCase, *rand.Rand)
}{
	{"plain", func(*spreadCase, *rand.Rand) {}},
	{"MaxSkew", func(x *spreadCase, r *rand.Rand) { x.workersSpread().MaxSkew = oneOf[int32](r, 2, 2, 3, 5) }},
	{"MinDomains", func(x *spreadCase, r *rand.Rand) { x.workersSpread().MinDomains = 2 + r.Int32N(3) }},
	{"running pods", func(x *spreadCase, r *rand.Rand) { x.addMatching(r) }},
	{"terminating pods", func(x *spreadCase, r *rand.Rand) {
		for _, p := range x.addMatching(r) {
			p.Termination = preemption.TerminatingOther
		}
	}},
	{"nominated pods", func(x *spreadCase, r *rand.Rand) {
		for _, p := range x.addMatching(r) {
			p.NodeName, p.NominatedNode = "", p.NodeName
		}
	}},
	{"launcher", func(x *spreadCase, r *rand.Rand) {
		m := x.gang.Members[0]
		x.gang.Required, m.Requests = 1, preemption.Resources{"gpu": oneOf[int64](r, 0, 0, 2)}
		m.Constraints, m.Labels = oneOf(r, m.Constraints, nil), oneOf(r, m.Labels, m.Labels, nil)
	}},
	{"MinCount", func(x *spreadCase, r *rand.Rand) { x.gang.MinCount = len(x.gang.Members) - 1 - r.IntN(2) }},
	{"two constraints", func(x *spreadCase, r *rand.Rand) {
		c := x.gang.Members[1].Constraints
		c.TopologySpread = slices.Insert(c.TopologySpread, r.IntN(2), spreadOver("rack", 1+r.Int32N(2))...)
	}},
	{"a node without a zone", func(x *spreadCase, r *rand.Rand) { delete(oneOf(r, x.Nodes...).Labels, "zone") }},
	{"a taint", func(x *spreadCase, r *rand.Rand) {
		oneOf(r, x.Nodes...).Taints = []preemption.Taint{{Key: "reserved", Effect: "NoSchedule"}}
		x.workersSpread().NodeTaintsPolicy = oneOf(r, preemption.PolicyHonor, preemption.PolicyHonor, preemption.PolicyIgnore)
		x.anyNode = r.IntN(2) == 0
	}},
	{"a node selector", func(x *spreadCase, r *rand.Rand) {
		delete(oneOf(r, x.Nodes...).Labels, "pool")
		for _, m := range x.gang.Members {
			m.NodeSelector = map[string]string{"pool": "yes"}
		}
		x.workersSpread().NodeAffinityPolicy = oneOf(r, preemption.PolicyHonor, preemption.PolicyHonor, preemption.PolicyIgnore)
		x.anyNode = r.IntN(2) == 0
	}},
	{"Within", func(x *spreadCase, _ *rand.Rand) { x.gang.Within = "rack" }},
}

// An exact refusal says that there surely is no plan. Each case has one variant, and every other case a second one.
func TestExactRefusalUnderASpreadHasNoPlan(t *testing.T) {
	t.Parallel()
	for i, variant := range spreadVariants {
		t.Run(variant.name, func(t *testing.T) {
			cases, bySpread := size.Of(120, 2000), 0
			for seed := range uint64(cases) {
				r := rand.New(rand.NewPCG(seed, uint64(i)))
				x := newSpreadCase(r)
				variant.change(x, r)
				if second := r.IntN(len(spreadVariants)); seed%2 == 1 && second != i {
					spreadVariants[second].change(x, r)
				}
				if x.checkRefusals(t, seed) && x.withoutSpread().hasPlan() {
					bySpread++
				}
			}
			// Running pods that count and a launcher are outside the proof, so their refusals need not be exact.
			if provable := variant.name != "running pods" && variant.name != "launcher"; provable && bySpread < cases/25 {
				t.Errorf("%d of %d cases have an exact refusal that the spread alone causes, want more", bySpread, cases)
			}
		})
	}
}

// With a MaxSkew of 6, the emptier of two zones may end with zero to four of eight workers. The search does not try
// each of these floors, so its failure proves nothing. If that zone has room for just one worker, a later attempt
// has to find the plan.
func TestSpreadWithManyFloorsKeepsItsPlan(t *testing.T) {
	for emptier := 1; emptier <= 4; emptier++ {
		x := spreadWithoutNodes(8, 6)
		x.addNode(0, 0, emptier, 8)
		x.addNode(1, 0, 8-emptier, 0)
		e, c := preemption.Evaluator{Budgets: preemption.BudgetsRespected}, fixture.NewCluster(t, x.ClusterState)
		for _, planner := range []preemption.Planner{nil, preemption.BestPlacement{}} {
			if r := legalPlan(t, t.Context(), e, c, x.gang, planner); r.Outcome != preemption.OutcomePreempt {
				t.Errorf("planner %T: want %d workers on n0, and the others on n1:\n%s", planner, emptier, r.Explain())
			}
		}
	}
}

// checkRefusals holds the planners to the brute force, and reports whether one has proved a refusal.
func (x *spreadCase) checkRefusals(t *testing.T, seed uint64) (proved bool) {
	e := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	if x.anyNode {
		e.Filters = []preemption.Filter{preemption.NodeResources(), preemption.PodTopologySpread()}
	}
	c, possible := fixture.NewCluster(t, x.ClusterState), x.hasPlan()
	planners := []preemption.Planner{nil}
	if seed%5 == 0 { // it shares the proof, and takes far longer over a plan
		planners = append(planners, preemption.BestPlacement{})
	}
	for _, planner := range planners {
		r := legalPlan(t, t.Context(), e, c, x.gang, planner)
		switch refused := r.Outcome == preemption.OutcomeUnhelpful; {
		case refused && r.Exact && possible:
			t.Fatalf("seed %d, planner %T: the refusal is exact, but there is a plan:\n%s", seed, planner, r.Explain())
		case !refused && !possible:
			t.Fatalf("seed %d, planner %T: the brute force does not find this plan:\n%s", seed, planner, r.Explain())
		case refused && r.Exact:
			proved = true
		}
	}
	return proved
}

func (x *spreadCase) withoutSpread() *spreadCase {
	free, gang := *x, *x.gang
	free.gang, gang.Members = &gang, nil
	for _, m := range x.gang.Members {
		m = m.Clone()
		m.Constraints, gang.Members = nil, append(gang.Members, m)
	}
	return &free
}

// hasPlan tries every set of victims among the pods that the spread counts. All other pods that may be evicted
// are gone, because that can only help.
func (x *spreadCase) hasPlan() bool {
	var stay, optional []*preemption.Pod
	for _, p := range x.Pods {
		if p.Priority >= x.gang.Priority || p.Labels["app"] == "d" {
			stay = append(stay, p)
		} else if p.NodeName != "" && countsForSpread(p) {
			optional = append(optional, p)
		}
	}
	for set := range 1 << len(optional) {
		b := spreadSearch{x, make([]nodeLoad, len(x.Nodes)), make([]nodeLoad, len(x.Nodes)), make(map[string]bool)}
		for i, p := range slices.Concat(optional, stay) {
			if i >= len(optional) || set>>i&1 == 1 {
				b.add(p)
			}
		}
		if b.place(0, 0, "") {
			return true
		}
	}
	return false
}

func countsForSpread(p *preemption.Pod) bool {
	return p.Labels["job"] == "train" && p.Termination == preemption.NotTerminating
}

// A nodeLoad is the GPUs that some pods take, and how many of them the spread counts.
type nodeLoad struct{ gpus, matching int64 }

func (l nodeLoad) with(p *preemption.Pod) nodeLoad {
	if l.gpus += p.Requests["gpu"]; countsForSpread(p) {
		l.matching++
	}
	return l
}

// A spreadSearch tries every node for every member, in the members' order. It uses none of the library's filters.
type spreadSearch struct {
	*spreadCase
	bound, nominated []nodeLoad // by node
	seen             map[string]bool
}

func (b spreadSearch) add(p *preemption.Pod) {
	for i, n := range b.Nodes {
		switch n.Name {
		case p.NodeName:
			b.bound[i] = b.bound[i].with(p)
		case p.NominatedNode:
			b.nominated[i] = b.nominated[i].with(p)
		}
	}
}

// place reports whether the gang can start if the members before this one are settled, so many of them in a domain.
func (b spreadSearch) place(member, placed int, domain string) bool {
	g, needed := b.gang, len(b.gang.Members)
	if g.MinCount > 0 {
		needed = g.MinCount
	}
	if placed >= needed || placed+len(g.Members)-member < needed {
		return placed >= needed
	}
	state := fmt.Sprint(member, placed, domain, b.bound)
	if b.seen[state] {
		return false
	}
	b.seen[state] = true
	m := g.Members[member]
	for i, n := range b.Nodes {
		if placed > 0 && n.Labels[g.Within] != domain || !b.fits(m, i, nodeLoad{}) || !b.fits(m, i, b.nominated[i]) {
			continue
		}
		before := b.bound[i]
		b.bound[i] = before.with(m)
		if b.place(member+1, placed+1, n.Labels[g.Within]) {
			return true
		}
		b.bound[i] = before
	}
	return member >= g.Required && b.place(member+1, placed, domain)
}

// fits reports whether a member passes the filters on a node that has some further load.
func (b spreadSearch) fits(m *preemption.Pod, node int, further nodeLoad) bool {
	n := b.Nodes[node]
	selected := func(n *preemption.Node) bool { return m.NodeSelector == nil || n.Labels["pool"] != "" }
	if b.bound[node].with(m).gpus+further.gpus > n.Allocatable["gpu"] || !b.anyNode && (n.Taints != nil || !selected(n)) {
		return false
	}
	if m.Constraints == nil {
		return true
	}
	spreads := m.Constraints.TopologySpread
	lacksKey := func(n *preemption.Node) bool {
		return slices.ContainsFunc(spreads, func(s preemption.TopologySpreadConstraint) bool { return n.Labels[s.TopologyKey] == "" })
	}
	for _, s := range spreads {
		counts := make(map[string]int64)
		for i, other := range b.Nodes {
			if lacksKey(other) || s.NodeAffinityPolicy != preemption.PolicyIgnore && !selected(other) ||
				s.NodeTaintsPolicy == preemption.PolicyHonor && other.Taints != nil {
				continue
			}
			counts[other.Labels[s.TopologyKey]] += b.bound[i].matching
			if i == node {
				counts[other.Labels[s.TopologyKey]] += further.matching
			}
		}
		skew := counts[n.Labels[s.TopologyKey]] + nodeLoad{}.with(m).matching
		if len(counts) >= max(int(s.MinDomains), 1) {
			skew -= slices.Min(slices.Collect(maps.Values(counts)))
		}
		if skew > int64(s.MaxSkew) {
			return false
		}
	}
	return !lacksKey(n)
}

// Zone a has room for three members and zone b for none, so the spread allows only one.
func TestProvedRefusalNamesTheSpread(t *testing.T) {
	node := func(zone string, gpus int64) *preemption.Node {
		return &preemption.Node{Name: zone, Labels: map[string]string{"zone": zone}, Allocatable: preemption.Resources{"gpu": gpus, preemption.PodCount: 110}}
	}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{node("a", 3), node("b", 0)},
		Pods:  []*preemption.Pod{{Name: "victim", NodeName: "a", Requests: preemption.Resources{"gpu": 3}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	labels := map[string]string{"app": "job"}
	spread := []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: &preemption.Selector{MatchLabels: labels}}}
	g := &preemption.Gang{Priority: 1}
	for _, name := range []string{"first", "second"} {
		g.Members = append(g.Members, &preemption.Pod{
			Name: name, Priority: 1, Labels: labels, Requests: preemption.Resources{"gpu": 1}, Constraints: &preemption.Constraints{TopologySpread: spread},
		})
	}
	r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), c, g, preemption.BestPlacement{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Outcome != preemption.OutcomeUnhelpful || !r.Exact || !strings.Contains(r.Reason, "topology spread over zone") {
		t.Errorf("the result is %v with Exact %t and the reason %q, want an exact refusal that names the spread", r.Outcome, r.Exact, r.Reason)
	}
}
