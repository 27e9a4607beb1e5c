package command

import (
	"strings"
	"testing"
)

func gangDoc(name, more string) string {
	return doc("scheduling.k8s.io/v1beta1 PodGroup", name, "spec: {priority: 100, schedulingPolicy: {gang: {minCount: 2}}, "+more+"}")
}

func inGroup(name string) string { return "schedulingGroup: {podGroupName: " + name + "}, " }

func allTerminating(pods string) string {
	return strings.ReplaceAll(pods, "uid:", beingDeleted+", deletionGracePeriodSeconds: 30, uid:")
}

// Two old members count towards the minimum until they are gone, so one replacement evicts batch-1 at once.
func TestTerminatingMembersCount(t *testing.T) {
	old := trainPod("train-a", "a1", 100, "") + trainPod("train-b", "b1", 100, "")
	rest := emptyNodes + nodeDoc("c1") + podDoc("batch-1", "Job", "c1", 1, 4, "")
	restarting := rest + gangOfTwo + allTerminating(old) + trainPods(3, "", "train-0", "train-1")
	notOnC1 := "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: " +
		"[{matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [c1]}]}]}}}"
	urgent := doc("apps/v1 Deployment", "urgent", "spec: {replicas: 2, template: {metadata: {labels: {app: urgent}}, "+podSpec(1000, 4, notOnC1)+"}}")
	runCases(t, []commandCase{
		{"the group", restarting, "", "explain podgroup/train -o name", ExitYes, "^pod/batch-1\n"},
		{"a simulation", restarting, "", "simulate", ExitYes, "2 pods started, 1 evicted"},
		{"a manifest evicts the gang", rest + gangDoc("train", "disruptionMode: {all: {}}") + old, urgent, "simulate --steps", ExitYes, "batch-1 +is evicted"},
	})
}

// The first member needs the zone of the cache, and fits. The second then evicts the cache in the next cycle.
func TestMembersThatAreLeftOutAreAskedAboutAgain(t *testing.T) {
	const nearCache = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: cache}}}]}}"
	cluster := func(group string, cachePriority int) string {
		return nodeDoc("a1") + nodeDoc("a2") + podDoc("cache-1", "Job", "a2", cachePriority, 4, "") + group +
			trainPods(3, nearCache, "train-0") + trainPods(3, "", "train-1")
	}
	for _, group := range []string{strings.Replace(gangOfTwo, "minCount: 2", "minCount: 1", 1), basicGroup} {
		runCases(t, []commandCase{
			{"a simulation", cluster(group, 1), "", "simulate", ExitYes, "2 pods started, 1 evicted"},
			{"all pods", cluster(group, 1), "", "explain --all-pending -o name", ExitYes, "^pod/cache-1\n"},
			{"the group", cluster(group, 1), "", "explain podgroup/train", ExitYes, "room for 2 of 2 pods: 1 victim.*would go: nowhere: default/cache-1"},
			{"the member", cluster(group, 1), "", "explain train-1 -o name", ExitYes, "^pod/cache-1\n"},
			{"the victim", cluster(group, 1), "", "can-evict cache-1", ExitNo, "evicted now"},
			{"a higher cache", cluster(group, 1000), "", "explain podgroup/train", ExitYes, "there is a place for 1 of 2 pods"},
		})
	}
}

func TestGangsStartWhole(t *testing.T) {
	four := emptyNodes + nodeDoc("c1") + nodeDoc("d1")
	replicas := four
	for _, name := range []string{"llm0", "llm1", "llm2", "llm3"} {
		replicas += gangDoc(name, "disruptionMode: {all: {}}") +
			podDoc(name+"-leader", "Job", "", 100, 4, inGroup(name)) + podDoc(name+"-worker", "Job", "", 100, 4, inGroup(name))
	}
	web := func(group string) string {
		return gangDoc(group, "") + doc("apps/v1 Deployment", "web",
			"spec: {replicas: 2, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}, template: "+templateOf("web", 4, inGroup(group))+"}")
	}
	running := four + web("old") + podDoc("web-a", "Deployment", "a1", 100, 4, inGroup("old")) + podDoc("web-b", "Deployment", "b1", 100, 4, inGroup("old")) +
		podDoc("batch-1", "Job", "c1", 1, 4, "") + podDoc("batch-2", "Job", "d1", 1, 4, "")
	runCases(t, []commandCase{
		{"four nodes hold two of four replicas", replicas, "", "simulate", ExitNo, "4 pods started, 0 evicted, 0 moved, 4 left pending"},
		{"a surge of one never makes a gang of two", running, web("new"), "simulate", ExitNo, "0 pods started, 0 evicted"},
	})
}

func TestAValidHierarchyIsNoWarning(t *testing.T) {
	cluster := emptyNodes + trainPod("train-0", "a1", 100, "") + podDoc("batch-1", "Job", "b1", 1, 4, "") +
		gangDoc("train", "disruptionMode: {all: {}}, parentCompositePodGroupName: root") +
		doc("scheduling.k8s.io/v1alpha3 CompositePodGroup", "root", "spec: {priority: 100, schedulingPolicy: {basic: {}}, disruptionMode: {all: {}}}")
	api := doc("v1 Pod", "api", podSpec(1000, 4, ""))
	runCases(t, []commandCase{{"the victim", cluster, api, "simulate --kubernetes-version 1.38", ExitYes, "1 evicted.*batch-1 +is evicted"}})
	runSilentCases(t, []commandCase{{"no warning", cluster, api, "simulate --kubernetes-version 1.38", ExitYes, "CompositePodGroup"}})
}
