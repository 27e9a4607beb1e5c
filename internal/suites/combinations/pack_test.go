package combinations

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
	"example.com/preemption/simulate"
)

var packing = preemption.Evaluator{Pack: gpu}

// partlyUsed has nodes with 8, 2, 5 and 4 free GPUs. Rack a has 10 left, and rack b has 9.
func partlyUsed() state {
	return state{Nodes: machines("a1", "a2", "b1", "b2"), Pods: list(
		pod("six", "", "a2", 0, gpus(6)), pod("three", "", "b1", 0, gpus(3)), pod("four", "", "b2", 0, gpus(4)),
	)}
}

// wantNodes wants both planners to put the members on these nodes.
func wantNodes(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, g *preemption.Gang, nodes string) {
	t.Helper()
	for _, planner := range bothPlanners {
		if r := askGang(t, e, c, g, planner); nodesOf(r.Assignments) != nodes {
			t.Errorf("%T: got %s, want %s:\n%s", planner, nodesOf(r.Assignments), nodes, r.Explain())
		}
	}
}

func TestPodGoesToTheFullestNodeThatTakesIt(t *testing.T) {
	for _, queues := range list(nil, list(queue("unused", nil))) {
		s := partlyUsed()
		s.Queues = queues
		c := cluster(t, s)
		for request, node := range map[int64]string{0: "a2", 2: "a2", 3: "b2", 5: "b1", 6: "a1"} {
			want(t, "node", placeEveryWay(t, packing, c, pod("new", "", "", 0, gpus(request))), node)
		}
		want(t, "without Pack", askPod(t, byDefault, c, pod("new", "", "", 0, gpus(3))).Node.Name, "a1")
		want(t, "nominated", placeEveryWay(t, packing, c, nominee("new", "", "b1", 0, gpus(3))), "b1")

		known := packing
		known.Statuses = func(n *preemption.Node) (preemption.Status, bool) {
			return preemption.Status{}, n.Name == "b1"
		}
		want(t, "with Statuses", askPod(t, known, c, pod("new", "", "", 0, gpus(3))).Node.Name, "b2")
	}
}

// Fitting ranks every node with room, whereas Preempt passes over those that are too empty. A nominee makes a node fuller than
// its running pods say, and a lower one may be displaced on the fullest.
func TestPackingAmongManyNodesAndNominees(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 1))
		s := state{Nodes: manyMachines(150, 8)}
		for i, n := range s.Nodes {
			n.Allocatable[gpu] = 1000
			s.Pods = append(s.Pods, pod(fmt.Sprint("running", i), "", n.Name, 9, gpus(r.Int64N(700))))
			if r.IntN(2) == 0 {
				s.Pods = append(s.Pods, nominee(fmt.Sprint("nominee", i), "", n.Name, r.Int32N(10), gpus(r.Int64N(300))))
			}
		}
		c, p := cluster(t, s), pod("new", "", "", 5, gpus(1+r.Int64N(500)))
		for first := range packing.Fitting(t.Context(), c, p) {
			want(t, fmt.Sprint("the node for seed ", seed), askPod(t, packing, c, p).Node.Name, first.Name)
			break
		}
	}
}

func TestGangIsPacked(t *testing.T) {
	empty := cluster(t, state{Nodes: manyMachines(8, 8)})
	workers := gang("job", 0, pods(8, "w", "", "", 0, size(1, 10))...)
	wantNodes(t, packing, empty, workers, "n0 n0 n0 n0 n0 n0 n0 n0")
	want(t, "without Pack", nodesOf(askGang(t, byDefault, empty, workers, nil).Assignments), "n0 n1 n2 n3 n4 n5 n6 n7")

	c, job := cluster(t, partlyUsed()), gang("job", 0, pods(3, "w", "", "", 0, gpus(2))...)
	wantNodes(t, packing, c, job, "a2 b2 b2")
	job.Within = "rack"
	wantNodes(t, packing, c, job, "b2 b2 b1")
	custom := preemption.GivenPlacement{Placer: preemption.FirstNode(preemption.DefaultFilters()...)}
	want(t, "a custom placer", nodesOf(askGang(t, packing, c, job, custom).Assignments), "a1 a1 a1")
}

// The gang asks for more than there is, so its plan comes from the search for victims.
func TestElasticGangThatFitsInPartIsPacked(t *testing.T) {
	s := partlyUsed()
	s.Queues = list(&preemption.Queue{Name: "ads", Limit: gpus(4)})
	job := gang("job", 0, pods(3, "w", "ads", "", 0, gpus(2))...)
	job.MinCount = 1
	wantNodes(t, packing, cluster(t, s), job, "a2 b2 -")
}

// Packing would put the launcher on the only node that has the cores for the worker.
func TestPackingCostsNoEviction(t *testing.T) {
	c := cluster(t, state{Nodes: machines("a1", "a2"), Pods: list(
		pod("gpus", "", "a1", 0, size(4, 0)), pod("cores", "", "a2", 0, size(0, 20)),
	)})
	job := gang("job", 10, pod("launcher", "", "", 10, size(0, 1)), pod("worker", "", "", 10, size(1, 96)))
	wantDeleted(t, askPlanners(t, packing, c, job)[1:])
}

