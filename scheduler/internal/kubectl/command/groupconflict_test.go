package command

import (
	"strings"
	"testing"
)

// The answers follow kube-scheduler's validatePodGroup in 1.37, and validatePodGroupHierarchy in 1.38.

const (
	neverPreempts = "preemptionPolicy: Never, "
	hasGate       = "schedulingGates: [{name: quota}], "
	beingDeleted  = `deletionTimestamp: "2026-01-01T00:00:00Z"`
)

func trainGroup(fields string) string {
	return doc("scheduling.k8s.io/v1beta1 PodGroup", "train", "spec: {schedulingPolicy: {gang: {minCount: 2}}, "+fields+"}")
}

func trainPod(name, node string, priority int, more string) string {
	return podDoc(name, "Deployment", node, priority, 3, inTrain+more)
}

func TestGangWhoseMembersDisagreeIsNotTried(t *testing.T) {
	launcher, worker := trainPod("launcher", "", 100, ""), trainPod("worker", "", 100, "")
	for _, test := range []struct{ name, objects, reason string }{
		{"the group has no priority", trainGroup("") + worker, "priority 100, but its PodGroup train has 0"},
		{"another member's priority", gangOfTwo + trainPod("worker", "", 0, ""), "worker has priority 0, but its PodGroup train has 100"},
		{"a bound member's priority", gangOfTwo + nodeDoc("c1") + trainPod("worker", "c1", 200, ""), "worker has priority 200"},
		{"a bound member's scheduler", gangOfTwo + nodeDoc("c1") + trainPod("worker", "c1", 100, "schedulerName: other"), "schedulerName other"},
		{"a gated member", gangOfTwo + worker + trainPod("late", "", 100, hasGate), "late has scheduling gates, which hold back its whole PodGroup"},
		{"a member without its claim", gangOfTwo + worker + trainPod("late", "", 100, "resourceClaims: [{name: gpu, resourceClaimName: gpu}]"),
			"late lacks its ResourceClaims in the input, which holds back its whole PodGroup"},
		{"a member that is being deleted", gangOfTwo + worker + marked(trainPod("old", "", 0, ""), beingDeleted), "old has priority 0.*create it anew"},
		{"two policies", gangOfTwo + trainPod("worker", "", 100, neverPreempts), "worker has preemptionPolicy Never, but pod launcher"},
		{"the group's policy", trainGroup(neverPreempts+"priority: 100") + worker, "PreemptLowerPriority, but its PodGroup train has Never"},
	} {
		t.Run(test.name, func(t *testing.T) {
			cluster := fullNodes + launcher + test.objects
			runCases(t, []commandCase{
				{"pod", cluster, "", "explain launcher", 3, test.reason},
				{"pod's victims", cluster, "", "explain launcher -o jsonpath={.state}{.victims}", 3, `^not-tried\[\]`},
				{"group", cluster, "", "explain podgroup/train", 3, test.reason},
				{"group's victims", cluster, "", "explain podgroup/train -o jsonpath={.state}{.victims}", 3, `^not-tried\[\]`},
				{"queue", cluster, "", "explain --all-pending -o wide", 1, test.reason},
				{"simulation", cluster, "", "simulate", 3, "0 pods started, 0 evicted.*" + test.reason},
			})
		})
	}
}

func TestWhichMembersHaveToAgree(t *testing.T) {
	pair := func(more string) string {
		return trainPod("launcher", "", 100, more) + trainPod("worker", "", 100, more)
	}
	gang := fullNodes + gangOfTwo + pair("")
	basic := fullNodes + pair("") + doc("scheduling.k8s.io/v1beta1 PodGroup", "train", "spec: {schedulingPolicy: {basic: {}}}")
	const explain, victims = "explain launcher -o name", "^pod/batch-1\npod/db-0\n"
	runCases(t, []commandCase{
		{"none preempts", emptyNodes + gangOfTwo + pair(neverPreempts), "", "simulate", 0, "2 pods started"},
		{"a finished pod", gang + withStatus(trainPod("old", "a1", 0, ""), "phase: Failed"), "", explain, 0, victims},
		{"another scheduler's queue", gang + trainPod("old", "", 0, "schedulerName: other"), "", explain, 0, victims},
		{"a gate in another scheduler's queue", gang + trainPod("old", "", 100, hasGate+"schedulerName: other"), "", explain, 0, victims},
		{"a gate outside the group", gang + podDoc("other", "Job", "", 100, 1, hasGate), "", explain, 0, victims},
		{"a deleted member that agrees", gang + marked(trainPod("old", "", 100, ""), beingDeleted), "", explain, 0, victims},
		{"another namespace", gang + marked(trainPod("old", "", 0, ""), "namespace: other"), "", explain, 0, victims},
		{"a removed node", gang + nodeDoc("c1") + trainPod("old", "c1", 0, ""), "", explain + " --what-if node/c1=remove", 0, victims},
		{"a group that is no gang", basic, "", "simulate", 3, "0 evicted.*its PodGroup train has 0"},
		{"before 1.37", strings.ReplaceAll(basic, "v1.37", "v1.36"), "", "simulate", 0, "2 pods started, 2 evicted"},
	})
}

