// Package situation is what the playground plays with: a small cluster with its
// budgets and a pending pod or gang, and how to decide. It can be written as a
// link, a scenario file, a Go program and Kubernetes objects, and read from a link or
// from such objects.
package situation

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"example.com/preemption"
)

// A Situation is plain data in JSON's terms: cpu in millicores, memory in MiB with any fraction, GPUs
// in whole ones, starts in seconds after some beginning, 0 for a pod that has not
// started.
type Situation struct {
	Title   string   `json:"title,omitempty"`
	Release string   `json:"release"`
	Rules   string   `json:"rules,omitempty"`   // Library, or "" for those of kube-scheduler
	Victims string   `json:"victims,omitempty"` // "" or "best"
	Budget  string   `json:"budgetPolicy,omitempty"`
	Nodes   []Node   `json:"nodes"`
	Pods    []Pod    `json:"pods"`
	Groups  []Group  `json:"groups,omitempty"`
	Budgets []Budget `json:"budgets,omitempty"`
	// Pending pods, one unless they are a gang.
	Pending []Pod `json:"pending"`
	Gang    *Gang `json:"gang,omitempty"`
	// Notes say what an import has left out.
	Notes []string `json:"notes,omitempty"`
}

// Library is the Rules of a situation that follows the library's own.
const Library = "library"

