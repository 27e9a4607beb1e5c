package defaults

import (
	"context"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

type decideFunc = func(context.Context, *preemption.Cluster, *preemption.Pod) (*preemption.Result, error)

type labels = map[string]string

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func node(name string, cpu int64, zone string) *preemption.Node {
	return &preemption.Node{Name: name, Labels: labels{"zone": zone, "host": name},
		Allocatable: preemption.Resources{preemption.CPU: cpu, preemption.PodCount: 110}}
}

// pod returns a pod that started so many minutes before noon. It is pending if the node is "".
func pod(name, node string, priority int32, cpu int64, minutes int, changes ...func(*preemption.Pod)) *preemption.Pod {
	p := &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}}
	if node != "" {
		p.Start = noon.Add(-time.Duration(minutes) * time.Minute)
	}
	for _, change := range changes {
		change(p)
	}
	return p
}

// of makes a pod a replica of a service, with the label "app".
func of(app string) func(*preemption.Pod) {
	return func(p *preemption.Pod) {
		p.Labels, p.Owner = labels{"app": app}, preemption.Owner{Kind: "ReplicaSet", Name: app}
	}
}

// owned gives a pod an owner. As in the module kube, the pods of a StatefulSet or of a run are unique.
func owned(kind, name string) func(*preemption.Pod) {
	return func(p *preemption.Pod) {
		p.Owner = preemption.Owner{Kind: kind, Name: name}
		p.Unique = slices.Contains([]string{"StatefulSet", "Workflow", "PyTorchJob"}, kind)
	}
}

func in(group string) func(*preemption.Pod) { return func(p *preemption.Pod) { p.Group = group } }

func nominatedTo(node string) func(*preemption.Pod) {
	return func(p *preemption.Pod) { p.NominatedNode = node }
}

func atomicGroup(name string) *preemption.PodGroup {
	return &preemption.PodGroup{Namespace: "ns", Name: name, DisruptionMode: preemption.DisruptAll}
}

// full returns a cluster whose nodes are exactly as large as the pods on them.
func full(pods ...*preemption.Pod) preemption.ClusterState {
	state, byName := preemption.ClusterState{Pods: pods}, map[string]*preemption.Node{"": node("", 0, "")}
	for _, p := range pods {
		if byName[p.NodeName] == nil {
			byName[p.NodeName] = node(p.NodeName, 0, "")
			state.Nodes = append(state.Nodes, byName[p.NodeName])
		}
		byName[p.NodeName].Allocatable[preemption.CPU] += p.Requests[preemption.CPU]
	}
	return state
}

func selecting(app string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: labels{"app": app}}
}

func spreadBy(key string, s *preemption.Selector) func(*preemption.Pod) {
	return func(p *preemption.Pod) {
		p.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: key, MaxSkew: 1, Selector: s}}}
	}
}

// ending makes a pod terminate. Its grace period ends so long after noon.
func ending(why preemption.Termination, after time.Duration) func(*preemption.Pod) {
	return func(p *preemption.Pod) { p.Termination, p.TerminatesAt = why, noon.Add(after) }
}

func pdb(s *preemption.Selector, allowed int32) []*preemption.PodDisruptionBudget {
	return []*preemption.PodDisruptionBudget{{Namespace: "ns", Name: "pdb", Selector: s, Allowed: allowed}}
}

func list[T any](items ...T) []T { return items }

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func build(t testing.TB, s preemption.ClusterState) *preemption.Cluster {
	t.Helper()
	c, err := preemption.NewCluster(s)
	check(t, err)
	return c
}

// decide asks the zero Evaluator. Examine has to agree with Preempt.
func decide(t *testing.T, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	t.Helper()
	var e preemption.Evaluator
	r, err := e.Preempt(t.Context(), c, p)
	check(t, err)
	x, err := e.Examine(t.Context(), c, p)
	check(t, err)
	if x.Outcome != r.Outcome || x.Node != r.Node || !slices.Equal(names(x.Delete), names(r.Delete)) {
		t.Errorf("Preempt evicts %v, but Examine %v", r.Delete, x.Delete)
	}
	return r
}

// judged is decide for a small cluster, whose result the exported checker has to accept.
func judged(t *testing.T, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	t.Helper()
	r := decide(t, c, p)
	check(t, preemptiontest.CheckResult(c, c.DisruptionBudgets(), p, r, preemptiontest.Settings{}))
	return r
}

// plan asks the zero Evaluator with a nil planner.
func plan(t *testing.T, c *preemption.Cluster, members ...*preemption.Pod) *preemption.GangResult {
	t.Helper()
	var e preemption.Evaluator
	r, err := e.PreemptGroup(t.Context(), c, &preemption.Gang{Namespace: "ns", Name: "job", Priority: members[0].Priority, Members: members}, nil)
	check(t, err)
	return r
}

func names(pods []*preemption.Pod) (all []string) {
	for _, p := range pods {
		all = append(all, p.Name)
	}
	slices.Sort(all)
	return all
}

func want(t *testing.T, deleted []*preemption.Pod, sorted ...string) {
	t.Helper()
	if got := names(deleted); !slices.Equal(got, sorted) {
		t.Errorf("evicts %v, want %v", got, sorted)
	}
}

// settle runs a scheduler until all these pods are bound. Victims take one round to leave. It returns them.
func settle(t *testing.T, c *preemption.Cluster, pending []*preemption.Pod) (victims []*preemption.Pod) {
	t.Helper()
	for _, p := range pending {
		check(t, c.AddPod(p))
	}
	for round := 0; len(pending) > 0; round++ {
		if round == 50 {
			t.Fatalf("%v never start", pending)
		}
		var left, leaving []*preemption.Pod
		for _, p := range pending {
			r := decide(t, c, c.Pod(p.Namespace, p.Name))
			check(t, c.Commit(r))
			leaving = append(leaving, r.Delete...)
			if r.Outcome != preemption.OutcomeFits {
				left = append(left, p)
				continue
			}
			bound := p.Clone()
			bound.NodeName, bound.Start = r.Node.Name, noon
			check(t, c.UpdatePod(bound))
		}
		for _, v := range leaving {
			check(t, c.RemovePod(v.Namespace, v.Name))
		}
		pending, victims = left, append(victims, leaving...)
	}
	return victims
}
