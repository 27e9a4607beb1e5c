package draw

import (
	"time"

	"example.com/preemption"
	"pgregory.net/rapid"
)

// Victims draws victims with much in common, of one pod or several.
func Victims(t *rapid.T, n int) []*preemption.Victim {
	victims := make([]*preemption.Victim, n)
	for i := range victims {
		v := &preemption.Victim{
			Kind:     Pick(t, "kind", preemption.KindPod, preemption.KindPodGroup, preemption.KindCompositePodGroup),
			Priority: Priority(t),
		}
		for range rapid.IntRange(1, 3).Draw(t, "pods") {
			v.Pods = append(v.Pods, &preemption.Pod{UID: Pick(t, "uid", "a", "b", ""), Start: Start(t), Priority: Priority(t)})
			v.Nodes = append(v.Nodes, nil)
		}
		switch pods := v.Pods; Pick(t, "made", "by hand", "by the constructor", "by the constructor, then extended", "of another") {
		case "by the constructor":
			v = preemption.NewPodVictim(pods[0], nil)
		case "by the constructor, then extended":
			v = preemption.NewPodVictim(pods[0], nil)
			v.Pods, v.Nodes = append(v.Pods, pods[1:]...), make([]*preemption.Node, len(pods))
		case "of another": // with what a cluster keeps about its groups
			o := *groupOfACluster(t)
			o.Kind, o.Priority, o.Pods, o.Nodes = v.Kind, v.Priority, pods, v.Nodes
			v = &o
		}
		victims[i] = v
	}
	return victims
}

// groupOfACluster returns the victim of a decision, a group of two.
func groupOfACluster(t *rapid.T) *preemption.Victim {
	n := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 2}}
	state := preemption.ClusterState{Nodes: []*preemption.Node{n},
		PodGroups: []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}}}
	for i, name := range []string{"a", "b"} {
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: "n", Group: "g", Start: time.Unix(int64(i), 0)})
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	r, err := (&preemption.Evaluator{}).Preempt(t.Context(), c, &preemption.Pod{Name: "h", Priority: 1})
	if err != nil || len(r.Victims) != 1 || len(r.Victims[0].Pods) != 2 {
		t.Fatalf("%+v, %v, want the group of two", r, err)
	}
	return r.Victims[0]
}

// Candidates draws candidates with much in common.
func Candidates(t *rapid.T) []*preemption.Candidate {
	var list []*preemption.Candidate
	for range rapid.IntRange(1, 6).Draw(t, "candidates") {
		c := &preemption.Candidate{Node: &preemption.Node{}, Violations: rapid.IntRange(0, 1).Draw(t, "violations")}
		if !OneIn(t, 10, "harmless") {
			c.Victims = Victims(t, rapid.IntRange(1, 2).Draw(t, "victims"))
		}
		list = append(list, c)
	}
	return list
}
