package planted

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"example.com/preemption"
)

// A workload says what runs on the nodes with GPUs.
type workload string

const (
	singlePods workload = "single pods"
	atomicJobs workload = "atomic jobs"
	withPDBs   workload = "single pods with PDBs"
	withQueues workload = "atomic jobs of a borrowing queue"
	scattered  workload = "atomic jobs that are scattered over the racks"
)

// BestPlacement skips its slow attempts if the members times the nodes exceed this; see isSmall in gang_strategy.go.
const mostTestsOfASmallGang = 10_000

// A rack has this many nodes, and the last two of them have no GPUs.
const nodesPerRack = 18

const lowPriority = 10

var now = time.Unix(1_800_000_000, 0)

// A scattered job has one pod on each of this many nodes.
const nodesPerScatteredJob = 16

// A world is a full cluster and a gang. Each node of the planted plan runs one large pod of a low priority. The other
// nodes run many small pods, or parts of large jobs.
type world struct {
	job      job
	workload workload
	// cpuRacks gives the CPU nodes racks of their own, so that a launcher cannot join its workers.
	cpuRacks bool
	// otherPriority is that of the pods which the planted plan does not evict.
	otherPriority int32

	random  *rand.Rand
	state   *preemption.ClusterState
	gang    *preemption.Gang
	planted []preemption.Assignment
	victims []*preemption.Pod // of the planted plan
}

func (w *world) String() string {
	return fmt.Sprintf("%+v on %d nodes with %s up to priority %d (CPU racks: %t)",
		w.job, len(w.state.Nodes), w.workload, w.otherPriority, w.cpuRacks)
}

// A family says which jobs and workloads are drawn.
type family struct {
	drawJob   func(*rand.Rand) job
	workloads []workload
}

// newWorld draws jobs until one has a place in the empty cluster.
func (f family) newWorld(seed uint64) *world {
	r := rand.New(rand.NewPCG(seed, 25))
	for {
		w := &world{
			job: f.drawJob(r), workload: oneOf(r, f.workloads...),
			cpuRacks: oneOf(r, false, true), otherPriority: oneOf[int32](r, lowPriority, 90),
			random: r, state: &preemption.ClusterState{Release: preemption.Release137},
		}
		w.gang = w.job.gang()
		w.addNodes()
		w.planted = w.placeOnEmptyNodes()
		if w.planted != nil {
			w.fill()
			return w
		}
	}
}

func (w *world) addNodes() {
	racks := max(30, mostTestsOfASmallGang/len(w.gang.Members)/nodesPerRack+1)
	for i := range racks * nodesPerRack {
		rack := i / nodesPerRack
		n := &preemption.Node{Name: fmt.Sprint("node-", i), Allocatable: preemption.Resources{"cpu": 96, "gpu": 8, preemption.PodCount: 110}}
		n.Labels = map[string]string{"host": n.Name, "rack": fmt.Sprint(rack), "zone": fmt.Sprint(rack % 3), "pool": "gpu"}
		if i%nodesPerRack >= nodesPerRack-2 {
			n.Labels["pool"] = "cpu"
			delete(n.Allocatable, "gpu")
			if w.cpuRacks {
				n.Labels["rack"] = fmt.Sprint("cpu-", rack%3)
			}
		}
		w.state.Nodes = append(w.state.Nodes, n)
	}
}

// layoutWithout returns the running pods, except for some victims.
func (w *world) layoutWithout(victims []*preemption.Pod) *layout {
	l := &layout{nodes: w.state.Nodes, running: make(map[string][]*preemption.Pod), within: w.gang.Within}
	for _, p := range w.state.Pods {
		if !slices.Contains(victims, p) {
			l.running[p.NodeName] = append(l.running[p.NodeName], p)
		}
	}
	return l
}

// placeOnEmptyNodes gives each member a random feasible node, and prefers those that the gang uses already. It returns
// nil if a member finds none.
func (w *world) placeOnEmptyNodes() []preemption.Assignment {
	l, shuffled := w.layoutWithout(nil), w.shuffled(w.state.Nodes)
	var used []*preemption.Node
	for _, m := range w.gang.Members {
		candidates := slices.Concat(used, shuffled)
		i := slices.IndexFunc(candidates, func(n *preemption.Node) bool { return l.isFeasible(m, n) })
		if i < 0 {
			return nil
		}
		l.add(m, candidates[i])
		used = append(used, candidates[i])
	}
	return l.members
}

func (w *world) shuffled(nodes []*preemption.Node) []*preemption.Node {
	nodes = slices.Clone(nodes)
	w.random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes
}

