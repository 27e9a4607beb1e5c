package gangs

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A gpuCase is a line of testdata/gpu-gangs.jsonl.gz, or of the file that GANG_CASES names. One
// without nodes keeps the cluster of the line before.
type gpuCase struct {
	Name  string
	Nodes []struct {
		Name   string
		Cap    preemption.Resources
		Labels map[string]string
	}
	Queues []*preemption.Queue
	Groups []struct {
		Name string
		Min  int // zero: atomic
	}
	Budgets []struct {
		Name    string
		Allowed int32
	}
	Pods []struct {
		Name, Node, Queue, Group, Budget string
		Priority                         int32
		Start                            int64
		Req                              preemption.Resources
	}
	Preemptor struct {
		Queue, Within string
		Priority      int32
		Members       []struct{ Req preemption.Resources }
		Min           int // both MinCount and Required
	}
	// Best evicts the fewest pods, Cheapest the fewest GPUs.
	Best, Cheapest provedPlan
}

type provedPlan struct {
	Nodes   []string // of the members that are placed
	Victims [][]string
}

func readCases(t *testing.T) (cases []*gpuCase) {
	file, err := os.Open(cmp.Or(os.Getenv("GANG_CASES"), "../../../testdata/gpu-gangs.jsonl.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	lines, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	for decoder := json.NewDecoder(lines); decoder.More(); {
		x := new(gpuCase)
		if err := decoder.Decode(x); err != nil {
			t.Fatalf("case %d: %v", len(cases)+1, err)
		}
		if x.Nodes == nil {
			last := cases[len(cases)-1]
			x.Nodes, x.Queues, x.Groups, x.Budgets, x.Pods = last.Nodes, last.Queues, last.Groups, last.Budgets, last.Pods
		}
		cases = append(cases, x)
	}
	return cases
}

// cluster builds the case's cluster. With costs, a pod costs its GPUs.
func (x *gpuCase) cluster(t *testing.T, costs bool) *preemption.Cluster {
	s := preemption.ClusterState{Queues: x.Queues}
	for _, n := range x.Nodes {
		allocatable := preemption.Resources{preemption.PodCount: 110}
		maps.Copy(allocatable, n.Cap)
		s.Nodes = append(s.Nodes, &preemption.Node{Name: n.Name, Labels: n.Labels, Allocatable: allocatable})
	}
	for _, g := range x.Groups {
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: g.Name, DisruptionMode: preemption.DisruptAll, MinCount: g.Min})
	}
	for _, b := range x.Budgets {
		selector := &preemption.Selector{MatchLabels: map[string]string{"pdb": b.Name}}
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{Name: b.Name, Allowed: b.Allowed, Selector: selector})
	}
	for _, p := range x.Pods {
		pod := &preemption.Pod{Name: p.Name, UID: p.Name, NodeName: p.Node, Queue: p.Queue, Group: p.Group,
			Priority: p.Priority, Requests: p.Req, Start: time.Unix(p.Start, 0), Labels: map[string]string{"pdb": p.Budget}}
		if costs {
			pod.Cost = p.Req["gpu"]
		}
		s.Pods = append(s.Pods, pod)
	}
	return fixture.NewCluster(t, s)
}

func (x *gpuCase) gang() *preemption.Gang {
	p := &x.Preemptor
	g := &preemption.Gang{Name: x.Name, Priority: p.Priority, Within: p.Within, MinCount: p.Min, Required: p.Min}
	for i, m := range p.Members {
		name := fmt.Sprint("member-", i)
		g.Members = append(g.Members, &preemption.Pod{Name: name, UID: name, Queue: p.Queue, Priority: p.Priority, Requests: m.Req})
	}
	return g
}

// rank returns what the integer program minimized, in its order: members left out, any victim, PDB
// violations, a victim in the own queue, the top priority, groups ended, and pods or their costs.
func (x *gpuCase) rank(c *preemption.Cluster, placed int, names []string, costs bool) []int64 {
	var violations, own, top, ended, size int64
	lost, all, charged := map[string]int{}, map[string]int{}, map[string]int32{}
	for _, p := range x.Pods {
		all[p.Group]++
		if !slices.Contains(names, p.Name) {
			continue
		}
		lost[p.Group]++
		charged[p.Budget]++
		top = max(top, int64(p.Priority))
		size += c.Pod("", p.Name).Cost
		if p.Queue == x.Preemptor.Queue {
			own = 1
		}
	}
	if !costs {
		size = int64(len(names))
	}
	for _, b := range x.Budgets {
		violations += int64(max(charged[b.Name]-b.Allowed, 0))
	}
	for _, g := range x.Groups {
		if g.Min > 0 && all[g.Name] > g.Min && lost[g.Name] == all[g.Name] {
			ended++
		}
	}
	return []int64{int64(len(x.Preemptor.Members) - placed), int64(min(len(names), 1)), violations, own, top, ended, size}
}
