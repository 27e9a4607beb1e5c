package preemption_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// A tenantCase is one line of testdata/tenants-random.jsonl; docs/tenants.md has the format.
type tenantCase struct {
	Name  string
	Nodes []struct {
		Name   string
		Cap    preemption.Resources
		Labels map[string]string
	}
	Queues []*preemption.Queue
	Groups []struct {
		Name string
		Min  int
	}
	Pods []struct {
		Name, Node, Queue, Group string
		Priority                 int32
		Req                      preemption.Resources
		Start                    int64
		Spared                   bool
	}
	Preemptor struct {
		Queue, Within string
		Priority      int32
		Members       []struct{ Req preemption.Resources }
		Min           *int
	}
	Best struct {
		Placed  int
		Victims [][]string
	}
}

// TestTenantCases replays cases whose best plans an exhaustive search in another language found:
// those of testdata, or of the file that TENANT_CASES names.
func TestTenantCases(t *testing.T) {
	cases, mismatches := replayTenantCases(t, 0)
	for _, err := range mismatches {
		t.Error(err)
	}
	fmt.Printf("tenants: %d cases, %d mismatches\n", cases, len(mismatches))
}

// Real clusters are too large to go through all plans. With enough bystanders these are too, and
// 99 in 100 still get the best plan.
func TestTenantCasesInALargerCluster(t *testing.T) {
	cases, mismatches := replayTenantCases(t, 15)
	t.Logf("%d cases, %d mismatches", cases, len(mismatches))
	if 100*len(mismatches) > cases {
		t.Error(errors.Join(mismatches...))
	}
}

// replayTenantCases adds so many pods to each case, which request nothing on a node of their own.
func replayTenantCases(t *testing.T, bystanders int) (cases int, mismatches []error) {
	data, err := os.ReadFile(cmp.Or(os.Getenv("TENANT_CASES"), "testdata/tenants-random.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	for lines := json.NewDecoder(bytes.NewReader(data)); lines.More(); cases++ {
		var x tenantCase
		if err := lines.Decode(&x); err != nil {
			t.Fatalf("case %d: %v", cases+1, err)
		}
		if err := x.replay(t, bystanders); err != nil {
			mismatches = append(mismatches, fmt.Errorf("%s: %w", x.Name, err))
		}
	}
	if cases == 0 {
		t.Error("there are no cases")
	}
	return cases, mismatches
}

func (x *tenantCase) replay(t *testing.T, bystanders int) error {
	state, spared := preemption.ClusterState{Queues: x.Queues}, map[string]bool{}
	for _, n := range x.Nodes {
		allocatable := preemption.Resources{preemption.PodCount: 1 << 30}
		for name, amount := range n.Cap {
			allocatable[name] = amount
		}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n.Name, Labels: n.Labels, Allocatable: allocatable})
	}
	for _, g := range x.Groups {
		state.PodGroups = append(state.PodGroups, &preemption.PodGroup{Name: g.Name, DisruptionMode: preemption.DisruptAll, MinCount: g.Min})
	}
	for _, p := range x.Pods {
		spared[p.Name] = p.Spared
		state.Pods = append(state.Pods, &preemption.Pod{Name: p.Name, UID: p.Name, NodeName: p.Node, Queue: p.Queue, Group: p.Group,
			Priority: p.Priority, Requests: p.Req, Start: time.Unix(p.Start, 0)})
	}
	if bystanders > 0 {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: "aside"})
	}
	for i := range bystanders {
		name := fmt.Sprint("bystander-", i)
		spared[name] = true
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: "aside"})
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		return err
	}
	g := &preemption.Gang{Name: "preemptor", Priority: x.Preemptor.Priority, Within: x.Preemptor.Within}
	if least := x.Preemptor.Min; least != nil {
		g.MinCount, g.Required = *least, *least
	}
	for i, m := range x.Preemptor.Members {
		name := fmt.Sprint("member-", i)
		g.Members = append(g.Members, &preemption.Pod{Name: name, UID: name, Queue: x.Preemptor.Queue, Priority: g.Priority, Requests: m.Req})
	}
	e := &preemption.Evaluator{Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return spared[p.Name] })
	}}
	r, err := e.PreemptGroup(t.Context(), c, g, preemption.BestPlacement{})
	if err != nil {
		return err
	}
	var victims []string
	for _, p := range r.Delete {
		victims = append(victims, p.Name)
	}
	slices.Sort(victims)
	same := func(best []string) bool { return slices.Equal(victims, slices.Sorted(slices.Values(best))) }
	if planOf(r).placed() != x.Best.Placed || !slices.ContainsFunc(x.Best.Victims, same) || bystanders == 0 && !r.Exact {
		return fmt.Errorf("want %d placed by evicting one of %v, and exact; exact is %t:\n%s", x.Best.Placed, x.Best.Victims, r.Exact, r.Explain())
	}
	return nil
}
