package gangs

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

func allEqual(_, _ *preemption.Victim) int { return 0 }

func byPriority(a, b *preemption.Victim) int { return cmp.Compare(a.Priority, b.Priority) }

// placedOn is a planner that puts the members on the named nodes.
func placedOn(c *preemption.Cluster, nodeNames []string) preemption.Planner {
	return preemption.GivenPlacement{Placer: func(context.Context, preemption.View, *preemption.Gang) (nodes []*preemption.Node, _ error) {
		for _, name := range nodeNames {
			nodes = append(nodes, c.Node(name))
		}
		return nodes, nil
	}}
}

// fullNodes returns the nodes n0, n1 and so on, each just large enough for its pods. A pod takes one GPU, and has
// neither a UID nor a start. The first letter of its name is its app, and its atomic group if there is another such pod.
func fullNodes(podsByNode ...string) (s preemption.ClusterState) {
	apps := make(map[string]int)
	for i, pods := range podsByNode {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.PodCount: 110}}
		s.Nodes = append(s.Nodes, n)
		for name := range strings.FieldsSeq(pods) {
			app := name[:1]
			n.Allocatable["gpu"]++
			s.Pods = append(s.Pods, &preemption.Pod{
				Name: name, NodeName: n.Name, Labels: map[string]string{"app": app}, Requests: preemption.Resources{"gpu": 1},
			})
			if apps[app]++; apps[app] == 2 {
				s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: app, DisruptionMode: preemption.DisruptAll})
			}
		}
	}
	for _, p := range s.Pods {
		if apps[p.Labels["app"]] > 1 {
			p.Group = p.Labels["app"]
		}
	}
	return s
}

// budgetOver returns a PDB over some apps, which are given as one letter each.
func budgetOver(name, apps string, allowed int32) *preemption.PodDisruptionBudget {
	selector := &preemption.Selector{MatchExpressions: []preemption.Requirement{
		{Key: "app", Operator: preemption.SelectorIn, Values: strings.Split(apps, "")},
	}}
	return &preemption.PodDisruptionBudget{Name: name, Selector: selector, Allowed: allowed}
}

// The groups a and b are equally important, and a member on n1 needs one of them gone. The one that is listed first is
// spared. On n1 that is b, but a also has a pod on the earlier node n0, beside the single pod x.
func TestWhichOfTwoEqualGroupsIsSpared(t *testing.T) {
	const a, b = "[a0 a1]", "[b1 b2]"
	respect := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	for _, test := range []struct {
		name      string
		evaluator preemption.Evaluator
		apps      string // under one PDB
		allowed   int32
		firstOnN0 bool // a further member of two GPUs is placed on n0, and a PDB that protects x leaves it out
		want      string
	}{
		{name: "only the node used is read", want: a},
		{name: "a custom Compare reads all nodes", evaluator: preemption.Evaluator{Compare: allEqual}, want: b},
		{name: "a group under a PDB is listed on its first node", apps: "a", allowed: 2, want: b},
		{name: "a PDB over the other group moves nothing", apps: "b", allowed: 2, want: a},
		{name: "the later group violates a shared PDB, and is spared for that", apps: "ab", allowed: 2, want: a},
		{name: "a respected PDB lets the later group go", evaluator: respect, apps: "ab", allowed: 2, want: b},
		{name: "the node of a member that is left out is not used", evaluator: respect, firstOnN0: true, want: a},
		{name: "but it counts for a group under a PDB", evaluator: respect, apps: "a", allowed: 2, firstOnN0: true, want: b},
	} {
		t.Run(test.name, func(t *testing.T) {
			s, g, at := fullNodes("a0 x", "b1 a1", "b2"), workers(1, 1), []string{"n1"}
			if test.apps != "" {
				s.DisruptionBudgets = append(s.DisruptionBudgets, budgetOver("groups", test.apps, test.allowed))
			}
			if test.firstOnN0 {
				s.DisruptionBudgets = append(s.DisruptionBudgets, budgetOver("x", "x", 0))
				g, at = workers(2, 1), []string{"n0", "n1"}
				g.MinCount, g.Members[0].Requests["gpu"] = 1, 2
			}
			c := fixture.NewCluster(t, s)
			r := legalPlan(t, t.Context(), test.evaluator, c, g, placedOn(c, at))
			if got := fmt.Sprint(slices.Sorted(slices.Values(names(r.Delete)))); got != test.want || placed(r) != 1 {
				t.Errorf("want one member placed and %s evicted:\n%s", test.want, r.Explain())
			}
		})
	}
}

