package preemption_test

import (
	"errors"
	"math"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"github.com/google/go-cmp/cmp"
)

// The node has 4 CPUs. It runs web, which takes 3 of them and port 80.
func TestDryRunOfDefaultFilters(t *testing.T) {
	type verdict struct {
		Code   preemption.Code
		Filter string
	}
	cpus := func(n int64) preemption.Resources { return preemption.Resources{preemption.CPU: n} }
	port80 := []preemption.HostPort{{Port: 80}}
	tests := []struct {
		name             string
		node             preemption.Node
		preemptor        preemption.Pod
		want, withoutWeb verdict // the zero verdict fits
	}{
		{
			name:      "a pod fits into the free room",
			preemptor: preemption.Pod{Requests: cpus(1)},
		},
		{
			name:      "a request for the resource pods is ignored",
			preemptor: preemption.Pod{Requests: preemption.Resources{preemption.PodCount: 200}},
		},
		{
			name:      "an eviction frees resources",
			preemptor: preemption.Pod{Requests: cpus(4)},
			want:      verdict{preemption.Unschedulable, "NodeResourcesFit"},
		},
		{
			name:      "an eviction frees a host port",
			preemptor: preemption.Pod{HostPorts: port80},
			want:      verdict{preemption.Unschedulable, "NodePorts"},
		},
		{
			name:       "no eviction helps a pod that is larger than the node",
			preemptor:  preemption.Pod{Requests: cpus(5)},
			want:       verdict{preemption.Unresolvable, "NodeResourcesFit"},
			withoutWeb: verdict{preemption.Unresolvable, "NodeResourcesFit"},
		},
		{
			name:       "no eviction helps on a cordoned node",
			node:       preemption.Node{Unschedulable: true},
			want:       verdict{preemption.Unresolvable, "NodeUnschedulable"},
			withoutWeb: verdict{preemption.Unresolvable, "NodeUnschedulable"},
		},
		{
			name:       "no eviction helps on a node without the selected label",
			preemptor:  preemption.Pod{NodeSelector: map[string]string{"disk": "ssd"}},
			want:       verdict{preemption.Unresolvable, "NodeAffinity"},
			withoutWeb: verdict{preemption.Unresolvable, "NodeAffinity"},
		},
		{
			name:      "the first filter that refuses decides",
			preemptor: preemption.Pod{Requests: cpus(4), HostPorts: port80},
			want:      verdict{preemption.Unschedulable, "NodePorts"},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			node := &test.node
			node.Name, node.Allocatable = "n", preemption.Resources{preemption.CPU: 4, preemption.PodCount: 110}
			web := &preemption.Pod{Name: "web", NodeName: "n", Requests: cpus(3), HostPorts: port80}
			prepared, err := preemption.All(preemption.DefaultFilters()...).Prepare(&test.preemptor, oneNode{node, []*preemption.Pod{web}})
			if err != nil {
				t.Fatal(err)
			}
			run, err := prepared.Begin(node)
			if err != nil {
				t.Fatal(err)
			}
			expect := func(step string, stepErr error, want verdict) {
				status, err := run.Fits()
				if err := errors.Join(stepErr, err); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, verdict{status.Code, status.Filter}); diff != "" {
					t.Errorf("after %s (-want +got):\n%s", step, diff)
				}
			}
			expect("Begin", nil, test.want)
			expect("Remove", run.Remove(web, node), test.withoutWeb)
			expect("Add", run.Add(web, node), test.want)
		})
	}
}

// A cluster rejects requests that are negative or overflow; a view of the
// caller's own may still show them. They are errors, never a wrong answer.
func TestBadRequestsInAView(t *testing.T) {
	view := busyNode()
	cpu := func(n int64) *preemption.Pod {
		return &preemption.Pod{Namespace: "shop", Name: "bad", Requests: preemption.Resources{preemption.CPU: n}}
	}
	prepared, err := preemption.NodeResources().Prepare(cpu(1), view)
	if err != nil {
		t.Fatal(err)
	}
	begin := func() preemption.DryRun {
		run, err := prepared.Begin(view.node) // 0m of 4000m are free
		if err != nil {
			t.Fatal(err)
		}
		return run
	}
	remote := &preemption.Node{Name: "elsewhere"}
	tests := []struct {
		name string
		do   func(preemption.DryRun) error
		fail bool
	}{
		{"add a negative request", func(r preemption.DryRun) error { return r.Add(cpu(-1), view.node) }, true},
		{"add the least request", func(r preemption.DryRun) error { return r.Add(cpu(math.MinInt64), view.node) }, true},
		{"remove a negative request", func(r preemption.DryRun) error { return r.Remove(cpu(-1), view.node) }, true},
		{"add as much as there can be", func(r preemption.DryRun) error { return r.Add(cpu(math.MaxInt64), view.node) }, false},
		{"add just what an int64 holds", func(r preemption.DryRun) error {
			return errors.Join(r.Add(cpu(math.MaxInt64), view.node), r.Add(cpu(1), view.node))
		}, false},
		{"add more", func(r preemption.DryRun) error {
			return errors.Join(r.Add(cpu(math.MaxInt64), view.node), r.Add(cpu(2), view.node))
		}, true},
		{"remove what was added", func(r preemption.DryRun) error {
			p := cpu(math.MaxInt64)
			return errors.Join(r.Add(p, view.node), r.Remove(p, view.node), r.Add(p, view.node), r.Remove(p, view.node))
		}, false},
		{"remove what was not", func(r preemption.DryRun) error { return r.Remove(cpu(1), view.node) }, true},
		{"elsewhere it does not matter", func(r preemption.DryRun) error { return errors.Join(r.Add(cpu(-1), remote), r.Remove(cpu(-1), remote)) }, false},
	}
	for _, test := range tests {
		if err := test.do(begin()); (err != nil) != test.fail {
			t.Errorf("%s: error %v, want one: %v", test.name, err, test.fail)
		}
	}
	view.pods = append(view.pods, cpu(-1))
	if prepared, err = preemption.NodeResources().Prepare(cpu(1), view); err != nil {
		t.Fatal(err)
	}
	var step *preemption.StepError
	if _, err := prepared.Begin(view.node); !errors.As(err, &step) || step.Node != "node-a" || step.Pod != "shop/bad" {
		t.Errorf("Begin: error %v, want a StepError of node-a and shop/bad", err)
	}
}

