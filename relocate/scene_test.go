package relocate_test

import (
	"maps"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/relocate"
)

// A scene is a cluster and a job in plain numbers. It is also the format of testdata/cases.jsonl.gz.
type scene struct {
	ID      string
	Nodes   []node
	Queues  []queue
	Groups  []group
	Budgets map[string]int // the disruptions that each PDB allows
	Pods    []pod
	Job     []pod
	Rack    bool // the job needs one rack
	Min     int  // the job's MinCount
	Plain   bool // the cluster has AsKubeScheduler

	Solvable bool
	Fewest   int
}

type node struct {
	Name, Rack string
	GPU, CPU   int64
	Model      string
}

// A queue has a guarantee and a limit in GPUs. A limit of zero is none.
type queue struct {
	Name, Parent     string
	Guarantee, Limit int64
}

// A group is atomic, or elastic down to Min pods.
type group struct {
	Name string
	Min  int
	Rack bool // it needs one rack
}

type pod struct {
	Name, Node           string
	GPU, CPU             int64
	Priority             int32
	Cost                 int64
	Queue, Group, Budget string

	Only   string // the rack that it has to be in
	Model  string // the model of node that its node affinity asks for
	Pinned bool   // a node selector ties it to its node
	Apart  bool   // it shares no node with another pod that has Apart
	App    string
	Near   string // it needs a pod of this app in its rack
	Spread bool   // the racks may differ by one in the pods of its app

	Required  bool
	Fixed     bool // Movable refuses it
	Leaving   bool // it is terminating
	Nominated bool // it is pending, and nominated to Node
}

const (
	namespace = "test"
	gpu       = "gpu"
)

func labelled(key, value string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{key: value}}
}

func (p pod) build() *preemption.Pod {
	built := &preemption.Pod{
		Namespace: namespace, Name: p.Name, UID: "uid-" + p.Name, NodeName: p.Node, Priority: p.Priority, Cost: p.Cost,
		Queue: p.Queue, Group: p.Group, Required: p.Required, Object: p,
		Requests: preemption.Resources{gpu: p.GPU, preemption.CPU: p.CPU},
		Labels:   map[string]string{"name": p.Name, "app": p.App, "budget": p.Budget},
	}
	var c preemption.Constraints
	if p.Apart {
		built.Labels["apart"] = "true"
		c.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: labelled("apart", "true")}}
	}
	if p.Near != "" {
		c.PodAffinity = []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: labelled("app", p.Near)}}
	}
	if p.Spread {
		c.TopologySpread = []preemption.TopologySpreadConstraint{{
			TopologyKey: "rack", MaxSkew: 1, Selector: labelled("app", p.App),
			NodeAffinityPolicy: preemption.PolicyIgnore,
		}}
	}
	if p.Model != "" {
		in := preemption.Requirement{Key: "model", Operator: preemption.SelectorIn, Values: []string{p.Model}}
		c.NodeAffinity = []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{in}}}
	}
	if p.Apart || p.Near != "" || p.Spread || p.Model != "" {
		built.Constraints = &c
	}
	if p.Only != "" {
		built.NodeSelector = map[string]string{"rack": p.Only}
	}
	if p.Pinned {
		built.NodeSelector = map[string]string{"host": p.Node}
	}
	if p.Leaving {
		built.Termination = preemption.TerminatingOther
	}
	if p.Nominated {
		built.NodeName, built.NominatedNode = "", p.Node
	}
	return built
}

func (s *scene) state() preemption.ClusterState {
	state := preemption.ClusterState{AsKubeScheduler: s.Plain}
	for _, n := range s.Nodes {
		state.Nodes = append(state.Nodes, &preemption.Node{
			Name: n.Name, Labels: map[string]string{"host": n.Name, "rack": n.Rack, "model": n.Model},
			Allocatable: preemption.Resources{gpu: n.GPU, preemption.CPU: n.CPU, preemption.PodCount: 110},
		})
	}
	for _, q := range s.Queues {
		built := &preemption.Queue{Name: q.Name, Parent: q.Parent, Guarantee: preemption.Resources{gpu: q.Guarantee}}
		if q.Limit > 0 {
			built.Limit = preemption.Resources{gpu: q.Limit}
		}
		state.Queues = append(state.Queues, built)
	}
	for _, g := range s.Groups {
		state.PodGroups = append(state.PodGroups, &preemption.PodGroup{
			Namespace: namespace, Name: g.Name, DisruptionMode: preemption.DisruptAll, MinCount: g.Min,
		})
	}
	for _, name := range slices.Sorted(maps.Keys(s.Budgets)) {
		state.DisruptionBudgets = append(state.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: namespace, Name: name, Selector: labelled("budget", name), Allowed: int32(s.Budgets[name]),
		})
	}
	for _, p := range s.Pods {
		state.Pods = append(state.Pods, p.build())
	}
	return state
}

func (s *scene) group(name string) group {
	if i := slices.IndexFunc(s.Groups, func(g group) bool { return g.Name == name }); i >= 0 {
		return s.Groups[i]
	}
	return group{}
}

// A question is a scene in the library's terms.
type question struct {
	mover   *relocate.Mover
	cluster *preemption.Cluster
	job     *preemption.Gang
}

func (s *scene) question(t testing.TB) question {
	t.Helper()
	job := &preemption.Gang{Namespace: namespace, Name: "job", Priority: s.Job[0].Priority, MinCount: s.Min}
	for _, p := range s.Job {
		job.Members = append(job.Members, p.build())
	}
	if s.Rack {
		job.Within = "rack"
	}
	mover := &relocate.Mover{
		Movable: func(p *preemption.Pod) bool { return !p.Object.(pod).Fixed },
		Within: func(p *preemption.Pod) string {
			if s.group(p.Group).Rack {
				return "rack"
			}
			return ""
		},
	}
	return question{mover, fixture.NewCluster(t, s.state()), job}
}

func (q question) plan(t testing.TB) *relocate.Plan {
	t.Helper()
	plan, err := q.mover.Plan(t.Context(), q.cluster, q.job)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// destinations returns the node of each member and each moved pod, by name.
func destinations(plan *relocate.Plan) map[string]string {
	if plan == nil {
		return nil
	}
	to := make(map[string]string)
	for _, a := range plan.Assignments {
		if a.Node != nil {
			to[a.Pod.Name] = a.Node.Name
		}
	}
	for _, m := range plan.Moves {
		to[m.Pod.Name] = m.To.Name
	}
	return to
}
