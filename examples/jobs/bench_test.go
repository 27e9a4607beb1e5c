package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// fullWorld fills machines of 8 GPUs, in racks of 20, with scattered jobs of 1 to 32 tasks. One job in ten has a PDB.
func fullWorld(b *testing.B, machines int) *world {
	rng := rand.New(rand.NewPCG(14, 3))
	w := newWorld(preemption.BudgetsRespected)
	var places []*machine
	for i := range machines {
		m := w.addMachine(i/20, fmt.Sprint("m", i), resources{gpus: 8})
		places = append(places, m, m, m, m)
	}
	rng.Shuffle(len(places), func(i, j int) { places[i], places[j] = places[j], places[i] })
	for len(places) > 0 {
		tasks := min(1<<rng.IntN(6), len(places))
		j := gpuJob(fmt.Sprint("job-", len(w.jobs)), rng.Int32N(10), tasks, 2)
		if len(w.jobs)%10 == 0 {
			j.service = w.addService(b, j.name, rng.IntN(2))
		}
		j.reserve(places[:tasks])
		w.starts[j.name] = time.Unix(rng.Int64N(1000), 0)
		j.start(w.starts[j.name])
		w.jobs = append(w.jobs, j)
		places = places[tasks:]
	}
	return w
}

// BenchmarkDecide times a decision for a single task and for a gang. The row "task-by-Victims" is the same loop
// with the victims of a Cluster that exists already.
func BenchmarkDecide(b *testing.B) {
	for _, machines := range []int{500, 5000} {
		w := fullWorld(b, machines)
		single := gpuJob("task", 100, 1, 4)
		oneRack := &scheduler{racks: []domain{slices.Concat(w.racks...)}, budgetPolicy: w.budgetPolicy}
		for _, row := range []struct {
			*scheduler
			job *job
		}{{w.scheduler, single}, {w.scheduler, gpuJob("gang", 100, 16, 4)}, {oneRack, gpuJob("gang-anywhere", 100, 16, 4)}} {
			b.Run(fmt.Sprintf("nodes=%d/for=%s", machines, row.job.name), func(b *testing.B) {
				for b.Loop() {
					p, err := row.decide(row.job)
					if err != nil || len(p.victims) == 0 {
						b.Fatalf("the plan is %+v with error %v, want victims", p, err)
					}
				}
			})
		}
		b.Run(fmt.Sprintf("nodes=%d/for=task-by-Victims", machines), func(b *testing.B) {
			cluster := w.cluster(b, single)
			want, err := w.decide(single)
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				if got := w.chooseByVictims(b, cluster, single); got != want.machines[0].node {
					b.Fatalf("the loop chooses %v, but the example %v", got, want.machines)
				}
			}
		})
	}
}

func (w *world) chooseByVictims(b *testing.B, cluster *preemption.Cluster, j *job) *preemption.Node {
	var candidates []*preemption.Candidate
	for _, m := range slices.Concat(w.racks...) {
		c := w.caseOf(newDryRun(j, domain{m}, roomLater))
		c.Victims = preemption.Victims(m.node, cluster, cluster.Groups())
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil {
			b.Fatal(err)
		}
		if s.Status.Fits() {
			candidates = append(candidates, &preemption.Candidate{Node: m.node, Victims: s.Victims, Violations: s.Violations})
		}
	}
	best, _ := preemption.PickOneNode(candidates)
	return best.Node
}