// A PDB allows two evictions, and the least important victims get them: x on n0 and z on n2, since the group a needs two
// at once. Once the member on n0 is left out, x is not in the way, so a gets both and z is protected. The
// first member then loses its place on n2, which leaves room there for the last one.
func TestLeavingOutAMemberCanProtectAnEarlierMembersVictim(t *testing.T) {
	s := fullNodes("x", "a0 a1", "z y")
	s.Pods[0].Priority, s.Pods[3].Priority = -1, 1
	s.DisruptionBudgets = append(s.DisruptionBudgets, budgetOver("all", "axz", 2))
	c, g := fixture.NewCluster(t, s), workers(4, 2)
	g.MinCount, g.Members[3].Requests["gpu"] = 1, 1
	e := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	r := legalPlan(t, t.Context(), e, c, g, placedOn(c, []string{"n2", "n0", "n1", "n2"}))
	if placed(r) != 2 || fmt.Sprint(names(r.Delete)) != "[a0 a1 y]" {
		t.Errorf("want the last two members placed, and a and y evicted:\n%s", r.Explain())
	}
}

// Nearly all victims of these clusters tie, so any change of their order changes who is evicted.
func TestEqualVictimsKeepTheirOrder(t *testing.T) {
	t.Parallel()
	cases, preempted, leftOut := size.Of(1500, 20_000), 0, 0
	for seed := range uint64(cases) {
		x := newTiedCase(t, rand.New(rand.NewPCG(seed, 2)))
		r, err := x.evaluator.PreemptGroup(t.Context(), x.cluster, x.gang, placedOn(x.cluster, x.at))
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		got := make([]string, len(x.at))
		for i, a := range r.Assignments {
			if a.Node != nil {
				got[i] = a.Node.Name
			}
		}
		at, evicted := x.byDefinition()
		if !slices.Equal(got, at) || !slices.Equal(firstPods(r.Victims), firstPods(evicted)) {
			t.Fatalf("seed %d: got the victims %v, want %v and the nodes %q:\n%s",
				seed, firstPods(r.Victims), firstPods(evicted), at, r.Explain())
		}
		if len(evicted) > 0 {
			preempted++
			if x.evaluator.Budgets == preemption.BudgetsRespected && slices.Contains(at, "") {
				leftOut++
			}
		}
	}
	if preempted < cases/2 || leftOut < cases/10 {
		t.Errorf("of %d gangs %d preempt, and %d of these lose a member while PDBs are respected: want more", cases, preempted, leftOut)
	}
}

func firstPods(victims []*preemption.Victim) (list []string) {
	for _, v := range victims {
		list = append(list, v.Pods[0].Name)
	}
	return list
}

// A tiedCase is a gang of which one member is enough, with a node for each member in a full cluster.
type tiedCase struct {
	evaluator preemption.Evaluator
	cluster   *preemption.Cluster
	gang      *preemption.Gang
	at        []string
}