func TestPackLeavesTheSearchForVictimsOn(t *testing.T) {
	s := state{Nodes: machines("a1", "a2"), Queues: list(queue("ads", gpus(8)), queue("lab", nil))}
	s.Pods = append(pods(8, "small", "lab", "a1", 0, gpus(1)), pod("large", "lab", "a2", 0, gpus(8)))
	job := gang("job", 0, pods(4, "w", "ads", "", 0, gpus(1))...)
	wantDeleted(t, askPlanners(t, packing, cluster(t, s), job), "large")
}

func TestNodeWhereNoNomineeYieldsComesFirst(t *testing.T) {
	train := pod("train", "ads", "", 0, gpus(4))
	for _, e := range list(byDefault, packing) {
		want(t, "node", placeEveryWay(t, e, cluster(t, borrowingNominee(0, "b1")), train), "b1")

		job := gang("job", 0, pods(2, "w", "ads", "", 0, gpus(2))...)
		job.Within = "rack"
		wantNodes(t, e, cluster(t, borrowingNominee(0, "b1")), job, "b1 b1")

		own := borrowingNominee(0, "b1")
		own.Pods = append(own.Pods, nominee("train", "ads", "a1", 0, gpus(4)))
		want(t, "its own node", placeEveryWay(t, e, cluster(t, own), own.Pods[2]), "a1 clears big")
	}
}

func TestSimulationFollowsPackAndSparesNominees(t *testing.T) {
	placedOn := func(w simulate.World) string {
		w.Pending = list(pod("new", "ads", "", 0, gpus(4)))
		r := settle(t, w)
		first := slices.IndexFunc(r.Events, func(e simulate.Event) bool {
			return e.Kind == simulate.Placed && e.Pod.Name == "new"
		})
		return r.Events[first].Node
	}
	s := partlyUsed()
	s.Queues = list(queue("ads", nil))
	want(t, "Pack", placedOn(simulate.World{Cluster: cluster(t, s), Policy: simulate.Policy{Evaluator: packing}}), "b2")

	// By its cores a1 is the least allocated node.
	s = borrowingNominee(0, "b1")
	s.Pods = append(s.Pods, pod("cores", "ads", "b1", 0, size(1, 50)))
	want(t, "a nominee", placedOn(simulate.World{Cluster: cluster(t, s)}), "b1")
}

// Under any hooks, Pack changes only the node of a pod that fits, and all ways to ask agree on that node.
func TestPackChangesNoOutcome(t *testing.T) {
	moved := 0
	for seed := range uint64(300) {
		w := world.New(world.Seeded(seed, 61))
		c, err := preemption.NewCluster(w.State(w.GangRelease()))
		if err != nil {
			continue
		}
		var e preemption.Evaluator
		world.Pick(w, world.Hooks()...).Set(&e)
		p := w.Preemptor(nil)
		plain, err := e.Examine(t.Context(), c, p)
		if err != nil {
			want(t, fmt.Sprint("seed ", seed, " explains ", err), world.Explains(err, c, p), true)
			continue
		}
		e.Pack = world.Pick(w, preemption.CPU, preemption.PodCount, "gpu", "absent")
		r, err := e.Preempt(t.Context(), c, p)
		x, errToo := e.Examine(t.Context(), c, p)
		if err != nil || errToo != nil || r.Node != x.Node || r.Outcome != plain.Outcome ||
			!slices.Equal(r.Delete, plain.Delete) {
			t.Fatalf("seed %d: with Pack %s, examined %s, without %s", seed, world.Decision(r, err),
				world.Decision(&x.Result, errToo), world.Decision(&plain.Result, nil))
		}
		if r.Node != plain.Node {
			moved++
		}
	}
	if moved < 5 {
		t.Errorf("Pack chose another node in only %d clusters", moved)
	}
}

// Half of rack b is of no use to the gang, so the gang fills the rest of it. That keeps rack a whole.
func TestPackCountsOnlyTheNodesThatTheGangCanUse(t *testing.T) {
	for _, spoil := range []func(*preemption.Node){
		func(n *preemption.Node) { n.Unschedulable = true },
		func(n *preemption.Node) {
			n.Taints = list(preemption.Taint{Key: "repair", Effect: preemption.NoSchedule})
		},
		func(n *preemption.Node) { n.Allocatable[preemption.CPU] = 0 },
	} {
		s := state{Nodes: machines("a1", "a2", "a3", "b1", "b2", "b3", "b4")}
		spoil(s.Nodes[5])
		spoil(s.Nodes[6])
		wantNodes(t, packing, cluster(t, s), inOneRack(gang("job", 0, pods(2, "job", "", "", 0, size(8, 1))...)), "b1 b2")
	}
}

// A nominee that fits beside the pod has still been promised its GPUs, so its node is the fuller one.
func TestPackCountsNominees(t *testing.T) {
	c := cluster(t, state{
		Nodes: machines("a1", "a2"), Pods: list(pod("runs", "", "a1", 0, gpus(2)), nominee("comes", "", "a2", 5, gpus(6))),
	})
	want(t, "node", placeEveryWay(t, packing, c, pod("small", "", "", 0, gpus(2))), "a2")
}
