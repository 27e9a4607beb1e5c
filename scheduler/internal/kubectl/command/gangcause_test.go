package command

import (
	"fmt"
	"strings"
	"testing"
)

// manyFullNodes run one replica of batch each.
func manyFullNodes(count int) string {
	var b strings.Builder
	for i := range count {
		node := fmt.Sprint("a", i)
		b.WriteString(nodeDoc(node) + podDoc("batch-"+node, "Deployment", node, 1, 4, ""))
	}
	return b.String()
}

func TestRefusedGangNamesTheMemberWithoutANode(t *testing.T) {
	gang := func(policy string, cpu int, more string) string {
		member := inTrain + policy
		return doc("scheduling.k8s.io/v1beta1 PodGroup", "train", "spec: {priority: 100, schedulingPolicy: {gang: {minCount: 2}}, "+policy+"}") +
			podDoc("launcher", "Job", "", 100, 3, member) + podDoc("worker", "Job", "", 100, cpu, member+more)
	}
	const question = "explain podgroup/train"
	tooLarge := gang("", 5, "")
	runCases(t, []commandCase{
		{"too large", fullNodes + tooLarge, "", question, 1, "for member worker"},
		{"above 100 nodes", manyFullNodes(101) + tooLarge, "", question, 1, "for member worker"},
		{"the same requests", fullNodes + gang("", 3, "nodeSelector: {pool: gpu}"), "", question, 1, "for member worker"},
		{"not together", manyFullNodes(1) + gang("", 3, ""), "", question, 1, "could each get a node by preemption, but"},
		{"it may not preempt", fullNodes + gang("preemptionPolicy: Never", 3, ""), "", question, 1, "Cause: for member launcher"},
	})
	for _, args := range []string{question, "explain worker", "explain worker -o html"} {
		runSilentCases(t, []commandCase{{"no event", fullNodes + tooLarge, "", args, 1, "The scheduler's event"}})
	}
}
