package pools

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

var (
	noon         = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	bothPlanners = []preemption.Planner{preemption.GivenPlacement{}, preemption.BestPlacement{}}
)

func check(t testing.TB, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

func advised() *preemption.Evaluator {
	return &preemption.Evaluator{
		Budgets: preemption.BudgetsRespected, Eligible: preemption.SpareStuck(noon, 2*time.Minute),
		SpareLastReplicas: true, CountNominees: true,
	}
}

func waiting() *preemption.Evaluator {
	e := advised()
	e.WaitFor = preemption.EndingWithinLimit(noon, time.Minute, noon)
	return e
}

func preempt(t testing.TB, e *preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	r, err := e.Preempt(t.Context(), c, p)
	check(t, err)
	return r
}

func anyPod(*preemption.Pod) bool { return true }

func app(name string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{"app": name}}
}

func term(topologyKey, appName string) []preemption.PodAffinityTerm {
	return []preemption.PodAffinityTerm{{TopologyKey: topologyKey, Selector: app(appName)}}
}

func spreadOverZones(appName string) *preemption.Constraints {
	return &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: app(appName)}}}
}

func atomicGroup(namespace, name string, priority int32) *preemption.PodGroup {
	return &preemption.PodGroup{Namespace: namespace, Name: name, Priority: priority, DisruptionMode: preemption.DisruptAll}
}

// A scene builds a cluster by hand. Its nodes have 64 CPUs and share one zone, and its pods have priority 0.
type scene struct{ state preemption.ClusterState }

func (s *scene) addNode(pool string) *preemption.Node {
	name := fmt.Sprint("node-", len(s.state.Nodes))
	n := &preemption.Node{
		Name: name, Labels: map[string]string{"host": name, "pool": pool, "zone": "a"},
		Allocatable: preemption.Resources{"cpu": 64, "memory": 64, preemption.PodCount: 110},
	}
	s.state.Nodes = append(s.state.Nodes, n)
	return n
}

func (s *scene) addPod(n *preemption.Node, cpus int64) *preemption.Pod {
	p := &preemption.Pod{Name: fmt.Sprint("pod-", len(s.state.Pods)), NodeName: n.Name, Requests: preemption.Resources{"cpu": cpus}}
	s.state.Pods = append(s.state.Pods, p)
	return p
}

func (s *scene) cluster(t testing.TB) *preemption.Cluster {
	return fixture.NewCluster(t, s.state)
}

// pendingIn returns a pod of priority 100 that selects a pool, unless that is "".
func pendingIn(pool string, cpus int64) *preemption.Pod {
	p := &preemption.Pod{Name: "new", Priority: 100, Requests: preemption.Resources{"cpu": cpus}}
	if pool != "" {
		p.NodeSelector = map[string]string{"pool": pool}
	}
	return p
}

func gangOf(members int, template *preemption.Pod) *preemption.Gang {
	g := &preemption.Gang{Namespace: template.Namespace, Name: "job", Priority: template.Priority}
	for i := range members {
		p := template.Clone()
		p.Name = fmt.Sprint("member-", i)
		p.UID = p.Name
		g.Members = append(g.Members, p)
	}
	return g
}
