package combinations

import (
	"fmt"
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

// A pinnedScene has a pinned agent and a web pod on each node. Evicting either makes room for one member of a gang.
type pinnedScene struct {
	nodes      int
	queue      string
	agentStart time.Time // The web pods have started at noon.
}

func pinnedScenes() map[string]pinnedScene {
	scenes := map[string]pinnedScene{}
	for tenants, queue := range map[string]string{"without queues": "", "in a queue": "rest"} {
		for _, nodes := range list(1, 20) {
			name := fmt.Sprintf("%s/%d nodes/", tenants, nodes)
			scenes[name+"a younger DaemonSet pod"] = pinnedScene{nodes: nodes, queue: queue, agentStart: noon.Add(time.Hour)}
			scenes[name+"an older DaemonSet pod"] = pinnedScene{nodes: nodes, queue: queue, agentStart: noon.Add(-time.Hour)}
		}
	}
	return scenes
}

func (p pinnedScene) state() state {
	s := state{Nodes: manyMachines(p.nodes, p.nodes)}
	if p.queue != "" {
		s.Queues = list(&preemption.Queue{Name: p.queue, ByPriority: true})
	}
	for _, n := range s.Nodes {
		agent, web := pod("agent-"+n.Name, p.queue, n.Name, 0, gpus(4)), pod("web-"+n.Name, p.queue, n.Name, 0, gpus(4))
		agent.Owner.Kind, agent.Start, web.Start = "DaemonSet", p.agentStart, noon
		s.Pods = append(s.Pods, agent, web)
	}
	return s
}

func TestGangSparesAPinnedPodWithinANode(t *testing.T) {
	cases := []struct {
		name          string
		priority      int32 // The first web pod has this priority.
		pdb           bool  // The first web pod has an exhausted PDB.
		agentsEvicted int
	}{
		{name: "all else is equal"},
		{name: "a higher priority counts for more", priority: 1, agentsEvicted: 1},
		{name: "a PDB counts for more", pdb: true, agentsEvicted: 1},
	}
	for name, scene := range pinnedScenes() {
		g := gang("job", 100, pods(scene.nodes, "job", scene.queue, "", 100, gpus(4))...)
		for _, m := range g.Members {
			m.HostPorts = []preemption.HostPort{{Port: 80}} // Each member needs its own node.
		}
		for _, c := range cases {
			t.Run(name+"/"+c.name, func(t *testing.T) {
				s := scene.state()
				web := s.Pods[1]
				web.Priority = c.priority
				if c.pdb {
					web.Labels = map[string]string{"app": "web"}
					s.DisruptionBudgets = list(&preemption.PodDisruptionBudget{Namespace: "ns", Name: "web", Selector: selecting(web)})
				}
				want := append(times(c.agentsEvicted, "agent"), times(scene.nodes-c.agentsEvicted, "web")...)
				wantDeleted(t, askPlanners(t, sparingPinned, cluster(t, s), g), want...)
			})
		}
	}
}
