package api_test

import (
	"errors"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A function with a name is known by it, and declares whether it is monotone.
func TestPodsFilter(t *testing.T) {
	full := func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		if len(pods) > 1 {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"full"}}
		}
		return preemption.Status{}
	}
	view := fixture.BusyNode()
	for _, monotone := range []bool{true, false} {
		prepared, err := preemption.All(preemption.PodsFilter("Few", monotone, full)).Prepare(&preemption.Pod{Name: "h"}, view)
		if err != nil {
			t.Fatal(err)
		}
		if got := prepared.(interface{ Monotone() bool }).Monotone(); got != monotone {
			t.Errorf("monotone: %v, want %v", got, monotone)
		}
		run, err := prepared.Begin(view.Node)
		if err != nil {
			t.Fatal(err)
		}
		if s, err := run.Fits(); err != nil || s.Filter != "Few" || s.Message() != "full" {
			t.Errorf("Fits = %+v, %v", s, err)
		}
	}
}

// A function of the node's pods sees those that are left, in the node's order, and those
// put back behind them, whatever was taken out before it was asked.
func TestPodsFilterShowsWhatIsLeft(t *testing.T) {
	node := &preemption.Node{Name: "n"}
	var pods []*preemption.Pod
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		pods = append(pods, &preemption.Pod{Name: name, NodeName: node.Name})
	}
	saw := ""
	show := preemption.FilterFunc(func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		saw = ""
		for _, p := range pods {
			saw += p.Name
		}
		return preemption.Status{}
	})
	prepared, err := show.Prepare(&preemption.Pod{Name: "h"}, fixture.OneNode{Node: node, Pods: pods})
	if err != nil {
		t.Fatal(err)
	}
	run, err := prepared.Begin(node)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ do, want string }{
		{"", "abcde"}, {"-b-d", "ace"}, {"-e", "ac"}, {"+b", "acb"}, {"+d-d", "acb"},
		{"-a-b-c", ""}, {"+e+a+c-a-e", "c"},
	} {
		for i := 0; i < len(step.do); i += 2 {
			p := pods[step.do[i+1]-'a']
			move := run.Add
			if step.do[i] == '-' {
				move = run.Remove
			}
			if err := move(p, node); err != nil {
				t.Fatal(step.do, err)
			}
		}
		if _, err := run.Fits(); err != nil || saw != step.want {
			t.Errorf("after %q it saw %q, %v, want %q", step.do, saw, err, step.want)
		}
	}
}

// A function is shown what is left on its node, and told of nothing elsewhere;
// who removes a pod that is not there is told so.
func TestFilterFuncSeesItsNode(t *testing.T) {
	view := fixture.BusyNode()
	var seen []string
	f := preemption.FilterFunc(func(_ *preemption.Pod, n *preemption.Node, pods []*preemption.Pod) preemption.Status {
		seen = append([]string{n.Name}, podNames(pods)...)
		return preemption.Status{}
	})
	prepared, err := f.Prepare(&preemption.Pod{Name: "p"}, view)
	if err != nil {
		t.Fatal(err)
	}
	run, err := prepared.Begin(view.Node)
	if err != nil {
		t.Fatal(err)
	}
	elsewhere, stranger := &preemption.Node{Name: "elsewhere"}, &preemption.Pod{Namespace: "shop", Name: "stranger"}
	if err := errors.Join(run.Remove(view.Pods[1], view.Node), run.Add(stranger, elsewhere), run.Remove(stranger, elsewhere), run.Add(stranger, view.Node)); err != nil {
		t.Fatal(err)
	}
	if _, err := run.Fits(); err != nil {
		t.Fatal(err)
	}
	if want := []string{"node-a", "shop/batch", "shop/report", "shop/stranger"}; !slices.Equal(seen, want) {
		t.Errorf("the function saw %v, want %v", seen, want)
	}
	if err := run.Remove(view.Pods[1], view.Node); err == nil {
		t.Error("removing a pod twice is no error")
	}
	if got := podNames(view.Pods); !slices.Equal(got, []string{"shop/batch", "shop/cache", "shop/report"}) {
		t.Errorf("the view's own pods are now %v", got)
	}
}
