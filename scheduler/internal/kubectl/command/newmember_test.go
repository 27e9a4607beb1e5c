package command

import (
	"strings"
	"testing"
)

const inTrain = "schedulingGroup: {podGroupName: train}, "

var gangOfTwo = doc("scheduling.k8s.io/v1beta1 PodGroup", "train", "spec: {priority: 100, schedulingPolicy: {gang: {minCount: 2}}}")

func TestNewPodJoinsItsGang(t *testing.T) {
	worker := func(cpu int) string { return doc("v1 Pod", "worker", podSpec(100, cpu, inTrain)) }
	waiting := gangOfTwo + podDoc("launcher", "Job", "", 100, 3, inTrain)
	running := gangOfTwo + nodeDoc("c1") + podDoc("launcher", "Job", "c1", 100, 3, inTrain)
	runCases(t, []commandCase{
		{"both fit", emptyNodes + waiting, worker(3), "explain -o jsonpath={.podGroup.assignments[*].name}", 0, "^launcher worker"},
		{"both preempt", fullNodes + waiting, worker(3), "explain -o name", 0, "^pod/batch-1\npod/db-0\n"},
		{"the other one runs", fullNodes + running, worker(3), "explain -o name", 0, "^pod/db-0\n"},
		{"too large", fullNodes + waiting, worker(5), "explain", 1, "for member worker"},
	})
	runSilentCases(t, []commandCase{{"the victims are followed", fullNodes + waiting, worker(3), "explain", 0, "is not known"}})

	code, _, stderr := run([]byte(worker(3)), "explain", "-o", "name", "--pod-file", "-", "-f", manifest(t, fullNodes+gangOfTwo))
	if code != 3 || !strings.Contains(stderr, "needs 2 pods before it is tried, and there are 1") {
		t.Errorf("the first member alone gets exit code %d, want 3 and a count that includes it:\n%s", code, stderr)
	}
}

func TestWhatIfChangesAMember(t *testing.T) {
	gang := func(cpu int) string {
		return fullNodes + gangOfTwo + podDoc("launcher", "Job", "", 100, 3, inTrain) + podDoc("worker", "Job", "", 100, cpu, inTrain)
	}
	runCases(t, []commandCase{
		{"smaller", gang(5), "", "explain worker --what-if cpu=3 -o name", 0, "^pod/batch-1\npod/db-0\n"},
		{"larger", gang(1), "", "explain worker --what-if cpu=5", 1, "for member worker"},
		{"without the change", gang(5), "", "explain launcher --what-if cpu=1 -o jsonpath={.whatIf.without.outcome}", 1, "^unhelpful"},
		{"victims without it", gang(3), "", "explain worker --what-if cpu=1 -o jsonpath={.whatIf.without.victims[*].name}", 0, "^batch-1 db-0"},
		{"another priority than the group's", gang(3), "", "explain worker --what-if priority=0", 3, "worker has priority 0, but its PodGroup train has 100"},
	})
}
