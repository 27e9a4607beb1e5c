package waiting

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
	"example.com/preemption/internal/testkit/fixture"
)

var (
	noon     = cycles.At(0)
	planners = []preemption.Planner{preemption.GivenPlacement{}, preemption.BestPlacement{}}
)

func after(seconds int) time.Time { return noon.Add(time.Duration(seconds) * time.Second) }

// patientAt returns an evaluator that waits for up to a minute, so many seconds after noon.
func patientAt(second int) *preemption.Evaluator {
	return &preemption.Evaluator{WaitFor: preemption.EndingWithin(after(second), time.Minute)}
}

// nodes returns n0, n1 and so on. Each two of them are a zone.
func nodes(count int, cpus int64) (list []*preemption.Node) {
	for i := range count {
		name := fmt.Sprint("n", i)
		list = append(list, &preemption.Node{
			Name: name, Labels: map[string]string{"host": name, "zone": fmt.Sprint(i / 2)},
			Allocatable: preemption.Resources{preemption.CPU: cpus * 1000, preemption.PodCount: 110},
		})
	}
	return list
}

// pod returns a pod of one CPU. It is pending if it has no node.
func pod(app, name string, priority int32, node string) *preemption.Pod {
	return &preemption.Pod{
		Namespace: "shop", Name: name, UID: name, Priority: priority, NodeName: node, Labels: map[string]string{"app": app},
		Requests: preemption.Resources{preemption.CPU: 1000}, Owner: preemption.Owner{Kind: "ReplicaSet", Name: app},
	}
}

func web(name, node string) *preemption.Pod   { return pod("web", name, 1000, node) }
func batch(name, node string) *preemption.Pod { return pod("batch", name, 10, node) }

// ending returns a copy of a pod that is due so many seconds after noon.
func ending(p *preemption.Pod, second int) *preemption.Pod {
	p = p.Clone()
	p.Termination, p.TerminatesAt = preemption.TerminatingOther, after(second)
	return p
}

// evicted returns a copy of a pod that a preemption has deleted. It is due 20 seconds after noon.
func evicted(p *preemption.Pod) *preemption.Pod {
	p = ending(p, 20)
	p.Termination = preemption.TerminatingByPreemption
	return p
}

// nominated returns a copy of a pending pod that is nominated to a node.
func nominated(p *preemption.Pod, node string) *preemption.Pod {
	p = p.Clone()
	p.NominatedNode = node
	return p
}

func clusterOf(nodes []*preemption.Node, pods ...*preemption.Pod) *preemption.Cluster {
	return must(preemption.NewCluster(preemption.ClusterState{Nodes: nodes, Pods: pods}))
}

// gates is a filter that refuses nothing. It reports the pods of one app as gated, as the filters of the module scheduler do.
type gates struct{ app string }

func (gates) Name() string { return "Gates" }

func (gates) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) { return nil, nil }

func (g gates) IsGated(p *preemption.Pod) bool { return p.Labels["app"] == g.app }

func gating(app string) []preemption.Filter {
	return append(preemption.DefaultFilters(), preemption.All(gates{app}))
}

// faltering is a filter that refuses nothing. For one pod it fails from some call on, of which Prepare is the first.
type faltering struct {
	preemption.Filter
	pod  *preemption.Pod
	call int
}

func (f faltering) Prepare(p *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	if p != f.pod {
		return nil, nil
	}
	return fixture.Faltering{Filter: f.Filter, Calls: new(int), Fails: f.call}.Prepare(p, view)
}

func failingFor(p *preemption.Pod, call int) []preemption.Filter {
	return append(preemption.DefaultFilters(), faltering{preemption.NodeResources(), p, call})
}

func selecting(app string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{"app": app}}
}

func avoiding(app, key string) *preemption.Constraints {
	return &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: selecting(app)}}}
}

func joining(app, key string) *preemption.Constraints {
	return &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: selecting(app)}}}
}

func spreading(app, key string) *preemption.Constraints {
	return &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: key, Selector: selecting(app)}}}
}

// nodesOf returns each member's node, or "".
func nodesOf(r *preemption.GangResult) []string {
	names := make([]string, len(r.Assignments))
	for i, a := range r.Assignments {
		if a.Node != nil {
			names[i] = a.Node.Name
		}
	}
	return names
}

func filter[T any](list []T, passes func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !passes(x) })
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(t fixture.Failer, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v", err)
	}
}

func same[T comparable](t fixture.Failer, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got  %v\nwant %v", got, want)
	}
}

// underBothRules runs a subtest by the library's own rules, and by kube-scheduler's, to which the plugin adds the waits.
func underBothRules(t *testing.T, name string, test func(t *testing.T, asKubeScheduler bool)) {
	t.Run(name+"/by default", func(t *testing.T) { test(t, false) })
	t.Run(name+"/as kube-scheduler", func(t *testing.T) { test(t, true) })
}
