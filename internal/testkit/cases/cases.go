// Package cases reads decisions whose best plans a brute force or an integer program has found:
// tenants-random.jsonl, gpu-gangs.jsonl.gz and mixed-gangs.jsonl.gz in testdata. A file has one
// [Case] a line, in JSON. One without nodes keeps the cluster of the line before.
package cases

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// A Case is a cluster, a preemptor and its best plans.
type Case struct {
	Name string
	Cluster
	Preemptor Preemptor
	// Best evicts the fewest pods, or the least Cost where pods have one. Cheapest evicts the fewest GPUs.
	Best, Cheapest Plan
}

// A Cluster is the part of a case that the next may keep.
type Cluster struct {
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
	Pods []*Pod
}

// A Pod is bound to its node, or nominated to it.
type Pod struct {
	Name, Node, Queue, Group, Budget, Owner, App string
	Priority                                     int32
	Start, Cost                                  int64
	Req                                          preemption.Resources
	Devices                                      []int // the GPUs that it is on, where these are shared
	Spared, Terminating, Nominated               bool
}

// A Preemptor is a gang with the settings that it is decided under.
type Preemptor struct {
	Queue, Within string
	Priority      int32
	Members       []*Member
	Min           int
	Required      *int // nil: Min
	PerOwner      int  // Accept is VictimsPerOwner of so many
	Respect       bool // PDBs
	NodeFilter    bool // pools are a custom filter, not a node selector
	Shared        bool // GPUs are in thousandths, and a share has to fit on one device
	OneQueue      bool // all pods are in one queue
}

// A Member stands for Count alike ones; zero is one.
type Member struct {
	Role, Pool, Host string
	Count            int
	Req              preemption.Resources
	Apart, Spread    bool // from its role: one to a host; over zones
	Avoid            *struct{ Key, App string }
}

// A Plan is the best that is known.
type Plan struct {
	Placed   int        // members, where Nodes is not given
	Nodes    []string   // by member, "" for none
	Victims  [][]string // one set, or all that are equally good
	Unproved bool
}

// Members returns how many are placed.
func (p Plan) Members() int {
	return max(p.Placed, len(slices.DeleteFunc(slices.Clone(p.Nodes), func(n string) bool { return n == "" })))
}

// Read returns the cases of a file, which may be compressed.
func Read(t testing.TB, path string) (all []*Case) {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var lines io.Reader = file
	if strings.HasSuffix(path, ".gz") {
		if lines, err = gzip.NewReader(file); err != nil {
			t.Fatal(err)
		}
	}
	for decoder := json.NewDecoder(lines); decoder.More(); {
		x := new(Case)
		if err := decoder.Decode(x); err != nil {
			t.Fatalf("%s: case %d: %v", path, len(all)+1, err)
		}
		if x.Nodes == nil && len(all) > 0 {
			x.Cluster = all[len(all)-1].Cluster
		}
		all = append(all, x)
	}
	if len(all) == 0 {
		t.Fatalf("%s has no cases", path)
	}
	return all
}

func selector(key, value string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{key: value}}
}

// queue returns the queue of a pod that names that one.
func (x *Case) queue(name string) string {
	if x.Preemptor.OneQueue {
		return "all"
	}
	return name
}

// State returns the case's cluster. It has AsKubeScheduler, because the best plans spare no last replica. A pod's Object is its [Pod].
func (x *Case) State() preemption.ClusterState {
	s := preemption.ClusterState{Queues: x.Queues, AsKubeScheduler: true}
	if x.Preemptor.OneQueue {
		s.Queues = []*preemption.Queue{{Name: x.queue("")}}
	}
	for _, n := range x.Nodes {
		allocatable := preemption.Resources{preemption.PodCount: 110}
		maps.Copy(allocatable, n.Cap)
		s.Nodes = append(s.Nodes, &preemption.Node{Name: n.Name, Labels: n.Labels, Allocatable: allocatable})
	}
	for _, g := range x.Groups {
		group := &preemption.PodGroup{Name: g.Name, DisruptionMode: preemption.DisruptAll, MinCount: g.Min}
		s.PodGroups = append(s.PodGroups, group)
	}
	for _, b := range x.Budgets {
		pdb := &preemption.PodDisruptionBudget{Name: b.Name, Allowed: b.Allowed, Selector: selector("pdb", b.Name)}
		s.DisruptionBudgets = append(s.DisruptionBudgets, pdb)
	}
	for _, p := range x.Pods {
		pod := &preemption.Pod{
			Name: p.Name, UID: p.Name, NodeName: p.Node, Queue: x.queue(p.Queue), Group: p.Group, Priority: p.Priority,
			Requests: p.Req, Cost: p.Cost, Start: time.Unix(p.Start, 0),
			Labels: map[string]string{"pdb": p.Budget, "app": p.App}, Object: p,
		}
		if p.Owner != "" {
			pod.Owner = preemption.Owner{Kind: "ReplicaSet", Name: p.Owner}
		}
		if p.Terminating {
			pod.Termination = preemption.TerminatingByPreemption
		}
		if p.Nominated {
			pod.NodeName, pod.NominatedNode = "", p.Node
		}
		s.Pods = append(s.Pods, pod)
	}
	return s
}

// Gang returns the case's preemptor. A member's Object is its [Member].
func (x *Case) Gang() *preemption.Gang {
	p := &x.Preemptor
	g := &preemption.Gang{Name: x.Name, Priority: p.Priority, Within: p.Within, MinCount: p.Min,
		Required: *cmp.Or(p.Required, &p.Min)}
	for _, m := range p.Members {
		for range max(m.Count, 1) {
			name := fmt.Sprint("member-", len(g.Members))
			pod := &preemption.Pod{
				Name: name, UID: name, Queue: x.queue(p.Queue), Priority: p.Priority, Requests: m.Req,
				Labels: map[string]string{"role": m.Role}, Constraints: m.constraints(), Object: m,
			}
			if m.Host != "" {
				pod.NodeSelector = map[string]string{"host": m.Host}
			} else if m.Pool != "" && !p.NodeFilter {
				pod.NodeSelector = map[string]string{"pool": m.Pool}
			}
			g.Members = append(g.Members, pod)
		}
	}
	return g
}

func (m *Member) constraints() *preemption.Constraints {
	repel := func(key string, s *preemption.Selector) *preemption.Constraints {
		return &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: s}}}
	}
	switch {
	case m.Apart:
		return repel("host", selector("role", m.Role))
	case m.Avoid != nil:
		return repel(m.Avoid.Key, selector("app", m.Avoid.App))
	case m.Spread:
		spread := preemption.TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1,
			Selector: selector("role", m.Role)}
		return &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
	}
	return nil
}
