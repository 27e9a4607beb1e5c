package simulate_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// A restart is a gang whose pods each need a whole node. Its Old members terminate for an hour, and the Pending ones
// replace them. Others has the priority on each further node, and zero is an empty node.
type restart struct {
	Min, Running, Old, Pending int
	Others                     []int32
}

// A progress counts the replacements that are bound, and names the victims.
type progress struct {
	Bound   int
	Victims []string
}

var restartTime = time.Unix(2e6, 0)

func (x restart) state() preemption.ClusterState {
	s := preemption.ClusterState{Release: preemption.Release137, AsKubeScheduler: true, PodGroups: []*preemption.PodGroup{{Name: "job", Priority: 100}}}
	node := func() string {
		n := &preemption.Node{Name: fmt.Sprintf("n%02d", len(s.Nodes)), Allocatable: preemption.Resources{preemption.CPU: 8000, preemption.PodCount: 110}}
		n.Labels = map[string]string{"rack": "a"}
		s.Nodes = append(s.Nodes, n)
		return n.Name
	}
	pod := func(name string, i int, group string, priority int32, node string) *preemption.Pod {
		p := &preemption.Pod{Name: fmt.Sprint(name, i), Group: group, Priority: priority, NodeName: node, Requests: preemption.Resources{preemption.CPU: 8000}}
		s.Pods = append(s.Pods, p)
		return p
	}
	for i := range x.Running {
		pod("run", i, "job", 100, node())
	}
	for i := range x.Old {
		p := pod("old", i, "job", 100, node())
		p.Termination, p.TerminatesAt = preemption.TerminatingOther, restartTime.Add(time.Hour)
	}
	for i, priority := range x.Others {
		n := node()
		if priority > 0 {
			pod("other", i, "", priority, n).GracePeriod = 30 * time.Second
		}
	}
	for i := range x.Pending {
		pod("new", i, "job", 100, "")
	}
	return s
}

func (x restart) world(t *testing.T, state preemption.ClusterState) simulate.World {
	return simulate.World{Cluster: fixture.NewCluster(t, state), Now: restartTime, Gangs: []*preemption.Gang{{Name: "job", Priority: 100, MinCount: x.Min}}}
}

// playRestart returns the progress before the old members are gone, and at the end.
func playRestart(t *testing.T, w simulate.World) (early, end progress) {
	t.Helper()
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range r.Events {
		switch e.Kind {
		case simulate.Placed:
			end.Bound++
		case simulate.Evicted:
			end.Victims = slices.Sorted(slices.Values(append(end.Victims, e.Pod.Name)))
		}
		if e.At < time.Hour {
			early = end
		}
	}
	return early, end
}

// The file has what the whole cycle of kube-scheduler 1.37.3 did.
func TestTerminatingMembersCount(t *testing.T) {
	text, err := os.ReadFile("testdata/terminating.jsonl")
	if err != nil || len(text) == 0 {
		t.Fatalf("no records: %v", err)
	}
	for line := range bytes.Lines(text) {
		var want struct {
			restart
			Early, End progress
		}
		if err := json.Unmarshal(line, &want); err != nil {
			t.Fatal(err)
		}
		early, end := playRestart(t, want.world(t, want.state()))
		if got := fmt.Sprint(early, end); got != fmt.Sprint(want.Early, want.End) {
			t.Errorf("got %s for %s", got, line)
		}
	}
}

// Two members terminate, and one other node could be cleared. Only kube-scheduler clears it for one replacement.
func TestOtherGangsRestartWhole(t *testing.T) {
	x := restart{Min: 2, Old: 2, Pending: 2, Others: []int32{10}}
	for name, c := range map[string]struct {
		state   func(*preemption.ClusterState)
		world   func(*simulate.World)
		victims int
	}{
		"kube-scheduler":    {victims: 1},
		"a planner":         {world: func(w *simulate.World) { w.Planner = preemption.BestPlacement{} }},
		"within":            {world: func(w *simulate.World) { w.Gangs[0].Within = "rack" }},
		"the default rules": {state: func(s *preemption.ClusterState) { s.AsKubeScheduler = false }},
		"tenants":           {state: func(s *preemption.ClusterState) { s.Queues = []*preemption.Queue{{Name: "team"}} }},
	} {
		state := x.state()
		if c.state != nil {
			c.state(&state)
		}
		w := x.world(t, state)
		if c.world != nil {
			c.world(&w)
		}
		if early, end := playRestart(t, w); early.Bound != c.victims || len(end.Victims) != c.victims || end.Bound != 2 {
			t.Errorf("%s: %v early and %v at the end, want %d victims", name, early, end, c.victims)
		}
	}
}

// The first replacement must not settle in a free rack that is too small for the second.
func TestAGangInOneRackRestartsWhole(t *testing.T) {
	x := restart{Min: 2, Old: 2, Pending: 2, Others: []int32{0}}
	state := x.state()
	state.Nodes[2].Labels["rack"] = "b"
	w := x.world(t, state)
	w.Gangs[0].Within = "rack"
	if early, end := playRestart(t, w); early.Bound != 0 || end.Bound != 2 {
		t.Errorf("%d members are bound early and %d at the end, want 0 and 2", early.Bound, end.Bound)
	}
}
