// Package site generates GPU clusters of real sizes, and large gangs for them. The costs in testdata/large belong to
// these clusters, so the same Site has to stay the same cluster.
package site

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"example.com/preemption"
)

// A Site is a cluster whose nodes have 8 GPUs, and the labels host, rack and zone. Its workloads have 1 to 16 pods, of
// priority 0 to 40. A gang of the site has priority 1000.
type Site struct {
	Seed         uint64
	Nodes        int
	NodesPerRack int
	// Dense nodes run about 20 small pods that request only cpu and memory. Other nodes run up to 8 pods with GPUs.
	Dense bool
	// These are percentages of the workloads: those of priority 2000, those with a PDB, and those that are pod groups.
	Important, WithPDB, Grouped int
	// Free is the percentage of the pods that have finished.
	Free int
	// With Queues, ten teams borrow between nothing and 90% of what they use from the gang's queue.
	Queues bool
}

const teams = 10

// GPUs returns a request for some GPUs, with their share of a node's cpu and memory.
func GPUs(n int) preemption.Resources {
	return preemption.Resources{"gpu": int64(n), preemption.CPU: int64(n) * 8000, preemption.Memory: int64(n) * 64 << 30}
}

// State generates the cluster's objects.
func (s Site) State() (state preemption.ClusterState) {
	random := rand.New(rand.NewPCG(s.Seed, 0))
	for i := range s.Nodes {
		n := newNode(i, s.NodesPerRack)
		state.Nodes = append(state.Nodes, n)
		for _, requests := range s.fillNode(random) {
			if random.IntN(100) >= s.Free {
				pod := fmt.Sprint("p", len(state.Pods))
				state.Pods = append(state.Pods, &preemption.Pod{Name: pod, UID: pod, NodeName: n.Name, Requests: requests})
			}
		}
	}
	random.Shuffle(len(state.Pods), func(i, j int) { state.Pods[i], state.Pods[j] = state.Pods[j], state.Pods[i] })
	for left := state.Pods; len(left) > 0; {
		replicas := min(1<<random.IntN(5), len(left))
		s.addWorkload(&state, left[:replicas], random)
		left = left[replicas:]
	}
	if s.Queues {
		state.Queues = queuesOf(state.Pods)
	}
	return state
}

func newNode(i, nodesPerRack int) *preemption.Node {
	name, rack := fmt.Sprint("n", i), i/nodesPerRack
	n := &preemption.Node{Name: name, Allocatable: GPUs(8)}
	n.Labels = map[string]string{"host": name, "rack": fmt.Sprint(rack), "zone": fmt.Sprint(rack % 3)}
	n.Allocatable[preemption.PodCount] = 110
	return n
}

// fillNode returns the requests of pods that fill one node.
func (s Site) fillNode(random *rand.Rand) (requests []preemption.Resources) {
	if s.Dense {
		for cores := int64(64); cores > 0; {
			n := min(1+random.Int64N(5), cores)
			requests = append(requests, preemption.Resources{preemption.CPU: n * 1000, preemption.Memory: n * (4 + random.Int64N(5)) << 30})
			cores -= n
		}
		return requests
	}
	sizes := 1 + random.IntN(4)
	for gpus := 8; gpus > 0; {
		n := min(1<<random.IntN(sizes), gpus)
		requests = append(requests, GPUs(n))
		gpus -= n
	}
	return requests
}

// addWorkload makes a service or a job of some pods.
func (s Site) addWorkload(state *preemption.ClusterState, pods []*preemption.Pod, random *rand.Rand) {
	app, team := "app-"+pods[0].Name, fmt.Sprint("team", random.IntN(teams))
	priority, start := 10*random.Int32N(5), time.Unix(1_800_000_000+random.Int64N(86400), 0)
	if random.IntN(100) < s.Important {
		priority = 2000
	}
	owner, group := preemption.Owner{Kind: "ReplicaSet", Name: app}, ""
	switch {
	case random.IntN(100) < s.Grouped:
		owner.Kind, group = "Job", app
		g := &preemption.PodGroup{Namespace: team, Name: app, Priority: priority, DisruptionMode: preemption.DisruptAll}
		state.PodGroups = append(state.PodGroups, g)
	case random.IntN(100) < s.WithPDB:
		pdb := &preemption.PodDisruptionBudget{Namespace: team, Name: app, Selector: selecting("app", app), Allowed: random.Int32N(3)}
		state.DisruptionBudgets = append(state.DisruptionBudgets, pdb)
	}
	for _, p := range pods {
		p.Namespace, p.Labels, p.Owner, p.Group = team, map[string]string{"app": app}, owner, group
		p.Priority, p.Start = priority, start
		if s.Queues {
			p.Queue = team
		}
	}
}

func queuesOf(pods []*preemption.Pod) (queues []*preemption.Queue) {
	use, lent := make(map[string]int64), int64(0)
	for _, p := range pods {
		use[p.Queue] += p.Requests[preemption.CPU]
	}
	for i := range int64(teams) {
		team := fmt.Sprint("team", i)
		borrowed := use[team] * i / teams
		lent += borrowed
		queues = append(queues, &preemption.Queue{Name: team, Guarantee: preemption.Resources{preemption.CPU: use[team] - borrowed}})
	}
	return append(queues, &preemption.Queue{Name: "ml", Guarantee: preemption.Resources{preemption.CPU: lent}})
}

// QuietNeighbours is a custom filter that keeps a pod off the nodes where a noisy workload runs. One in ten is noisy.
func QuietNeighbours() preemption.Filter {
	return preemption.PodsFilter("QuietNeighbours", true, func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		for _, p := range pods {
			if strings.HasSuffix(p.Owner.Name, "7") {
				return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"node(s) ran a noisy pod"}}
			}
		}
		return preemption.Status{}
	})
}

func selecting(key, value string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{key: value}}
}
