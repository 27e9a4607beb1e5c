package waiting

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
	"example.com/preemption/preemptiontest"
)

// In these tests, restarted jobs wait for their old pods while other jobs and a backlog compete for the room.

// The old pods draw each slice to its old rack, where nobody can be evicted.
func TestRestartedSlicesEvictNobody(t *testing.T) {
	onRacks(t, 24, func(s racks) {
		workers := job("train", 1000, 8)
		for i, m := range workers {
			m.Labels["slice"] = fmt.Sprint(i / 4)
			term := preemption.PodAffinityTerm{TopologyKey: "rack", Selector: &preemption.Selector{MatchLabels: m.Labels}}
			m.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{term}}
		}
		s.leave(workers, 0, 10, 20, 10, 30)
		s.Backlog = halfNode()
		s.wantStart(s.Submit(workers...), 30, 0)
	})
}

// The job has no constraints, but more than half of the nodes.
func TestALargeRestartedJobEvictsNobody(t *testing.T) {
	onRacks(t, 12, func(s racks) {
		workers := job("train", 1000, 8)
		s.leave(workers, 0, 10, 20, 20, 30)
		s.Backlog = halfNode()
		s.wantStart(s.Submit(workers...), 30, 0)
	})
}

// A queued job that can evict nobody must not reserve the room of a higher job, whose new pods come later.
func TestALowerRefusedJobLeavesARestartItsRoom(t *testing.T) {
	onRacks(t, 12, func(s racks) {
		workers := job("train", 1000, 4)
		s.leave(workers, 0, 30)
		s.Refill(halfNode())
		s.Submit(job("queued", 10, 2)...)
		s.Cycle()
		s.wantStart(s.Submit(workers...), 30, 0)
	})
}

// The higher job takes the first four nodes that are free. The other four are just as good for the lower one.
func TestTwoRestartedJobsEvictNobody(t *testing.T) {
	onRacks(t, 16, func(s racks) {
		higher, lower := job("train", 1000, 4), job("tune", 900, 4)
		s.leave(higher, 0, 10, 30)
		s.leave(lower, 4, 10, 30)
		s.Submit(higher...)
		s.wantStart(s.Submit(lower...), 30, 0)
	})
}

// A small critical pod evicts a neighbour of one old worker. That clears one nomination, but takes none of the gang's room.
func TestAClearedNominationEndsNoWait(t *testing.T) {
	onRacks(t, 16, func(s racks) {
		workers, neighbour, logs := job("train", 1000, 8), batch("neighbour", "n3"), pod("logs", "logs", 5000, "")
		neighbour.Requests, logs.Requests = preemption.Resources{"disk": 4}, preemption.Resources{"disk": 1}
		logs.NodeSelector = map[string]string{"host": "n3"}
		s.leave(workers, 0, 30)
		s.Put(neighbour)
		s.After(interval, func() { s.Submit(logs) })
		s.wantStart(s.Submit(workers...), 35, 1)
	})
}

// Another pod begins to hang in each cycle, and the gang must not go from one to the next.
func TestHangingPodsDelayAGangOnce(t *testing.T) {
	onRacks(t, 24, func(s racks) {
		workers := job("train", 1000, 2)
		s.leave(workers, 0, cycles.Never)
		for i, p := range job("other", 1000, 16) {
			p.NodeName = fmt.Sprint("n", 2+i)
			s.Put(p)
			s.After(interval*(i+1), func() { s.Stop(p, grace, cycles.Never) })
		}
		s.wantStart(s.Submit(workers...), 75, 4)
	})
}

// The package kube/stable makes a Deployment's pod unique if it tells a node autoscaler not to evict it.
func TestAnAnnotatedDeploymentWaitsForItsOldPod(t *testing.T) {
	onRacks(t, 2, func(s racks) {
		pods := job("web", 1000, 1)
		pods[0].Owner.Kind, pods[0].Unique = "ReplicaSet", true
		s.leave(pods, 0, 30)
		s.wantStart(s.Submit(pods...), 30, 0)
	})
}

// racks is a site whose nodes have 8 CPUs and 16 disks. Every four nodes are a rack.
type racks struct{ *cycles.Site }

// onRacks runs a test with both planners, and checks each decision for a gang.
func onRacks(t *testing.T, count int, test func(s racks)) {
	for _, planner := range planners {
		t.Run(fmt.Sprintf("%T", planner), func(t *testing.T) {
			state := preemption.ClusterState{Nodes: nodes(count, 8)}
			for i, n := range state.Nodes {
				n.Labels["rack"], n.Allocatable["disk"] = fmt.Sprint(i/4), 16
			}
			s := cycles.New(t, state, cycles.Settings{Waits: true, Planner: planner})
			s.Decided = func(e *preemption.Evaluator, r *preemption.GangResult) {
				check(t, preemptiontest.CheckGang(s.Cluster, r, preemptiontest.Settings{Evaluator: *e, Most: 1}))
			}
			test(racks{s})
		})
	}
}

// job returns workers that each need all CPUs of a node, and 12 disks.
func job(name string, priority int32, count int) (workers []*preemption.Pod) {
	for i := range count {
		p := pod(name, fmt.Sprint(name, "-", i), priority, "")
		p.Owner.Kind, p.Requests = "Job", preemption.Resources{preemption.CPU: 8000, "disk": 12}
		workers = append(workers, p)
	}
	return workers
}

func halfNode() *preemption.Pod {
	p := batch("batch", "")
	p.Requests[preemption.CPU] = 4000
	return p
}

// leave puts a job's old pods on the nodes from the first on. They are gone at these seconds in turn.
func (s racks) leave(workers []*preemption.Pod, first int, ends ...int) {
	for i, m := range workers {
		old := m.Clone()
		old.Name, old.UID, old.NodeName = "old-"+m.Name, "old-"+m.Name, fmt.Sprint("n", first+i)
		s.Put(old)
		s.Stop(old, grace, ends[i%len(ends)])
	}
}

// wantStart fills the nodes with batch pods. The job has to start by some second, and there may be so many victims.
func (s racks) wantStart(job *cycles.Arrival, second, victims int) {
	s.Helper()
	s.Refill(halfNode())
	s.Play(300)
	if job.Started > second || s.Victims > victims {
		s.Errorf("%s starts at second %d after %d evictions; want second %d and %d", job.Pods[0], job.Started, s.Victims, second, victims)
	}
}
