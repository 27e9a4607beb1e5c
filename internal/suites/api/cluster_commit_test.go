package api_test

import (
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Sums on a node are looked at resource by resource: two may be near the end of int64, and
// one that is beyond it is an error that leaves the cluster as it was.
func TestCommitAtTheEndOfInt64(t *testing.T) {
	for _, test := range []struct {
		memory int64
		ok     bool
	}{{10, true}, {11, false}} {
		victim := &preemption.Pod{Namespace: "d", Name: "victim", UID: "u1", NodeName: "n",
			Requests: preemption.Resources{preemption.CPU: math.MaxInt64 - 10, preemption.Memory: math.MaxInt64 - 10}}
		preemptor := &preemption.Pod{Namespace: "d", Name: "preemptor", UID: "u2", Priority: 1,
			Requests: preemption.Resources{preemption.CPU: 10, preemption.Memory: test.memory}}
		c := fixture.NewCluster(t, preemption.ClusterState{
			Nodes: []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{
				preemption.CPU: math.MaxInt64, preemption.Memory: math.MaxInt64, preemption.PodCount: 1}}},
			Pods: []*preemption.Pod{victim, preemptor},
		})
		before := c.State()
		r, err := (&preemption.Evaluator{}).Preempt(t.Context(), c, preemptor)
		if err != nil || r.Outcome != preemption.OutcomePreempt {
			t.Fatalf("memory %d: %v, %v; want a preemption", test.memory, r, err)
		}
		if err := c.Commit(r); (err == nil) != test.ok {
			t.Errorf("memory %d: commit: %v; want success: %v", test.memory, err, test.ok)
		}
		if diff := cmp.Diff(before, c.State()); (diff == "") == test.ok {
			t.Errorf("memory %d: state (-before +after):\n%s", test.memory, diff)
		}
	}
}

// Whatever a decision names that is no longer as it was then makes it stale, which says what
// it is, and where, and nothing changes.
func TestCommitOfStalePieces(t *testing.T) {
	node := func(name string) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.PodCount: 10}}
	}
	here, there, gone := node("here"), node("there"), node("gone")
	running := &preemption.Pod{Name: "running", UID: "1", NodeName: "here"}
	leaving := &preemption.Pod{Name: "leaving", UID: "2", NodeName: "here", Termination: preemption.TerminatingByPreemption}
	nominated := &preemption.Pod{Name: "nominated", UID: "3", NominatedNode: "there"}
	pending := &preemption.Pod{Name: "pending", UID: "4"}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{here, there}, Pods: []*preemption.Pod{running, leaving, nominated, pending}})
	as := func(p *preemption.Pod, change func(p *preemption.Pod)) *preemption.Pod {
		other := *p
		change(&other)
		return &other
	}
	another := func(p *preemption.Pod) *preemption.Pod {
		return as(p, func(p *preemption.Pod) { p.UID = "of another" })
	}
	victim := func(p *preemption.Pod, on *preemption.Node) []*preemption.Victim {
		return []*preemption.Victim{{Pods: []*preemption.Pod{p}, Nodes: []*preemption.Node{on}}}
	}
	pods := func(p *preemption.Pod) []*preemption.Pod { return []*preemption.Pod{p} }
	before := c.State()
	for _, test := range []struct {
		what  string
		r     preemption.Result
		where string // step, pod and node
	}{
		{"the node is gone", preemption.Result{Nomination: preemption.SetNomination, Preemptor: pending, Node: gone}, "node gone: nominate /pending"},
		{"the pod is gone", preemption.Result{Nomination: preemption.SetNomination, Preemptor: another(pending), Node: here}, "node here: nominate /pending"},
		{"it is bound to node here", preemption.Result{Nomination: preemption.SetNomination, Preemptor: running, Node: there}, "node there: nominate /running"},
		{"the pod is gone", preemption.Result{Victims: victim(another(running), here), Node: here}, "node here: evict /running"},
		{"it is not on the node", preemption.Result{Victims: victim(running, there), Node: there}, "node there: evict /running"},
		{"it is not on the node", preemption.Result{Victims: victim(pending, here), Node: here}, "node here: evict /pending"},
		{"it is terminating already", preemption.Result{Victims: victim(as(leaving, func(p *preemption.Pod) { p.Termination = preemption.NotTerminating }), here), Node: here}, "node here: evict /leaving"},
		{"it is not terminating", preemption.Result{Victims: victim(as(running, func(p *preemption.Pod) { p.Termination = preemption.TerminatingByPreemption }), here), Node: here}, "node here: evict /running"},
		{"the pod is gone", preemption.Result{ClearNominations: pods(another(nominated)), Node: there}, "node there: clear the nomination of /nominated"},
		{"it is not nominated to the node", preemption.Result{ClearNominations: pods(nominated), Node: here}, "node here: clear the nomination of /nominated"},
		{"it is not nominated to the node", preemption.Result{ClearNominations: pods(pending), Node: here}, "node here: clear the nomination of /pending"},
		{"it is not nominated to the node", preemption.Result{Preemptor: pending, ClearNominations: pods(nominated), Node: here}, "of /nominated"},
		{"it is not on the node", preemption.Result{Victims: victim(pending, here), ClearNominations: pods(nominated), Node: here}, "evict /pending"},
	} {
		err := c.Commit(&test.r)
		if !errors.Is(err, preemption.ErrStale) || !strings.HasSuffix(err.Error(), test.what) || !strings.Contains(err.Error(), test.where) {
			t.Errorf("%v, want the decision stale: %s, %s", err, test.where, test.what)
		}
	}
	if diff := cmp.Diff(before, c.State()); diff != "" {
		t.Errorf("state (-before +after):\n%s", diff)
	}
}

