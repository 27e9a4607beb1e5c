package world

import (
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// DenseNow is the present time of a [Dense] cluster.
var DenseNow = time.Unix(2e9, 0)

// Dense describes a cluster whose nodes run 60 to 110 small pods, and are full in both CPU and memory. The best
// victims are hard to find there. A tenth of the workloads are Jobs, and a DaemonSet has a pod on every node.
type Dense struct {
	Seed   uint64
	Nodes  int
	PDBs   int  // the percentage of the services that have one; a fifth of these allow nothing
	Frozen bool // no PDB allows anything
	Queues bool // of 50 teams, every other one borrows a third of what it uses, and the rest may grow by as much
}

const (
	denseTeams = 50
	hostname   = "kubernetes.io/hostname"
)

// Build returns the cluster and 20 preemptors. These have five sizes, up to three quarters of a node. Each size comes
// plain, with anti-affinity to its own replicas, with a spread over zones, and with anti-affinity to all Jobs.
func (d Dense) Build() (preemption.ClusterState, []*preemption.Pod) {
	b := denseBuilder{Dense: d, w: New(Seeded(d.Seed, 31)), use: make(map[string]int64)}
	var places []*preemption.Node
	for i := range d.Nodes {
		name := fmt.Sprint("n", i)
		n := &preemption.Node{Name: name, Labels: map[string]string{hostname: name, "zone": fmt.Sprint(i % 3)},
			Allocatable: preemption.Resources{preemption.PodCount: 110}}
		b.state.Nodes = append(b.state.Nodes, n)
		places = append(places, slices.Repeat([]*preemption.Node{n}, 59+b.w.Choose(51))...)
	}
	for i := range places {
		k := b.w.Choose(i + 1)
		places[i], places[k] = places[k], places[i]
	}
	b.addWorkload("DaemonSet", 0, b.state.Nodes)
	for len(places) > 0 {
		replicas := min(Pick(b.w, 1, 1, 2, 2, 2, 3, 4, 6, 12, 50), len(places), d.Nodes/4+1)
		if b.w.OneIn(10) {
			b.addWorkload("Job", Pick[int32](b.w, -10, 0), places[:replicas])
		} else {
			b.addWorkload("ReplicaSet", Pick[int32](b.w, 0, 0, 0, 0, 0, 100, 100, 100, 1000, 1000), places[:replicas])
		}
		places = places[replicas:]
	}
	for i := int64(0); d.Queues && i < denseTeams; i++ {
		team := fmt.Sprint("team", i)
		guarantee := preemption.Resources{preemption.CPU: b.use[team] * (2 + i%2*2) / 3}
		b.state.Queues = append(b.state.Queues, &preemption.Queue{Name: team, Guarantee: guarantee})
	}
	return b.state, b.preemptors()
}

type denseBuilder struct {
	Dense
	w         *World
	state     preemption.ClusterState
	use       map[string]int64 // of CPU, by team
	important []preemption.Pod // templates of the services of the highest priority
}

func (b *denseBuilder) addWorkload(kind string, priority int32, nodes []*preemption.Node) {
	w, app := b.w, fmt.Sprint("app", len(b.state.Pods))
	cpu := Pick[int64](w, 50, 100, 100, 200, 250, 250, 500, 500, 1000)
	memory := Pick[int64](w, 128, 256, 512, 512, 1024, 1024, 1536, 2048, 4096) << 20
	template := preemption.Pod{
		Namespace: fmt.Sprint("team", w.Choose(denseTeams)), Owner: preemption.Owner{Kind: kind, Name: app}, Priority: priority,
		Labels: map[string]string{"app": app, "kind": kind}, Requests: preemption.Resources{preemption.CPU: cpu, preemption.Memory: memory},
	}
	if b.Queues {
		template.Queue = template.Namespace
	}
	if priority == 1000 {
		b.important = append(b.important, template)
	}
	age := w.Choose(14 * 86400)
	for _, n := range nodes {
		p, name := template, fmt.Sprint("p", len(b.state.Pods))
		p.Name, p.UID, p.NodeName = name, name, n.Name
		p.Start = DenseNow.Add(-time.Duration(age+w.Choose(300)) * time.Second)
		p.Cost = cpu * int64(60+w.Choose(3600)) / 1000
		b.state.Pods = append(b.state.Pods, &p)
		n.Allocatable[preemption.CPU] += cpu
		n.Allocatable[preemption.Memory] += memory
		b.use[p.Namespace] += cpu
	}
	covered, allowed := w.Choose(100) < b.PDBs, Pick(w, 0, 1, 1, 1, (len(nodes)+3)/4)
	if b.Frozen {
		allowed = 0
	}
	if covered && kind == "ReplicaSet" {
		b.state.DisruptionBudgets = append(b.state.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: template.Namespace, Name: app, Selector: selecting("app", app), Allowed: int32(allowed)})
	}
}

func (b *denseBuilder) preemptors() (pods []*preemption.Pod) {
	for _, percent := range []int64{2, 12, 25, 50, 75} {
		for _, kind := range []string{"plain", "anti", "spread", "nojobs"} {
			p, name := Pick(b.w, b.important...), fmt.Sprint(kind, "-", percent)
			p.Name, p.UID = name, name
			p.Requests = preemption.Resources{preemption.CPU: 320 * percent, preemption.Memory: 1200 << 20 * percent}
			own := selecting("app", p.Owner.Name)
			jobs := preemption.PodAffinityTerm{TopologyKey: hostname, Selector: selecting("kind", "Job"), NamespaceSelector: &preemption.Selector{}}
			p.Constraints = map[string]*preemption.Constraints{
				"anti":   {PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: hostname, Selector: own}}},
				"spread": {TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: own}}},
				"nojobs": {PodAntiAffinity: []preemption.PodAffinityTerm{jobs}},
			}[kind]
			pods = append(pods, &p)
		}
	}
	return pods
}

func selecting(key, value string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{key: value}}
}
