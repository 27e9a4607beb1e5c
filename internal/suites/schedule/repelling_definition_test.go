package schedule_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/internal/testkit/size"
)

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

func drawRepeller(rng *rand.Rand, name string) *preemption.Pod {
	p := &preemption.Pod{
		Namespace: oneOf(rng, "a", "a", "b"), Name: name, Priority: oneOf[int32](rng, 0, 1, 2),
		Labels: map[string]string{"app": oneOf(rng, "web", "web", "db")},
	}
	avoiding := apartFrom(oneOf(rng, "web", "db"), oneOf(rng, "host", "zone"))
	switch term := &avoiding.PodAntiAffinity[0]; rng.IntN(3) {
	case 0:
		term.Namespaces = []string{"b"}
	case 1:
		term.NamespaceSelector = &preemption.Selector{}
	}
	p.Constraints = oneOf(rng, nil, avoiding, avoiding, spreadOverZones(1), spreadOverZones(2))
	return p
}

// A repellingScene has the definition of docs/filters.md, for a cluster without teams.
type repellingScene struct {
	nodes    []*preemption.Node
	nominees []*preemption.Pod
}

// domainOf returns the value of a label on a nominee's node, or "".
func (s repellingScene) domainOf(nominee *preemption.Pod, key string) string {
	if i := slices.IndexFunc(s.nodes, func(n *preemption.Node) bool { return n.Name == nominee.NominatedNode }); i >= 0 {
		return s.nodes[i].Labels[key]
	}
	return ""
}

func (s repellingScene) closes(n *preemption.Node, p *preemption.Pod) bool {
	others := slices.DeleteFunc(slices.Clone(s.nominees), func(o *preemption.Pod) bool { return o == p || o.Termination != preemption.NotTerminating })
	return slices.ContainsFunc(others, func(nominee *preemption.Pod) bool {
		isNear := func(key string) bool { return n.Labels[key] != "" && n.Labels[key] == s.domainOf(nominee, key) }
		avoids := func(owner, other *preemption.Pod) bool {
			return owner.Constraints != nil && slices.ContainsFunc(owner.Constraints.PodAntiAffinity, func(t preemption.PodAffinityTerm) bool {
				isOwn := len(t.Namespaces) == 0 && other.Namespace == owner.Namespace
				return isNear(t.TopologyKey) && t.Selector.Matches(other.Labels) && (isOwn || t.NamespaceSelector != nil || slices.Contains(t.Namespaces, other.Namespace))
			})
		}
		return nominee.Priority > p.Priority && (avoids(nominee, p) || avoids(p, nominee) || isNear("zone") && s.breaksSpread(nominee, p, others))
	})
}

// breaksSpread reports whether a nominee's spread fails once a pod has joined its zone, and all nominees have started.
func (s repellingScene) breaksSpread(nominee, p *preemption.Pod, nominees []*preemption.Pod) bool {
	isCounted := func(o *preemption.Pod) bool { return o.Namespace == nominee.Namespace && o.Labels["app"] == "web" }
	if nominee.Constraints == nil || len(nominee.Constraints.TopologySpread) == 0 || !isCounted(p) {
		return false
	}
	own, inZone := s.domainOf(nominee, "zone"), make(map[string]int)
	for _, n := range s.nodes {
		inZone[n.Labels["zone"]] = 0
	}
	for _, o := range nominees {
		if o != nominee && isCounted(o) {
			inZone[s.domainOf(o, "zone")]++
		}
	}
	delete(inZone, "")
	inZone[own]++
	skew := inZone[own] - slices.Min(slices.Collect(maps.Values(inZone)))
	if isCounted(nominee) {
		skew++
	}
	return skew > int(nominee.Constraints.TopologySpread[0].MaxSkew)
}

// A partialView shows a filter only some nodes of a cluster.
type partialView struct {
	preemption.NamespaceView
	nodes []*preemption.Node
}

func (v partialView) Nodes() []*preemption.Node    { return v.nodes }
func (v partialView) DerivedFrom() preemption.View { return v.NamespaceView }

