package simulate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

func sized(name, node string, priority int32, cpu int64) *preemption.Pod {
	return &preemption.Pod{Name: name, NodeName: node, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}, GracePeriod: 30 * time.Second}
}

// After an hour, old is deleted from n1 and new arrives. It could evict batch from n2.
func TestWaitForFollowsTheClock(t *testing.T) {
	const start, s = time.Hour, time.Second
	hangs := func(w *simulate.World) {
		w.Condition = func(p *preemption.Pod) simulate.Condition {
			return map[string]simulate.Condition{"old": simulate.Stuck}[p.Name]
		}
	}
	for _, test := range []struct {
		name    string
		change  func(*simulate.World)
		victims []string
		placed  time.Duration // after its arrival; nothing happens later
	}{
		{"waiting is enough", func(*simulate.World) {}, nil, 30 * s},
		{"without the setting", func(w *simulate.World) { w.Hooks.Configure = nil }, []string{"batch"}, 30 * s},
		{"the old pod hangs", hangs, []string{"batch"}, 71 * s},
		{"it hangs, but other room appears", func(w *simulate.World) {
			hangs(w)
			w.Departures = []simulate.Departure{{At: start + 5*s, Name: "batch"}}
		}, nil, 5 * s},
		{"it is another pod's victim", func(w *simulate.World) {
			urgent := sized("urgent", "", 200, 1)
			urgent.NodeSelector = map[string]string{"name": "n1"}
			w.Deletions, w.Arrivals = nil, append(w.Arrivals, simulate.Arrival{At: start - 10*s, Pod: urgent})
		}, []string{"old"}, 20 * s},
		{"grace periods are skipped", func(w *simulate.World) { w.SkipGrace, w.SkipBackOff = true, true }, nil, 0},
	} {
		for _, group := range []string{"", "gang"} {
			t.Run(test.name+"/"+group, func(t *testing.T) {
				state := preemption.ClusterState{Pods: []*preemption.Pod{sized("old", "n1", 100, 2), sized("batch", "n2", 1, 2)}}
				for _, name := range []string{"n1", "n2"} {
					size := preemption.Resources{preemption.CPU: 2, preemption.PodCount: 9}
					state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Labels: map[string]string{"name": name}, Allocatable: size})
				}
				pod := sized("new", "", 100, 1)
				pod.Group = group
				w := simulate.World{
					Cluster: fixture.NewCluster(t, state), Gangs: []*preemption.Gang{{Name: "gang", Priority: 100, MinCount: 1}},
					Deletions: []simulate.Deletion{{At: start, Name: "old"}}, Arrivals: []simulate.Arrival{{At: start, Pod: pod}},
				}
				w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
					e.WaitFor = preemption.EndingWithin(now, time.Minute)
				}
				test.change(&w)
				r, err := simulate.Run(t.Context(), w)
				if err != nil {
					t.Fatal(err)
				}
				var victims []string
				for _, p := range r.Preemptions {
					for _, v := range p.Victims {
						victims = append(victims, v.Name)
					}
				}
				end := r.Pods[slices.IndexFunc(r.Pods, func(p simulate.PodReport) bool { return p.Pod.Name == "new" })]
				if !slices.Equal(victims, test.victims) || len(r.Preemptions) != len(victims) || end.First != start+test.placed || r.At != end.First {
					t.Errorf("want the victims %v and a node after %v, but %s:\n%s", test.victims, test.placed, r.Ending(), strings.Join(r.Descriptions(), "\n"))
				}
			})
		}
	}
}

