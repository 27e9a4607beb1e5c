package relocate_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"example.com/preemption"
)

// In the first tests, the nodes that look cheapest are in the wrong rack, and the search has to rule them out quickly.
// The later ones check that it rules out no node where moves would help.

// Rack a lacks one CPU for the pod, and looks better. But the pod needs rack b, which lacks two.
func TestPodBesideItsDatabase(t *testing.T) {
	for _, pods := range []int64{12, 20, 100} {
		t.Run(fmt.Sprint(pods, " pods on a node"), func(t *testing.T) {
			s := new(scene)
			s.addNode("a", pods, 3)
			db := s.addNode("b", pods, 2)
			db.App, db.Fixed = "db", true
			s.addMembers(1, pod{CPU: 4, Near: "db"})
			s.wantMoves(t, 2)
		})
	}
}

// A thousand nodes lack two CPUs for a member. The job needs the database's rack, whose nodes lack three.
func TestJobBesideItsDatabaseInALargeCluster(t *testing.T) {
	const members = 8
	s := new(scene)
	for i := range 1000 {
		s.addNode(fmt.Sprint(i/16), 6, 2)
	}
	for range members {
		s.addNode("db", 7, 1)
	}
	db := s.addNode("db", 1, 0)
	db.App, db.Fixed = "db", true
	s.addMembers(members, pod{CPU: 4, Near: "db"})
	s.wantMoves(t, 3*members)
}

// Four members keep to one rack by affinity, and each needs a node of its own. Every node lacks one CPU.
func TestJobTogetherInARack(t *testing.T) {
	s := new(scene)
	for i := range 12 {
		s.addNode(fmt.Sprint(i%3), 30, 3)
	}
	s.addMembers(4, pod{CPU: 4, Near: "job", Apart: true})
	s.wantMoves(t, 4)
}

// The job needs one node in each rack. Those of a and b lack one CPU, and those of c lack two. Every node runs a pod of
// an atomic group, so the library does not take the spread for monotone.
func TestSpreadBesideAnAtomicGroup(t *testing.T) {
	for _, pods := range []int64{10, 30} {
		t.Run(fmt.Sprint(pods, " pods on a node"), func(t *testing.T) {
			s := &scene{Groups: []group{{Name: "atomic"}}}
			for range 3 {
				s.addNode("a", pods, 3).Group = "atomic"
				s.addNode("b", pods, 3).Group = "atomic"
				s.addNode("c", pods, 2).Group = "atomic"
			}
			s.addMembers(3, pod{CPU: 4, Spread: true})
			s.wantMoves(t, 1+1+2)
		})
	}
}

// The member fits only in rack a, which is one replica ahead until that replica moves. If the atomic group moved too,
// rack b would lose its replica. So the spread rejects a1 without all its pods, although it accepts a1 without one.
func TestSpreadThatMoreMovesWouldBreak(t *testing.T) {
	s := &scene{
		Nodes:  nodes("a1 b1"),
		Groups: []group{{Name: "atomic"}},
		Pods: []pod{
			{Name: "stays", Node: "a1", App: "job", Fixed: true},
			{Name: "moves", Node: "a1", App: "job"},
			{Name: "group-a", Node: "a1", Group: "atomic"},
			{Name: "group-b", Node: "b1", Group: "atomic", App: "job"},
		},
	}
	s.addMembers(1, pod{CPU: 1, Spread: true, Only: "a"})
	s.wantMoves(t, 1)
}

// The member needs rack a, and the only other pod of its app runs in rack b. That pod restarts with the group that has to
// leave a1, so the member is then the first of its app, and the pod can follow it to rack a.
func TestAffinityThatAGroupsMoveSatisfies(t *testing.T) {
	s := &scene{
		Nodes:  nodes("a1 b1"),
		Groups: []group{{Name: "atomic"}},
		Pods: []pod{
			{Name: "group-a", Node: "a1", Group: "atomic", GPU: 4},
			{Name: "group-b", Node: "b1", Group: "atomic", App: "job", Near: "job"},
		},
	}
	s.addMembers(1, pod{GPU: 8, Near: "job", Only: "a"})
	s.wantMoves(t, 2)
}

// A custom filter that is listed after NodeResources may rely on the resources fitting, as an allocator of GPUs does.
func TestCustomFilterIsAskedAfterResources(t *testing.T) {
	s := twoHalves()
	s.Job[0].Spread, s.Job[0].App = true, "job"
	calls := 0
	allocator := func(p *preemption.Pod, n *preemption.Node, others []*preemption.Pod) preemption.Status {
		calls++
		free := n.Allocatable[gpu]
		for _, q := range slices.Concat(others, []*preemption.Pod{p}) {
			free -= q.Requests[gpu]
		}
		if free < 0 {
			t.Errorf("the filter is asked about %s on %s, where GPUs are short", p, n.Name)
		}
		return preemption.Status{}
	}
	q := s.question(t)
	q.mover.Filters = append(preemption.DefaultFilters(), preemption.FilterFunc(allocator))
	if q.plan(t) == nil || calls == 0 {
		t.Errorf("want a plan for which the filter is asked, but it had %d calls", calls)
	}
}