// The filter serves the library's own decisions, and the closed domains serve the plugin.
func TestNomineesRepelAsDefined(t *testing.T) {
	t.Parallel()
	seen := make(map[bool]int)
	for i := range uint64(size.Of(8000, 80000)) {
		s, rng := newPlatform(t, 0), rand.New(rand.NewPCG(*firstSeed+i, 3))
		state := preemption.ClusterState{Namespaces: []*preemption.Namespace{{Name: "a"}, {Name: "b"}}}
		for k := range 5 {
			n := &preemption.Node{Name: fmt.Sprint("n", k), Labels: map[string]string{"host": fmt.Sprint(k)}}
			if k < 4 {
				n.Labels["zone"] = fmt.Sprint(k / 2)
			}
			state.Nodes = append(state.Nodes, n)
		}
		for k := range 1 + rng.IntN(4) {
			nominee := drawRepeller(rng, fmt.Sprint("nominee-", k))
			nominee.NominatedNode = oneOf(rng, "n0", "n1", "n2", "n3", "n4", "lost")
			if rng.IntN(6) == 0 {
				nominee.Termination = preemption.TerminatingOther
			}
			state.Pods = append(state.Pods, nominee)
		}
		s.rebuild(state)
		p := oneOf(rng, state.Pods[0], drawRepeller(rng, "new"))

		for _, view := range []preemption.View{s.Cluster, partialView{s.Cluster, state.Nodes[1:]}} {
			prepared, err := preemption.All(preemption.InterPodAffinity()).Prepare(p, view)
			s.must(err)
			for _, n := range view.Nodes() {
				want := repellingScene{view.Nodes(), state.Pods}.closes(n, p)
				if seen[want]++; s.refuses(prepared, n) != want {
					t.Fatalf("seed %d, %d nodes: %s should be closed: %t", *firstSeed+i, len(view.Nodes()), n.Name, want)
				}
			}
		}

		members := []*preemption.Pod{drawRepeller(rng, "first"), drawRepeller(rng, "second")}
		members[1].Priority = members[0].Priority
		members[1].Constraints = oneOf(rng, members[0].Constraints, members[1].Constraints)
		for _, m := range members {
			m.Labels = map[string]string{"app": oneOf(rng, "db", "api")} // no spread counts these, so each is judged as if alone
		}
		for _, pods := range [][]*preemption.Pod{{p}, members} {
			closed, err := library.Rules.ClosedDomains(s.Cluster, pods)
			s.must(err)
			for k, m := range pods {
				for _, n := range state.Nodes {
					if want := (repellingScene{state.Nodes, state.Pods}).closes(n, m); closed[k].Has(n.Labels) != want {
						t.Fatalf("seed %d: the closed domains of %s should have %s: %t", *firstSeed+i, m, n.Name, want)
					}
				}
			}
		}
	}
	if seen[true] == 0 || seen[false] == 0 {
		t.Errorf("the nodes are all closed, or all open: %v", seen)
	}
}

func (s *scene) refuses(prepared preemption.Prepared, n *preemption.Node) bool {
	if prepared == nil {
		return false
	}
	run, err := prepared.Begin(n)
	s.must(err)
	status, err := run.Fits()
	s.must(err)
	return !status.Fits()
}

// Both nominees are guaranteed, have free room in one zone, and avoid each other. If each repelled the other, neither would start.
func TestOfTwoGuaranteedNomineesOnlyAHigherOneRepels(t *testing.T) {
	for _, priority := range []int32{0, 1} {
		s, first, second := newPlatform(t, 0), ofService("web", of("ads", "first", 0, 4, "")), ofService("web", of("lab", "second", priority, 4, ""))
		s.teams(team("ads", "", 8), team("lab", "", 8))
		s.addNode("n0", "near", preemption.Resources{gpu: 4})
		s.addNode("n1", "near", preemption.Resources{gpu: 4})
		first.Constraints, second.Constraints = apartFrom("web", "zone"), apartFrom("web", "zone")
		first.NominatedNode, second.NominatedNode = "n0", "n1"
		s.add(first, second)
		r, err := new(preemption.Evaluator).Preempt(t.Context(), s.Cluster, s.Pod("", "first"))
		if s.must(err); (r.Outcome == preemption.OutcomeFits) != (priority == 0) {
			t.Errorf("beside a nominee of priority %d, the outcome is %v", priority, r.Outcome)
		}
	}
}
