// Jobs chooses victims for a scheduler that has its own placement and queue. It evicts jobs whole, for single tasks
// and for gangs. The decision is in preempt.go, and dryrun.go stands for your placement.
//
// README.md has the steps before and after a decision. To start a new scheduler, copy
// examples/jobqueue instead, which takes them all.
package main

import (
	"fmt"
	"log"
	"slices"
	"time"

	"example.com/preemption"
)

func main() {
	a, b, c := rack("a"), rack("b"), rack("c")
	search := gpuJob("search", 1, 2, 8)
	search.pdb = &preemption.PodDisruptionBudget{Name: "search", Allowed: 1} // too few for a job of two tasks
	search.pdb.Selector = &preemption.Selector{MatchLabels: map[string]string{"service": "search"}}
	search.start(a, time.Now())
	gpuJob("sweep", 10, 2, 6).start(b, time.Now())
	gpuJob("logs", 5, 2, 2).start(b, time.Now())
	gpuJob("render", 30, 2, 8).start(c, time.Now())

	show(gpuJob("debug", 100, 1, 2), slices.Collect(slices.Chunk(slices.Concat(a, b, c), 1)))
	show(gpuJob("train", 100, 4, 3), [][]*machine{a, b, c})
}

// start runs task i on machines[i]. The victim has all the job's tasks, also in the case of a domain that has only
// some. Otherwise the PDBs and PickOneNode would count too few.
func (j *job) start(machines []*machine, now time.Time) {
	var pods []*preemption.Pod
	var nodes []*preemption.Node
	for i, m := range machines {
		name := fmt.Sprint(j.name, "-", i)
		p := &preemption.Pod{Name: name, UID: name, Priority: j.priority, Start: now, Object: j.tasks[i]}
		if j.pdb != nil { // give your tasks their real labels, because a PDB protects only what its selector matches
			p.Namespace, p.Labels = j.pdb.Namespace, j.pdb.Selector.MatchLabels
		}
		pods, nodes = append(pods, p), append(nodes, m.node)
		m.free = m.free.minus(j.tasks[i])
		m.jobs = append(m.jobs, j)
	}
	j.victim = preemption.NewGroupVictim(j.name, pods, nodes)
}

func (m *machine) String() string { return m.node.Name }

func rack(name string) []*machine {
	return []*machine{
		{node: &preemption.Node{Name: name + "1"}, free: resources{gpus: 8}},
		{node: &preemption.Node{Name: name + "2"}, free: resources{gpus: 8}},
	}
}

func gpuJob(name string, priority int32, tasks int, gpusEach int64) *job {
	return &job{name: name, priority: priority, tasks: slices.Repeat([]resources{{gpus: gpusEach}}, tasks)}
}

func show(j *job, domains [][]*machine) {
	p, err := preempt(j, domains)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s needs %d x %d GPUs, and gets %v\n", j.name, len(j.tasks), j.tasks[0].gpus, p.machines)
	for _, v := range p.victims {
		fmt.Printf("  evict all %d tasks of %s\n", len(v.Pods), v.Group)
	}
}