func refuseAll(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
	return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"no"}}
}

// A refusal is passed on unchanged, with the name of the filter where the filter
// itself gives none.
func TestAllNamesTheFilter(t *testing.T) {
	cluster, preemptor := fixture.TwoEach(t)
	named := preemption.FilterFunc(func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{Code: preemption.Unresolvable, Filter: "own name", Reasons: []string{"a", "b"}}
	})
	for want, f := range map[string]preemption.Filter{
		"FilterFunc Unschedulable: no":                preemption.FilterFunc(refuseAll),
		"own name UnschedulableAndUnresolvable: a, b": named,
		"OnePod Unschedulable: node(s) had a pod":     fixture.OnePod{},
	} {
		prepared, err := preemption.All(content{monotone: true}, preemption.All(f)).Prepare(preemptor, cluster)
		if err != nil {
			t.Fatal(err)
		}
		run, err := prepared.Begin(cluster.Nodes()[0])
		if err != nil {
			t.Fatal(err)
		}
		status, err := run.Fits()
		if got := status.Filter + " " + status.String(); got != want || err != nil {
			t.Errorf("Fits = %q, %v; want %q", got, err, want)
		}
	}
}

// All is monotone if all its members are.
func TestAllIsMonotoneIfAllAre(t *testing.T) {
	cluster, preemptor := fixture.TwoEach(t)
	tests := []struct {
		name    string
		filters []preemption.Filter
		want    bool
	}{
		{"built-in", preemption.DefaultFilters(), true},
		{"nested", []preemption.Filter{preemption.All(preemption.DefaultFilters()...), content{monotone: true}}, true},
		{"with one that does not say", []preemption.Filter{preemption.NodeResources(), preemption.FilterFunc(refuseAll)}, false},
		{"with one that says no", []preemption.Filter{preemption.NodeResources(), content{monotone: false}}, false},
		{"nested no", []preemption.Filter{preemption.All(content{monotone: false}), preemption.NodeResources()}, false},
	}
	for _, test := range tests {
		prepared, err := preemption.All(test.filters...).Prepare(preemptor, cluster)
		if err != nil {
			t.Fatal(err)
		}
		m, ok := prepared.(interface{ Monotone() bool })
		if got := ok && m.Monotone(); got != test.want {
			t.Errorf("%s: monotone: %v, want %v", test.name, got, test.want)
		}
	}
}

// content fits everywhere and says of itself whether it is monotone.
type content struct{ monotone bool }

func (content) Name() string                                        { return "Content" }
func (f content) Begin(*preemption.Node) (preemption.DryRun, error) { return f, nil }
func (f content) Monotone() bool                                    { return f.monotone }
func (content) Add(*preemption.Pod, *preemption.Node) error         { return nil }
func (content) Remove(*preemption.Pod, *preemption.Node) error      { return nil }
func (content) Fits() (preemption.Status, error)                    { return preemption.Status{}, nil }

func (f content) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	return f, nil
}

// A filter that is not concerned with the preemptor takes no part.
func TestUnconcernedFilters(t *testing.T) {
	cluster, preemptor := fixture.TwoEach(t)
	prepared, err := preemption.All(fixture.Unconcerned{}, fixture.Unconcerned{}, preemption.NodePorts()).Prepare(preemptor, cluster)
	if prepared != nil || err != nil {
		t.Errorf("Prepare = %v, %v; want nil, nil: no member is concerned", prepared, err)
	}
	e := preemption.Evaluator{Filters: []preemption.Filter{fixture.Unconcerned{}}}
	for name, ask := range fixture.BothWays(&e) {
		r, err := ask(t.Context(), cluster, preemptor)
		if err != nil || r.Outcome != preemption.OutcomeFits || r.Node.Name != "n0" {
			t.Errorf("%s: %+v, %v; want it to fit on n0", name, r, err)
		}
	}
}

