package preemptiontest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// A filter that needs one of several caches is not monotone, but that shows only when the last cache is gone.
func TestFalsePromiseIsCaughtOnAFullNode(t *testing.T) {
	nearCache := func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		if slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return p.Labels["app"] == "cache" }) {
			return preemption.Status{}
		}
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"no cache"}}
	}
	for _, pods := range []int{10, 30, 110} {
		s := preemption.ClusterState{Nodes: []*preemption.Node{{Name: "a"}}}
		for i := range pods {
			app := []string{"cache", "web", "batch"}[i%3]
			s.Pods = append(s.Pods, &preemption.Pod{Name: fmt.Sprint(app, i), NodeName: "a", Labels: map[string]string{"app": app}})
		}
		c, urgent := fixture.NewCluster(t, s), &preemption.Pod{Name: "urgent", Priority: 1}
		if err := preemptiontest.TestFilter(preemption.PodsFilter("near", true, nearCache), c, urgent); !strings.Contains(fmt.Sprint(err), "onotone") {
			t.Errorf("with %d pods the error is %v, want one about the promise", pods, err)
		}
		if err := preemptiontest.TestFilter(preemption.PodsFilter("near", false, nearCache), c, urgent); err != nil {
			t.Errorf("with %d pods and no promise: %v", pods, err)
		}
	}
}
