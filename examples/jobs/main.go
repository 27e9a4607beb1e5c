// Jobs is a small batch scheduler with its own types, and without a Cluster. It evicts jobs whole, and preempts
// for single tasks and for gangs. Read scheduler.go first, and then preempt.go, which calls the library.
package main

import (
	"fmt"
	"log"
	"slices"
	"time"

	"example.com/preemption"
)

func main() {
	singleTasks()
	gangs()
}

func singleTasks() {
	fmt.Println("Racks a, b and c each have two machines of 8 GPUs.")
	s := &scheduler{racks: []domain{rack("a"), rack("b"), rack("c")}, budgetPolicy: preemption.BudgetsRespected}
	search, err := newService("search", 2)
	if err != nil {
		log.Fatal(err)
	}
	search1, search2 := gpuJob("search-1", 10, 2, 8), gpuJob("search-2", 20, 2, 8)
	search1.service, search2.service = search, search
	show(s, search1, search2, gpuJob("render", 30, 2, 8))

	fmt.Println("\nA single task evicts a whole job. A PDB keeps 2 of the 4 search tasks running.")
	show(s, gpuJob("debug", 100, 1, 8))
	fmt.Println("The next task shares the freed room. The third finds the PDB spent, and spares search-2.")
	show(s, gpuJob("test", 100, 1, 8), gpuJob("notebook", 100, 1, 8))
}

func gangs() {
	fmt.Println("\nThe same racks start afresh. A gang that fits evicts nobody.")
	s := &scheduler{racks: []domain{rack("a"), rack("b"), rack("c")}, budgetPolicy: preemption.BudgetsRespected}
	sweep := gpuJob("sweep", 10, 2, 6)
	show(s, gpuJob("render", 30, 2, 8), sweep, gpuJob("logs", 5, 2, 2), gpuJob("index", 20, 2, 8))

	fmt.Println("\nTwo gangs arrive together. The first takes the cheapest rack, and holds its room.")
	train, tune := gpuJob("train", 100, 4, 3), gpuJob("tune", 100, 2, 6)
	show(s, train, tune)
	fmt.Println("Now sweep is gone, but index is still terminating.")
	sweep.release()
	show(s, train, tune)
}

func rack(name string) domain {
	return domain{
		{node: &preemption.Node{Name: name + "1"}, capacity: resources{gpus: 8}},
		{node: &preemption.Node{Name: name + "2"}, capacity: resources{gpus: 8}},
	}
}

func gpuJob(name string, priority int32, tasks int, gpusEach int64) *job {
	return newJob(name, priority, slices.Repeat([]resources{{gpus: gpusEach}}, tasks)...)
}

// show schedules the jobs in turn, and prints each decision.
func show(s *scheduler, jobs ...*job) {
	for _, j := range jobs {
		victims, err := s.schedule(j, time.Now())
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("  %-8s  priority %3d  %d x %d GPUs  %s on %v",
			j.name, j.priority, len(j.tasks), j.tasks[0].needs[gpus], j.state, j.machines)
		for _, v := range victims {
			fmt.Printf(", evicts %s from %v", v.name, v.machines)
		}
		fmt.Println()
	}
}
