package api_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

func queueOfGPUs(name, parent string, guarantee int64) *preemption.Queue {
	return &preemption.Queue{Name: name, Parent: parent, Guarantee: preemption.Resources{"gpu": guarantee}}
}

func tenantPod(name, queue, node string, priority int32, gpus int64) *preemption.Pod {
	p := podOnGPUs(name, node, priority, gpus)
	p.Queue = queue
	return p
}

// lentOut has nodes of one GPU each, all used by queue b. Queue a is guaranteed so many, b the rest.
func lentOut(nodes int, guarantee int64) preemption.ClusterState {
	s := preemption.ClusterState{Queues: []*preemption.Queue{queueOfGPUs("a", "", guarantee), queueOfGPUs("b", "", int64(nodes)-guarantee)}}
	for i := range nodes {
		s.Nodes = append(s.Nodes, gpuNode(fmt.Sprint("n", i), 1))
		s.Pods = append(s.Pods, tenantPod(fmt.Sprint("b", i), "b", fmt.Sprint("n", i), int32(100+i), 1))
	}
	return s
}

// decideAndCommit fails unless the pod's outcome and the pods to delete are as written.
func decideAndCommit(t *testing.T, c *preemption.Cluster, p *preemption.Pod, want string) *preemption.Result {
	t.Helper()
	r, err := new(preemption.Evaluator).Preempt(t.Context(), c, p)
	if err == nil {
		err = c.Commit(r)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(r.Outcome, " ", r.Delete); got != want {
		t.Fatalf("%s: %s, want %s", p.Name, got, want)
	}
	return r
}

func TestReclaimedRoomIsNotTakenBack(t *testing.T) {
	c := fixture.NewCluster(t, lentOut(2, 1))
	owner, replacement := tenantPod("a0", "a", "", 0, 1), tenantPod("b0-again", "b", "", 100, 1)
	decideAndCommit(t, c, owner, "preempt [/b0]")
	decideAndCommit(t, c, owner, "waiting []") // for a victim of higher priority
	decideAndCommit(t, c, replacement, "unhelpful []")
	if err := c.RemovePod("", "b0"); err != nil {
		t.Fatal(err)
	}
	decideAndCommit(t, c, replacement, "unhelpful []")
	for n := range new(preemption.Evaluator).Fitting(t.Context(), c, replacement) {
		t.Errorf("the replacement fits on %v", n)
	}
	if r := planGang(t, &preemption.Evaluator{}, c, &preemption.Gang{Priority: 100, Members: []*preemption.Pod{replacement}}, preemption.BestPlacement{}); r.Outcome != preemption.OutcomeUnhelpful {
		t.Errorf("the replacement as a gang:\n%s", r.Explain())
	}
	decideAndCommit(t, c, owner, "fits []") // its own nomination is no use
}

func TestTwoPreemptorsDoNotReclaimTheSameQuota(t *testing.T) {
	// The first one's nomination uses up the guarantee.
	s := lentOut(3, 1)
	s.Queues[1] = queueOfGPUs("b", "", 0)
	c := fixture.NewCluster(t, s)
	decideAndCommit(t, c, tenantPod("a0", "a", "", 0, 1), "preempt [/b0]")
	decideAndCommit(t, c, tenantPod("a1", "a", "", 0, 1), "unhelpful []")

	// The first one's victim has returned all that was borrowed.
	s = lentOut(3, 1)
	s.Queues = append(s.Queues, queueOfGPUs("c", "", 1))
	c = fixture.NewCluster(t, s)
	r := decideAndCommit(t, c, tenantPod("a0", "a", "", 0, 1), "preempt [/b0]")
	decideAndCommit(t, c, tenantPod("c0", "c", "", 1000, 1), "unhelpful []")
	if want := []preemption.Borrowing{{Queue: "b", Resource: "gpu", Use: 3, Guarantee: 2}}; !reflect.DeepEqual(r.Borrowings, want) {
		t.Errorf("Borrowings = %v, want %v", r.Borrowings, want)
	}
}

func TestLimitsHoldWhereNodesAreFree(t *testing.T) {
	s := preemption.ClusterState{
		Queues: []*preemption.Queue{{Name: "a", Limit: preemption.Resources{"gpu": 2}}},
		Nodes:  []*preemption.Node{gpuNode("free", 8), gpuNode("small", 1)},
		Pods:   []*preemption.Pod{tenantPod("old", "a", "small", 1, 1)},
	}
	c, e, p := fixture.NewCluster(t, s), &preemption.Evaluator{}, tenantPod("new", "a", "", 0, 2)
	for n := range e.Fitting(t.Context(), c, p) {
		t.Errorf("Fitting yields %v", n)
	}
	if r := decideAndCommit(t, c, p, "unhelpful []"); r.Reason != "Limit rule: queue a would be over its limit of gpu by 1" {
		t.Errorf("Reason = %q", r.Reason)
	}
	g := gangOfGPUs(1, 1)
	g.MinCount, g.Policy = 1, preemption.GangNeverPreempts
	g.Members[0].Queue, g.Members[1].Queue = "a", "a"
	if r := planGang(t, e, c, g, nil); r.Outcome != preemption.OutcomeFits || placed(r) != 1 {
		t.Errorf("want one member placed:\n%s", r.Explain())
	}
	if r := decideAndCommit(t, c, tenantPod("urgent", "a", "", 2, 2), "preempt [/old]"); r.Node.Name != "free" {
		t.Errorf("node %s, want free", r.Node.Name)
	}
}

func TestExtendersCannotMakeAPlanIllegal(t *testing.T) {
	s := lentOut(2, 1)
	both := []*preemption.Victim{preemption.NewPodVictim(s.Pods[1], s.Nodes[1]), preemption.NewPodVictim(s.Pods[0], s.Nodes[0])}
	e := &preemption.Evaluator{Extenders: []preemption.Extender{{
		Process: func(_ context.Context, _ *preemption.Pod, list []*preemption.Candidate) ([]*preemption.Candidate, error) {
			return []*preemption.Candidate{{Node: list[0].Node, Victims: both}}, nil
		},
	}}}
	if r, err := e.Preempt(t.Context(), fixture.NewCluster(t, s), tenantPod("a0", "a", "", 0, 1)); err != nil || r.Outcome != preemption.OutcomeUnhelpful {
		t.Errorf("%+v, %v; want unhelpful: b has borrowed one GPU, not two", r, err)
	}
}

// The use of a queue may exceed what the requests on one node may add up to.
func TestUseBeyond64Bits(t *testing.T) {
	const large = math.MaxInt64 - 1
	s := preemption.ClusterState{Queues: []*preemption.Queue{queueOfGPUs("a", "", large), queueOfGPUs("b", "", large)}}
	for _, n := range []string{"x", "y", "z"} {
		s.Nodes, s.Pods = append(s.Nodes, gpuNode(n, large)), append(s.Pods, tenantPod(n, "b", n, 0, large))
	}
	c := fixture.NewCluster(t, s)
	if _, err := new(preemption.Evaluator).Preempt(t.Context(), c, tenantPod("a0", "a", "", 0, 1)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(c.RemovePod("", "x"), c.RemovePod("", "y")); err != nil || c.QueueUse("b")["gpu"] != large {
		t.Errorf("b uses %v, %v; want %d", c.QueueUse("b"), err, int64(large))
	}
}

func TestQueueErrors(t *testing.T) {
	grouped := func(name, queue string) *preemption.Pod {
		p := tenantPod(name, queue, "n", 0, 0)
		p.Group = "g"
		return p
	}
	valid := func() preemption.ClusterState {
		return preemption.ClusterState{
			Queues: []*preemption.Queue{queueOfGPUs("leaf", "top", 1), {Name: "top"}},
			Nodes:  []*preemption.Node{gpuNode("n", 1)},
			Pods:   []*preemption.Pod{grouped("p", "leaf")},
		}
	}
	check := func(what string, err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want an error with %q", what, err, want)
		}
	}
	c := fixture.NewCluster(t, valid())
	for want, q := range map[string]*preemption.Queue{
		"in the cycle x -> x":                   {Name: "x", Parent: "x"},
		"queue x: its parent nobody is unknown": {Name: "x", Parent: "nobody"},
		"queue x: its guarantee of gpu is -1":   queueOfGPUs("x", "", -1),
		"queue x: its limit of cpu is -2":       {Name: "x", Limit: preemption.Resources{preemption.CPU: -2}},
		"has no name":                           {},
		"is nil":                                nil,
		"leaf has":                              {Name: "x", Parent: "leaf"},
	} {
		check("SetQueue", c.SetQueue(q), want)
		s := valid()
		s.Queues = append(s.Queues, q)
		_, err := preemption.NewCluster(s)
		check("NewCluster", err, want)
	}
	check("SetQueue", c.SetQueue(&preemption.Queue{Name: "top", Parent: "leaf"}), "leaf -> top -> leaf")
	for want, p := range map[string]*preemption.Pod{
		"pod /x: its queue nobody is unknown":       tenantPod("x", "nobody", "n", 0, 0),
		"pod /x: its queue top has queues below it": tenantPod("x", "top", "", 0, 0),
		"a group has one queue":                     grouped("x", ""),
	} {
		check("AddPod", c.AddPod(p), want)
		s := valid()
		s.Pods = append(s.Pods, p)
		_, err := preemption.NewCluster(s)
		check("NewCluster", err, want)
	}
	check("UpdatePod", c.UpdatePod(grouped("p", "top")), "has queues below it")
	check("Nominate", c.Nominate(tenantPod("x", "nobody", "", 0, 0), "n"), "nobody is unknown")
	check("RemoveQueue", c.RemoveQueue("top"), "parent of other queues")
	check("RemoveQueue", c.RemoveQueue("leaf"), "it has 1 pod")
	check("RemoveQueue", c.RemoveQueue("nobody"), "no queue of that name")
	check("SetPodGroup", c.SetPodGroup(&preemption.PodGroup{Name: "g", MinCount: -1}), "minimum count is -1")
	check("Commit", c.Commit(&preemption.Result{Preemptor: tenantPod("x", "gone", "", 0, 0), Node: c.Node("n"), Nomination: preemption.SetNomination}), "out of date")

	e := &preemption.Evaluator{}
	_, err := e.Preempt(t.Context(), c, tenantPod("x", "top", "", 0, 0))
	check("Preempt", err, "has queues below it")
	g := gangOfGPUs(1, 1)
	g.Members[1].Queue = "leaf"
	_, err = e.PreemptGroup(t.Context(), c, g, nil)
	check("PreemptGroup", err, "a gang has one queue")
	g.Required = 3
	_, err = e.PreemptGroup(t.Context(), c, g, nil)
	check("PreemptGroup", err, "3 required of 2 members")

	if got, want := c.State(), fixture.NewCluster(t, valid()).State(); !reflect.DeepEqual(got, want) {
		t.Errorf("the errors have changed the cluster: %+v, want %+v", got, want)
	}
}
