package api_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Refusals without reasons leave nothing to count: a colon, no full stop.
func TestMessageWithoutReasons(t *testing.T) {
	cluster, preemptor := fixture.TwoEach(t)
	mute := preemption.FilterFunc(func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{Code: preemption.Unschedulable}
	})
	e := preemption.Evaluator{Filters: []preemption.Filter{mute}}
	x, err := e.Examine(t.Context(), cluster, preemptor)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := x.Message(), "0/3 nodes are available: preemption: 0/3 nodes are available:"; got != want {
		t.Errorf("Message() = %q, want %q", got, want)
	}
}