// The caller's clock is a day ahead of the simulated one. The preemptor is tried again while its victim terminates.
func TestSpareStuckWithAFixedTimeEvictsOnce(t *testing.T) {
	state := preemption.ClusterState{Pods: []*preemption.Pod{sized("a", "n1", 1, 2), sized("b", "n2", 1, 2), sized("idle", "n2", 200, 0)}}
	for _, name := range []string{"n1", "n2"} {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 2, preemption.PodCount: 9}})
	}
	w := simulate.World{
		Cluster: fixture.NewCluster(t, state), Now: time.Unix(1e9, 0), Arrivals: []simulate.Arrival{{Pod: sized("new", "", 100, 2)}},
		Departures: []simulate.Departure{{At: 10 * time.Second, Name: "idle"}},
	}
	w.Policy.Evaluator.Eligible = preemption.SpareStuck(w.Now.Add(24*time.Hour), time.Minute)
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Preemptions) != 1 {
		t.Errorf("want one preemption, but:\n%s", strings.Join(r.Descriptions(), "\n"))
	}
}

// Six pods of one node are replaced in turn. Each new one starts when its predecessor is gone.
func TestWaitersStartOneByOne(t *testing.T) {
	state := preemption.ClusterState{Pods: []*preemption.Pod{sized("batch", "n2", 1, 6)}}
	for _, name := range []string{"n1", "n2"} {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 6, preemption.PodCount: 9}})
	}
	w := simulate.World{SkipBackOff: true}
	arrivals := make(map[string]time.Duration)
	for i := range 6 {
		at, old, fresh := time.Duration(i)*20*time.Second, fmt.Sprint("old-", i), fmt.Sprint("new-", i)
		state.Pods, arrivals[fresh] = append(state.Pods, sized(old, "n1", 100, 1)), at
		w.Deletions = append(w.Deletions, simulate.Deletion{At: at, Name: old})
		w.Arrivals = append(w.Arrivals, simulate.Arrival{At: at, Pod: sized(fresh, "", 100, 1)})
	}
	w.Cluster = fixture.NewCluster(t, state)
	w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
		e.WaitFor = preemption.EndingWithin(now, time.Minute)
	}
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range r.Pods {
		if at, isNew := arrivals[p.Pod.Name]; isNew && p.First == at+30*time.Second {
			delete(arrivals, p.Pod.Name)
		}
	}
	if len(arrivals) > 0 || len(r.Preemptions) > 0 {
		t.Errorf("these pods are late: %v\n%s", arrivals, strings.Join(r.Descriptions(), "\n"))
	}
}

// Zone n1 is ahead but has room. The second pod waits there until the first has started in n2.
func TestAReplicaWaitsForItsSibling(t *testing.T) {
	app := map[string]string{"app": "web"}
	replica := func(name, node string) *preemption.Pod {
		p := sized(name, node, 100, 1)
		spread := preemption.TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1, Selector: &preemption.Selector{MatchLabels: app}}
		p.Labels, p.Constraints = app, &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
		return p
	}
	for _, skipGrace := range []bool{false, true} {
		state := preemption.ClusterState{Pods: []*preemption.Pod{replica("old", "n1"), sized("a", "n2", 1, 1), sized("b", "n2", 1, 1)}}
		for _, name := range []string{"n1", "n2"} {
			size := preemption.Resources{preemption.CPU: 2, preemption.PodCount: 9}
			state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Labels: map[string]string{"zone": name}, Allocatable: size})
		}
		w := simulate.World{Cluster: fixture.NewCluster(t, state), SkipGrace: skipGrace}
		w.Arrivals, w.Policy.Evaluator.CountNominees = []simulate.Arrival{{Pod: replica("first", "")}, {Pod: replica("second", "")}}, true
		r, err := simulate.Run(t.Context(), w)
		if err != nil {
			t.Fatal(err)
		}
		started := slices.DeleteFunc(slices.Clone(r.Events), func(e simulate.Event) bool { return e.Kind != simulate.Placed || e.Pod.Priority < 100 })
		if len(r.Preemptions) != 1 || len(started) != 2 {
			t.Errorf("want one preemption for both pods, but:\n%s", strings.Join(r.Descriptions(), "\n"))
		}
	}
}

