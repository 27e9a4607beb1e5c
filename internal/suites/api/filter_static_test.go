package api_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// onNode is a filter of a caller's own whose answer depends on the node alone.
type onNode struct {
	refused string
	asked   *[]string
	begun   *int
}

func (onNode) Name() string { return "OnNode" }

func (f onNode) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) { return f, nil }

func (f onNode) Begin(*preemption.Node) (preemption.DryRun, error) {
	*f.begun++
	return nil, errors.New("no dry run is wanted")
}

func (f onNode) NodeStatus(n *preemption.Node) (preemption.Status, error) {
	*f.asked = append(*f.asked, n.Name)
	if n.Name == f.refused {
		return preemption.Status{Code: preemption.Unresolvable}, nil
	}
	return preemption.Status{}, nil
}

// A filter that declares that it looks at the node alone is asked about nodes, and begins
// no dry run.
func TestFilterOfTheNodeAlone(t *testing.T) {
	var asked []string
	begun := 0
	full, has := preemption.Resources{preemption.CPU: 4}, preemption.Resources{preemption.CPU: 4, preemption.PodCount: 9}
	c := fixture.NewCluster(t, preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "a", Allocatable: has}, {Name: "b", Allocatable: has}},
		Pods: []*preemption.Pod{
			{Namespace: "d", Name: "on-a", UID: "u1", NodeName: "a", Requests: full},
			{Namespace: "d", Name: "on-b", UID: "u2", NodeName: "b", Requests: full, Priority: 1},
		},
	})
	e := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), onNode{"a", &asked, &begun})}
	r, err := e.Preempt(t.Context(), c, &preemption.Pod{Namespace: "d", Name: "p", UID: "u3", Priority: 10, Requests: full})
	if err != nil || r.Outcome != preemption.OutcomePreempt || r.Node.Name != "b" {
		t.Fatalf("%v, %v; want a preemption on b", r, err)
	}
	if begun > 0 || !slices.Contains(asked, "a") || !slices.Contains(asked, "b") {
		t.Errorf("%d dry runs, asked about %v; want none, and both asked about", begun, asked)
	}
}

// TestKeptAnswers counts how often the nodes of a cluster are asked for an answer that is
// kept: once for all who ask for the same, and again after a change.
func TestKeptAnswers(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	asked := 0
	models := preemption.NodeFilterBy("Model", func(p *preemption.Pod) string { return p.Labels["model"] },
		func(model string, n *preemption.Node) preemption.Status {
			asked++
			if n.Labels["model"] == model {
				return preemption.Status{}
			}
			return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"another model"}}
		})
	evaluator := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), models)}
	node := func(name, model string) *preemption.Node {
		return &preemption.Node{Name: name, Labels: map[string]string{"model": model}, Allocatable: preemption.Resources{preemption.PodCount: 1}}
	}
	c := &preemption.Cluster{}
	// Seventy nodes, of which one has the model, and its pod is in the way.
	for i := range 70 {
		must(c.AddNode(node(fmt.Sprintf("n%02d", i), "T4")))
	}
	must(c.UpdateNode(node("n33", "V100")))
	must(c.AddPod(&preemption.Pod{Name: "victim", NodeName: "n33"}))

	for _, x := range []struct {
		what   string
		update func() error
		model  string
		node   string // that the preemptor gets, "" for none
		asked  int
	}{
		{"the first who asks", nil, "V100", "n33", 70},
		{"another who asks for the same", nil, "V100", "n33", 0},
		{"one who asks for something else", nil, "A100", "", 70},
		{"a node has changed", func() error { return c.UpdateNode(node("n33", "T4")) }, "V100", "", 1},
		{"... and is known", nil, "V100", "", 0},
		{"... which others are told too", nil, "A100", "", 1},
		{"a node changed twice, another came", func() error {
			must(c.UpdateNode(node("n33", "A100")))
			must(c.UpdateNode(node("n33", "V100")))
			return c.AddNode(node("n70", "A100"))
		}, "V100", "n33", 3},
		{"the new one is free", nil, "A100", "n70", 3},
		{"as many changes as nodes", func() error {
			for range 71 {
				must(c.UpdateNode(node("n00", "T4")))
			}
			return c.UpdateNode(node("n00", "T4"))
		}, "A100", "n70", 71},
		{"a node has gone, so that others have its place", func() error { return c.RemoveNode("n00") }, "V100", "n33", 70},
		{"... all anew for others", nil, "A100", "n70", 70},
	} {
		asked = 0
		if x.update != nil {
			must(x.update())
		}
		r, err := evaluator.Preempt(t.Context(), c, &preemption.Pod{Name: "new", Priority: 1, Labels: map[string]string{"model": x.model}})
		must(err)
		got := ""
		if r.Node != nil {
			got = r.Node.Name
		}
		if got != x.node || asked != x.asked {
			t.Errorf("%s: node %q, %d nodes asked, want %q, %d", x.what, got, asked, x.node, x.asked)
		}
	}
}

