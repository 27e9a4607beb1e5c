package combinations

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// Two nodes have idle GPUs, but a filter keeps the worker off both.
func TestRefusedGangNamesTheFilter(t *testing.T) {
	port := list(preemption.HostPort{Port: 7070})
	licence := preemption.PodsFilter("Licence", true, func(p *preemption.Pod, _ *preemption.Node, _ []*preemption.Pod) preemption.Status {
		if p.Labels["licence"] == "" {
			return preemption.Status{}
		}
		return preemption.Status{Code: preemption.Unschedulable, Reasons: list("no licence left")}
	})
	type change func(n *preemption.Node, proxy, worker *preemption.Pod)
	for reason, apply := range map[string]change{
		"untolerated taint": func(n *preemption.Node, _, _ *preemption.Pod) {
			n.Taints = list(preemption.Taint{Key: "repair", Effect: preemption.NoSchedule})
		},
		"were unschedulable": func(n *preemption.Node, _, _ *preemption.Pod) { n.Unschedulable = true },
		"selector":           func(_ *preemption.Node, _, w *preemption.Pod) { w.NodeSelector = map[string]string{"rack": "z"} },
		"free ports":         func(_ *preemption.Node, p, w *preemption.Pod) { p.HostPorts, w.HostPorts = port, port },
		"no licence left":    func(_ *preemption.Node, _, w *preemption.Pod) { w.Labels = map[string]string{"licence": "x"} },
	} {
		for _, queues := range withAndWithoutTenants {
			s := state{Nodes: machines("a", "b"), Queues: queues}
			worker := pod("worker", "", "", 50, gpus(2))
			for _, n := range s.Nodes {
				proxy := pod("proxy-"+n.Name, "", n.Name, 50, gpus(1))
				apply(n, proxy, worker)
				s.Pods = append(s.Pods, proxy, pod("batch-"+n.Name, "", n.Name, 0, gpus(1)))
			}
			e := byDefault
			if worker.Labels["licence"] != "" {
				e.Filters = append(preemption.DefaultFilters(), licence)
			}
			for _, planner := range bothPlanners {
				r := askGang(t, e, cluster(t, s), gang("job", 50, pod("launcher", "", "", 50, gpus(1)), worker), planner)
				if strings.Count(r.Reason, reason) != 1 || strings.Count(r.Assignments[1].Reason, reason) != 1 {
					t.Errorf("%T, %d queues: want %q once for the gang and once for the worker:\n%s", planner, len(queues), reason, r.Explain())
				}
			}
		}
	}
}

// A port is to blame if two members share it, and not if only a potential victim holds it.
func TestRefusedGangBlamesOnlyPortsThatStay(t *testing.T) {
	for _, shared := range list(true, false) {
		batch, members := pod("batch", "", "a", 0, gpus(1)), pods(2, "worker", "", "", 50, gpus(1))
		if !shared {
			members = list(pod("huge", "", "", 50, gpus(9)))
		}
		for _, p := range slices.Concat(members, list(batch)) {
			p.HostPorts = list(preemption.HostPort{Port: 7070})
		}
		for _, planner := range bothPlanners {
			r := askGang(t, byDefault, cluster(t, state{Nodes: machines("a"), Pods: list(batch)}), gang("job", 50, members...), planner)
			want(t, fmt.Sprintf("whether %q names the port", r.Reason), strings.Contains(r.Reason, "free ports"), shared)
		}
	}
}
