package main

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cases"
)

// The gangs without queues have plans that an integer program has proved best. The manual quotes the counts.
func TestQualityOnProvedCases(t *testing.T) {
	type count struct{ solvable, optimal, missed int }
	all := slices.DeleteFunc(cases.Read(t, "../../testdata/gpu-gangs.jsonl.gz"), func(x *cases.Case) bool {
		return len(x.Queues) > 0 || len(x.Preemptor.Members) == 1
	})
	for policy, want := range map[preemption.BudgetPolicy]count{
		preemption.BudgetsExact:     {168, 112, 0},
		preemption.BudgetsRespected: {164, 110, 1},
	} {
		var got count
		for _, x := range all {
			w, gang := loadCase(t, x, policy)
			victims, err := w.schedule(gang, time.Time{})
			if err != nil {
				t.Fatal(err)
			}
			w.checkRoom(t)
			best := harmOf(x, func(p *cases.Pod) bool { return slices.Contains(x.Best.Victims[0], p.Name) })
			ours := harmOf(x, func(p *cases.Pod) bool { return hasJob(victims, &job{name: jobName(p)}) })
			if x.Best.Members() == 0 || policy == preemption.BudgetsRespected && best.violations > 0 {
				if gang.state != pending {
					t.Errorf("%s: the gang is %s, but no legal plan exists", x.Name, gang.state)
				}
				continue
			}
			got.solvable++
			switch {
			case gang.state == pending:
				got.missed++
			case ours == best:
				got.optimal++
			case cmp.Or(ours.violations-best.violations, ours.topPriority-best.topPriority, ours.pods-best.pods) < 0:
				t.Errorf("%s: %+v beats the proved %+v", x.Name, ours, best)
			}
		}
		t.Logf("%v: %+v", policy, got)
		if got != want {
			t.Errorf("%v: %+v, want %+v", policy, got, want)
		}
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

// loadCase returns the case's cluster and its pending gang.
func loadCase(t *testing.T, x *cases.Case, policy preemption.BudgetPolicy) (*world, *job) {
	w := newWorld(policy)
	var racks []string
	machines := make(map[string]*machine)
	for _, n := range x.Nodes {
		rack := n.Labels[x.Preemptor.Within]
		if !slices.Contains(racks, rack) {
			racks = append(racks, rack)
		}
		machines[n.Name] = w.addMachine(slices.Index(racks, rack), n.Name, amounts(n.Cap))
	}
	members, covered := make(map[string][]*cases.Pod), make(map[string]int)
	for _, p := range x.Pods {
		members[jobName(p)] = append(members[jobName(p)], p)
		covered[p.Budget]++
	}
	services := make(map[string]*service)
	for _, b := range x.Budgets {
		services[b.Name] = w.addService(t, b.Name, covered[b.Name]-int(b.Allowed))
	}
	for _, first := range x.Pods {
		pods := members[jobName(first)]
		if first != pods[0] {
			continue
		}
		j := newJob(jobName(first), first.Priority)
		j.service = services[first.Budget]
		var on []*machine
		for _, p := range pods {
			j.tasks = append(j.tasks, &task{j, amounts(p.Req)})
			on = append(on, machines[p.Node])
		}
		j.reserve(on)
		j.start(time.Unix(first.Start, 0))
		w.jobs = append(w.jobs, j)
	}
	var needs []resources
	for _, p := range slices.Backward(x.Gang().Members) { // the case lists its small launcher first
		needs = append(needs, amounts(p.Requests))
	}
	gang := newJob("gang", x.Preemptor.Priority, needs...)
	w.jobs = append(w.jobs, gang)
	return w, gang
}
