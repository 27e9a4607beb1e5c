package preemption_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"github.com/google/go-cmp/cmp"
)

// The cluster has the nodes a and b, and each case lists the victims on a.
func TestVictims(t *testing.T) {
	type pod struct {
		name, node, group string // the name is the UID too
		priority          int32
	}
	type victim struct {
		Kind     preemption.VictimKind
		Priority int32
		Pods     string
	}
	groups := []*preemption.PodGroup{
		{Name: "atomic", Priority: 7, DisruptionMode: preemption.DisruptAll},
		{Name: "loose", Priority: 7},
		{Name: "left", Priority: 7, Parent: "composite"},
		{Name: "right", Priority: 7, Parent: "composite"},
	}
	composites := []*preemption.CompositePodGroup{{Name: "composite", Priority: 7, DisruptionMode: preemption.DisruptAll}}
	tests := []struct {
		name    string
		release preemption.Release
		pods    []pod
		want    []victim
	}{
		{
			name: "each pod of the node is a victim, in the node's order",
			pods: []pod{{"y", "a", "", 1}, {"x", "a", "", 2}, {"z", "b", "", 3}},
			want: []victim{{preemption.KindPod, 1, "y"}, {preemption.KindPod, 2, "x"}},
		},
		{
			name: "an atomic group is one victim with the pods of all nodes, sorted by UID",
			pods: []pod{{"z", "a", "atomic", 7}, {"y", "a", "atomic", 7}, {"x", "b", "atomic", 7}},
			want: []victim{{preemption.KindPodGroup, 7, "x+y+z"}},
		},
		{
			name: "the pods of any other group go one by one",
			pods: []pod{{"x", "a", "loose", 7}, {"y", "a", "loose", 7}},
			want: []victim{{preemption.KindPod, 7, "x"}, {preemption.KindPod, 7, "y"}},
		},
		{
			name: "an atomic composite group joins its groups",
			pods: []pod{{"x", "a", "left", 7}, {"y", "b", "right", 7}},
			want: []victim{{preemption.KindCompositePodGroup, 7, "x+y"}},
		},
		{
			name: "a group has the highest priority of its pods",
			pods: []pod{{"x", "a", "atomic", 1}, {"y", "b", "atomic", 9}},
			want: []victim{{preemption.KindPodGroup, 9, "x+y"}},
		},
		{
			name:    "in 1.37 it has its own priority",
			release: preemption.Release137,
			pods:    []pod{{"x", "a", "atomic", 1}, {"y", "b", "atomic", 9}},
			want:    []victim{{preemption.KindPodGroup, 7, "x+y"}},
		},
		{
			name:    "up to 1.36 no group is atomic",
			release: preemption.Release136,
			pods:    []pod{{"x", "a", "atomic", 7}, {"y", "b", "atomic", 7}},
			want:    []victim{{preemption.KindPod, 7, "x"}},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			nodes := []*preemption.Node{{Name: "a"}, {Name: "b"}}
			state := preemption.ClusterState{Release: test.release, AsKubeScheduler: true, Nodes: nodes, PodGroups: groups, CompositePodGroups: composites}
			for _, p := range test.pods {
				state.Pods = append(state.Pods, &preemption.Pod{Name: p.name, UID: p.name, NodeName: p.node, Group: p.group, Priority: p.priority})
			}
			cluster, err := preemption.NewCluster(state)
			if err != nil {
				t.Fatal(err)
			}
			var got []victim
			for _, v := range test.release.Victims(nodes[0], cluster, cluster.Groups()) {
				got = append(got, victim{v.Kind, v.Priority, joinedPodNames(v)})
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("victims (-want +got):\n%s", diff)
			}
		})
	}
}

func joinedPodNames(v *preemption.Victim) string {
	var names []string
	for _, p := range v.Pods {
		names = append(names, p.Name)
	}
	return strings.Join(names, "+")
}

