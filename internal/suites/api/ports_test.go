package api_test

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Two schedulers' rules, written from their documentation with Eligible and AnyPriority.

// capacityScheduling is the choice of potential victims in KEP 9 of scheduler-plugins. A pod that
// stays within its namespace's minimum evicts from namespaces above theirs, at any priority. Any
// other pod evicts lower priorities in its own namespace.
func capacityScheduling(c *preemption.Cluster, minimum map[string]int64) *preemption.Evaluator {
	used := map[string]int64{}
	for _, n := range c.Nodes() {
		for _, p := range c.PodsOn(n) {
			used[p.Namespace] += p.Requests["gpu"]
		}
	}
	return &preemption.Evaluator{
		AnyPriority: true,
		Eligible: func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			theirs := v.Pods[0].Namespace
			if used[p.Namespace]+p.Requests["gpu"] <= minimum[p.Namespace] {
				return used[theirs] > minimum[theirs]
			}
			return theirs == p.Namespace && v.Priority < p.Priority
		},
	}
}

// lowerOrNewerEqualPriority is Kueue's policy of that name, with a namespace for a ClusterQueue.
// The Object of a pod is the time of its creation.
var lowerOrNewerEqualPriority = preemption.Evaluator{
	AnyPriority: true,
	Eligible: func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		newer := v.Pods[0].Object.(time.Time).After(p.Object.(time.Time))
		return v.Pods[0].Namespace == p.Namespace && (v.Priority < p.Priority || v.Priority == p.Priority && newer)
	},
}

// created returns a pod that was created in that second.
func created(second int64, namespace string, priority int32, gpus int64) *preemption.Pod {
	p := podOnGPUs(fmt.Sprint("p", second), "", priority, gpus)
	p.Namespace, p.Object = namespace, time.Unix(second, 0)
	return p
}

// oneNodeWith has a node of so many GPUs that runs the pods.
func oneNodeWith(t *testing.T, gpus int64, pods ...*preemption.Pod) *preemption.Cluster {
	t.Helper()
	s := preemption.ClusterState{Nodes: []*preemption.Node{gpuNode("n", gpus)}}
	for _, p := range pods {
		p = p.Clone()
		p.NodeName = "n"
		s.Pods = append(s.Pods, p)
	}
	return fixture.NewCluster(t, s)
}

// The amounts are those of the KEP's two stories. The priorities are such that priority alone
// would decide otherwise.
func TestPortOfCapacityScheduling(t *testing.T) {
	two, three := map[string]int64{"a": 4, "b": 6}, map[string]int64{"a": 3, "b": 4, "c": 3}
	for _, x := range []struct {
		name    string
		minimum map[string]int64
		running []*preemption.Pod
		pod     *preemption.Pod
		want    string
	}{
		{"the lender reclaims", two, []*preemption.Pod{created(1, "a", 9, 4), created(2, "a", 8, 2), created(3, "b", 0, 3)}, created(9, "b", 1, 3), "preempt [a/p2]"},
		{"a minimum is safe", two, []*preemption.Pod{created(1, "a", 0, 4), created(2, "b", 5, 6)}, created(9, "b", 5, 1), "unhelpful []"},
		{"only the borrower loses", three, []*preemption.Pod{created(1, "a", 9, 3), created(2, "a", 8, 1), created(3, "b", 0, 3), created(4, "c", 0, 3)}, created(9, "b", 1, 1), "preempt [a/p2]"},
		{"above its minimum it evicts its own", three, []*preemption.Pod{created(1, "a", 0, 2), created(2, "b", 1, 2), created(3, "b", 2, 3), created(4, "c", 0, 3)}, created(9, "b", 3, 1), "preempt [b/p2]"},
	} {
		c := oneNodeWith(t, 10, x.running...)
		r := mustPreempt(t, capacityScheduling(c, x.minimum), c, x.pod)
		if got := fmt.Sprint(r.Outcome, " ", r.Delete); got != x.want {
			t.Errorf("%s: %s, want %s", x.name, got, x.want)
		}
	}
}

func TestPortOfLowerOrNewerEqualPriority(t *testing.T) {
	for _, x := range []struct {
		name    string
		running *preemption.Pod
		want    preemption.Outcome
	}{
		{"lower and older", created(1, "a", 4, 1), preemption.OutcomePreempt},
		{"equal and newer", created(9, "a", 5, 1), preemption.OutcomePreempt},
		{"equal and older", created(1, "a", 5, 1), preemption.OutcomeUnhelpful},
		{"higher and newer", created(9, "a", 6, 1), preemption.OutcomeUnhelpful},
		{"in another queue", created(9, "b", 4, 1), preemption.OutcomeUnhelpful},
	} {
		if r := mustPreempt(t, &lowerOrNewerEqualPriority, oneNodeWith(t, 1, x.running), created(5, "a", 5, 1)); r.Outcome != x.want {
			t.Errorf("%s: %s, want %s", x.name, r.Outcome, x.want)
		}
	}
}
