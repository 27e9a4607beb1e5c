package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// scatteredJobs fills machines of 8 GPUs with jobs of 1 to 32 tasks. One job in ten has a PDB.
func scatteredJobs(machines int) *world {
	rng := rand.New(rand.NewPCG(14, 3))
	w := new(world)
	var places []*machine
	for range machines {
		m := w.addMachine(resources{gpus: 8})
		places = append(places, m, m, m, m)
	}
	rng.Shuffle(len(places), func(i, j int) { places[i], places[j] = places[j], places[i] })
	for len(places) > 0 {
		tasks := min(1<<rng.IntN(6), len(places))
		j := gpuJob(fmt.Sprint("job-", len(w.jobs)), rng.Int32N(10), tasks, 2)
		if len(w.jobs)%10 == 0 {
			j.pdb = w.addPDB(int32(tasks - rng.IntN(2)))
		}
		w.run(j, places[:tasks], rng.Int64N(1000))
		places = places[tasks:]
	}
	return w
}

// largeJobs has five jobs with one task on each of their machines of 8 GPUs. Each has a PDB, which protects only the
// first. If smallGPUs is not zero, each machine also runs a job of that size.
func largeJobs(tasks int, smallGPUs int64) *world {
	w := new(world)
	for i := range 5 {
		for range tasks {
			m := w.addMachine(resources{gpus: 8})
			if smallGPUs > 0 {
				w.run(gpuJob("small-"+m.node.Name, 0, 1, smallGPUs), []*machine{m}, 0)
			}
		}
		j := gpuJob(fmt.Sprint("large-", i), int32(10+i), tasks, 8-smallGPUs)
		j.pdb = w.addPDB(int32(i * tasks))
		w.run(j, w.machines[i*tasks:], 0)
	}
	return w
}

// BenchmarkPreempt decides on 5,000 machines. The metric x-Evaluator is the example's time as a multiple of that of
// NewCluster and the Evaluator together. In the last row no large job is enough by itself, so each is read again on
// each of its machines.
func BenchmarkPreempt(b *testing.B) {
	scattered := scatteredJobs(5000)
	for _, row := range []struct {
		world      *world
		job        *job
		domainSize int
	}{
		{scattered, gpuJob("task", 100, 1, 4), 1},
		{scattered, gpuJob("gang-of-512", 100, 512, 8), 5000},
		{largeJobs(1000, 0), gpuJob("task-beside-jobs-of-1000", 100, 1, 8), 1},
		{largeJobs(1000, 2), gpuJob("task-beside-large-and-small-jobs", 100, 1, 6), 1},
		{largeJobs(1000, 2), gpuJob("task-that-evicts-both", 100, 1, 8), 1},
	} {
		b.Run("for="+row.job.name, func(b *testing.B) {
			domains, state := row.world.domainsOf(row.domainSize), row.world.state()
			for b.Loop() {
				if p := mustPreempt(b, row.job, domains); len(p.victims) == 0 {
					b.Fatal("the plan has no victims")
				}
			}
			start := time.Now()
			for range b.N {
				evaluate(b, fixture.NewCluster(b, state), row.job)
			}
			b.ReportMetric(float64(b.Elapsed())/float64(time.Since(start)), "x-Evaluator")
		})
	}
}

func evaluate(b *testing.B, c *preemption.Cluster, j *job) {
	e := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	gang := &preemption.Gang{Name: j.name, Priority: j.priority, Members: membersOf(j)}
	var err error
	if len(j.tasks) == 1 {
		_, err = e.Preempt(b.Context(), c, gang.Members[0])
	} else {
		_, err = e.PreemptGroup(b.Context(), c, gang, preemption.BestPlacement{})
	}
	if err != nil {
		b.Fatal(err)
	}
}
