package gangs

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

var waitingSince = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)

func withCPUs(name string, priority int32, cpus int64, node string) *preemption.Pod {
	return &preemption.Pod{Name: name, Priority: priority, NodeName: node, Requests: preemption.Resources{preemption.CPU: cpus}}
}

func endingSoon(p *preemption.Pod) *preemption.Pod {
	p.Termination, p.TerminatesAt = preemption.TerminatingOther, waitingSince.Add(30*time.Second)
	return p
}

// A gang awaits a part of a job, on a node where a lower pod was nominated before it. The expected values are model-labelled.
func TestAGangBehindALowerNomineeGoesOnWaiting(t *testing.T) {
	s := preemption.ClusterState{Now: waitingSince, PodGroups: []*preemption.PodGroup{
		{Name: "old", DisruptionMode: preemption.DisruptAll}, {Name: "new", DisruptionMode: preemption.DisruptAll},
	}}
	for i := range 65 {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.CPU: 8}}
		p := withCPUs(fmt.Sprint("p", i), 100, 8, n.Name)
		if i < 3 {
			p.Group, p.Priority = "old", 0
			endingSoon(p)
		}
		s.Nodes, s.Pods = append(s.Nodes, n), append(s.Pods, p)
	}
	s.Nodes[0].Allocatable[preemption.CPU] = 10
	nominees := []*preemption.Pod{withCPUs("low", 5, 2, ""), withCPUs("w0", 10, 4, ""), withCPUs("w1", 10, 4, "")}
	for i, p := range nominees {
		if p.NominatedNode, s.Pods = "n0", append(s.Pods, p); i > 0 {
			p.Group = "new"
		}
	}
	c := fixture.NewCluster(t, s)
	for d, err := range c.Schedule(t.Context(), waitingSince, nil) {
		if err != nil || len(d.Stop) > 0 || d.Refusal != "" {
			t.Errorf("%v stops %v, and is refused with %q: %v", d.Pods, d.Stop, d.Refusal, err)
		}
	}
}

// The table has a static pod as a unit, although it names no group.
func TestAGangAwaitsAStaticPod(t *testing.T) {
	static := endingSoon(withCPUs("static", 0, 2, "a"))
	static.Owner = preemption.Owner{Kind: "Node", Name: "a"}
	c := fixture.NewCluster(t, preemption.ClusterState{
		Now: waitingSince, Nodes: []*preemption.Node{{Name: "a", Allocatable: preemption.Resources{preemption.CPU: 4}}},
		Pods: []*preemption.Pod{withCPUs("batch", 0, 2, "a"), static},
	})
	e := &preemption.Evaluator{WaitFor: func(*preemption.Pod, []*preemption.Pod) bool { return true }}
	g := &preemption.Gang{Priority: 5, Members: []*preemption.Pod{withCPUs("m0", 5, 1, ""), withCPUs("m1", 5, 1, "")}}
	r, err := e.PreemptGroup(t.Context(), c, g, nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Delete) > 0 || len(r.Waiting) != 1 {
		t.Errorf("it evicts %v and awaits %v, want it to await the static pod", r.Delete, r.Waiting)
	}
}
