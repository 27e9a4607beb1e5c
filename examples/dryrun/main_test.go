package main

import (
	"testing"
	"time"

	"example.com/preemption"
)

func Example() {
	main()
	// Output:
	// second 0: evict lab/serve-a
	// second 30: bind lab/urgent-0 to a
	// second 30: bind lab/urgent-1 to a
	// lab/urgent-2 stays pending
}

func passOver(nodes []*node) *pass {
	return &pass{scheduler: &scheduler{filter: fits, histories: map[podID]*history{}}, now: time.Now(), nodes: nodes}
}

func TestOnlyNewEvictionsOfCoveredPodsAreCharged(t *testing.T) {
	labels := map[string]string{"app": "serve"}
	pdb := &preemption.PodDisruptionBudget{Namespace: "lab", Allowed: 5, Selector: &preemption.Selector{MatchLabels: labels}}
	covered := &preemption.Pod{Namespace: "lab", Name: "covered", Labels: labels}
	s := pass{pdbs: []*preemption.PodDisruptionBudget{pdb, {Namespace: "lab", Name: "without a selector"}}}
	for _, p := range []*preemption.Pod{
		covered, covered,
		{Namespace: "lab", Name: "unlabelled"},
		{Namespace: "shop", Name: "elsewhere", Labels: labels},
		{Namespace: "lab", Name: "leaving", Labels: labels, Termination: preemption.TerminatingOther},
	} {
		s.charge(p)
	}
	if pdb.Allowed != 4 || len(pdb.Disrupted) != 1 {
		t.Errorf("the PDB allows %d and lists %v, want one charge", pdb.Allowed, pdb.Disrupted)
	}
}

// The selection fails on node a, which looks cheaper but lists its pod twice.
func TestFailedDryRunCostsOnlyItsNode(t *testing.T) {
	one := preemption.Resources{gpu: 1}
	twice, other := &preemption.Pod{Name: "twice", Priority: -1, Requests: one}, &preemption.Pod{Name: "other", Requests: one}
	nodes := []*node{
		{Node: &preemption.Node{Name: "a", Allocatable: one}, pods: []*preemption.Pod{twice, twice}},
		{Node: &preemption.Node{Name: "b", Allocatable: one}, pods: []*preemption.Pod{other}},
	}
	pending := &preemption.Pod{Name: "pending", Priority: 1, Requests: one}
	if _, best, err := passOver(nodes).decide(pending); err != nil || best.Node.Name != "b" {
		t.Errorf("the candidate is %v with error %v, want node b", best, err)
	}
	if _, _, err := passOver(nodes[:1]).decide(pending); err == nil {
		t.Error("no node is a candidate, but the failure is not returned")
	}
}

// Both nodes have been cleared. If high took node a, low would have to evict again.
func TestPodGoesToItsNominatedNode(t *testing.T) {
	high, low := pod("high", "", 1000, 2), pod("low", "", 500, 4)
	high.NominatedNode, low.NominatedNode = "b", "a"
	nodes := []*node{
		{Node: &preemption.Node{Name: "a", Allocatable: preemption.Resources{gpu: 4}}, nominated: []*preemption.Pod{low}},
		{Node: &preemption.Node{Name: "b", Allocatable: preemption.Resources{gpu: 2}}, nominated: []*preemption.Pod{high}},
	}
	if outcome, c, err := passOver(nodes).decide(high); err != nil || outcome != preemption.OutcomeFits || c.Node.Name != "b" {
		t.Errorf("the outcome is %s with %+v and error %v, want a fit on b", outcome, c, err)
	}
}

// A pod that returns under its old name has another UID, so it is not spared for its predecessor's denial.
func TestARecreatedPodHasNoHistory(t *testing.T) {
	nodes := []*preemption.Node{{Name: "a", Allocatable: preemption.Resources{gpu: 1}}}
	first, second, urgent := pod("db-0", "a", 1, 1), pod("db-0", "a", 1, 1), pod("urgent", "", 100, 1)
	first.UID, second.UID = "first", "second"
	s := scheduler{filter: fits, evict: func(victim *preemption.Pod) error {
		if victim == first {
			return errDenied
		}
		return nil
	}}
	now := time.Unix(0, 0)
	if err := s.schedule(now, nodes, []*preemption.Pod{first, urgent}, nil); err == nil {
		t.Fatal("the denial is not reported")
	}
	if err := s.schedule(now.Add(time.Second), nodes, []*preemption.Pod{second, urgent}, nil); err != nil || isLive(second) {
		t.Errorf("the new pod is not evicted, and the error is %v", err)
	}
}

// One of the node's two GPUs has failed under a pod that cannot be evicted.
func TestLostGPUMattersOnlyToPodsThatWantOne(t *testing.T) {
	nodes := []*node{{
		Node: &preemption.Node{Name: "a", Allocatable: preemption.Resources{gpu: 1}},
		pods: []*preemption.Pod{pod("train", "a", 1000, 2), pod("batch", "a", 0, 0)},
	}}
	for gpus, want := range []preemption.Outcome{preemption.OutcomeFits, preemption.OutcomeUnhelpful} {
		if got, _, err := passOver(nodes).decide(pod("web", "", 100, int64(gpus))); err != nil || got != want {
			t.Errorf("with %d GPUs the outcome is %s with error %v, want %s", gpus, got, err, want)
		}
	}
}

// A job has 2 GPUs on each of two nodes, so its eviction frees only 2 on node a.
func TestPodsOnOtherNodesFreeNoRoom(t *testing.T) {
	here, there := pod("job-0", "a", 10, 2), pod("job-1", "b", 10, 2)
	a := node{
		Node: &preemption.Node{Name: "a", Allocatable: preemption.Resources{gpu: 6}},
		pods: []*preemption.Pod{here, pod("serve", "a", 1000, 3)},
	}
	job := preemption.NewGroupVictim("job", []*preemption.Pod{here, there}, []*preemption.Node{a.Node, {Name: "b"}})
	for _, want := range []struct {
		gpus    int64
		fits    bool
		victims int
	}{{1, true, 0}, {3, true, 1}, {4, false, 0}} {
		pending := pod("train", "", 100, want.gpus)
		c := preemption.NodeCase{Preemptor: pending, Node: a.Node, DryRun: preemption.FilterFunc(fits).DryRun(pending, a.Node, a.pods), Victims: []*preemption.Victim{job}}
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil || s.Status.Fits() != want.fits || len(s.Victims) != want.victims {
			t.Errorf("the selection is %+v with error %v, want %+v", s, err, want)
		}
	}
}