// A Node of the cluster.
type Node struct {
	Name     string            `json:"name"`
	CPU      int64             `json:"cpu"`
	Memory   float64           `json:"memory,omitempty"`
	GPU      int64             `json:"gpu,omitempty"`
	Pods     int64             `json:"pods,omitempty"` // how many it takes; 0: 110
	Cordoned bool              `json:"cordoned,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
}

// A Pod that runs on a node or is pending.
type Pod struct {
	Name         string            `json:"name"`
	Node         string            `json:"node,omitempty"`
	Priority     int32             `json:"priority"`
	CPU          int64             `json:"cpu,omitempty"`
	Memory       float64           `json:"memory,omitempty"`
	GPU          int64             `json:"gpu,omitempty"`
	Start        int64             `json:"start,omitempty"`
	Grace        int64             `json:"grace,omitempty"` // seconds
	Labels       map[string]string `json:"labels,omitempty"`
	Owner        string            `json:"owner,omitempty"` // KIND/NAME
	Group        string            `json:"group,omitempty"`
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	Never        bool              `json:"never,omitempty"`       // its preemption policy
	Terminating  bool              `json:"terminating,omitempty"` // as the victim of a preemption
	Deleted      bool              `json:"deleted,omitempty"`     // it terminates for another reason
	NotReady     bool              `json:"notReady,omitempty"`
	Unique       bool              `json:"unique,omitempty"`
	Nominated    string            `json:"nominated,omitempty"`
}

// A Group of pods, evicted together if it is atomic.
type Group struct {
	Name     string `json:"name"`
	Priority int32  `json:"priority"`
	Atomic   bool   `json:"atomic,omitempty"`
}

// A Budget is a disruption budget over the pods with these labels.
type Budget struct {
	Name    string            `json:"name"`
	Labels  map[string]string `json:"labels"`
	Allowed int32             `json:"allowed"`
	// Disrupted are the pods whose eviction it has counted already.
	Disrupted []string `json:"disrupted,omitempty"`
	// What its owner asks for, if that is known: "1", "50%".
	Min string `json:"min,omitempty"`
	Max string `json:"max,omitempty"`
}

// A Gang is what the pending pods are if they are of use together only.
type Gang struct {
	Name     string `json:"name"`
	Priority int32  `json:"priority"`
	Min      int    `json:"min,omitempty"` // 0: all
	Best     bool   `json:"best,omitempty"`
}

// GPU is the resource that GPUs are.
const GPU = "nvidia.com/gpu"

const (
	namespace    = "default"
	defaultPods  = 110
	mostNodes    = 50
	mostPods     = 2500
	bytesInAMeBi = 1 << 20
)

// epoch is when starts begin to count.
var epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// Evaluator returns how the situation wants to be decided.
func (s *Situation) Evaluator() (*preemption.Evaluator, error) {
	e := &preemption.Evaluator{}
	switch s.Victims {
	case "", "reprieve":
	case "best":
		e.Victims = preemption.VictimsBest
	default:
		return nil, fmt.Errorf("victims %q are not known: want reprieve or best", s.Victims)
	}
	switch s.Budget {
	case "", "as-upstream":
	case "exact":
		e.Budgets = preemption.BudgetsExact
	case "respected":
		e.Budgets = preemption.BudgetsRespected
	default:
		return nil, fmt.Errorf("budget policy %q is not known: want as-upstream, exact or respected", s.Budget)
	}
	return e, nil
}

// build makes the one cluster that the answer, the comparison and the simulation are about. The pending pods are in it,
// and are also returned in the order in which they are decided.
func (s *Situation) build() (c *preemption.Cluster, e *preemption.Evaluator, pending []*preemption.Pod, err error) {
	state, inState := s.State()
	e, inSettings := s.Evaluator()
	if err := errors.Join(inState, inSettings); err != nil {
		return nil, nil, nil, err
	}
	c, err = preemption.NewCluster(state)
	return c, e, state.Pods[len(s.Pods):], err
}

// State returns what the cluster is built from.
func (s *Situation) State() (preemption.ClusterState, error) {
	var errs []error
	release, err := preemption.ParseRelease(s.Release)
	errs = append(errs, err)
	if len(s.Nodes) > mostNodes || len(s.Pods)+len(s.Pending) > mostPods {
		errs = append(errs, fmt.Errorf("%d nodes and %d pods are more than the page shows: at most %d and %d",
			len(s.Nodes), len(s.Pods)+len(s.Pending), mostNodes, mostPods))
	}
	if s.Rules != "" && s.Rules != Library {
		errs = append(errs, fmt.Errorf("the rules %q are not known: want %s, or none for those of kube-scheduler", s.Rules, Library))
	}
	state := preemption.ClusterState{Release: release, AsKubeScheduler: s.Rules != Library}
	for i := range s.Nodes {
		state.Nodes = append(state.Nodes, s.Nodes[i].node())
	}
	for _, p := range s.allPods() {
		state.Pods = append(state.Pods, p.pod())
	}
	for _, g := range s.Groups {
		mode := preemption.DisruptSingle
		if g.Atomic {
			mode = preemption.DisruptAll
		}
		state.PodGroups = append(state.PodGroups, &preemption.PodGroup{Namespace: namespace, Name: g.Name, Priority: g.Priority, DisruptionMode: mode})
	}
	for i := range s.Budgets {
		state.DisruptionBudgets = append(state.DisruptionBudgets, s.Budgets[i].budget())
	}
	return state, errors.Join(errs...)
}

// allPods returns the pods of the cluster, which the exports write too. A pending pod counts, because it holds room on its
// nominated node and shows that its workload lacks a replica.
func (s *Situation) allPods() []Pod { return slices.Concat(s.Pods, s.queue()) }

// queue returns the pending pods in the order of the simulation: by priority, or by name if they are a gang.
func (s *Situation) queue() []Pod {
	pods := slices.SortedStableFunc(slices.Values(s.Pending), func(a, b Pod) int {
		if s.Gang != nil {
			return cmp.Compare(a.Name, b.Name)
		}
		return cmp.Compare(b.Priority, a.Priority)
	})
	for i := range pods {
		p := &pods[i]
		p.Node, p.Terminating, p.Deleted = "", false, false // It may have been dragged here from a node.
		if s.Gang != nil && s.Rules == Library {
			// A form has no field for the group, and the library refuses a lower member without one.
			p.Group = cmp.Or(p.Group, s.Gang.Name)
		}
	}
	return pods
}

// seats returns how many pods the node takes.
func (n *Node) seats() int64 { return cmp.Or(n.Pods, defaultPods) }

func (n *Node) node() *preemption.Node {
	return &preemption.Node{
		Name: n.Name, Labels: n.Labels, Unschedulable: n.Cordoned,
		Allocatable: preemption.Resources{
			preemption.CPU: n.CPU, preemption.Memory: bytesOf(n.Memory), GPU: n.GPU, preemption.PodCount: n.seats(),
		},
	}
}

func (p *Pod) pod() *preemption.Pod {
	q := &preemption.Pod{
		Namespace: namespace, Name: p.Name, UID: p.Name, Labels: p.Labels, Priority: p.Priority,
		NodeName: p.Node, NominatedNode: p.Nominated, Group: p.Group, NodeSelector: p.NodeSelector,
		Owner: parseOwner(p.Owner), GracePeriod: time.Duration(p.Grace) * time.Second,
		Requests: preemption.Resources{}, NotReady: p.NotReady, Unique: p.Unique,
	}
	if p.CPU != 0 {
		q.Requests[preemption.CPU] = p.CPU
	}
	if p.Memory != 0 {
		q.Requests[preemption.Memory] = bytesOf(p.Memory)
	}
	if p.GPU != 0 {
		q.Requests[GPU] = p.GPU
	}
	if p.Start != 0 {
		q.Start = epoch.Add(time.Duration(p.Start) * time.Second)
	}
	if p.Never {
		q.PreemptionPolicy = preemption.PreemptNever
	}
	if p.Terminating {
		q.Termination = preemption.TerminatingByPreemption
	}
	if p.Deleted {
		q.Termination = preemption.TerminatingOther
	}
	if q.Termination != preemption.NotTerminating {
		q.GracePeriod = max(q.GracePeriod, time.Second) // The answer sees the pod, so the simulation's first decision has to.
	}
	return q
}

// bytesOf loses nothing, because a number of bytes is exact in MiB as a float64.
func bytesOf(mebibytes float64) int64 { return int64(math.Ceil(mebibytes * bytesInAMeBi)) }

func (b *Budget) budget() *preemption.PodDisruptionBudget {
	return &preemption.PodDisruptionBudget{
		Namespace: namespace, Name: b.Name, Selector: &preemption.Selector{MatchLabels: b.Labels}, Allowed: b.Allowed,
		Disrupted: b.Disrupted,
	}
}

// amountOf reads a limit of a PDB. It is nil for an empty text.
func amountOf(limit string) (*preemption.Amount, error) {
	if limit == "" {
		return nil, nil
	}
	a, err := preemption.ParseAmount(limit)
	if err != nil || a.Value > math.MaxInt32 {
		return nil, fmt.Errorf("%q is neither a number of pods nor a percentage up to 100%%", limit)
	}
	return &a, nil
}

// limits returns what the PDB's owner asks for.
func (b *Budget) limits() (minAvailable, maxUnavailable *preemption.Amount, err error) {
	minAvailable, inMin := amountOf(b.Min)
	maxUnavailable, inMax := amountOf(b.Max)
	return minAvailable, maxUnavailable, errors.Join(inMin, inMax)
}

// idleBudgets says for each PDB that covers no pod, whatever its labels, why that is so.
func (s *Situation) idleBudgets(release preemption.Release) map[string]string {
	idle := make(map[string]string)
	for _, b := range s.Budgets {
		switch {
		case s.Rules == Library:
		case b.budget().Selector.Validate() != nil:
			idle[b.Name] = "It covers no pod, because Kubernetes allows no such label."
		case len(b.Labels) == 0 && release.Before(preemption.Release138) && s.Budget != "respected":
			idle[b.Name] = "It covers no pod, because kube-scheduler ignores an empty selector before 1.38."
		}
	}
	return idle
}
