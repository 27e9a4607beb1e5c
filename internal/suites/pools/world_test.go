package pools

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A world is a random pool of 8 to 64 GPU nodes, which can be padded with foreign nodes.
type world struct {
	seed     uint64
	pool     preemption.ClusterState
	queues   bool
	barrier  barrier
	selector map[string]string // of all pods in the pool
}

// A barrier is what keeps the pool's pods off the foreign nodes.
type barrier int

const (
	bySelector barrier = iota
	byTaint
	byCordon
	barriers
)

const ownQueue = "a"

func gpuNode(pool string, i int) *preemption.Node {
	name := fmt.Sprint(pool, "-", i)
	return &preemption.Node{
		Name: name, Allocatable: preemption.Resources{"gpu": 8, "cpu": 64, preemption.PodCount: 110},
		Labels: map[string]string{"host": name, "pool": pool, "rack": fmt.Sprint(pool, i/8), "zone": fmt.Sprint(i % 3)},
	}
}

// newWorld returns a pool in which about that share of the GPUs is idle.
func newWorld(seed uint64, idle float64) *world {
	r := rand.New(rand.NewPCG(seed, 1))
	w := &world{seed: seed, queues: seed%2 == 1, barrier: barrier(seed % uint64(barriers))}
	w.pool.AsKubeScheduler = r.IntN(2) == 1
	if w.barrier == bySelector {
		w.selector = map[string]string{"pool": "own"}
	}
	nodes := 8 + r.IntN(57)
	apps := w.addApps(r, 4+nodes/2)
	for i := range nodes {
		n := gpuNode("own", i)
		w.pool.Nodes = append(w.pool.Nodes, n)
		for left := int64(8); left > 0; {
			gpus := min(left, int64(1)<<r.IntN(3))
			left -= gpus
			if r.Float64() < idle {
				continue
			}
			p := apps[r.IntN(len(apps))].Clone()
			p.Name, p.NodeName, p.Start = fmt.Sprint("pod-", len(w.pool.Pods)), n.Name, time.Unix(r.Int64N(1<<30), 0)
			p.Requests = preemption.Resources{"gpu": gpus, "cpu": gpus * (4 + r.Int64N(5))}
			w.pool.Pods = append(w.pool.Pods, p)
		}
	}
	if w.queues {
		perNode := func(least, most int) preemption.Resources {
			return preemption.Resources{"gpu": int64(least*nodes + r.IntN((most-least)*nodes))}
		}
		w.pool.Queues = []*preemption.Queue{
			{Name: ownQueue, Guarantee: perNode(2, 6)}, {Name: "b", Guarantee: perNode(1, 3)}, {Name: "c", Guarantee: perNode(1, 3)},
			{Name: "foreign"},
		}
	}
	return w
}

// addApps adds the groups and PDBs of some apps, and returns a template for the pods of each. A third of the worlds has
// neither, which suits the exact search.
func (w *world) addApps(r *rand.Rand, count int) (templates []*preemption.Pod) {
	hasGroups, hasPDBs := r.IntN(3) == 0, r.IntN(2) == 0
	for i := range count {
		name := fmt.Sprint("app", i)
		p := &preemption.Pod{
			Namespace: "own", Labels: map[string]string{"app": name}, NodeSelector: w.selector,
			Priority: []int32{100, 200, 300, 100, 400, 200, 2000}[i%7],
		}
		if w.queues {
			p.Queue = []string{ownQueue, "b", "c", "b", "c"}[i%5]
		}
		switch {
		case hasGroups && i%4 == 3:
			p.Group = name
			w.pool.PodGroups = append(w.pool.PodGroups, atomicGroup("own", name, p.Priority))
		case hasPDBs && i%2 == 0:
			pdb := &preemption.PodDisruptionBudget{Namespace: "own", Name: name, Selector: app(name), Allowed: r.Int32N(4)}
			w.pool.DisruptionBudgets = append(w.pool.DisruptionBudgets, pdb)
		}
		templates = append(templates, p)
	}
	return templates
}