func TestNewGroupVictimIsTheVictimOfACluster(t *testing.T) {
	rng := rand.New(rand.NewPCG(14, 1))
	nodes := []*preemption.Node{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	groups := []*preemption.PodGroup{{Name: "job", DisruptionMode: preemption.DisruptAll}}
	for range 200 {
		var pods []*preemption.Pod
		var on []*preemption.Node
		for i, uid := range rng.Perm(1 + rng.IntN(6)) {
			on = append(on, nodes[rng.IntN(len(nodes))])
			pods = append(pods, &preemption.Pod{
				Name: fmt.Sprint("pod-", i), UID: fmt.Sprint(uid), Group: "job", NodeName: on[i].Name, Priority: rng.Int32N(9) - 6,
			})
		}
		c := fixture.NewCluster(t, preemption.ClusterState{Nodes: nodes, Pods: pods, PodGroups: groups})
		want := preemption.Victims(on[0], c, c.Groups())[0]

		givenPods, givenNodes := slices.Clone(pods), slices.Clone(on)
		got := preemption.NewGroupVictim("job", givenPods, givenNodes)
		if !slices.Equal(givenPods, pods) || !slices.Equal(givenNodes, on) {
			t.Fatalf("the arguments became %v on %v, want %v on %v", givenPods, givenNodes, pods, on)
		}
		clear(givenPods) // the caller may reuse its slices
		clear(givenNodes)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("the victim is %+v, want %+v", *got, *want)
		}
	}
}

func TestBadGroupVictimIsAnErrorOfTheSelection(t *testing.T) {
	type pods = []*preemption.Pod
	type nodes = []*preemption.Node
	p, a := &preemption.Pod{Name: "p", NodeName: "a"}, &preemption.Node{Name: "a"}
	for want, v := range map[string]*preemption.Victim{
		"0 pods on 0 nodes": preemption.NewGroupVictim("job", nil, nil),
		"1 pods on 0 nodes": preemption.NewGroupVictim("job", pods{p}, nil),
		"1 pods on 2 nodes": preemption.NewGroupVictim("job", pods{p}, nodes{a, a}),
		"Pods[1] is nil":    preemption.NewGroupVictim("job", pods{p, nil}, nodes{a, a}),
		"Nodes[0] is nil":   preemption.NewGroupVictim("job", pods{p}, nodes{nil}),
		"not on the node b": preemption.NewGroupVictim("job", pods{p}, nodes{{Name: "b"}}),
		"twice":             preemption.NewGroupVictim("job", pods{p, p}, nodes{a, a}),
	} {
		c := preemption.NodeCase{Preemptor: &preemption.Pod{Priority: 1}, Node: a, Victims: []*preemption.Victim{v}}
		_, err := preemption.SelectVictimsOnNode(c)
		if !errors.As(err, new(*preemption.StepError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want a StepError with %q", err, want)
		}
	}
}

func TestPodVictimRanksAsAGroupOnlyIfItNamesOne(t *testing.T) {
	for group, want := range map[string]preemption.VictimKind{"": preemption.KindPod, "job": preemption.KindPodGroup} {
		if got := preemption.Release137.PodVictim(&preemption.Pod{Group: group}, nil, nil).Kind; got != want {
			t.Errorf("a pod of group %q ranks as %v, want %v", group, got, want)
		}
	}
}

// The pods have no UIDs, so their namespaces give the order. The last one has not started.
func TestGroupVictimStartsWithItsEarliestPod(t *testing.T) {
	a, b, c := &preemption.Pod{Namespace: "a"}, &preemption.Pod{Namespace: "b"}, &preemption.Pod{Namespace: "c"}
	a.Start, b.Start, c.Start = time.Unix(2, 0), time.Unix(1, 0), time.Unix(3, 0)
	d := &preemption.Pod{Namespace: "d"}
	v := preemption.NewGroupVictim("job", []*preemption.Pod{c, d, a, b}, make([]*preemption.Node, 4))
	if !slices.Equal(v.Pods, []*preemption.Pod{a, b, c, d}) || !v.Start().Equal(b.Start) {
		t.Errorf("the pods %v start at %v, want a to d and %v", v.Pods, v.Start(), b.Start)
	}
}
