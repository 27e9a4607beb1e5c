package preemption

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// constrained returns a pending pod with one of a few spreads or anti-affinities, so that each comes up again.
func (s *services) constrained() *Pod {
	p := s.replica([]string{"web", "web", "cache", "small"}[s.IntN(4)])
	if p.Owner.Name != "web" {
		return p
	}
	overZones := TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1, Selector: selecting("web")}
	overHosts := TopologySpreadConstraint{TopologyKey: "host", MaxSkew: 4, Selector: selecting("web")}
	switch s.IntN(7) {
	case 0:
		overZones.NodeTaintsPolicy = PolicyHonor
	case 1:
		overZones.NodeTaintsPolicy, p.Tolerations = PolicyHonor, []Toleration{{Operator: TolerationExists}}
	case 2:
		p.NodeSelector = map[string]string{"disk": "1"}
	case 3:
		p.Priority = 6
	}
	p.Constraints = &Constraints{TopologySpread: [][]TopologySpreadConstraint{{overZones}, {overHosts}, {overZones, overHosts}}[s.IntN(3)]}
	return p
}

// answersOf returns what a filter makes of each node, and whether it had a census.
func (s *services) answersOf(f Filter, p *Pod, view View) (answers []string, hasCensus bool) {
	prepared, err := f.Prepare(p, view)
	if err != nil || prepared == nil {
		return []string{fmt.Sprint(err)}, false
	}
	for i, n := range view.Nodes() {
		run, _ := prepared.Begin(n) // neither filter fails here
		status, _ := run.Fits()
		answer := fmt.Sprint(n.Name, status, prepared.(pruner).infeasible(i))
		switch run := run.(type) {
		case *spreadRun:
			for k, x := range run.of.spreads {
				answer += fmt.Sprint(" ", x.at(x.ofNode[i]), x.levels, x.countsGroup, x.evictable.get(int32(i)), run.states[k].domain)
			}
		case *affinityRun:
			for _, c := range slices.Concat(run.of.conflicts[:]...) {
				answer += fmt.Sprint(" ", c.at(c.ofNode[i]), c.total, c.grouped, len(c.victimsOn(i)))
				hasCensus = hasCensus || c.census != nil
			}
		}
		answers = append(answers, answer)
	}
	return answers, hasCensus
}

// A wrapped cluster has no indexes, so the filters read every pod of it.
func TestCensusesAfterUpdates(t *testing.T) {
	t.Parallel()
	var ofConflicts, marked int
	afterUpdates(t, func(s *services) {
		rebuilt, err := NewCluster(s.State())
		s.must(err)
		for range 4 {
			p := s.constrained()
			for _, f := range []Filter{PodTopologySpread(), InterPodAffinity()} {
				isMarked := func(k *keptCensus) bool { return k.marks > 0 }
				before := keep(s.engine.lazy.censuses.kept, isMarked)
				got, hasCensus := s.answersOf(f, p, s.Cluster)
				if marked += len(before) - len(keep(before, isMarked)); hasCensus {
					ofConflicts++
				}
				for _, other := range []View{rebuilt, struct{ View }{s.Cluster}} {
					if want, _ := s.answersOf(f, p, other); !slices.Equal(got, want) {
						t.Fatalf("%s says of %+v:\n%v\nand in a %T:\n%v", f.Name(), p, got, other, want)
					}
				}
			}
		}
	})
	if ofConflicts < size.Least(500) || marked < size.Least(500) {
		t.Errorf("only %d conflicts had a census, and %d censuses read their marked nodes", ofConflicts, marked)
	}
}

// Two large services and a small one have terms on the same topology keys. No selection may get the census of another.
func TestEachSelectionHasItsOwnCensus(t *testing.T) {
	s := newServices(t, 1)
	avoiding := func(key, app string) *Constraints {
		return &Constraints{PodAntiAffinity: []PodAffinityTerm{{TopologyKey: key, Selector: selecting(app)}}}
	}
	add := func(app string, c *Constraints, pods int) {
		for range pods {
			p := s.bound(s.replica(app))
			p.Constraints = c
			s.must(s.AddPod(p))
		}
	}
	check := func(app string, c *Constraints) {
		p := s.replica(app)
		p.Constraints = c
		got, _ := s.answersOf(InterPodAffinity(), p, s.Cluster)
		if want, _ := s.answersOf(InterPodAffinity(), p, struct{ View }{s.Cluster}); !slices.Equal(got, want) {
			t.Errorf("for %s with %+v the filter says:\n%v\nand without indexes:\n%v", app, c, got, want)
		}
	}
	check("other", avoiding("host", "web"))
	check("other", avoiding("host", "cache"))
	add("batch", avoiding("disk", "web"), manyPods)
	check("web", nil)
	add("small", &Constraints{PodAntiAffinity: []PodAffinityTerm{{TopologyKey: "host", Selector: &Selector{MatchLabels: map[string]string{"app": "web"}}}}}, 9)
	check("web", nil)
}

// The node of a pod changes twice, so the second reading has to take back what the first has counted.
func TestACensusFollowsSeveralChangesOfOneNode(t *testing.T) {
	s := newServices(t, 1)
	p, node := s.replica("cache"), s.nodes[len(s.nodes)-1].Name
	for range 4 {
		got, _ := s.answersOf(InterPodAffinity(), p, s.Cluster)
		if want, _ := s.answersOf(InterPodAffinity(), p, struct{ View }{s.Cluster}); !slices.Equal(got, want) {
			t.Fatalf("the filter says:\n%v\nand without indexes:\n%v", got, want)
		}
		further := s.replica("web")
		further.NodeName = node
		s.must(s.AddPod(further))
	}
}

func TestOnlySoManyCensusesAreKept(t *testing.T) {
	s := newServices(t, 1)
	for i := range 2 * mostCensuses {
		p := s.replica("cache")
		p.Priority, p.Constraints = 0, &Constraints{PodAntiAffinity: []PodAffinityTerm{{TopologyKey: fmt.Sprint("key", i), Selector: selecting("cache")}}}
		if _, hasCensus := s.answersOf(InterPodAffinity(), p, s.Cluster); !hasCensus {
			t.Fatalf("there is no census for the key %d", i)
		}
	}
	if kept := len(s.engine.lazy.censuses.kept); kept != mostCensuses {
		t.Errorf("%d censuses are kept, want %d", kept, mostCensuses)
	}
}
