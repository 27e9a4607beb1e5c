package bursts

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// These tests show the limits of the advised settings that docs/policies.md states.

var limitsNoon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func advisedWith(recent []*preemption.Pod) preemption.Evaluator {
	return preemption.Evaluator{
		Budgets: preemption.BudgetsRespected, Eligible: preemption.SpareStuck(limitsNoon, 2*time.Minute),
		SpareLastReplicas: true, RecentVictims: recent, CountNominees: true,
	}
}

// Four preemptors each need a whole node. Only web has pods to spare, and sparing one service costs two of them.
func TestSingleReplicasLeaveLittleToSpare(t *testing.T) {
	const web = "web-0 critical | web-1, web-2 | "
	play := func(nodes string, evaluator func(recent []*preemption.Pod) preemption.Evaluator) (victims, outages int) {
		state := fullNodes(strings.Split(nodes, "|")...)
		c := fixture.NewCluster(t, state)
		var evicted []*preemption.Pod
		for i := range 4 {
			e := evaluator(evicted)
			r, err := e.Preempt(t.Context(), c, urgent(i, 1200))
			check(t, err)
			carryOut(t, c, r)
			evicted = append(evicted, r.Delete...)
		}
		replicas := countByOwner(state.Pods)
		for owner, lost := range countByOwner(evicted) {
			if lost == replicas[owner] {
				outages++
			}
		}
		return len(evicted), outages
	}
	noSettings := func([]*preemption.Pod) preemption.Evaluator { return preemption.Evaluator{} }

	for _, c := range []struct {
		name, nodes      string
		evaluator        func([]*preemption.Pod) preemption.Evaluator
		victims, outages int
	}{
		{"without settings", web + "cart | mail | search | wiki", noSettings, 4, 4},
		{"the advised settings save one service, for one more victim", web + "cart | mail | search | wiki", advisedWith, 5, 3},
		{"with second replicas they save all", web + "cart-1 | mail-1 | search-1 | wiki-1 | cart-2 | mail-2 | search-2 | wiki-2", advisedWith, 4, 0},
	} {
		if victims, outages := play(c.nodes, c.evaluator); victims != c.victims || outages != c.outages {
			t.Errorf("%s: %d victims and %d outages, want %d and %d", c.name, victims, outages, c.victims, c.outages)
		}
	}
}

// withAgents makes a DaemonSet of 20 pods, which are younger than the given pods. Each pod fills a node.
func withAgents(priority int32, others ...string) preemption.ClusterState {
	for i := range 20 {
		others = append(others, fmt.Sprint("agent-", i))
	}
	state := fullNodes(others...)
	for _, p := range state.Pods {
		p.UID = p.Name
		if p.Owner.Name == "agent" {
			p.Owner.Kind, p.Priority = "DaemonSet", priority
		}
	}
	return state
}

// Eight preemptors come and go, one after another. When one has left, its victim's replacement starts on the same node.
// The default rules would take a spare replica instead.
func TestOneNodeLosesItsAgentAgainAndAgain(t *testing.T) {
	var web []string
	for i := range 20 {
		web = append(web, fmt.Sprint("web-", i))
	}
	agentsLost := func(priority int32) (byNode map[string]int) {
		c := fixture.NewCluster(t, withAgents(priority, web...))
		byNode = map[string]int{}
		var recent []*preemption.Pod
		for i := range 8 {
			e := advisedWith(recent)
			r, err := e.Preempt(t.Context(), c, urgent(i, 1200))
			check(t, err)
			if len(r.Delete) != 1 {
				t.Fatalf("preemptor %d evicts %v, want one pod", i, r.Delete)
			}
			victim := r.Delete[0]
			if recent = append(recent, victim); victim.Owner.Kind == "DaemonSet" {
				byNode[victim.NodeName]++
			}
			replacement := victim.Clone()
			replacement.Name = fmt.Sprint("replacement-", i)
			replacement.UID, replacement.Start = replacement.Name, limitsNoon.Add(time.Duration(i-8)*time.Minute)
			check(t, c.RemovePod(victim.Namespace, victim.Name))
			check(t, c.AddPod(replacement))
		}
		return byNode
	}
	if lost := agentsLost(0); lost["node-39"] != 8 {
		t.Errorf("the nodes lose their agents %v times, want eight times on node-39", lost)
	}
	if lost := agentsLost(1); len(lost) > 0 {
		t.Errorf("with a higher priority the nodes lose their agents %v times, want never", lost)
	}
}

func TestSparingPinnedPodsCostsALastReplica(t *testing.T) {
	e := advisedWith(nil)
	wantVictims(t, e, withAgents(0, "checkout"), 1200, "agent-19")

	e.Compare = preemption.CompareSparingPinned
	e.Orders = slices.Insert(preemption.DefaultOrders(), 4, preemption.FewestPinned)
	wantVictims(t, e, withAgents(0, "checkout"), 1200, "checkout")
}
