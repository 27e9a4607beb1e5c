package site

import (
	"fmt"
	"math/rand/v2"
	"time"

	"example.com/preemption"
)

// Training is a cluster whose GPUs are all taken by large atomic jobs, of priority 0 or 10.
type Training struct {
	Seed  uint64
	Nodes int
	// A job runs on Width nodes, or on up to a tenth more.
	Width int
	// JobsOnNode jobs share each node, and each has PodsOnNode pods there. Zero is one.
	JobsOnNode, PodsOnNode int
	// Beside gives each node up to two small pods without GPUs, of priority 0 to 20.
	Beside bool
	// WithPDB is the percentage of the jobs that have a PDB. It allows none of their pods to go, a tenth, or all.
	WithPDB int
	// With Queues, the jobs borrow everything from the gang's queue.
	Queues bool
}

// Gang returns a gang of priority 1000. A member with 8 GPUs needs the room of the small pods too.
func (s Training) Gang(shape Shape, members, gpus int) *preemption.Gang {
	return Site{Queues: s.Queues}.Gang(shape, members, gpus)
}

// State generates the cluster's objects.
func (s Training) State() (state preemption.ClusterState) {
	random := rand.New(rand.NewPCG(s.Seed, 2))
	for i := range s.Nodes {
		state.Nodes = append(state.Nodes, newNode(i, 16))
	}
	for range max(s.JobsOnNode, 1) {
		for left := state.Nodes; len(left) > 0; {
			width := min(s.Width+random.IntN(s.Width/10+1), len(left))
			s.addJob(&state, left[:width], random)
			left = left[width:]
		}
	}
	for i := 0; s.Beside && i < s.Nodes; i++ {
		for range random.IntN(3) {
			p := s.addPod(&state, state.Nodes[i], preemption.Owner{Kind: "ReplicaSet", Name: fmt.Sprint("loader", i%7)})
			p.Priority, p.Requests = 10*random.Int32N(3), preemption.Resources{preemption.CPU: 2000}
		}
	}
	if s.Queues {
		state.Queues = []*preemption.Queue{{Name: "team"}, {Name: "ml", Guarantee: preemption.Resources{preemption.CPU: 64000 * int64(s.Nodes)}}}
	}
	return state
}

func (s Training) addJob(state *preemption.ClusterState, nodes []*preemption.Node, random *rand.Rand) {
	name, each := fmt.Sprint("job", len(state.PodGroups)), max(s.PodsOnNode, 1)
	priority, start := 10*random.Int32N(2), time.Unix(1_800_000_000+random.Int64N(86400), 0)
	state.PodGroups = append(state.PodGroups, &preemption.PodGroup{Namespace: "ml", Name: name, Priority: priority, DisruptionMode: preemption.DisruptAll})
	requests := GPUs(8 / max(s.JobsOnNode, 1) / each)
	requests[preemption.CPU] = requests[preemption.CPU] * 7 / 8 // which leaves room for the small pods
	pods := len(nodes) * each
	for i := range pods {
		p := s.addPod(state, nodes[i/each], preemption.Owner{Kind: "Job", Name: name})
		p.Group, p.Priority, p.Start, p.Requests = name, priority, start, requests
	}
	if random.IntN(100) < s.WithPDB {
		allowed := int32([]int{0, pods / 10, pods}[random.IntN(3)])
		pdb := &preemption.PodDisruptionBudget{Namespace: "ml", Name: name, Selector: selecting("app", name), Allowed: allowed}
		state.DisruptionBudgets = append(state.DisruptionBudgets, pdb)
	}
}

func (s Training) addPod(state *preemption.ClusterState, n *preemption.Node, owner preemption.Owner) *preemption.Pod {
	name := fmt.Sprint("p", len(state.Pods))
	p := &preemption.Pod{Namespace: "ml", Name: name, UID: name, NodeName: n.Name, Owner: owner}
	p.Labels = map[string]string{"app": owner.Name, "kind": owner.Kind}
	if s.Queues {
		p.Queue = "team"
	}
	state.Pods = append(state.Pods, p)
	return p
}

// SparingNode is an Eligible that spares whatever runs on one node.
func SparingNode(name string) func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
	return func(_ *preemption.Pod, _ *preemption.Victim, n *preemption.Node) bool { return n.Name != name }
}

// AvoidingJobs is an anti-affinity to the pods of all jobs.
func AvoidingJobs(key string) *preemption.Constraints {
	return &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: selecting("kind", "Job")}}}
}
