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

// besideOtherVictim has two full nodes, and a pod that evicts the one called first. That may never end.
func besideOtherVictim(t *testing.T, hangs bool) simulate.World {
	cpu := preemption.Resources{preemption.CPU: 1}
	var state preemption.ClusterState
	for i, name := range []string{"first", "second"} {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: cpu})
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: name, Priority: int32(i), Requests: cpu, GracePeriod: time.Minute})
	}
	return simulate.World{
		Cluster: fixture.NewCluster(t, state), Now: noon, Pending: []*preemption.Pod{{Name: "urgent", Priority: 100, Requests: cpu}},
		Condition: func(p *preemption.Pod) simulate.Condition {
			if hangs && p.Name == "first" {
				return simulate.Stuck
			}
			return 0
		},
	}
}

func wantStartOn(t *testing.T, w simulate.World, node string) {
	t.Helper()
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Cluster().Pod("", "urgent").NodeName; got != node {
		t.Errorf("the pod runs on %q, want %s; %s", got, node, r.Ending())
	}
}

func TestSpareStuckSeesAVictimOfTheRun(t *testing.T) {
	for _, waits := range []bool{false, true} {
		t.Run(fmt.Sprint("WaitFor=", waits), func(t *testing.T) {
			w := besideOtherVictim(t, true)
			w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
				if e.Eligible = preemption.SpareStuck(now, 2*time.Minute); waits {
					e.WaitFor = preemption.EndingWithin(now, time.Minute)
				}
			}
			wantStartOn(t, w, "second")
		})
	}
}

// No other pod starts, so only the simulation's time shows that the victim is stuck.
func TestTheDefaultRuleSeesAStuckVictimOfTheRun(t *testing.T) {
	wantStartOn(t, besideOtherVictim(t, true), "second")
	wantStartOn(t, besideOtherVictim(t, false), "first")
}

// The victim counts as stuck two minutes after its grace period, and the preemptor is tried again every five minutes.
func TestAVictimThatIsStuckOnlyAfterTheFirstRetryIsGivenUp(t *testing.T) {
	for grace, retry := range map[time.Duration]time.Duration{
		179 * time.Second: 5 * time.Minute, 3 * time.Minute: 10 * time.Minute, time.Hour: 65 * time.Minute,
	} {
		w := besideOtherVictim(t, true)
		first := w.Cluster.Pod("", "first").Clone()
		first.GracePeriod = grace
		if err := w.Cluster.UpdatePod(first); err != nil {
			t.Fatal(err)
		}
		r, err := simulate.Run(t.Context(), w)
		if err != nil {
			t.Fatal(err)
		}
		want := noon.Add(retry + time.Minute) // the second victim takes a minute
		if p := r.Cluster().Pod("", "urgent"); p.NodeName != "second" || !p.Start.Equal(want) {
			t.Errorf("with a grace period of %v, the pod starts on %q at %v, want %v; %s", grace, p.NodeName, p.Start, want, r.Ending())
		}
	}
}

// The run does not settle before a pod arrives at one o'clock. kube-scheduler would wait for the victim for ever.
func TestALaterArrivalDoesNotDelayTheRetryAfterAStuckVictim(t *testing.T) {
	for asKubeScheduler, want := range map[bool]time.Time{false: noon.Add(5*time.Minute + time.Minute), true: {}} {
		w := besideOtherVictim(t, true)
		state := w.Cluster.State()
		state.AsKubeScheduler = asKubeScheduler
		w.Cluster, w.Arrivals = fixture.NewCluster(t, state), []simulate.Arrival{{At: time.Hour, Pod: &preemption.Pod{Name: "tiny"}}}
		if got := mustRun(t, w).Cluster().Pod("", "urgent").Start; !got.Equal(want) {
			t.Errorf("with AsKubeScheduler %t, the pod starts at %v, want %v", asKubeScheduler, got, want)
		}
	}
}

