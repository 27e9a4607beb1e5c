package workload

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"example.com/preemption/internal/testkit/golden"
)

// Dense describes full nodes with many pods. A workload's requests are arbitrary numbers, as an autoscaler sets them, so
// hardly two sets of victims free the same.
type Dense struct {
	Nodes, LeastPods, MostPods int
	Storage                    bool // pods request a third resource
	Flat                       bool // all pods have priority 0; otherwise two thirds do
	// PDBs makes the workloads large, and gives nine in ten a PDB. A quarter of those allow no eviction, and the others one.
	PDBs bool
}

// Case invents the cluster. Its preemptor requests so many percent of an average node. A pod's label "app" names its
// workload, and a tenth of the workloads have the label "batch".
func (d Dense) Case(percent int64, seed uint64) golden.Case {
	r := rand.New(rand.NewPCG(seed, 12))
	c := golden.Case{Name: "dense"}
	var places []int
	for i := range d.Nodes {
		name := fmt.Sprintf("node-%05d", i)
		c.Nodes = append(c.Nodes, golden.Node{Name: name, Labels: map[string]string{hostname: name}, Allocatable: golden.Resources{"pods": 256}})
		for range d.LeastPods + r.IntN(d.MostPods-d.LeastPods+1) {
			places = append(places, i)
		}
	}
	r.Shuffle(len(places), func(i, j int) { places[i], places[j] = places[j], places[i] })
	sizes, total := []int{1, 1, 2, 2, 2, 3, 4, 6, 12, 50}, golden.Resources{}
	if d.PDBs {
		sizes = []int{20, 50, 100, 200, 500}
	}
	for k := 0; len(places) > 0; k++ {
		template, count := d.template(r, k), min(sizes[r.IntN(len(sizes))], len(places))
		for _, node := range places[:count] {
			p := template
			p.Name = fmt.Sprint("p-", len(c.Pods))
			p.UID, p.Node, p.Start = p.Name, c.Nodes[node].Name, p.Start.Add(-time.Duration(r.IntN(300))*time.Second)
			for resource, amount := range p.Requests {
				c.Nodes[node].Allocatable[resource] += amount
				total[resource] += amount
			}
			c.Pods = append(c.Pods, p)
		}
		places = places[count:]
		if app := template.Labels["app"]; d.PDBs && r.IntN(10) > 0 {
			c.PDBs = append(c.PDBs, golden.PDB{Namespace: template.Namespace, Name: app, Selector: appSelector(app), Allowed: min(r.Int32N(4), 1)})
		}
	}
	for resource := range total {
		total[resource] = total[resource] / int64(d.Nodes) * percent / 100
	}
	c.Preemptor = golden.Pod{Namespace: "default", Name: "new", UID: "new", Priority: 10_000, Labels: map[string]string{"app": "new"}, Requests: total}
	return c
}

func (d Dense) template(r *rand.Rand, k int) golden.Pod {
	upTo40Times := func(least float64) int64 { return int64(least * math.Pow(40, r.Float64())) }
	p := golden.Pod{
		Namespace: namespace(k % 50), Labels: map[string]string{"app": app(k)}, Start: time.Unix(1<<30-r.Int64N(14*86400), 0),
		Requests: golden.Resources{"cpu": upTo40Times(25), "memory": upTo40Times(100) << 20},
	}
	if k%10 == 9 {
		p.Labels["batch"] = "true"
	}
	if d.Storage {
		p.Requests["ephemeral-storage"] = upTo40Times(100) << 20
	}
	if !d.Flat {
		p.Priority = []int32{0, 0, 0, 0, 100, 1000}[r.IntN(6)]
	}
	return p
}
