package command

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

// The pod web-1 waits for its victim on a1. One member fits beside both of them, and the other one evicts on b1.
func TestAMemberThatIsBoundFirstLeavesANomination(t *testing.T) {
	nodes := strings.ReplaceAll(nodeDoc("a1")+nodeDoc("b1"), "v1.37.1", "v1.38.0")
	const preempted = `conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}]`
	cluster := nodes + podDoc("db-0", "StatefulSet", "b1", 200, 2, "") + podDoc("batch-1", "Job", "b1", 5, 2, "") +
		withStatus(marked(podDoc("old-1", "Job", "a1", 10, 2, ""), inTwenty), preempted) +
		withStatus(podDoc("web-1", "Deployment", "", 50, 2, ""), "nominatedNodeName: a1") + trainPods(2, "", "train-0", "train-1")
	for minCount, want := range map[int]int{1: 0, 2: 1} {
		policy := fmt.Sprintf("spec: {priority: 100, schedulingPolicy: {gang: {minCount: %d}}}", minCount)
		e, _, _ := ask[explanation.Explanation](t, cluster+doc("scheduling.k8s.io/v1beta1 PodGroup", "train", policy), "explain train-1")
		if e.Outcome != explanation.Preempt || len(e.LostNominations) != want {
			t.Errorf("minCount %d: the outcome is %s, and %v lose their nomination: want a preemption and %d", minCount, e.Outcome, e.LostNominations, want)
		}
	}
}
