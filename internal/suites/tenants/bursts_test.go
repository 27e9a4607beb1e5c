package tenants

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

// Ten pods each need one of the twenty nodes of two services. The service young has started later than old.
func TestABurstIsSharedBetweenServices(t *testing.T) {
	for name, state := range map[string]preemption.ClusterState{
		"without tenants":                {},
		"among teams":                    {Queues: teams(0, 20)},
		"beside an unused elastic group": {PodGroups: []*preemption.PodGroup{{Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 1}}},
	} {
		var ads, web string
		if state.Queues != nil {
			ads, web = "ads", "web"
		}
		state.Nodes = nodes(slices.Repeat([]int64{1}, 20)...)
		for i, n := range state.Nodes {
			service := []string{"old", "young"}[i%2]
			p := pod(fmt.Sprint(service, "-", i), ads, 0, 1, n.Name)
			p.Owner, p.Start = preemption.Owner{Kind: "ReplicaSet", Name: service}, p.Start.Add(time.Duration(i%2)*time.Hour)
			state.Pods = append(state.Pods, p)
		}
		c, err := preemption.NewCluster(state)
		check(t, err)
		lost := make(map[string]int)
		for i := range 10 {
			for _, victim := range decide(t, c, pod(fmt.Sprint("new-", i), web, 100, 1, "")).Delete {
				lost[victim.Owner.Name]++
			}
		}
		if lost["old"] != 5 || lost["young"] != 5 {
			t.Errorf("%s, the services lose %v replicas; want 5 each", name, lost)
		}
	}
}

// The brute force knows that an equally cheap victim may go in the place of the youngest.
func TestASharedBurstIsStillExact(t *testing.T) {
	youngest := pod("youngest", "ads", 0, 1, "n1")
	youngest.Start = noon
	c := cluster(t, nodes(1, 1), teams(0, 2), pod("older", "ads", 0, 1, "n0"), youngest)
	e := preemption.Evaluator{Victims: preemption.VictimsBest, RecentVictims: []*preemption.Pod{{Name: "gone", Owner: youngest.Owner}}}
	p := pod("new", "web", 0, 1, "")
	r, err := e.Preempt(t.Context(), c, p)
	check(t, err)
	check(t, preemptiontest.CheckResult(c, nil, p, r, preemptiontest.Settings{Evaluator: e, Most: 2}))
	if names(r.Delete) != "older" || !r.Exact {
		t.Errorf("it evicts %v, exact: %t; want older, and exact", r.Delete, r.Exact)
	}
}

// replicas returns the pods of a service, one on each of the nodes.
func replicas(service string, start time.Time, nodes ...string) (list []*preemption.Pod) {
	for _, node := range nodes {
		p := pod(service+"-"+node, "ads", 0, 1, node)
		p.Owner, p.Start = preemption.Owner{Kind: "ReplicaSet", Name: service}, start
		list = append(list, p)
	}
	return list
}

// The youngest service has lost a pod. All replicas of the other are equally cheap.
func TestACustomOrderChoosesWhoSharesABurst(t *testing.T) {
	young := replicas("young", noon, "n0", "n1")
	c := cluster(t, nodes(1, 1, 1, 1, 1), teams(0, 5), slices.Concat(young, replicas("old", noon.Add(-time.Hour), "n2", "n3", "n4"))...)
	lastNode := preemption.Order{Name: "last node", Compare: func(a, b *preemption.Candidate) int { return strings.Compare(b.Node.Name, a.Node.Name) }}
	e := preemption.Evaluator{
		Orders: append(preemption.DefaultOrders(), lastNode), RecentVictims: []*preemption.Pod{{Name: "gone", Owner: young[0].Owner}},
	}
	want(t, decideBy(t, e, c, pod("new", "web", 0, 1, "")), "old-n4", "")
}

// The cluster still shows a recent victim as running. To evict it again costs its service nothing.
func TestARecentVictimGoesBeforeAYoungerReplica(t *testing.T) {
	pods := slices.Concat(replicas("shop", noon, "n0", "n1"), replicas("shop", noon.Add(-time.Hour), "n2"))
	c := cluster(t, nodes(1, 1, 1), teams(0, 3), pods...)
	want(t, decideBy(t, preemption.Evaluator{RecentVictims: pods[2:]}, c, pod("new", "web", 0, 1, "")), "shop-n2", "")
}
