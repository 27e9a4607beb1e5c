package schedule_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
)

// In a full cluster with tenants, a pod of a high service is deleted after each pause. A lower job is restarted meanwhile.
// Each deleted pod is free room to wait for, but its replacement takes that room.
func TestRestartsOfOthersDoNotKeepAJobWaiting(t *testing.T) {
	for _, tt := range []struct{ pause, tasks, longestWait int }{{11, 1, 180}, {11, 2, 180}, {0, 1, 35}, {0, 2, 35}} {
		state := preemption.ClusterState{PodGroups: []*preemption.PodGroup{
			{Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 1}, {Name: "report", DisruptionMode: preemption.DisruptAll},
		}}
		for i := range 6 {
			state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{gpu: 2}})
		}
		replica := func(app, name string, priority int32, node string) *preemption.Pod {
			p := pod(name, priority, node)
			p.Owner = preemption.Owner{Kind: "ReplicaSet", Name: app}
			return p
		}
		s := scheduled(t, cycles.New(t, state, cycles.Settings{}))
		s.Backlog = replica("batch", "batch", 10, "")
		web, next := &cycles.Service{Template: *replica("front", "front", 1000, ""), Replicas: 5}, -1
		s.Deploy(web, func() []*preemption.Node { next++; return state.Nodes[next:] })
		for second := 1; tt.pause > 0 && second < 1200; second += tt.pause {
			s.After(second, func() { s.DeleteOldest(web) })
		}
		var old, fresh []*preemption.Pod
		for i := range tt.tasks {
			old = append(old, replica("report", fmt.Sprint("old-", i), 500, state.Nodes[5-i].Name))
			fresh = append(fresh, replica("report", fmt.Sprint("new-", i), 500, ""))
			s.Put(old[i])
		}
		s.Play(100)
		for i := range old {
			if s.Stop(old[i], 30, 30); tt.tasks > 1 {
				fresh[i].Group = "report"
			}
		}
		a := s.Submit(fresh...)
		s.Play(1300)
		if waited := a.Started - a.Since; waited > tt.longestWait || tt.pause == 0 && s.Victims > 0 {
			t.Errorf("%+v: the job waits for %d s, with %d victims", tt, waited, s.Victims)
		}
	}
}

// scheduled lets the loop of the README run a site.
func scheduled(t *testing.T, s *cycles.Site) *cycles.Site {
	s.Pass = func() time.Time {
		for d, err := range s.Schedule(t.Context(), cycles.At(s.Now), nil) {
			for _, p := range d.Stop {
				err = errors.Join(err, s.Evict(p))
			}
			for _, p := range d.Start {
				err = errors.Join(err, s.Bind(p, p.NodeName))
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		return cycles.At(s.Now + 5)
	}
	return s
}
