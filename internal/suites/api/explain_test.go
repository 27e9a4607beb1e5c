package api_test

import (
	"math"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// The last lines of an explanation say what to do and what chose it.
func TestExplainConcludes(t *testing.T) {
	tie, preemptor := fixture.TwoEach(t)
	leaving := *tie.Pod("ns", "n0b")
	leaving.Termination = preemption.TerminatingOther
	if err := tie.UpdatePod(&leaving); err != nil {
		t.Fatal(err)
	}
	if err := tie.Nominate(&preemption.Pod{Namespace: "ns", Name: "waiting"}, "n0"); err != nil {
		t.Fatal(err)
	}
	never := *preemptor
	never.PreemptionPolicy = preemption.PreemptNever
	weak := *preemptor
	weak.Priority = 0
	one := []preemption.Filter{fixture.OnePod{}}
	tests := []struct {
		name      string
		evaluator preemption.Evaluator
		preemptor *preemption.Pod
		want      string
	}{
		{"a tie", preemption.Evaluator{Filters: one}, preemptor, `
3 candidates; node n0 is the first of those that no criterion tells apart
  evict ns/n0a, priority 1
  evict ns/n0b, priority 1
  ns/n0b is terminating already
  ns/waiting loses its nomination to the node
`},
		{"one candidate", preemption.Evaluator{Filters: append([]preemption.Filter{onlyOn("n1")}, one...)}, preemptor, `
1 candidate; node n1 is cleared
  evict ns/n1a, priority 1
  evict ns/n1b, priority 1
`},
		{"an order decides", preemption.Evaluator{Filters: one, Orders: []preemption.Order{{Name: "last name", Compare: func(a, b *preemption.Candidate) int {
			return strings.Compare(b.Node.Name, a.Node.Name)
		}}}}, preemptor, `
3 candidates; node n2 is chosen by: last name
  evict ns/n2a, priority 1
  evict ns/n2b, priority 1
`},
		{"fits", preemption.Evaluator{Filters: []preemption.Filter{}}, preemptor, `
3 nodes can take the pod: nothing needs evicting
`},
		{"never", preemption.Evaluator{Filters: one}, &never, `
the pod may not preempt: not eligible due to preemptionPolicy=Never.
`},
		{"no victims", preemption.Evaluator{Filters: one}, &weak, `
preemption does not help: no eviction makes room anywhere
`},
		{"extender", preemption.Evaluator{Filters: one, Extenders: []preemption.Extender{{Process: only()}}}, preemptor, `
preemption does not help: no candidate node for preemption
`},
	}
	for _, test := range tests {
		x, err := test.evaluator.Examine(t.Context(), tie, test.preemptor)
		if err != nil {
			t.Fatal(err)
		}
		if text := x.Explain(); !strings.HasSuffix(text, test.want) {
			t.Errorf("%s: Explain() =\n%s\nwant it to end in\n%s", test.name, text, test.want)
		}
	}
}

// Amounts are written as Kubernetes does: cpu in millicores, bytes with a binary
// suffix where that is exact.
func TestExplainAmounts(t *testing.T) {
	tests := []struct {
		resource string
		amount   int64
		want     string
	}{
		{preemption.CPU, 0, "0m"}, {preemption.CPU, 1500, "1500m"},
		{preemption.Memory, 0, "0"}, {preemption.Memory, 1, "1"}, {preemption.Memory, 1023, "1023"}, {preemption.Memory, 1 << 10, "1Ki"},
		{preemption.Memory, 1<<20 + 1<<10, "1025Ki"}, {preemption.Memory, 3 << 20, "3Mi"}, {preemption.Memory, 2 << 30, "2Gi"},
		{preemption.Memory, 5 << 40, "5120Gi"}, {preemption.Memory, math.MaxInt64, "9223372036854775807"},
		{preemption.EphemeralStorage, 1 << 30, "1Gi"}, {"example.com/gpu", 1024, "1024"},
	}
	for _, test := range tests {
		c := fixture.NewCluster(t, preemption.ClusterState{
			Nodes: []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 1}}},
			Pods: []*preemption.Pod{
				{Name: "stays", NodeName: "n", Priority: 2, Requests: preemption.Resources{preemption.CPU: 250, preemption.Memory: 1 << 30}},
				{Name: "goes", NodeName: "n"},
			},
		})
		p := &preemption.Pod{Name: "p", Priority: 1, Requests: preemption.Resources{test.resource: test.amount}}
		e := preemption.Evaluator{Filters: []preemption.Filter{preemption.NodeResources()}, Statuses: func(*preemption.Node) (preemption.Status, bool) {
			return preemption.Status{Code: preemption.Unschedulable}, true
		}}
		x, err := e.Examine(t.Context(), c, p)
		if err != nil {
			t.Fatal(err)
		}
		text := x.Explain()
		if want := "requests " + test.resource + " " + test.want + "\n"; !strings.Contains(text, want) {
			t.Errorf("Explain() =\n%s\nwant %q in it", text, want)
		}
		free := map[string]string{preemption.CPU: "(-250m of 0m free)", preemption.Memory: "(-1Gi of 0 free)"}[test.resource]
		if test.amount > 0 && !strings.Contains(text, free) {
			t.Errorf("Explain() =\n%s\nwant %q in it", text, free)
		}
	}
}
