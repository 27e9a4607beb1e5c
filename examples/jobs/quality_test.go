package main

import (
	"cmp"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cases"
)

// The gangs without queues have plans that an integer program has proved best. The manual quotes the counts.
func TestQualityOnProvedCases(t *testing.T) {
	type count struct{ solvable, optimal, missed int }
	all := slices.DeleteFunc(cases.Read(t, "../../testdata/gpu-gangs.jsonl.gz"), func(x *cases.Case) bool {
		return len(x.Queues) > 0 || len(x.Preemptor.Members) == 1
	})
	var got count
	for _, x := range all {
		w, racks, gang := loadCase(x)
		p := mustPreempt(t, gang, racks)
		best := harmOf(x, func(pod *cases.Pod) bool { return slices.Contains(x.Best.Victims[0], pod.Name) })
		if x.Best.Members() == 0 || best.violations > 0 {
			if p.machines != nil {
				t.Errorf("%s: the gang gets %v, but no legal plan exists", x.Name, p.machines)
			}
			continue
		}
		got.solvable++
		if p.machines == nil {
			got.missed++
			continue
		}
		w.checkLegal(t, gang, racks, p)
		ours := harmOf(x, func(pod *cases.Pod) bool { return slices.Contains(jobNames(p.victims), jobName(pod)) })
		switch {
		case ours == best:
			got.optimal++
		case cmp.Or(ours.topPriority-best.topPriority, ours.pods-best.pods) < 0:
			t.Errorf("%s: %+v beats the proved %+v", x.Name, ours, best)
		}
	}
	t.Logf("%+v", got)
	if want := (count{164, 110, 1}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// harm is what the integer program minimized, in its order.
type harm struct{ violations, topPriority, pods int32 }

func harmOf(x *cases.Case, evicted func(*cases.Pod) bool) (h harm) {
	charged := make(map[string]int32)
	for _, p := range x.Pods {
		if evicted(p) {
			charged[p.Budget]++
			h.topPriority = max(h.topPriority, p.Priority)
			h.pods++
		}
	}
	for _, b := range x.Budgets {
		h.violations += max(charged[b.Name]-b.Allowed, 0)
	}
	return h
}

func jobName(p *cases.Pod) string { return cmp.Or(p.Group, p.Name) }

func amounts(r preemption.Resources) resources {
	return resources{gpus: r["gpu"], cpus: r["cpu"], memory: r["memory"]}
}

// loadCase returns the case's cluster, its racks and its pending gang.
func loadCase(x *cases.Case) (w *world, racks [][]*machine, gang *job) {
	w = new(world)
	var labels []string
	machines := make(map[string]*machine)
	for _, n := range x.Nodes {
		label := n.Labels[x.Preemptor.Within]
		if !slices.Contains(labels, label) {
			labels, racks = append(labels, label), append(racks, nil)
		}
		machines[n.Name] = w.addMachine(amounts(n.Cap))
		i := slices.Index(labels, label)
		racks[i] = append(racks[i], machines[n.Name])
	}
	members := make(map[string][]*cases.Pod)
	for _, p := range x.Pods {
		members[jobName(p)] = append(members[jobName(p)], p)
	}
	pdbs := make(map[string]*preemption.PodDisruptionBudget)
	for _, b := range x.Budgets {
		pdbs[b.Name] = w.addPDB(b.Allowed)
	}
	for _, first := range x.Pods {
		pods := members[jobName(first)]
		if first != pods[0] {
			continue
		}
		j := &job{name: jobName(first), priority: first.Priority, pdb: pdbs[first.Budget]}
		var on []*machine
		for _, p := range pods {
			j.tasks, on = append(j.tasks, amounts(p.Req)), append(on, machines[p.Node])
		}
		w.run(j, on, first.Start)
	}
	gang = &job{name: x.Name, priority: x.Preemptor.Priority}
	for _, p := range slices.Backward(x.Gang().Members) { // the case lists its small launcher first
		gang.tasks = append(gang.tasks, amounts(p.Requests))
	}
	return w, racks, gang
}
