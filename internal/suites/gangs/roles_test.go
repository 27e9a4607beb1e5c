package gangs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// These gangs have several roles, and most are too large for placing members one by one; see isSmall. The search over
// sets cannot express their constraints. The suite planted has generated gangs of this kind.

// A gpuSite is a full cluster under the rules of 1.37. Its racks have 16 nodes of 8 GPUs, and belong to three zones in
// turn. It also has three empty CPU nodes, each in a rack of its own.
type gpuSite struct{ state *preemption.ClusterState }

// newGPUSite runs eight pods on each GPU node, but only one on each of the last cheapNodes.
func newGPUSite(racks, cheapNodes int) gpuSite {
	s := gpuSite{&preemption.ClusterState{Release: preemption.Release137, AsKubeScheduler: true}}
	for i := range 16 * racks {
		pods := int64(8)
		if i >= 16*racks-cheapNodes {
			pods = 1
		}
		s.fill(s.addNode("gpu", i/16), pods)
	}
	for rack := range 3 {
		s.addNode("cpu", rack)
	}
	return s
}

func (s gpuSite) addNode(pool string, rack int) *preemption.Node {
	name := fmt.Sprint("node-", len(s.state.Nodes))
	n := &preemption.Node{
		Name: name, Allocatable: preemption.Resources{"cpu": 96, preemption.PodCount: 110},
		Labels: map[string]string{"host": name, "pool": pool, "rack": fmt.Sprint(pool, rack), "zone": fmt.Sprint(rack % 3)},
	}
	if pool == "gpu" {
		n.Allocatable["gpu"] = 8
	}
	s.state.Nodes = append(s.state.Nodes, n)
	return n
}

// fill runs equal pods of priority 10 that take all GPUs of a node, and returns them.
func (s gpuSite) fill(n *preemption.Node, pods int64) []*preemption.Pod {
	for range pods {
		name := fmt.Sprint("pod-", len(s.state.Pods))
		s.state.Pods = append(s.state.Pods, &preemption.Pod{
			Name: name, UID: name, NodeName: n.Name, Priority: 10, Owner: preemption.Owner{Kind: "Job", Name: "sweep"},
			Requests: preemption.Resources{"cpu": 80 / pods, "gpu": 8 / pods},
		})
	}
	return s.state.Pods[len(s.state.Pods)-int(pods):]
}

// role returns equal members. They select the pool with GPUs if they request any, and otherwise the CPU nodes.
func role(name string, count int, gpus, cpus int64) (members []*preemption.Pod) {
	for i := range count {
		m := &preemption.Pod{
			Name: fmt.Sprint(name, "-", i), Priority: 100, Labels: map[string]string{"job": "train", "role": name},
			Requests: preemption.Resources{"cpu": cpus}, NodeSelector: map[string]string{"pool": "cpu"},
		}
		if gpus > 0 {
			m.Requests["gpu"], m.NodeSelector["pool"] = gpus, "gpu"
		}
		members = append(members, m)
	}
	return members
}

// spreadByZone spreads each member among the pods that have its value of a label.
func spreadByZone(label string, roles ...[]*preemption.Pod) []*preemption.Pod {
	members := slices.Concat(roles...)
	for _, m := range members {
		spread := preemption.TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1, Selector: labelled(label, m.Labels[label])}
		m.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
	}
	return members
}

func inOneRack(members []*preemption.Pod) []*preemption.Pod {
	for _, m := range members {
		term := preemption.PodAffinityTerm{TopologyKey: "rack", Selector: labelled("role", m.Labels["role"])}
		m.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{term}}
	}
	return members
}

func withHostPort(pods []*preemption.Pod) []*preemption.Pod {
	for _, p := range pods {
		p.HostPorts = []preemption.HostPort{{Port: 29500}}
	}
	return pods
}

func gangOf(roles ...[]*preemption.Pod) *preemption.Gang {
	return &preemption.Gang{Name: "train", Priority: 100, Members: slices.Concat(roles...)}
}

func advisedSettings() *preemption.Evaluator {
	return &preemption.Evaluator{
		Budgets: preemption.BudgetsRespected, Eligible: preemption.SpareStuck(time.Unix(1e9, 0), 2*time.Minute),
		SpareLastReplicas: true, CountNominees: true,
	}
}