// Every twenty seconds a higher pod is deleted, and its replacement comes just as the room that api has waited for is free.
func TestAllWaitsOfAPodHaveOneLimit(t *testing.T) {
	const s = time.Second
	for patience, wantStart := range map[time.Duration]time.Duration{time.Minute: 101 * s, 2 * time.Minute: 161 * s} {
		for _, group := range []string{"", "gang"} {
			api := sized("api", "", 100, 1)
			api.Group = group
			w := simulate.World{
				Gangs: []*preemption.Gang{{Name: "gang", Priority: 100, MinCount: 1}}, Arrivals: []simulate.Arrival{{Pod: api}}, SkipBackOff: true,
			}
			state := preemption.ClusterState{Pods: []*preemption.Pod{sized("batch", "n30", 1, 1)}}
			for i := range 31 {
				node, deleted := fmt.Sprint("n", i), time.Duration(20*i)*s
				labels := map[string]string{"name": node}
				state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Labels: labels, Allocatable: preemption.Resources{preemption.CPU: 1, preemption.PodCount: 9}})
				if i < 30 {
					old, fresh := sized("old-"+node, node, 200, 1), sized("new-"+node, "", 200, 1)
					fresh.NodeSelector, state.Pods = labels, append(state.Pods, old)
					w.Deletions = append(w.Deletions, simulate.Deletion{At: deleted, Name: old.Name})
					w.Arrivals = append(w.Arrivals, simulate.Arrival{At: deleted + 30*s, Pod: fresh})
				}
			}
			w.Cluster = fixture.NewCluster(t, state)
			w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
				e.WaitFor = preemption.EndingWithin(now, patience)
			}
			r, err := simulate.Run(t.Context(), w)
			if err != nil {
				t.Fatal(err)
			}
			end := r.Pods[slices.IndexFunc(r.Pods, func(p simulate.PodReport) bool { return p.Pod.Name == "api" })]
			if end.First != wantStart {
				t.Errorf("patience %v, group %q: api starts after %v, want %v", patience, group, end.First, wantStart)
			}
		}
	}
}

// runWithWaits runs a world on nodes of these sizes. It returns each pod's report.
func runWithWaits(t *testing.T, w simulate.World, cpus []int64, pods ...*preemption.Pod) map[string]simulate.PodReport {
	state := preemption.ClusterState{Pods: pods}
	for i, size := range cpus {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.CPU: size, preemption.PodCount: 9}})
	}
	w.Cluster, w.SkipBackOff = fixture.NewCluster(t, state), true
	w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
		e.WaitFor = preemption.EndingWithin(now, time.Minute)
	}
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	reports := make(map[string]simulate.PodReport)
	for _, p := range r.Pods {
		reports[p.Pod.Name] = p
	}
	return reports
}

// The emptier node n0 scores better. But api needs all of it, and has evicted batch there.
func TestAScoreSendsNoPodIntoALowerNomineesRoom(t *testing.T) {
	w := simulate.World{Arrivals: []simulate.Arrival{{Pod: sized("api", "", 100, 8)}, {At: time.Second, Pod: sized("web", "", 200, 1)}}}
	pods := runWithWaits(t, w, []int64{8, 1}, sized("batch", "n0", 1, 1))
	if pods["web"].First != time.Second || pods["api"].First != 30*time.Second {
		t.Errorf("web starts after %v and api after %v; want 1s and 30s", pods["web"].First, pods["api"].First)
	}
}

// A critical pod takes the first room that api waits for. When the second comes, api is past its limit and has no victims.
func TestAPodWithoutVictimsKeepsItsTurnAfterItsLimit(t *testing.T) {
	const s = time.Second
	w := simulate.World{
		Deletions: []simulate.Deletion{{Name: "first"}, {At: 50 * s, Name: "second"}},
		Arrivals: []simulate.Arrival{
			{Pod: sized("api", "", 100, 1)}, {At: 30 * s, Pod: sized("dns", "", 2_000_000_000, 1)}, {At: 75 * s, Pod: sized("younger", "", 100, 1)},
		},
	}
	pods := runWithWaits(t, w, []int64{1, 1}, sized("first", "n0", 100, 1), sized("second", "n1", 100, 1))
	if pods["api"].First != 80*s {
		t.Errorf("api starts after %v; want 1m20s", pods["api"].First)
	}
}
