package twins

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/world"
)

// The engine skips a node whose victims by arithmetic would lose. That is wrong if a filter leads to better victims,
// as when one large pod has to go anyway and so saves two small ones. These nodes are alike, so that it often does.
func TestFiltersThatLeadToBetterVictims(t *testing.T) {
	t.Parallel()
	web := &preemption.Selector{MatchLabels: map[string]string{"app": "web"}}
	for seed := range uint64(*decisions / 2) {
		w := world.New(world.Seeded(seed, 34))
		c := fixture.NewCluster(t, similarNodes(w))
		p := &preemption.Pod{Name: "new", Priority: 10, Labels: web.MatchLabels, Requests: preemption.Resources{preemption.CPU: 3}}
		p.Constraints = world.Pick(w,
			&preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: web}}},
			&preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "host", MaxSkew: 1, Selector: web}}})
		e := settings(world.Pick(w, "default", "best", "pinned", "best+pinned"))
		if w.OneIn(3) {
			e.Orders = []preemption.Order{preemption.LatestStart}
		}
		got := world.Decision(decideIn(t.Context(), t, e, c, p), nil)
		*e = world.ReferenceFor(e, c, p)
		e.Filters = everyNode(nil)
		if want := world.Decision(decideIn(t.Context(), t, e, c, p), nil); got != want {
			t.Fatalf("seed %d:\nengine: %s\n  twin: %s", seed, got, want)
		}
	}
}

func similarNodes(w *world.World) (s preemption.ClusterState) {
	s.AsKubeScheduler = w.OneIn(2)
	grouped := w.OneIn(2)
	for i := range 4 {
		name := fmt.Sprint("n", i)
		n := &preemption.Node{Name: name, Labels: map[string]string{"host": name}, Allocatable: preemption.Resources{preemption.PodCount: 110}}
		s.Nodes = append(s.Nodes, n, &preemption.Node{Name: name + "-annex", Labels: n.Labels})
		for k := range 5 {
			id := fmt.Sprint(name, "-", k)
			p := &preemption.Pod{Name: id, UID: id, NodeName: name, Priority: int32(w.Choose(2)), Start: time.Unix(int64(1+w.Choose(100)), 0),
				Labels: map[string]string{"app": world.Pick(w, "web", "db", "db", "other")}, Owner: preemption.Owner{Kind: world.Pick(w, "DaemonSet", "", "")},
				Requests: preemption.Resources{preemption.CPU: int64(1 + w.Choose(3))}}
			if grouped && w.OneIn(3) {
				p.Group = id
				s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: id, Priority: int32(w.Choose(3)), DisruptionMode: preemption.DisruptAll})
			}
			if p.Group != "" && w.OneIn(3) { // The group has a conflict that its own node does not show.
				s.Pods = append(s.Pods, &preemption.Pod{Name: id + "-far", NodeName: name + "-annex", Group: id, Labels: map[string]string{"app": "web"}})
			}
			n.Allocatable[preemption.CPU] += p.Requests[preemption.CPU]
			s.Pods = append(s.Pods, p)
		}
	}
	s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "db", Allowed: 1, Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "db"}}}}
	return s
}

// If Accept refuses the best set of a node, the node is out. A worse set that the search has met must not win instead.
func TestAcceptSeesOnlyTheBestSet(t *testing.T) {
	t.Parallel()
	exact := 0
	for seed := range uint64(10) {
		c, pods := denseCluster(t, world.Dense{Seed: seed, Nodes: 1})
		c = fixture.AsKubeScheduler(t, c)
		e, p := settings("best+cost"), pods[4]
		best := decideIn(t.Context(), t, e, c, p)
		if !best.Exact {
			continue
		}
		exact++
		e.Accept = func(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) preemption.Status {
			if slices.Equal((&preemption.Candidate{Victims: victims}).Pods(), best.Delete) {
				return preemption.Status{Code: preemption.Unschedulable}
			}
			return preemption.Status{}
		}
		if r := decideIn(t.Context(), t, e, c, p); r.Outcome != preemption.OutcomeUnhelpful {
			t.Errorf("seed %d: %s, want a refusal", seed, world.Decision(r, nil))
		}
	}
	if exact < 5 {
		t.Errorf("%d of 10 decisions are exact, want at least half", exact)
	}
}

// A group is listed first by its own priority of 8, but the top priority of a set is that of the group's pod. On
// node b, a conflict adds such a group to a victim of priority 5, and so lowers the top priority to 0.
func TestConflictingGroupLowersTheTopPriority(t *testing.T) {
	t.Parallel()
	web, cpu := map[string]string{"app": "web"}, preemption.Resources{preemption.CPU: 1}
	s := preemption.ClusterState{Release: preemption.Release137, AsKubeScheduler: true, Pods: []*preemption.Pod{
		{Name: "rival", NodeName: "a", Group: "a", Priority: 3, Requests: cpu},
		{Name: "conflicting", NodeName: "b", Group: "b", Labels: web},
		{Name: "large", NodeName: "b", Priority: 5, Requests: cpu},
	}}
	for _, name := range []string{"a", "b"} {
		room := preemption.Resources{preemption.CPU: 1, preemption.PodCount: 110}
		s.Nodes = append(s.Nodes, &preemption.Node{Name: name, Labels: map[string]string{"host": name}, Allocatable: room})
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: name, Priority: 8, DisruptionMode: preemption.DisruptAll})
	}
	terms := []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: &preemption.Selector{MatchLabels: web}}}
	p := &preemption.Pod{Name: "new", Priority: 10, Requests: cpu, Constraints: &preemption.Constraints{PodAntiAffinity: terms}}
	if r := decideIn(t.Context(), t, settings("best"), fixture.NewCluster(t, s), p); r.Node != s.Nodes[1] {
		t.Errorf("%s, want node b", world.Decision(r, nil))
	}
}
