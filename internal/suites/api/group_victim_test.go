package api_test

import (
	"slices"
	"testing"

	"example.com/preemption"
)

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
