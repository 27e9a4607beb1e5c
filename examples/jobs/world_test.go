package main

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// A world computes room from its nodes and pods alone, so that the checks do not depend on the example's dry run.
type world struct {
	machines []*machine
	jobs     []*job
	pdbs     []*preemption.PodDisruptionBudget
}

func requests(r resources) preemption.Resources {
	return preemption.Resources{"gpu": r.gpus, "cpu": r.cpus, "memory": r.memory}
}

func (w *world) addMachine(capacity resources) *machine {
	m := &machine{node: &preemption.Node{Name: fmt.Sprint("m", len(w.machines)), Allocatable: requests(capacity)}, free: capacity}
	m.node.Allocatable[preemption.PodCount] = 1000
	w.machines = append(w.machines, m)
	return m
}

func (w *world) addPDB(allowed int32) *preemption.PodDisruptionBudget {
	name := fmt.Sprint("service-", len(w.pdbs))
	selector := &preemption.Selector{MatchLabels: map[string]string{"service": name}}
	pdb := &preemption.PodDisruptionBudget{Name: name, Selector: selector, Allowed: allowed}
	w.pdbs = append(w.pdbs, pdb)
	return pdb
}

func (w *world) run(j *job, on []*machine, start int64) {
	j.start(on, time.Unix(start, 0))
	w.jobs = append(w.jobs, j)
}

func (w *world) domainsOf(size int) [][]*machine {
	return slices.Collect(slices.Chunk(w.machines, size))
}

// left is the room on a machine once the victims are gone.
func (w *world) left(m *machine, gone []*preemption.Victim) preemption.Resources {
	left := requests(amounts(m.node.Allocatable))
	for _, j := range w.jobs {
		for i, p := range j.victim.Pods {
			if j.victim.Nodes[i] == m.node && !slices.Contains(gone, j.victim) {
				take(left, p.Object.(resources))
			}
		}
	}
	return left
}

func take(left preemption.Resources, task resources) {
	for name, need := range requests(task) {
		left[name] -= need
	}
}

// fitsWithout divides the room by the size of the job's equal tasks.
func (w *world) fitsWithout(j *job, domain []*machine, gone []*preemption.Victim) bool {
	missing := int64(len(j.tasks))
	for _, m := range domain {
		places, left := missing, w.left(m, gone)
		for name, need := range requests(j.tasks[0]) {
			if need > 0 {
				places = min(places, left[name]/need)
			}
		}
		missing -= places
	}
	return missing == 0
}

// checkLegal wants the whole job in one domain with room, and only victims that nothing protects.
func (w *world) checkLegal(t *testing.T, j *job, domains [][]*machine, p plan) {
	t.Helper()
	hasAll := func(domain []*machine) bool {
		return !slices.ContainsFunc(p.machines, func(m *machine) bool { return !slices.Contains(domain, m) })
	}
	if len(p.machines) != len(j.tasks) || !slices.ContainsFunc(domains, hasAll) {
		t.Fatalf("%s is on %v, want %d machines of one domain", j.name, p.machines, len(j.tasks))
	}
	left := make(map[*machine]preemption.Resources)
	for i, m := range p.machines {
		if left[m] == nil {
			left[m] = w.left(m, p.victims)
		}
		take(left[m], j.tasks[i])
		if min(left[m]["gpu"], left[m]["cpu"], left[m]["memory"]) < 0 {
			t.Fatalf("%s leaves %v of %s", j.name, left[m], m)
		}
	}
	charged := make(map[*preemption.PodDisruptionBudget]int)
	for _, x := range w.jobs {
		if !slices.Contains(p.victims, x.victim) {
			continue
		}
		charged[x.pdb] += len(x.tasks)
		if x.priority >= j.priority || x.pdb != nil && charged[x.pdb] > int(x.pdb.Allowed) {
			t.Fatalf("%s may not evict %s", j.name, x.name)
		}
	}
}

func (w *world) state() preemption.ClusterState {
	s := preemption.ClusterState{DisruptionBudgets: w.pdbs, AsKubeScheduler: true} // as the four functions
	for _, m := range w.machines {
		s.Nodes = append(s.Nodes, m.node)
	}
	for _, j := range w.jobs {
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: j.name, Priority: j.priority, DisruptionMode: preemption.DisruptAll})
		for i, p := range j.victim.Pods {
			bound := p.Clone()
			bound.Group, bound.NodeName, bound.Requests = j.name, j.victim.Nodes[i].Name, requests(p.Object.(resources))
			s.Pods = append(s.Pods, bound)
		}
	}
	return s
}

func membersOf(j *job) (pods []*preemption.Pod) {
	for i, task := range j.tasks {
		pods = append(pods, &preemption.Pod{Name: fmt.Sprint(j.name, "-", i), Priority: j.priority, Requests: requests(task)})
	}
	return pods
}

func mustPreempt(t testing.TB, j *job, domains [][]*machine) plan {
	t.Helper()
	p, err := preempt(j, domains)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func jobNames(victims []*preemption.Victim) (names []string) {
	for _, v := range victims {
		names = append(names, v.Group)
	}
	return names
}
