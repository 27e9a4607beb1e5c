package preemption_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// Room is not freed twice, and not where a pod is not: victims that say so are an
// error, and so is a dry run asked to remove a pod that is not there, or no longer.
func TestVictimsThatAreNotThere(t *testing.T) {
	view := busyNode()
	here := view.pods[0].Clone()
	here.NodeName = view.node.Name
	elsewhere := here.Clone()
	elsewhere.NodeName = "elsewhere"
	on := func(p *preemption.Pod) *preemption.Victim { return preemption.NewPodVictim(p, view.node) }
	group := on(here)
	group.Pods = append(group.Pods, here)
	both := on(here)
	both.Pods, both.Nodes = append(both.Pods, here), append(both.Nodes, view.node)
	many := func() (victims []*preemption.Victim) {
		for range 200 {
			victims = append(victims, on(here.Clone()))
		}
		return victims
	}
	tests := []struct {
		name    string
		victims []*preemption.Victim
		want    string
	}{
		{"twice", []*preemption.Victim{on(here), on(here)}, "the pod is among the victims twice"},
		{"twice among many", append(many(), on(here), on(here)), "the pod is among the victims twice"},
		{"twice among very many", slices.Concat(many(), many(), []*preemption.Victim{on(here), on(here)}), "the pod is among the victims twice"},
		{"twice in one", []*preemption.Victim{both}, "the pod is among the victims twice"},
		{"elsewhere", []*preemption.Victim{on(elsewhere)}, "the pod is not on the node"},
		{"without a node", []*preemption.Victim{group}, "victim 0 has 2 pods on 1 nodes"},
		{"without pods", []*preemption.Victim{{}}, "victim 0 has 0 pods on 0 nodes"},
	}
	h := &preemption.Pod{Name: "h", Priority: 100, Requests: preemption.Resources{preemption.CPU: 1}, HostPorts: []preemption.HostPort{{Port: 1}}}
	for _, test := range tests {
		for name, ask := range map[string]func(preemption.NodeCase) (preemption.Selection, error){
			"SelectVictimsOnNode": preemption.SelectVictimsOnNode,
			"SelectBestVictimsOnNode": func(c preemption.NodeCase) (preemption.Selection, error) {
				return preemption.SelectBestVictimsOnNode(c)
			},
		} {
			var step *preemption.StepError
			_, err := ask(preemption.NodeCase{Preemptor: h, Node: view.node, Victims: test.victims})
			if !errors.As(err, &step) || !strings.Contains(err.Error(), test.want) || step.Node != view.node.Name {
				t.Errorf("%s: %s: error %v, want %s", name, test.name, err, test.want)
			}
		}
	}
	// Whatever of the package looks at pods frees the room of each once.
	fits := func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{}
	}
	nominated := &preemption.Pod{Name: "nominated", NominatedNode: view.node.Name}
	for _, f := range []preemption.Filter{
		preemption.NodeResources(), preemption.NodePorts(), preemption.FilterFunc(fits), preemption.PodsFilter("Few", true, fits),
		preemption.All(preemption.DefaultFilters()...),
	} {
		prepared, err := f.Prepare(h, view)
		if err != nil {
			t.Fatal(err)
		}
		run, err := prepared.Begin(view.node)
		if err != nil {
			t.Fatal(err)
		}
		add := func(p *preemption.Pod) error { return run.Add(p, view.node) }
		remove := func(p *preemption.Pod) error { return run.Remove(p, view.node) }
		for i, step := range []struct {
			do    func(*preemption.Pod) error
			pod   *preemption.Pod
			there bool
		}{
			{remove, elsewhere, false}, {remove, here, false}, {remove, nominated, false},
			{remove, view.pods[0], true}, {remove, view.pods[0], false},
			{add, view.pods[0], true}, {remove, view.pods[0], true}, {remove, view.pods[0], false},
			{add, nominated, true}, {remove, view.pods[1], true}, {remove, nominated, true}, {remove, nominated, false},
		} {
			if err := step.do(step.pod); (err == nil) != step.there {
				t.Errorf("%s: step %d, of %s: error %v, want one: %t", f.Name(), i, step.pod, err, !step.there)
			}
		}
	}
}

// Where nobody of lower priority is no eviction helps. A search for the best victims says so
// too, and that this is exact.
func TestNobodyToEvict(t *testing.T) {
	n := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 1, preemption.PodCount: 1}}
	above := preemption.NewPodVictim(&preemption.Pod{Name: "above", Priority: 100, NodeName: "n"}, n)
	for _, victims := range [][]*preemption.Victim{nil, {above}} {
		c := preemption.NodeCase{Preemptor: &preemption.Pod{Name: "p", Priority: 100}, Node: n, Victims: victims}
		want := preemption.Status{Code: preemption.Unresolvable, Reasons: []string{preemption.ReasonNoVictims}}
		s, err := preemption.SelectVictimsOnNode(c)
		best, errBest := preemption.SelectBestVictimsOnNode(c)
		if err != nil || !reflect.DeepEqual(s, preemption.Selection{Status: want}) {
			t.Errorf("%d others: %+v, %v; want %v", len(victims), s, err, want)
		}
		if errBest != nil || !reflect.DeepEqual(best, preemption.Selection{Status: want, Exact: true}) {
			t.Errorf("%d others: the best is %+v, %v; want %v, exact", len(victims), best, errBest, want)
		}
	}
}
