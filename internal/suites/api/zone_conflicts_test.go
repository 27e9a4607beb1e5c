package api_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// avoidingNoise returns a preemptor that may not share a zone with a pod of the app noisy.
func avoidingNoise(requests preemption.Resources) *preemption.Pod {
	return &preemption.Pod{
		Name: "urgent", Priority: 10, Requests: requests,
		Constraints: &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{antiAffinityTo("noisy")}},
	}
}

func evictingAnybody() *preemption.Evaluator {
	return &preemption.Evaluator{
		AnyPriority: true, Eligible: preemption.EligibleIfAll(), Victims: preemption.VictimsBest, Budgets: preemption.BudgetsRespected,
	}
}

// addNodeUnderPDBs draws a full node of 30 pods, each under two PDBs. The first few are noisy.
func addNodeUnderPDBs(s *preemption.ClusterState, name, zone string, seed uint64, noisy int) {
	r := rand.New(rand.NewPCG(seed, 18))
	n := &preemption.Node{Name: name, Labels: map[string]string{"zone": zone}, Allocatable: preemption.Resources{preemption.PodCount: 110}}
	for i := range 30 {
		p := &preemption.Pod{
			Name: fmt.Sprint(name, "-", i), NodeName: name, Priority: r.Int32N(3),
			Labels:   map[string]string{"service": fmt.Sprint(r.IntN(6)), "tier": fmt.Sprint(r.IntN(3))},
			Requests: preemption.Resources{preemption.CPU: 1 + r.Int64N(99), preemption.Memory: 1 + r.Int64N(99)},
		}
		if i < noisy {
			p.Labels["app"] = "noisy"
		}
		n.Allocatable[preemption.CPU] += p.Requests[preemption.CPU]
		n.Allocatable[preemption.Memory] += p.Requests[preemption.Memory]
		s.Pods = append(s.Pods, p)
	}
	s.Nodes = append(s.Nodes, n)
}

func addPDBsByLabel(s *preemption.ClusterState, key string, count int, allowed int32) {
	for i := range count {
		selector := &preemption.Selector{MatchLabels: map[string]string{key: fmt.Sprint(i)}}
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{Name: fmt.Sprint(key, "-", i), Selector: selector, Allowed: allowed})
	}
}

// Every node of zone a has noisy pods, so no eviction on one of them helps. A search of those nodes would leave no
// steps for the node of zone b.
func TestAZoneThatCannotBeClearedCostsNoPlan(t *testing.T) {
	var s preemption.ClusterState
	addPDBsByLabel(&s, "service", 6, 2)
	addPDBsByLabel(&s, "tier", 3, 4)
	for i := range 200 {
		addNodeUnderPDBs(&s, fmt.Sprint("a", i), "a", 22000040, 2)
	}
	addNodeUnderPDBs(&s, "b", "b", 22100007, 0)
	r := mustPreempt(t, evictingAnybody(), fixture.NewCluster(t, s), avoidingNoise(preemption.Resources{preemption.CPU: 700, preemption.Memory: 700}))
	if r.Outcome != preemption.OutcomePreempt || len(r.Delete) != 11 || !r.Exact {
		t.Errorf("the outcome is %v with %d victims, exact %t, cut short %t; want the best 11 victims on node b",
			r.Outcome, len(r.Delete), r.Exact, r.CutShort)
	}
	if r.FilterRuns >= 200 {
		t.Errorf("the search makes %d fit tests, want fewer than zone a has nodes", r.FilterRuns)
	}
}

// One zone has two nodes with free room, and two noisy pods.
func TestWhichZonesCanBeCleared(t *testing.T) {
	noisy := func(name, node, group string, priority int32) *preemption.Pod {
		p := oneCPU(name, priority)
		p.NodeName, p.Group, p.Labels = node, group, map[string]string{"app": "noisy"}
		return p
	}
	for _, tt := range []struct {
		name          string
		first, second *preemption.Pod
		victims       int
	}{
		{"both are on one node", noisy("a", "n1", "", 1), noisy("b", "n1", "", 1), 2},
		{"one of them is higher", noisy("a", "n1", "", 1), noisy("b", "n1", "", 20), 2},
		{"they are one atomic group", noisy("a", "n0", "job", 1), noisy("b", "n1", "job", 1), 2},
		{"they are on different nodes", noisy("a", "n0", "", 1), noisy("b", "n1", "", 1), 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := preemption.ClusterState{
				Pods:      []*preemption.Pod{tt.first, tt.second},
				PodGroups: []*preemption.PodGroup{{Name: "job", Priority: 1, DisruptionMode: preemption.DisruptAll}},
			}
			for _, name := range []string{"n0", "n1"} {
				s.Nodes = append(s.Nodes, &preemption.Node{
					Name: name, Labels: map[string]string{"zone": "a"}, Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 110},
				})
			}
			r := mustPreempt(t, evictingAnybody(), fixture.NewCluster(t, s), avoidingNoise(preemption.Resources{preemption.CPU: 1}))
			if len(r.Delete) != tt.victims || r.CutShort {
				t.Errorf("the outcome is %v with the victims %v, cut short %t; want %d victims", r.Outcome, r.Delete, r.CutShort, tt.victims)
			}
		})
	}
}

func noisyPod(node string, priority int32) *preemption.Pod {
	p := oneCPU("noisy", priority)
	p.NodeName, p.Labels = node, map[string]string{"app": "noisy"}
	return p
}

// wantNoiseEvicted adds one zone with the nodes small and large. The preemptor fits only on the large one.
func wantNoiseEvicted(t *testing.T, e *preemption.Evaluator, s preemption.ClusterState) {
	t.Helper()
	for i, name := range []string{"small", "large"} {
		room := preemption.Resources{preemption.CPU: int64(1 + i), preemption.PodCount: 110}
		s.Nodes = append(s.Nodes, &preemption.Node{Name: name, Labels: map[string]string{"zone": "a"}, Allocatable: room})
	}
	urgent := avoidingNoise(preemption.Resources{preemption.CPU: 2})
	urgent.Queue = s.Pods[0].Queue
	if r := mustPreempt(t, e, fixture.NewCluster(t, s), urgent); fmt.Sprint(r.Delete, r.Node) != "[/noisy] large" {
		t.Errorf("the outcome is %s with %v on node %v, want the noisy pod evicted for the large node", r.Outcome, r.Delete, r.Node)
	}
}

// The pod's own priority is above the preemptor's, but in 1.37 its group's counts.
func TestAConflictingMemberCountsAtItsGroupsPriority(t *testing.T) {
	noisy := noisyPod("large", 500)
	noisy.Group = "job"
	wantNoiseEvicted(t, &preemption.Evaluator{}, preemption.ClusterState{
		Release: preemption.Release137, AsKubeScheduler: true, Pods: []*preemption.Pod{noisy}, PodGroups: []*preemption.PodGroup{{Name: "job", Priority: 1}},
	})
}

// Among queues a pod on another node can be evicted for the queue's limit, so its zone must not be skipped.
func TestAVictimForQuotaClearsAZone(t *testing.T) {
	noisy := noisyPod("small", 1)
	noisy.Queue = "ads"
	for _, anyPriority := range []bool{false, true} {
		wantNoiseEvicted(t, &preemption.Evaluator{AnyPriority: anyPriority, Eligible: preemption.EligibleIfAll()}, preemption.ClusterState{
			Pods: []*preemption.Pod{noisy}, Queues: []*preemption.Queue{{Name: "ads", Limit: preemption.Resources{preemption.CPU: 2}}},
		})
	}
}
