package simulate_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// web needs a node with another pod of its app. Its first cycle counts only first, whose node is full. Then second is nominated
// to n2, and nothing wakes web. The results are model-labelled.
func TestAPodThatCountsNomineesIsTriedAgain(t *testing.T) {
	app := map[string]string{"app": "web"}
	first, second, web := onlyOn("n1", sized("first", "", 100, 4)), sized("second", "", 100, 2), sized("web", "", 10, 2)
	first.Labels, second.Labels, web.Labels = app, app, app
	web.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "name", Selector: &preemption.Selector{MatchLabels: app}}}}
	pods := []*preemption.Pod{deleted(sized("old", "n1", 1, 4)), deleted(sized("older", "n2", 1, 2)), sized("batch", "n2", 2, 2)}
	for _, asKubeScheduler := range []bool{false, true} {
		w := stuckWorld(t, 2, pods, "old", "older")
		state := w.Cluster.State()
		state.AsKubeScheduler, w.Policy.Evaluator.CountNominees = asKubeScheduler, asKubeScheduler
		w.Cluster = fixture.NewCluster(t, state)
		enter(&w, false, first, web)
		w.Arrivals = []simulate.Arrival{{At: time.Minute, Pod: second}}
		want := []string{"5m0s batch is evicted from n2 for web, with 30s to go"}
		if got := story(mustRun(t, w), simulate.Evicted); !slices.Equal(got, want) {
			t.Errorf("AsKubeScheduler is %t: %q, want %q", asKubeScheduler, got, want)
		}
	}
}

// A replica that only its siblings keep from the empty node waits, and api stays. The results are model-labelled.
func TestCountingNomineesEvictsNobodyBesideAnEmptyNode(t *testing.T) {
	node := func(name, zone string, cpu int64) *preemption.Node {
		room := preemption.Resources{preemption.CPU: cpu, preemption.PodCount: 9}
		return &preemption.Node{Name: name, Labels: map[string]string{"zone": zone}, Allocatable: room}
	}
	web := map[string]string{"app": "web"}
	spread := []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: &preemption.Selector{MatchLabels: web}}}
	want := []string{"batch-1", "batch-2"}
	for _, rules := range []struct{ asKubeScheduler, countNominees bool }{{false, false}, {true, false}, {true, true}} {
		w := simulate.World{Cluster: fixture.NewCluster(t, preemption.ClusterState{
			Release: preemption.Release137, AsKubeScheduler: rules.asKubeScheduler,
			Nodes: []*preemption.Node{node("a1", "a", 2), node("b1", "b", 1), node("empty", "b", 4)},
			Pods:  []*preemption.Pod{sized("batch-1", "a1", 0, 1), sized("batch-2", "a1", 0, 1), sized("api", "b1", 500, 1)},
		})}
		w.Policy.Evaluator.CountNominees = rules.countNominees
		for i := range 5 {
			p := sized(fmt.Sprint("web-", i), "", 1000, 1)
			p.Labels, p.Constraints = web, &preemption.Constraints{TopologySpread: spread}
			w.Pending = append(w.Pending, p)
		}
		r := mustRun(t, w)
		var victims []string
		for _, e := range r.Events {
			if e.Kind == simulate.Evicted {
				victims = append(victims, e.Pod.Name)
			}
		}
		slices.Sort(victims)
		if started := story(r, simulate.Placed); !slices.Equal(victims, want) || len(started) != 5 || r.At > time.Minute {
			t.Errorf("%+v: it evicts %q, want %q; %q", rules, victims, want, started)
		}
	}
}
