package api_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

var daemonSet = preemption.Owner{Kind: "DaemonSet", Name: "agent"}

func sparingPinned(victims preemption.VictimPolicy) *preemption.Evaluator {
	return &preemption.Evaluator{
		Victims: victims,
		Compare: preemption.CompareSparingPinned,
		Orders:  slices.Insert(preemption.DefaultOrders(), 4, preemption.FewestPinned),
	}
}

func TestWhichPodsArePinned(t *testing.T) {
	const hostname = "kubernetes.io/hostname"
	type term = preemption.NodeSelectorTerm
	label := func(key string, operator preemption.SelectorOperator, values ...string) term {
		return term{MatchExpressions: []preemption.Requirement{{Key: key, Operator: operator, Values: values}}}
	}
	named := func(node string) term {
		return term{MatchFields: label(preemption.NodeNameField, preemption.SelectorIn, node).MatchExpressions}
	}
	requiring := func(terms ...term) preemption.Pod {
		return preemption.Pod{Constraints: &preemption.Constraints{NodeAffinity: terms}}
	}
	for name, c := range map[string]struct {
		pod    preemption.Pod
		pinned bool
	}{
		"a DaemonSet's":          {preemption.Pod{Owner: daemonSet}, true},
		"a ReplicaSet's":         {preemption.Pod{Owner: preemption.Owner{Kind: "ReplicaSet"}, NodeName: "a"}, false},
		"selects a hostname":     {preemption.Pod{NodeSelector: map[string]string{hostname: "a"}}, true},
		"selects a zone":         {preemption.Pod{NodeSelector: map[string]string{"zone": "a"}}, false},
		"requires a name":        {requiring(named("a")), true},
		"requires a hostname":    {requiring(label(hostname, preemption.SelectorIn, "a")), true},
		"one of two hostnames":   {requiring(label(hostname, preemption.SelectorIn, "a", "b")), false},
		"avoids a hostname":      {requiring(label(hostname, preemption.SelectorNotIn, "a")), false},
		"one of two names":       {requiring(named("a"), named("b")), false},
		"a name or a zone":       {requiring(named("a"), label("zone", preemption.SelectorIn, "a")), false},
		"one node in both terms": {requiring(named("a"), label(hostname, preemption.SelectorIn, "a")), true},
	} {
		if got := c.pod.Pinned(); got != c.pinned {
			t.Errorf("%s: pinned is %t, want %t", name, got, c.pinned)
		}
	}
}

// The agent has started last, so kube-scheduler would evict it wherever it has the choice.
func TestPinnedPodIsSpared(t *testing.T) {
	for name, c := range map[string]struct {
		webOn       string
		webPriority int32
		want        string
	}{
		"on one node":              {"a", 1, "web"},
		"between nodes":            {"b", 1, "web"},
		"priority comes first":     {"a", 2, "agent"},
		"nothing else is possible": {"a", 9, "agent"},
	} {
		for _, victims := range []preemption.VictimPolicy{preemption.VictimsReprieve, preemption.VictimsBest} {
			agent, web := podOnGPUs("agent", "a", 1, 1), podOnGPUs("web", c.webOn, c.webPriority, 1)
			agent.Owner, agent.Start, web.Start = daemonSet, time.Unix(2, 0), time.Unix(1, 0)
			nodes := []*preemption.Node{gpuNode("a", 2)}
			if c.webOn == "b" {
				nodes = []*preemption.Node{gpuNode("a", 1), gpuNode("b", 1)}
			}
			cluster := fixture.NewCluster(t, preemption.ClusterState{Nodes: nodes, Pods: []*preemption.Pod{agent, web}})
			wants := map[*preemption.Evaluator]string{sparingPinned(victims): c.want, {Victims: victims}: "agent"}
			for e, want := range wants {
				r := mustPreempt(t, e, cluster, podOnGPUs("new", "", 9, 1))
				if len(r.Delete) != 1 || r.Delete[0].Name != want {
					t.Errorf("%s, %v, %d orders: evicts %v, want %s", name, victims, len(e.Orders), r.Delete, want)
				}
			}
		}
	}
}

// The engine has to agree with Examine, and the best victims with a search of all sets, wherever
// FewestPinned stands among the orders.
func TestFewestPinnedOnRandomClusters(t *testing.T) {
	changed := 0
	for seed := range uint64(600) {
		r := rand.New(rand.NewPCG(seed, 1))
		e := sparingPinned(preemption.VictimPolicy(seed % 2))
		if r.IntN(2) == 0 {
			e.Compare = nil
		}
		if r.IntN(2) == 0 {
			r.Shuffle(len(e.Orders), func(i, j int) { e.Orders[i], e.Orders[j] = e.Orders[j], e.Orders[i] })
		}
		s, preemptor := randomPinnedCluster(r, seed%15 == 0), podOnGPUs("new", "", 9, 1+r.Int64N(4))
		if len(s.Queues) > 0 {
			preemptor.Queue = s.Queues[0].Name
		}
		c := fixture.NewCluster(t, s)
		result := mustPreempt(t, e, c, preemptor) // compares with Examine
		settings := preemptiontest.Settings{Evaluator: *e, Most: 12}
		if err := preemptiontest.CheckResult(c, nil, preemptor, result, settings); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		isPinned := func(o preemption.Order) bool { return o.Name == preemption.FewestPinned.Name }
		e.Orders = slices.DeleteFunc(e.Orders, isPinned)
		if !slices.Equal(result.Delete, mustPreempt(t, e, c, preemptor).Delete) {
			changed++
		}
	}
	if changed < 60 {
		t.Errorf("the order has changed only %d decisions", changed)
	}
}

// randomPinnedCluster has three full nodes with four pods each, of which half are pinned.
func randomPinnedCluster(r *rand.Rand, tenants bool) (s preemption.ClusterState) {
	if tenants {
		s.Queues = []*preemption.Queue{{Name: "team", Guarantee: preemption.Resources{"gpu": 99}}}
	}
	for _, node := range []string{"a", "b", "c"} {
		used := int64(0)
		for i := range 4 {
			gpus := 1 + r.Int64N(2)
			p := podOnGPUs(fmt.Sprint(node, i), node, r.Int32N(2), gpus)
			p.Start = time.Unix(1+r.Int64N(1000), 0)
			if r.IntN(2) == 0 {
				p.Owner = daemonSet
			}
			if tenants {
				p.Queue = "team"
			}
			s.Pods, used = append(s.Pods, p), used+gpus
		}
		s.Nodes = append(s.Nodes, gpuNode(node, used))
	}
	return s
}