// An arrival makes the preemptor decide again while its victim has time left.
func TestAFixedTimeMakesNoHealthyVictimStuck(t *testing.T) {
	w := besideOtherVictim(t, false)
	w.Policy.Evaluator.Eligible = preemption.SpareStuck(noon.Add(time.Hour), time.Minute)
	w.Arrivals = []simulate.Arrival{{At: 20 * time.Second, Pod: &preemption.Pod{Name: "tiny"}}}
	w.Departures = []simulate.Departure{{At: 30 * time.Second, Name: "tiny"}}
	wantStartOn(t, w, "first")
}

// The pod evicts two pods, of which one hangs. A departure makes it decide again before they are due.
func TestSpareStuckSeesEachVictimAfterAnEarlyCycle(t *testing.T) {
	for _, hanging := range []string{"a", "b"} {
		state := preemption.ClusterState{Pods: []*preemption.Pod{sized("a", "first", 0, 1), sized("b", "first", 0, 1), sized("c", "second", 1, 2)}}
		for _, name := range []string{"first", "second"} {
			state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 2}})
		}
		wantStartOn(t, simulate.World{
			Cluster: fixture.NewCluster(t, state), Now: noon, Pending: []*preemption.Pod{sized("urgent", "", 100, 2)},
			Arrivals:   []simulate.Arrival{{At: 5 * time.Second, Pod: &preemption.Pod{Name: "tiny"}}},
			Departures: []simulate.Departure{{At: 10 * time.Second, Name: "tiny"}},
			Hooks:      simulate.Hooks{Configure: sparingStuck},
			Condition: func(p *preemption.Pod) simulate.Condition {
				return map[string]simulate.Condition{hanging: simulate.Stuck}[p.Name]
			},
		}, "second")
	}
}

// The pod on the first node was due at noon and never ends. The other pod started at some time after that.
func TestTheStartOfARunDecidesWhoIsStuck(t *testing.T) {
	late := noon.Add(time.Hour)
	for name, x := range map[string]struct {
		world, cluster, started time.Time
		atOnce                  bool
	}{
		"the world's time":                   {late, noon, noon, true},
		"the cluster's time":                 {time.Time{}, late, noon, true},
		"the latest start":                   {time.Time{}, time.Time{}, late, true},
		"the world's time before a start":    {noon, time.Time{}, late, false},
		"the world's time before the others": {noon, late, late, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := besideOtherVictim(t, true)
			state := w.Cluster.State()
			first, second := deleted(state.Pods[0].Clone()), state.Pods[1].Clone()
			first.TerminatesAt, second.Start = noon, x.started
			state.Now, state.Pods = x.cluster, []*preemption.Pod{first, second}
			w.Cluster, w.Now = fixture.NewCluster(t, state), x.world
			evictions := story(mustRun(t, w), simulate.Evicted)
			if len(evictions) != 1 || strings.HasPrefix(evictions[0], "0s ") != x.atOnce {
				t.Errorf("the evictions are %q; want one, and at the start: %t", evictions, x.atOnce)
			}
		})
	}
}

func TestAReplacementWasEvictedForNobody(t *testing.T) {
	victim := &preemption.Pod{
		Name: "db-0", NodeName: "first", Owner: preemption.Owner{Kind: "StatefulSet", Name: "db"},
		Termination: preemption.TerminatingByPreemption, EvictedFor: "a decision",
	}
	if got := simulate.Recreate(victim, victim, 2).Pod.EvictedFor; got != "" {
		t.Errorf("the replacement has EvictedFor %q", got)
	}
}

func TestAPodThatNeverRunsNamesItsStuckVictim(t *testing.T) {
	for _, asKubeScheduler := range []bool{false, true} {
		w := stuckWorld(t, 1, []*preemption.Pod{sized("old", "n1", 0, 4)}, "old")
		state := w.Cluster.State()
		state.AsKubeScheduler = asKubeScheduler
		w.Cluster, w.Now, w.Pending = fixture.NewCluster(t, state), noon, []*preemption.Pod{sized("urgent", "", 100, 4)}
		isNamed := func(line string) bool {
			return strings.HasSuffix(line, "urgent never runs: its victim /old is stuck in termination")
		}
		if got := story(mustRun(t, w), simulate.GivesUp); !slices.ContainsFunc(got, isNamed) {
			t.Errorf("with AsKubeScheduler %t: %q; want the stuck victim as the reason", asKubeScheduler, got)
		}
	}
}