// Rack a lacks one CPU and looks better, but it is ahead by a replica that has to stay.
func TestSpreadThatAFixedReplicaDecides(t *testing.T) {
	for _, itsGroup := range []string{"", "fixed"} {
		t.Run("group="+itsGroup, func(t *testing.T) {
			s := &scene{Groups: []group{{Name: "atomic"}, {Name: "fixed"}}}
			s.addNode("a", 30, 3).Group = "atomic"
			s.Pods = append(s.Pods, pod{Name: "replica", Node: "n0", App: "job", Fixed: true, Group: itsGroup})
			s.addNode("b", 30, 2).Group = "atomic"
			s.addMembers(1, pod{CPU: 4, Spread: true})
			s.wantMoves(t, 2)
		})
	}
}

// The database restarts with a pod of rack a. That move cannot give the member a database there.
func TestDatabaseWhoseGroupReachesTheWrongRack(t *testing.T) {
	s := &scene{Groups: []group{{Name: "atomic"}}}
	s.addNode("a", 30, 3).Group = "atomic"
	s.addNode("b", 30, 2)
	db := s.addNode("b", 1, 0)
	db.App, db.Group = "db", "atomic"
	s.addMembers(1, pod{CPU: 4, Near: "db"})
	s.wantMoves(t, 2)
}

// The member's rival has to leave a1. Without all its pods a1 would be rejected, because the database would be gone too.
func TestRivalLeavesAndTheDatabaseStays(t *testing.T) {
	s := &scene{Nodes: nodes("a1 b1"), Pods: []pod{{Name: "db", Node: "a1", App: "db"}, {Name: "rival", Node: "a1", Apart: true}}}
	s.addMembers(1, pod{CPU: 1, Near: "db", Apart: true})
	s.wantMoves(t, 1)
}

// The same holds if it is a custom filter that needs the database.
func TestReplicaLeavesAndACustomFiltersDatabaseStays(t *testing.T) {
	s := &scene{Nodes: nodes("a1 b1"), Pods: []pod{{Name: "db", Node: "a1"}, {Name: "replica", Node: "a1", App: "job"}}}
	s.addMembers(1, pod{CPU: 1, Spread: true})
	needsDatabase := func(p *preemption.Pod, _ *preemption.Node, others []*preemption.Pod) preemption.Status {
		if p.Name == "m0" && !slices.ContainsFunc(others, func(q *preemption.Pod) bool { return q.Name == "db" }) {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"no database"}}
		}
		return preemption.Status{}
	}
	q := s.question(t)
	q.mover.Filters = append(preemption.DefaultFilters(), preemption.FilterFunc(needsDatabase))
	wantDestinations(t, q, map[string]string{"m0": "a1", "replica": "b1"})
}

// The member needs a1, and avoids the rack of a noisy pod on a2. That pod restarts with its group's pod on a1.
func TestGroupTakesARepellingPodOutOfTheRack(t *testing.T) {
	s := &scene{
		Nodes:  nodes("a1 a2 b1"),
		Groups: []group{{Name: "atomic"}},
		Pods: []pod{
			{Name: "db", Node: "a2", App: "db", Fixed: true, GPU: 8},
			{Name: "quiet", Node: "a1", Group: "atomic", GPU: 4},
			{Name: "noisy", Node: "a2", Group: "atomic", App: "noisy"},
		},
	}
	s.addMembers(1, pod{GPU: 8, Near: "db"})
	q := s.question(t)
	q.job.Members[0].Constraints.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: labelled("app", "noisy")}}
	wantDestinations(t, q, map[string]string{"m0": "a1", "quiet": "b1", "noisy": "b1"})
}

// The member has no constraints of its own. Only a running pod's anti-affinity keeps it off a1.
func TestPlainMemberThatAGroupsPodRepels(t *testing.T) {
	s := &scene{Nodes: nodes("a1 b1"), Groups: []group{{Name: "atomic"}}, Pods: []pod{{Name: "rival", Node: "a1", Group: "atomic", Apart: true}}}
	s.addMembers(1, pod{CPU: 1, Only: "a"})
	q := s.question(t)
	q.job.Members[0].Labels["apart"] = "true"
	wantDestinations(t, q, map[string]string{"m0": "a1", "rival": "b1"})
}

// wantDestinations is for the rules that a scene cannot express, and so cannot check.
func wantDestinations(t *testing.T, q question, want map[string]string) {
	t.Helper()
	if got := destinations(q.plan(t)); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
