package api_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// What speaks against the pod itself, or the settings, comes with no node.
func TestFittingOfWhatIsInvalid(t *testing.T) {
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n"}}})
	for what, ask := range map[string]struct {
		e *preemption.Evaluator
		p *preemption.Pod
	}{
		"no pod":    {&preemption.Evaluator{}, nil},
		"no filter": {&preemption.Evaluator{Filters: []preemption.Filter{nil}}, &preemption.Pod{Name: "p"}},
	} {
		asked := 0
		for n, err := range ask.e.Fitting(t.Context(), c, ask.p) {
			if asked++; n != nil || err == nil {
				t.Errorf("%s: node %v, error %v; want an error alone", what, n, err)
			}
		}
		if asked != 1 {
			t.Errorf("%s: %d answers, want one", what, asked)
		}
	}
}

// A context that is done while nodes are gone through ends it, and the last error says why.
func TestFittingCancelled(t *testing.T) {
	cause := errors.New("enough")
	free := preemption.Resources{preemption.PodCount: 1}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n0", Allocatable: free}, {Name: "n1", Allocatable: free}, {Name: "n2", Allocatable: free}}})
	unknown := func(*preemption.Node) (preemption.Status, bool) { return preemption.Status{}, false }
	for way, e := range map[string]*preemption.Evaluator{"engine": {}, "functions": {Statuses: unknown}} {
		ctx, cancel := context.WithCancelCause(t.Context())
		var got []string
		for n, err := range e.Fitting(ctx, c, &preemption.Pod{Name: "p"}) {
			if n == nil {
				got = append(got, err.Error())
				continue
			}
			if got = append(got, n.Name); len(got) == 2 {
				cancel(cause)
			}
		}
		cancel(nil)
		if want := []string{"n0", "n1", "enough"}; !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", way, got, want)
		}
	}
}
