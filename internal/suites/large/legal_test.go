package large

import (
	"cmp"
	"testing"

	"example.com/preemption"
)

// preemptiontest.CheckGang would take minutes at these sizes. So this file checks the rules that apply in a site.

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkPlacement evicts the victims, and binds one member after another if the filters accept it as a single pod.
func checkPlacement(t *testing.T, c *preemption.Cluster, filters []preemption.Filter, r *preemption.GangResult) {
	t.Helper()
	g, placed := r.Gang, countPlaced(r.Assignments)
	if placed == 0 && len(r.Delete) == 0 {
		return
	}
	if placed < cmp.Or(g.MinCount, len(g.Members)) {
		t.Fatalf("only %d members are placed", placed)
	}
	for _, p := range r.Delete {
		must(t, c.RemovePod(p.Namespace, p.Name))
	}
	domains := make(map[string]bool)
	for _, a := range r.Assignments {
		if a.Node != nil {
			domains[a.Node.Labels[g.Within]] = true
			bind(t, c, filters, a)
		}
	}
	if len(domains) > 1 {
		t.Fatalf("the members are in %d domains", len(domains))
	}
}

func bind(t *testing.T, c *preemption.Cluster, filters []preemption.Filter, a preemption.Assignment) {
	t.Helper()
	prepared, err := preemption.All(filters...).Prepare(a.Pod, c)
	must(t, err)
	run, err := prepared.Begin(a.Node)
	must(t, err)
	status, err := run.Fits()
	must(t, err)
	if !status.Fits() {
		t.Fatalf("%s does not fit on %s: %v", a.Pod, a.Node.Name, status)
	}
	bound := a.Pod.Clone()
	bound.NodeName = a.Node.Name
	must(t, c.AddPod(bound))
}

// checkVictims wants groups to go whole. Without queues a victim needs a lower priority. With queues, only a team's
// last victim may take it below its guarantee.
func checkVictims(t *testing.T, state preemption.ClusterState, r *preemption.GangResult) {
	t.Helper()
	gone, ended := make(map[*preemption.Pod]bool), make(map[string]bool)
	largest, left := make(map[string]int64), make(map[string]int64) // cpu by queue
	for _, v := range r.Victims {
		cpu, queue := int64(0), v.Pods[0].Queue
		for _, p := range v.Pods {
			gone[p], ended[p.Group] = true, p.Group != ""
			cpu += p.Requests[preemption.CPU]
		}
		largest[queue] = max(largest[queue], cpu)
	}
	for _, p := range state.Pods {
		switch {
		case gone[p] && state.Queues == nil && p.Priority >= r.Gang.Priority:
			t.Fatalf("%s of priority %d is evicted", p, p.Priority)
		case !gone[p] && ended[p.Group]:
			t.Fatalf("%s stays without the rest of its group", p)
		case !gone[p]:
			left[p.Queue] += p.Requests[preemption.CPU]
		}
	}
	for _, q := range state.Queues {
		if cpu := largest[q.Name]; cpu > 0 && left[q.Name]+cpu <= q.Guarantee[preemption.CPU] {
			t.Fatalf("queue %s loses pods that it has not borrowed", q.Name)
		}
	}
}

func checkEligible(t *testing.T, e preemption.Evaluator, r *preemption.GangResult) {
	t.Helper()
	for _, v := range r.Victims {
		for _, n := range v.Nodes {
			if e.Eligible != nil && !e.Eligible(r.Gang.Members[0], v, n) {
				t.Fatalf("%s is evicted although Eligible spares it on %s", v, n.Name)
			}
		}
	}
}