func TestQuestionChangesWhetherMembersAgree(t *testing.T) {
	classes := priorityClass("high", 100, "") + priorityClass("patient", 100, neverPreempts)
	role := func(name, class string) string {
		return workloadDoc("Deployment", name, "replicas: 1,", classTemplate(name, class, 3, inTrain))
	}
	group, launcher := trainGroup("priorityClassName: high"), trainPod("launcher", "", 100, "")
	full := fullNodes + classes + group
	broken := full + launcher + trainPod("worker", "", 0, "")
	patient := group + role("launcher", "patient") + role("worker", "patient")
	const starts, refused = "2 pods started, 2 evicted", "0 pods started, 0 evicted.*priority 0, but its PodGroup train has 100"
	runCases(t, []commandCase{
		{"a new gang", full, role("launcher", "high") + role("worker", "high"), "simulate", 0, starts},
		{"one role lacks the class", full, role("launcher", "high") + role("worker", "high") + role("logs", ""), "simulate", 3, refused},
		{"a new member holds the others", full + launcher + trainPod("worker", "", 100, ""), role("logs", ""), "simulate", 3, refused},
		{"a rollout corrects it", broken + role("worker", ""), role("worker", "high"), "simulate", 0, starts},
		{"a pod corrects it", broken, doc("v1 Pod", "worker", podSpec(100, 3, inTrain+"priorityClassName: high")), "simulate", 0, starts},
		{"--what-if corrects it", broken, "", "explain worker --what-if priority=100 -o name", 0, "^pod/batch-1\npod/db-0\n"},
		{"a group has no policy in 1.37", emptyNodes + classes, patient, "simulate", 0, "2 pods started"},
		{"it has its class's in 1.38", strings.ReplaceAll(emptyNodes, "v1.37", "v1.38") + classes, patient, "simulate", 3,
			"Never, but its PodGroup train has PreemptLowerPriority"},
	})
}

func TestCapacityNeedsMembersThatAgree(t *testing.T) {
	cluster := emptyNodes + priorityClass("high", 100, "")
	workers := func(more string) string {
		return workloadDoc("Deployment", "worker", "replicas: 2,", classTemplate("worker", "high", 3, inTrain+more))
	}
	const conflict = "Room for 0 as it is, and for no more.*priority 100, but its PodGroup train has 0"
	runCases(t, []commandCase{
		{"they agree", cluster + trainGroup("priorityClassName: high"), workers(""), "capacity", 0, "Room for 2 as it is, and for no more"},
		{"the group has no class", cluster + trainGroup(""), workers(""), "capacity", 1, conflict},
		{"the pods are gated too", cluster + trainGroup(""), workers(hasGate), "capacity", 1, conflict},
		{"--priority corrects it", cluster + trainGroup(""), workers(""), "capacity --priority 0", 0, "Room for 2 as it is, and for no more"},
	})
}

func TestManifestRemovesAGate(t *testing.T) {
	gated, free := podDoc("late", "Job", "", 100, 1, hasGate), podDoc("late", "Job", "", 100, 1, "")
	runCases(t, []commandCase{
		{"it is removed", emptyNodes + gated, free, "simulate", 0, "1 pod started"},
		{"it stays", emptyNodes + gated, gated, "simulate", 3, "it has scheduling gates"},
	})
}

func TestBoundMemberWithoutItsClaimHoldsNobodyBack(t *testing.T) {
	bound := nodeDoc("c1") + trainPod("worker", "c1", 100, "resourceClaims: [{name: gpu, resourceClaimName: gpu}]")
	runCases(t, []commandCase{{"explain", fullNodes + gangOfTwo + bound + trainPod("launcher", "", 100, ""), "", "explain launcher", 0, "preemption makes room"}})
}