// Victims that were terminating when it was decided are evicted already: they go on as they do,
// and take nothing more from the budgets over them.
func TestCommitOfVictimsThatLeave(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 10}}
	leaving := &preemption.Pod{Namespace: "d", Name: "leaving", NodeName: "n", Termination: preemption.TerminatingOther}
	budget := &preemption.PodDisruptionBudget{Namespace: "d", Name: "all", Selector: &preemption.Selector{}, Allowed: 3}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{node}, Pods: []*preemption.Pod{leaving}, DisruptionBudgets: []*preemption.PodDisruptionBudget{budget}})
	before := c.State()
	if err := c.Commit(&preemption.Result{Node: node, Victims: []*preemption.Victim{{Pods: []*preemption.Pod{leaving}, Nodes: []*preemption.Node{node}}}}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, c.State()); diff != "" {
		t.Errorf("state (-before +after):\n%s", diff)
	}
}

// A decision that takes the nomination of its preemptors back does so in the cluster.
func TestCommitTakesNominationsBack(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 10}}
	a, b, other := &preemption.Pod{Name: "a", NominatedNode: "n"}, &preemption.Pod{Name: "b", NominatedNode: "n"}, &preemption.Pod{Name: "other", UID: "1", NominatedNode: "n"}
	for what, commit := range map[string]func(c *preemption.Cluster) error{
		"Commit": func(c *preemption.Cluster) error {
			return errors.Join(c.Commit(&preemption.Result{Nomination: preemption.ClearNomination, Preemptor: a}),
				c.Commit(&preemption.Result{Nomination: preemption.ClearNomination, Preemptor: b}))
		},
		"CommitGroup": func(c *preemption.Cluster) error {
			return c.CommitGroup(&preemption.GangResult{Nomination: preemption.ClearNomination, Assignments: []preemption.Assignment{{Pod: a}, {Pod: b}}})
		},
	} {
		c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{node}, Pods: []*preemption.Pod{a, b, other}})
		if err := commit(c); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if left := c.NominatedTo("n"); len(left) != 1 || left[0].Name != "other" {
			t.Errorf("%s: %v are still nominated, want the other pod alone", what, left)
		}

		// Another pod of the name is none of the decision's.
		again := *other
		again.UID = "of another"
		if err := c.Commit(&preemption.Result{Nomination: preemption.ClearNomination, Preemptor: &again}); err != nil {
			t.Fatal(err)
		}
		if left := c.NominatedTo("n"); len(left) != 1 {
			t.Errorf("%s: %v are nominated, want the other pod still", what, left)
		}
	}
}

// A decision that is not in one piece, which the library makes none of, is an error, and
// changes nothing.
func TestCommitOfPieces(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 10}}
	pending := &preemption.Pod{Name: "pending", NominatedNode: "n"}
	running := &preemption.Pod{Name: "running", NodeName: "n"}
	c, err := preemption.NewCluster(preemption.ClusterState{Nodes: []*preemption.Node{node}, Pods: []*preemption.Pod{pending, running}})
	if err != nil {
		t.Fatal(err)
	}
	before := c.State()
	type victims = []*preemption.Victim
	pods, nodes := []*preemption.Pod{running}, []*preemption.Node{node}
	for _, v := range []victims{{nil}, {{}}, {{Pods: pods}}, {{Pods: pods, Nodes: []*preemption.Node{nil}}}, {{Pods: []*preemption.Pod{nil}, Nodes: nodes}}} {
		if err := c.Commit(&preemption.Result{Victims: v, Node: node}); err == nil || errors.Is(err, preemption.ErrStale) {
			t.Errorf("victims %v: %v", v, err)
		}
		if err := c.CommitGroup(&preemption.GangResult{Victims: v}); err == nil || errors.Is(err, preemption.ErrStale) {
			t.Errorf("victims %v of a gang: %v", v, err)
		}
	}
	for _, r := range []*preemption.Result{
		nil,
		{ClearNominations: []*preemption.Pod{pending}},
		{ClearNominations: []*preemption.Pod{nil}, Node: node},
		{Nomination: preemption.SetNomination, Node: node},
		{Nomination: preemption.SetNomination, Preemptor: pending},
		{Nomination: preemption.ClearNomination},
		{Nomination: preemption.SetNomination, Preemptor: &preemption.Pod{}, Node: node},
	} {
		if err := c.Commit(r); err == nil || errors.Is(err, preemption.ErrStale) {
			t.Errorf("%+v: %v", r, err)
		}
	}
	for _, r := range []*preemption.GangResult{
		nil,
		{ClearNominations: []*preemption.Pod{pending}},
		{Assignments: []preemption.Assignment{{Node: node}}},
		{Assignments: []preemption.Assignment{{Pod: running, Node: node}}, ClearNominations: []*preemption.Pod{nil}},
	} {
		if err := c.CommitGroup(r); err == nil || errors.Is(err, preemption.ErrStale) {
			t.Errorf("%+v: %v", r, err)
		}
	}
	if diff := cmp.Diff(before, c.State()); diff != "" {
		t.Errorf("state (-before +after):\n%s", diff)
	}
}
