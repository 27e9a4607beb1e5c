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