func (w *world) fill() {
	var planted, others []*preemption.Node
	for _, n := range w.state.Nodes {
		if slices.ContainsFunc(w.planted, func(a preemption.Assignment) bool { return a.Node == n }) {
			planted = append(planted, n)
		} else {
			others = append(others, n)
		}
	}
	w.fillPlantedNodes(planted)
	w.victims = slices.Clone(w.state.Pods)
	w.fillOtherNodes(others)

	w.state.PodGroups = append(w.state.PodGroups, &preemption.PodGroup{Namespace: "ml", Name: gangName, Priority: gangPriority})
	switch w.workload {
	case withPDBs:
		w.addPDBs()
	case withQueues:
		w.addQueues()
	}
}

func (w *world) hasAtomicJobs() bool { return w.workload != singlePods && w.workload != withPDBs }

func hasGPUs(n *preemption.Node) bool { return n.Allocatable["gpu"] > 0 }

func (w *world) fillPlantedNodes(nodes []*preemption.Node) {
	var withGPUs []*preemption.Node
	for _, n := range nodes {
		switch {
		case !hasGPUs(n):
			w.run(n, "etl", lowPriority, 0, 96)
		case w.hasAtomicJobs():
			withGPUs = append(withGPUs, n)
		default:
			w.run(n, "sweep", lowPriority, 8, 80)
		}
	}
	size := 2
	if w.workload == scattered {
		size = nodesPerScatteredJob
	}
	for nodes := range slices.Chunk(withGPUs, size) {
		w.runAtomicJob(nodes, lowPriority)
	}
}

func (w *world) fillOtherNodes(nodes []*preemption.Node) {
	var withGPUs []*preemption.Node
	for _, n := range w.shuffled(nodes) {
		if hasGPUs(n) {
			withGPUs = append(withGPUs, n)
			continue
		}
		for range 12 {
			w.run(n, "etl", w.otherPriority, 0, 8)
		}
	}
	for len(withGPUs) > 0 {
		size := 1
		switch {
		case w.workload == scattered:
			size = min(nodesPerScatteredJob, len(withGPUs))
			w.runAtomicJob(withGPUs[:size], w.otherPriority)
		case w.hasAtomicJobs() && w.random.IntN(4) == 0:
			size = min(oneOf(w.random, 4, 8, 16, 32), len(withGPUs))
			w.runAtomicJob(withGPUs[:size], w.otherPriority)
		default:
			w.runSmallPods(withGPUs[0])
		}
		withGPUs = withGPUs[size:]
	}
}

// The small pods belong to this many services.
const services = 50

func serviceName(i int) string { return fmt.Sprint("service-", i) }

func (w *world) runSmallPods(n *preemption.Node) {
	for left := n.Allocatable["gpu"]; left > 0; {
		gpus := min(oneOf[int64](w.random, 1, 1, 1, 2), left)
		w.run(n, serviceName(w.random.IntN(services)), w.otherPriority, gpus, 10*gpus)
		left -= gpus
	}
}

func (w *world) runAtomicJob(nodes []*preemption.Node, priority int32) {
	name := fmt.Sprint("job-", len(w.state.PodGroups))
	group := &preemption.PodGroup{Namespace: "ml", Name: name, Priority: priority, DisruptionMode: preemption.DisruptAll}
	w.state.PodGroups = append(w.state.PodGroups, group)
	for _, n := range nodes {
		w.run(n, name, priority, 8, 80).Group = name
	}
}

// run adds a running pod. If the gang needs a host port, the first pod with GPUs on each node holds it.
func (w *world) run(n *preemption.Node, owner string, priority int32, gpus, cpus int64) *preemption.Pod {
	pods := w.state.Pods
	name := fmt.Sprint("pod-", len(pods))
	p := &preemption.Pod{
		Namespace: "ml", Name: name, UID: name, NodeName: n.Name, Priority: priority, Requests: requests(gpus, cpus),
		Labels: map[string]string{"job": owner}, Owner: preemption.Owner{Kind: "Job", Name: owner},
		Start: now.Add(-time.Duration(1+w.random.IntN(9999)) * time.Minute),
	}
	isFirstOnNode := len(pods) == 0 || pods[len(pods)-1].NodeName != n.Name
	if w.job.rules.hostPort && gpus > 0 && isFirstOnNode {
		p.HostPorts = trainingPort()
	}
	w.state.Pods = append(pods, p)
	return p
}

func (w *world) addPDBs() {
	for i := range services {
		w.state.DisruptionBudgets = append(w.state.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: "ml", Name: serviceName(i), Selector: selecting("job", serviceName(i)), Allowed: 5 + w.random.Int32N(20),
		})
	}
}

// addQueues guarantees the gang's queue half of the GPUs. The running pods borrow far more than the gang needs.
func (w *world) addQueues() {
	nodes := int64(len(w.state.Nodes))
	w.state.Queues = []*preemption.Queue{
		{Name: "ours", Guarantee: preemption.Resources{"gpu": 4 * nodes}},
		{Name: "theirs", Guarantee: preemption.Resources{"gpu": 2 * nodes}},
	}
	for _, p := range w.state.Pods {
		p.Queue = "theirs"
	}
	for _, m := range w.gang.Members {
		m.Queue = "ours"
	}
}
