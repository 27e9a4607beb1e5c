package api_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// The warning comes exactly where a preemptor of priority 4999 evicts a member of priority 5000.
func TestGroupThatLowersItsPodsGetsAWarning(t *testing.T) {
	for _, tc := range []struct {
		name         string
		group        preemption.PodGroup
		ownRules     bool
		queues       []*preemption.Queue
		loweredIn137 bool
	}{
		{name: "no priority", group: preemption.PodGroup{DisruptionMode: preemption.DisruptAll}, loweredIn137: true},
		{name: "not atomic", group: preemption.PodGroup{Priority: 10}, loweredIn137: true},
		{name: "a low parent", group: preemption.PodGroup{Priority: 5000, Parent: "low"}, loweredIn137: true},
		{name: "queues", queues: []*preemption.Queue{{Name: "unused"}}, loweredIn137: true},
		{name: "a high parent", group: preemption.PodGroup{Parent: "high"}},
		{name: "the pods' priority", group: preemption.PodGroup{Priority: 5000}},
		{name: "the default rules", ownRules: true},
	} {
		for _, release := range []preemption.Release{preemption.Release134, preemption.Release136, preemption.Release137, preemption.Release138} {
			t.Run(fmt.Sprint(tc.name, "/", release), func(t *testing.T) {
				tc.group.Name = "job"
				c := fixture.NewCluster(t, preemption.ClusterState{
					Release: release, AsKubeScheduler: !tc.ownRules, Queues: tc.queues, PodGroups: []*preemption.PodGroup{&tc.group},
					CompositePodGroups: []*preemption.CompositePodGroup{{Name: "low"}, {Name: "high", Priority: 5000}},
					Nodes:              []*preemption.Node{{Name: "a", Allocatable: preemption.Resources{preemption.PodCount: 1}}},
					Pods:               []*preemption.Pod{{Name: "worker", NodeName: "a", Group: "job", Priority: 5000}},
				})
				r, err := new(preemption.Evaluator).Preempt(t.Context(), c, &preemption.Pod{Name: "web", Priority: 4999})
				if err != nil {
					t.Fatal(err)
				}
				warned := slices.ContainsFunc(c.Warnings(), func(w preemption.Warning) bool { return w.Kind == preemption.WarnLoweredPriority })
				if want := tc.loweredIn137 && release == preemption.Release137; warned != want || (len(r.Delete) > 0) != want {
					t.Errorf("the victims are %v and the warnings %v, but lowered should be %t", r.Delete, c.Warnings(), want)
				}
			})
		}
	}
}