func newTiedCase(t *testing.T, r *rand.Rand) (x tiedCase) {
	const apps = "abcdefuvwxyz" // six groups of two pods, and six single pods
	podsByNode := make([]string, 3+r.IntN(3))
	for i, k := range r.Perm(18) {
		podsByNode[i%len(podsByNode)] += fmt.Sprintf(" %c%d", (apps[:6] + apps)[k], k)
	}
	s := fullNodes(podsByNode...)
	for i := range r.IntN(4) {
		var some []byte
		for range 1 + r.IntN(6) {
			some = append(some, apps[r.IntN(len(apps))])
		}
		s.DisruptionBudgets = append(s.DisruptionBudgets, budgetOver(fmt.Sprint("pdb", i), string(some), r.Int32N(5)))
	}
	x.cluster, x.gang = fixture.NewCluster(t, s), workers(1+r.IntN(5), 1+r.Int64N(3))
	x.gang.MinCount = 1
	for range x.gang.Members {
		x.at = append(x.at, s.Nodes[r.IntN(len(s.Nodes))].Name)
	}
	x.evaluator.Compare = []func(a, b *preemption.Victim) int{nil, nil, allEqual, byPriority}[r.IntN(4)]
	x.evaluator.Budgets = []preemption.BudgetPolicy{preemption.BudgetsAsUpstream, preemption.BudgetsRespected}[r.IntN(2)]
	return x
}

// byDefinition is kube-scheduler's method without any shortcut: it starts from nothing whenever a member is left out.
// It returns the node of each member, or "", and the victims in the order of the reprieve.
func (x tiedCase) byDefinition() (at []string, evicted []*preemption.Victim) {
	at = slices.Clone(x.at)
	for {
		gone := x.removable(at)
		if member := x.firstMisfit(at, gone); member >= 0 {
			at[member] = ""
			continue
		}
		for _, v := range slices.Clone(gone) {
			others := slices.DeleteFunc(slices.Clone(gone), func(other *preemption.Victim) bool { return other == v })
			if x.firstMisfit(at, others) < 0 {
				gone = others
			}
		}
		return at, gone
	}
}

// removable returns the victims that are gone when the members are tested, in the order in which they are put back.
func (x tiedCase) removable(at []string) (victims []*preemption.Victim) {
	split := func(list []*preemption.Victim) ([]preemption.Violation, []*preemption.Victim) {
		return preemption.FilterVictimsWithPDBViolation(list, x.cluster.DisruptionBudgets())
	}
	if x.evaluator.Budgets != preemption.BudgetsRespected {
		violating, rest := split(x.ranked(at))
		for _, v := range violating {
			victims = append(victims, v.Victim)
		}
		return append(victims, rest...)
	}
	for _, v := range slices.Backward(x.ranked(at)) {
		inTheWay := slices.ContainsFunc(v.Nodes, func(n *preemption.Node) bool { return slices.Contains(at, n.Name) })
		with := append([]*preemption.Victim{v}, victims...)
		if violating, _ := split(with); inTheWay && len(violating) == 0 {
			victims = with
		}
	}
	return victims
}

// ranked lists the victims node by node, and sorts them so that equals keep their order. A node without a member
// adds only the victims that a PDB covers, unless there is a custom Compare.
func (x tiedCase) ranked(at []string) (victims []*preemption.Victim) {
	c, compare := x.cluster, x.evaluator.Compare
	for _, n := range c.Nodes() {
		for _, v := range preemption.Victims(n, c, c.Groups()) {
			covered := slices.ContainsFunc(c.DisruptionBudgets(), func(b *preemption.PodDisruptionBudget) bool {
				return slices.Contains(b.Selector.MatchExpressions[0].Values, v.Pods[0].Labels["app"])
			})
			if (slices.Contains(at, n.Name) || covered || compare != nil) && !slices.Contains(firstPods(victims), v.Pods[0].Name) {
				victims = append(victims, v)
			}
		}
	}
	if compare == nil {
		compare = preemption.CompareImportance
	}
	slices.SortStableFunc(victims, func(a, b *preemption.Victim) int { return compare(b, a) })
	return victims
}

// firstMisfit returns the first member that has no room beside the earlier ones, or -1.
func (x tiedCase) firstMisfit(at []string, gone []*preemption.Victim) int {
	free := make(map[string]int64)
	for _, v := range gone {
		for _, p := range v.Pods {
			free[p.NodeName]++
		}
	}
	for i, node := range at {
		if free[node] -= x.gang.Members[i].Requests["gpu"]; node != "" && free[node] < 0 {
			return i
		}
	}
	return -1
}
