package main

import (
	"fmt"
	"slices"
	"time"

	"pgregory.net/rapid"

	"example.com/preemption"
)

// A world is a scheduler with all its jobs. It computes room and allowances from the jobs alone, so that the
// checks do not depend on the scheduler's bookkeeping.
type world struct {
	*scheduler
	jobs     []*job
	services []*service
	starts   map[string]time.Time // by the name of the job
}

func newWorld(policy preemption.BudgetPolicy) *world {
	return &world{scheduler: &scheduler{budgetPolicy: policy}, starts: make(map[string]time.Time)}
}

func (w *world) addMachine(rack int, name string, capacity resources) *machine {
	if rack == len(w.racks) {
		w.racks = append(w.racks, nil)
	}
	m := &machine{node: &preemption.Node{Name: name, Allocatable: requests(capacity)}, capacity: capacity}
	m.node.Allocatable[preemption.PodCount] = 1000
	w.racks[rack] = append(w.racks[rack], m)
	return m
}

func (w *world) addService(t rapid.TB, name string, minimum int) *service {
	s, err := newService(name, minimum)
	if err != nil {
		t.Fatal(err)
	}
	w.services = append(w.services, s)
	return s
}

// snapshot copies the jobs, so compare them with the originals by name.
func (w *world) snapshot() *world {
	copied := &world{scheduler: w.scheduler, services: w.services, starts: w.starts}
	for _, j := range w.jobs {
		old := *j
		copied.jobs = append(copied.jobs, &old)
	}
	return copied
}

func hasJob(jobs []*job, j *job) bool {
	return slices.ContainsFunc(jobs, func(x *job) bool { return x.name == j.name })
}

func isOnItsMachines(j *job) bool   { return j.state == running || j.state == terminating }
func isOrWillBeRunning(j *job) bool { return j.state == running || j.state == waiting }

// blocks reports whether x keeps its room from j unless it is evicted.
func blocks(x, j *job) bool {
	return x.state == running || x.state == waiting && x.name != j.name && x.priority >= j.priority
}

func usage(j *job, m *machine) (sum resources) {
	for i, on := range j.machines {
		if on == m {
			sum.add(j.tasks[i].needs)
		}
	}
	return sum
}

// left is what the jobs that count leave of a machine.
func (w *world) left(m *machine, counts func(*job) bool) resources {
	left := m.capacity
	for _, j := range w.jobs {
		if counts(j) {
			left.subtract(usage(j, m))
		}
	}
	return left
}

// fits divides the room beside the jobs that count by the size of the job's equal tasks.
func (w *world) fits(j *job, d domain, counts func(*job) bool) bool {
	missing := int64(len(j.tasks))
	for _, m := range d {
		places := missing
		for i, left := range w.left(m, counts) {
			if need := j.tasks[0].needs[i]; need > 0 {
				places = min(places, max(left, 0)/need)
			}
		}
		missing -= places
	}
	return missing == 0
}

func (w *world) fitsWithout(j *job, d domain, gone []*job) bool {
	return w.fits(j, d, func(x *job) bool { return blocks(x, j) && !hasJob(gone, x) })
}

// surplus is the number of running tasks above the service's minimum.
func (w *world) surplus(s *service) int {
	tasks := 0
	for _, j := range w.jobs {
		if j.service == s && j.state == running {
			tasks += len(j.tasks)
		}
	}
	return tasks - s.minimum
}

// checkRoom wants each job placed whole or not at all, and no room given twice, either now or later.
func (w *world) checkRoom(t rapid.TB) {
	for _, j := range w.jobs {
		if j.state != pending && len(j.machines) != len(j.tasks) {
			t.Fatalf("%s has %d tasks on %v", j.name, len(j.tasks), j.machines)
		}
	}
	for _, m := range slices.Concat(w.racks...) {
		now, later := w.left(m, isOnItsMachines), w.left(m, isOrWillBeRunning)
		if slices.Min(now[:]) < 0 || slices.Min(later[:]) < 0 {
			t.Fatalf("%s has %v left now, and %v later", m, now, later)
		}
	}
}

func requests(r resources) preemption.Resources {
	return preemption.Resources{"gpu": r[gpus], "cpu": r[cpus], "memory": r[memory]}
}

func podOf(j *job, i int) *preemption.Pod {
	name := fmt.Sprint(j.name, "-", i)
	return &preemption.Pod{
		Name: name, UID: name, Priority: j.priority, Requests: requests(j.tasks[i].needs), Labels: j.service.labels(), Object: j.tasks[i],
	}
}

// cluster returns the world without the preemptor, as it will be once the terminating jobs are gone.
func (w *world) cluster(t rapid.TB, preemptor *job) *preemption.Cluster {
	var s preemption.ClusterState
	for _, m := range slices.Concat(w.racks...) {
		s.Nodes = append(s.Nodes, m.node)
	}
	for _, service := range w.services {
		pdb := *service.pdb
		pdb.Allowed = int32(max(w.surplus(service), 0))
		s.DisruptionBudgets = append(s.DisruptionBudgets, &pdb)
	}
	for _, j := range w.jobs {
		if !isOrWillBeRunning(j) || j.name == preemptor.name {
			continue
		}
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: j.name, Priority: j.priority, DisruptionMode: preemption.DisruptAll})
		for i, m := range j.machines {
			p := podOf(j, i)
			if j.state == running {
				p.Group, p.NodeName, p.Start = j.name, m.node.Name, w.starts[j.name]
			} else {
				p.NominatedNode = m.node.Name
			}
			s.Pods = append(s.Pods, p)
		}
	}
	c, err := preemption.NewCluster(s)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