// Filters keep their answers apart, though the same is asked of them, and so do copies of a
// cluster.
func TestKeptAnswersAreApart(t *testing.T) {
	evaluator := preemption.Evaluator{Filters: preemption.DefaultFilters()}
	for _, label := range []string{"rack", "gpu"} {
		evaluator.Filters = append(evaluator.Filters, preemption.NodeFilterBy(label, func(p *preemption.Pod) string { return p.Labels[label] },
			func(wanted string, n *preemption.Node) preemption.Status {
				if n.Labels[label] == wanted {
					return preemption.Status{}
				}
				return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"another " + label}}
			}))
	}
	node := func(name, rack, gpu string) *preemption.Node {
		return &preemption.Node{Name: name, Labels: map[string]string{"rack": rack, "gpu": gpu}, Allocatable: preemption.Resources{preemption.PodCount: 1}}
	}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{node("a", "x", "y"), node("b", "y", "x"), node("c", "x", "x")}})
	goesTo := func(what string, c *preemption.Cluster, want string) {
		t.Helper()
		r, err := evaluator.Preempt(t.Context(), c, &preemption.Pod{Name: "new", Labels: map[string]string{"rack": "x", "gpu": "x"}})
		if err != nil || r.Node == nil || r.Node.Name != want {
			t.Errorf("%s: %v, %v; want %s", what, r, err, want)
		}
	}
	goesTo("the first decision", c, "c")
	other := c.Clone()
	if err := other.UpdateNode(node("a", "x", "x")); err != nil {
		t.Fatal(err)
	}
	goesTo("the copy, where a has changed", other, "a")
	goesTo("the original", c, "c")
}

// TestKeptAnswersAreBounded asks for so much that it cannot all be kept.
func TestKeptAnswersAreBounded(t *testing.T) {
	asked := 0
	each := preemption.NodeFilterBy("Each", func(p *preemption.Pod) string { return p.Name },
		func(string, *preemption.Node) preemption.Status { asked++; return preemption.Status{} })
	evaluator := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), each)}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n"}}})
	for _, x := range []struct{ from, to, asked int }{
		{0, 1000, 1000}, // all new
		{0, 1000, 0},    // all kept
		{1000, 1001, 1}, // one too many
		{0, 999, 999},   // so that all were forgotten but for that
		{1000, 1001, 0},
	} {
		asked = 0
		for i := x.from; i < x.to; i++ {
			if _, err := evaluator.Preempt(t.Context(), c, &preemption.Pod{Name: fmt.Sprint(i)}); err != nil {
				t.Fatal(err)
			}
		}
		if asked != x.asked {
			t.Errorf("%d to %d: asked %d times, want %d", x.from, x.to, asked, x.asked)
		}
	}
}

// TestKeptAnswersAtOnce has several preemptors ask after each of some changes, at the same
// time.
func TestKeptAnswersAtOnce(t *testing.T) {
	free := preemption.NodeFilterBy("Free", func(p *preemption.Pod) string { return p.Labels["like"] },
		func(_ string, n *preemption.Node) preemption.Status {
			if n.Labels["free"] == "yes" {
				return preemption.Status{}
			}
			return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"taken"}}
		})
	evaluator := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), free)}
	var nodes []*preemption.Node
	for i := range 100 {
		nodes = append(nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.PodCount: 1}})
	}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: nodes})
	for i := range nodes {
		yes := *nodes[i]
		yes.Labels = map[string]string{"free": "yes"}
		if err := c.UpdateNode(&yes); err != nil {
			t.Fatal(err)
		}
		var all sync.WaitGroup
		for j := range 8 {
			all.Go(func() {
				p := &preemption.Pod{Name: "new", Labels: map[string]string{"like": fmt.Sprint(j % 3)}}
				if r, err := evaluator.Preempt(t.Context(), c, p); err != nil || r.Node != c.Nodes()[i] {
					t.Errorf("%v, %v, want %s", r, err, yes.Name)
				}
			})
		}
		all.Wait()
		if err := c.UpdateNode(nodes[i]); err != nil {
			t.Fatal(err)
		}
	}
}