// padded returns the pool in the middle of so many foreign nodes. These have another shape, free room and cheap pods. They
// also have all that ends an exact search: a PDB, costs, and groups that span nodes and raise priorities.
func (w *world) padded(t *testing.T, foreign int) *preemption.Cluster {
	state := w.pool
	state.Nodes, state.Pods, state.PodGroups = nil, slices.Clone(state.Pods), slices.Clone(state.PodGroups)
	pdb := &preemption.PodDisruptionBudget{Namespace: "foreign", Name: "cheap", Selector: app("cheap"), Allowed: 1}
	state.DisruptionBudgets = append(slices.Clone(state.DisruptionBudgets), pdb)
	state.PodGroups = append(state.PodGroups, atomicGroup("foreign", "job", 20))
	for i := range foreign {
		n := gpuNode("foreign", i)
		n.Allocatable["cpu"] = 256
		n.Unschedulable = w.barrier == byCordon
		if w.barrier == byTaint {
			n.Taints = []preemption.Taint{{Key: "foreign", Effect: preemption.NoSchedule}}
		}
		state.Nodes = append(state.Nodes, n)
		for j := range i % 3 {
			p := &preemption.Pod{
				Namespace: "foreign", Name: fmt.Sprint(n.Name, "-", j), NodeName: n.Name, Priority: 10, Cost: int64(j),
				Requests: preemption.Resources{"gpu": 4, "cpu": 32}, Labels: map[string]string{"app": "cheap"},
			}
			if i < 10 {
				p.Group = "job"
			}
			if w.queues {
				p.Queue = "foreign"
			}
			state.Pods = append(state.Pods, p)
		}
	}
	state.Nodes = slices.Insert(state.Nodes, foreign/2, w.pool.Nodes...)
	return fixture.NewCluster(t, state)
}

// gang returns a random gang of a kind, with up to about so many members.
func (w *world) gang(kind string, most int) *preemption.Gang {
	r := rand.New(rand.NewPCG(w.seed, uint64(len(kind))))
	g := &preemption.Gang{Namespace: "own", Name: "job", Priority: 1000}
	members, gpus := 2+r.IntN(most), []int64{2, 4, 4, 8}[r.IntN(4)]
	switch kind {
	case "single":
		members = 1
	case "within a rack":
		g.Within, members = "rack", 2+members%5
	case "affinity":
		members = 2 + members%5
	case "slices":
		members += members % 2
	}
	for i := range members {
		p := &preemption.Pod{
			Namespace: "own", Name: fmt.Sprint("member-", i), Priority: g.Priority, Labels: map[string]string{"app": "job"},
			Requests: preemption.Resources{"gpu": gpus, "cpu": 7 * gpus}, NodeSelector: w.selector,
		}
		if w.queues {
			p.Queue = ownQueue
		}
		shapeMember(p, i, kind)
		g.Members = append(g.Members, p)
	}
	return g
}

// shapeMember gives a gang's i-th member the size and the constraints of that kind of gang.
func shapeMember(p *preemption.Pod, i int, kind string) {
	switch {
	case kind == "affinity":
		p.Constraints = &preemption.Constraints{PodAffinity: term("rack", "job")}
	case kind == "anti-affinity":
		p.Constraints = &preemption.Constraints{PodAntiAffinity: term("host", "job")}
	case kind == "spread":
		p.Constraints = spreadOverZones("job")
	case kind == "spread among victims":
		p.Labels["app"], p.Constraints = "app0", spreadOverZones("app0")
	case kind == "launcher" && i == 0:
		p.Requests = preemption.Resources{"cpu": 32}
	case kind == "mixed":
		p.Requests = preemption.Resources{"gpu": 2 << (i % 3), "cpu": 14 << (i % 3)}
	case kind == "two roles" && i%2 == 0:
		p.Labels["app"], p.Requests = "server", preemption.Resources{"gpu": 1, "cpu": 16}
		p.Constraints = &preemption.Constraints{PodAntiAffinity: term("host", "server")}
	case kind == "slices": // Each pair shares a rack.
		p.Labels["app"] = fmt.Sprint("slice", i/2)
		p.Constraints = &preemption.Constraints{PodAffinity: term("rack", p.Labels["app"])}
	}
}