// wantVictims asks BestPlacement with and without the advised settings, and wants so many victims of priority 10.
func (s gpuSite) wantVictims(t *testing.T, victims int, roles ...[]*preemption.Pod) {
	t.Helper()
	c := fixture.NewCluster(t, *s.state)
	for name, e := range map[string]*preemption.Evaluator{"no settings": {}, "the advised settings": advisedSettings()} {
		r, err := e.PreemptGroup(fixture.Strict(t), c, gangOf(roles...), preemption.BestPlacement{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Outcome != preemption.OutcomePreempt || len(r.Delete) != victims {
			t.Errorf("%s: the outcome is %s with %d victims, want %d", name, r.Outcome, len(r.Delete), victims)
		}
		if i := slices.IndexFunc(r.Delete, func(p *preemption.Pod) bool { return p.Priority > 10 }); i >= 0 {
			t.Errorf("%s: the gang evicts priority %d, want 10", name, r.Delete[i].Priority)
		}
	}
}

// In the following tests each member with GPUs needs a whole node, and none is empty. So no plan has fewer victims than
// there are such members, and the cheap nodes allow exactly that many.

func TestSpreadGangWithAMaster(t *testing.T) {
	for _, racks := range []int{18, 30} { // The gang is small on 291 nodes, but not on 483.
		for _, cpus := range []int64{80, 88} { // The first master equals the workers.
			t.Run(fmt.Sprint(racks, " racks, ", cpus, " CPUs"), func(t *testing.T) {
				newGPUSite(racks, 48).wantVictims(t, 32, spreadByZone("job", role("master", 1, 8, cpus), role("worker", 31, 8, 80)))
			})
		}
	}
}

func TestSpreadGangOfAThousandWithAMaster(t *testing.T) {
	size.Slow(t)
	newGPUSite(313, 1008).wantVictims(t, 1000, spreadByZone("job", role("master", 1, 8, 88), role("worker", 999, 8, 80)))
}

// The head and the loaders request no GPUs, so they can evict a borrower only after the workers are placed. But their spread
// has to hold in the gang's own order, so only a placer finds a plan. Each worker and each CPU node needs one victim.
func TestSpreadGangWithLoadersAmongQueues(t *testing.T) {
	s := newGPUSite(30, 48)
	for _, n := range s.state.Nodes[16*30:] {
		s.state.Pods = append(s.state.Pods, &preemption.Pod{Name: n.Name, NodeName: n.Name, Priority: 10, Requests: preemption.Resources{"cpu": 96}})
	}
	members := spreadByZone("job", role("head", 1, 0, 8), role("loader", 3, 0, 16), role("worker", 32, 8, 80))
	s.addQueues(members)
	s.wantVictims(t, 35, members)
}

// addQueues makes all running pods borrow from the members' queue.
func (s gpuSite) addQueues(members []*preemption.Pod) {
	s.state.Queues = []*preemption.Queue{{Name: "ml", Guarantee: preemption.Resources{"gpu": 1000}}, {Name: "other"}}
	for _, p := range s.state.Pods {
		p.Queue = "other"
	}
	for _, m := range members {
		m.Queue = "ml"
	}
}

func TestTwoRolesThatEachSpread(t *testing.T) {
	newGPUSite(30, 48).wantVictims(t, 32, spreadByZone("role", role("loader", 6, 0, 8), role("worker", 32, 8, 80)))
}

func TestSpreadGangWithAMasterSparesAHigherPriority(t *testing.T) {
	s := newGPUSite(30, 16*30)
	for _, p := range s.state.Pods[:16*27] {
		p.Priority = 90
	}
	s.wantVictims(t, 32, spreadByZone("job", role("master", 1, 8, 88), role("worker", 31, 8, 80)))
}

// The launcher evicts nobody, because it goes to an empty CPU node.
func TestWorkersInOneRackAndALauncherOutside(t *testing.T) {
	for _, launchers := range []int{0, 1} {
		newGPUSite(40, 16).wantVictims(t, 16, role("launcher", launchers, 0, 4), inOneRack(role("worker", 16, 8, 80)))
	}
}

// The filter rules out the cheapest rack, which the search over sets would choose for the workers. The next cheapest needs
// two victims on each node. A placer would follow the first worker into a rack that has only one cheap node.
func TestWorkersInOneRackUnderACustomFilter(t *testing.T) {
	s := newGPUSite(40, 16)
	s.fill(s.addNode("gpu", 0), 1)
	for range 16 {
		s.fill(s.addNode("gpu", 40), 2)
	}
	avoidsRack := preemption.PodsFilter("AvoidsRack", true, func(_ *preemption.Pod, n *preemption.Node, _ []*preemption.Pod) preemption.Status {
		return refusedIf(n.Labels["rack"] == "gpu39")
	})
	x := &smallCase{state: *s.state, gang: gangOf(role("launcher", 1, 0, 4), inOneRack(role("worker", 16, 8, 80)))}
	x.addFilter(avoidsRack)
	if r := x.decide(t, x.cluster(t), preemption.BestPlacement{}); len(r.Delete) != 32 {
		t.Errorf("the gang evicts %d pods, want 32", len(r.Delete))
	}
}

// The last rack has twelve cheap nodes for the workers. The master has no affinity, so it can take a cheap node elsewhere.
func TestMasterLeavesTheWorkersRackForACheaperNode(t *testing.T) {
	for _, release := range []preemption.Release{preemption.Release137, preemption.Release138} {
		s := newGPUSite(60, 12)
		s.state.Release = release
		s.fill(s.addNode("gpu", 0), 1)
		s.wantVictims(t, 13, role("master", 1, 8, 88), inOneRack(role("worker", 12, 8, 80)))
	}
}

func TestMasterLeavesTheWorkersRackAmongQueues(t *testing.T) {
	s := newGPUSite(60, 12)
	s.fill(s.addNode("gpu", 0), 1)
	members := slices.Concat(role("master", 1, 8, 88), inOneRack(role("worker", 12, 8, 80)))
	s.addQueues(members)
	s.wantVictims(t, 13, members)
}

// Each running job has one pod in each of 30 racks, and all pods use the same host port. Any one job is enough.
func TestMasterSharesTheWorkersHostPort(t *testing.T) {
	s := newGPUSite(30, 16*30)
	for i := range 16 {
		job := &preemption.PodGroup{Name: fmt.Sprint("job-", i), Priority: 10, DisruptionMode: preemption.DisruptAll}
		s.state.PodGroups = append(s.state.PodGroups, job)
	}
	for i, p := range withHostPort(s.state.Pods) {
		p.Group = fmt.Sprint("job-", i%16)
	}
	s.wantVictims(t, 30, withHostPort(role("master", 1, 8, 88)), withHostPort(role("worker", 29, 8, 80)))
}

// The caller's placer takes the first nodes, which run eight pods each. The plan is not that placer's.
func TestExplanationDoesNotCreditTheGivenPlacer(t *testing.T) {
	c := fixture.NewCluster(t, *newGPUSite(30, 48).state)
	g := gangOf(spreadByZone("job", role("master", 1, 8, 88), role("worker", 31, 8, 80)))
	planner := preemption.BestPlacement{Placer: preemption.FirstNode(preemption.DefaultFilters()...)}
	r, err := new(preemption.Evaluator).PreemptGroup(fixture.Strict(t), c, g, planner)
	if err != nil {
		t.Fatal(err)
	}
	if want := "32 pods evicted, 0 budget violations; found by a heuristic"; !strings.Contains(r.Explain(), want) {
		t.Errorf("want %q in:\n%s", want, r.Explain())
	}
}

// BenchmarkLauncherOutsideTheRack compares 256 workers in one rack, with and without a launcher, on 5,011 nodes.
func BenchmarkLauncherOutsideTheRack(b *testing.B) {
	s := newGPUSite(313, 16)
	for _, n := range s.state.Nodes[:16*313] {
		n.Allocatable["gpu"] = 16 // so that a rack can take all workers
	}
	for _, p := range s.state.Pods {
		p.Requests["gpu"] *= 2
	}
	c := fixture.NewCluster(b, *s.state)
	for _, launchers := range []int{0, 1} {
		b.Run(fmt.Sprint("launchers=", launchers), func(b *testing.B) {
			g := gangOf(role("launcher", launchers, 0, 4), inOneRack(role("worker", 256, 1, 5)))
			for b.Loop() {
				r, err := advisedSettings().PreemptGroup(b.Context(), c, g, preemption.BestPlacement{})
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(len(r.Delete)), "victims")
			}
		})
	}
}
