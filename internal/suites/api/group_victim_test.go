package api_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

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

func TestOneGroupVictimServesAllItsNodesInEveryRelease(t *testing.T) {
	pods := []*preemption.Pod{{UID: "1", Object: holdings{1}}, {UID: "2", Object: holdings{1}}}
	nodes := []*preemption.Node{{Name: "a"}, {Name: "b"}}
	job := preemption.NewGroupVictim("job", pods, nodes)
	for _, release := range preemption.Releases() {
		for _, on := range nodes {
			n := newFullNode()
			n.Node, n.Release, n.Victims, n.need = on, release, []*preemption.Victim{job}, holdings{1}
			got := n.run(t, false).Victims
			if !slices.Equal(got, n.Victims) || !slices.Equal(job.Pods, pods) {
				t.Errorf("%s selects %v on %s, and the job has %d pods; want the whole job", release, got, on, len(job.Pods))
			}
		}
	}
}
