package combinations

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

var sparingPinned = preemption.Evaluator{
	Compare: preemption.CompareSparingPinned,
	Orders:  slices.Insert(preemption.DefaultOrders(), 4, preemption.FewestPinned),
}

func TestSparingPinnedKeepsTheCostFirst(t *testing.T) {
	train, notebook := pod("train", "lab", "a1", 0, gpus(7)), pod("notebook", "lab", "a1", 0, gpus(1))
	train.Cost, train.Start, notebook.Cost, notebook.Start = 420, noon, 1, noon.Add(-time.Hour)
	c := cluster(t, state{Nodes: machines("a1"), Queues: list(queue("ads", gpus(8)), queue("lab", nil)), Pods: list(train, notebook)})
	e := sparingPinned
	e.Orders = slices.Insert(slices.Clone(e.Orders), 1, preemption.LowestCost)
	wantDeleted(t, askEveryWay(t, e, c, pod("test", "ads", "", 0, gpus(1))), "notebook")
}

// Either pod of a node makes room. The agent is pinned, and it is tried as the younger and as the older of the two.
func TestGangSparesAPinnedPodWithinANode(t *testing.T) {
	for home, queues := range map[string][]*preemption.Queue{"": nil, "rest": {{Name: "rest", ByPriority: true}}} {
		for _, nodes := range list(1, 20) {
			g := gang("job", 100, pods(nodes, "job", home, "", 100, gpus(4))...)
			for _, m := range g.Members {
				m.HostPorts = []preemption.HostPort{{Port: 80}} // one member to a node
			}
			for owner, younger := range map[string]time.Duration{"DaemonSet": time.Hour, "Node": -time.Hour} {
				s := state{Nodes: manyMachines(nodes, nodes), Queues: queues}
				for _, n := range s.Nodes {
					agent, web := pod("agent-"+n.Name, home, n.Name, 0, gpus(4)), pod("web-"+n.Name, home, n.Name, 0, gpus(4))
					agent.Owner.Kind, agent.Start, web.Start = owner, noon.Add(younger), noon
					s.Pods = append(s.Pods, agent, web)
				}
				wantDeleted(t, askPlanners(t, sparingPinned, cluster(t, s), g), times(nodes, "web")...)

				// A higher priority and a PDB count for more.
				oneAgent := append(list("agent"), times(nodes-1, "web")...)
				s.Pods[1].Priority = 1
				wantDeleted(t, askPlanners(t, sparingPinned, cluster(t, s), g), oneAgent...)
				s.Pods[1].Priority, s.Pods[1].Labels = 0, map[string]string{"app": "web"}
				s.DisruptionBudgets = list(&preemption.PodDisruptionBudget{Namespace: "ns", Name: "web", Selector: selecting(s.Pods[1])})
				wantDeleted(t, askPlanners(t, sparingPinned, cluster(t, s), g), oneAgent...)
			}
		}
	}
}