// A caller's filter that lets everything pass is not asked again; those behind it are
// still taken for what they are, before and behind the built-in ones.
func TestFiltersThatPassKeepTheirPlaces(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 2, preemption.PodCount: 10}}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{node}, Pods: []*preemption.Pod{
		{Name: "low", UID: "low", NodeName: "n", Requests: preemption.Resources{preemption.CPU: 2}},
	}})
	preemptor := &preemption.Pod{Name: "high", UID: "high", Priority: 1, Requests: preemption.Resources{preemption.CPU: 1}}
	answers := func(name string, code preemption.Code) preemption.Filter {
		return disguised{preemption.NodeFilter(name, func(*preemption.Pod, *preemption.Node) preemption.Status { return preemption.Status{Code: code} })}
	}
	alone := func(code preemption.Code) preemption.Filter {
		return preemption.PodsFilter("Alone", false, func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
			if len(pods) > 0 {
				return preemption.Status{Code: code}
			}
			return preemption.Status{}
		})
	}
	for _, filters := range [][]preemption.Filter{
		{answers("a", preemption.Fits), preemption.NodeResources(), alone(preemption.Unresolvable)},
		{answers("a", preemption.Fits), alone(preemption.Unresolvable), preemption.NodeResources()},
		{answers("a", preemption.Fits), alone(preemption.Unschedulable), answers("b", preemption.Fits), preemption.NodeResources()},
		{preemption.NodeResources(), answers("a", preemption.Fits), answers("b", preemption.Unresolvable)},
	} {
		e := &preemption.Evaluator{Filters: filters}
		got, err := e.Preempt(t.Context(), c, preemptor)
		if err != nil {
			t.Fatal(err)
		}
		want, err := e.Examine(t.Context(), c, preemptor)
		if err != nil {
			t.Fatal(err)
		}
		if got.Outcome != want.Outcome || len(got.Delete) != len(want.Delete) {
			t.Errorf("%d filters: Preempt %v %v, Examine %v %v", len(filters), got.Outcome, got.Delete, want.Outcome, want.Delete)
		}
	}
}

// disguised hides that a filter looks at the node alone.
type disguised struct{ preemption.Filter }

func (d disguised) Prepare(p *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	prepared, err := d.Filter.Prepare(p, view)
	return struct{ preemption.Prepared }{prepared}, err
}

// The node has one CPU and takes one pod, but runs two. The preemptor requests two CPUs.
func TestShortfallsOfTheLastRefusal(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 1, preemption.PodCount: 1}}
	p, pods := &preemption.Pod{Requests: preemption.Resources{preemption.CPU: 2}}, []*preemption.Pod{{Name: "a"}, {Name: "b"}}
	run := beginFilter(t, preemption.NodeResources(), p, oneNode{node, pods}).(preemption.ShortfallReporter)
	expect := func(when string, err error, want ...preemption.Shortfall) {
		if diff := cmp.Diff(want, run.Shortfalls()); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", when, err, diff)
		}
	}
	expect("before a refusal", nil)
	cpu := preemption.Shortfall{Resource: preemption.CPU, Requested: 2, Allocatable: 1}
	_, err := run.Fits()
	expect("with both pods", err, preemption.Shortfall{Resource: preemption.PodCount, Requested: 1, Used: 2, Allocatable: 1}, cpu)
	removal := errors.Join(run.Remove(pods[0], node), run.Remove(pods[1], node))
	_, err = run.Fits()
	expect("without them", errors.Join(removal, err), cpu)
}

func beginFilter(t *testing.T, f preemption.Filter, p *preemption.Pod, view oneNode) preemption.DryRun {
	t.Helper()
	prepared, err := f.Prepare(p, view)
	if err != nil {
		t.Fatal(err)
	}
	run, err := prepared.Begin(view.node)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// The view knows no namespaces, and the guard's node has no zone.
func TestAnotherPodsAntiAffinity(t *testing.T) {
	term := preemption.PodAffinityTerm{TopologyKey: "zone", Selector: &preemption.Selector{}}
	guard := &preemption.Pod{Name: "guard", Constraints: &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{term}}}
	view := oneNode{&preemption.Node{Name: "n"}, []*preemption.Pod{guard}}
	if prepared, err := preemption.InterPodAffinity().Prepare(&preemption.Pod{}, view); prepared != nil || err != nil {
		t.Errorf("Prepare = %v, %v; want the filter skipped, since no bound pod repels the preemptor", prepared, err)
	}
	run, nominee := beginFilter(t, preemption.InterPodAffinity(), guard, view), guard.Clone()
	nominee.Constraints.PodAntiAffinity[0].NamespaceSelector = &preemption.Selector{MatchLabels: map[string]string{"team": "a"}}
	if err := run.Add(nominee, view.node); !errors.Is(err, preemption.ErrNoNamespaces) {
		t.Errorf("adding a pod with a namespace selector returns %v", err)
	}
}
