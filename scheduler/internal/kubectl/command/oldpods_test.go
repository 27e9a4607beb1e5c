package command

import (
	"strings"
	"testing"
)

// The only room is what batch-1 and batch-2 hold. An old pod of the class low waits for it.
var waitingCluster = emptyNodes + priorityClass("low", 10, "") + priorityClass("high", 1000, "") +
	podDoc("batch-1", "Deployment", "a1", 100, 4, "") + podDoc("batch-2", "Deployment", "b1", 100, 4, "")

func apiOf(kind, spec, class string) string {
	return workloadDoc(kind, "api", spec, classTemplate("api", class, 3, ""))
}

func oldAPIPod(name, kind string) string {
	return podDoc(name, kind, "", 10, 3, "priorityClassName: low")
}

func TestManifestMendsAPendingPod(t *testing.T) {
	const recreate, parallel = "strategy: {type: Recreate},", "podManagementPolicy: Parallel,"
	one := waitingCluster + oldAPIPod("api-a", "Deployment")
	set := waitingCluster + oldAPIPod("api-0", "StatefulSet")
	const misspelt = "schedulerName: defualt-scheduler"
	untried := emptyNodes + podDoc("api-a", "Deployment", "a1", 100, 1, "") + podDoc("api-b", "Deployment", "", 100, 1, misspelt) +
		workloadDoc("Deployment", "api", "", templateOf("api", 1, misspelt))
	runCases(t, []commandCase{
		{"one pod", one + apiOf("Deployment", "", "low"), apiOf("Deployment", "", "high"), "explain", 0, "^Pod default/api-1: priority 1000.*preemption clears"},
		{"without its workload", one, apiOf("Deployment", "", "high"), "explain", 0, "priority 1000.*preemption clears"},
		{"two pods", one + oldAPIPod("api-b", "Deployment") + apiOf("Deployment", "replicas: 2,", "low"), apiOf("Deployment", "replicas: 2,", "high"), "explain", 0, "2 pending pods: would preempt 2\\."},
		{"Recreate", one + apiOf("Deployment", recreate, "low"), apiOf("Deployment", recreate, "high"), "explain", 0, "priority 1000.*preemption clears"},
		{"scaled to nothing", one + apiOf("Deployment", "", "low"), apiOf("Deployment", "replicas: 0,", "low"), "explain", 0, "^No pending pods"},
		{"a parallel StatefulSet", set + apiOf("StatefulSet", parallel, "low"), apiOf("StatefulSet", parallel, "high"), "explain", 0, "api-0: priority 1000.*preemption clears"},
		{"a pod that is not tried", untried, workloadDoc("Deployment", "api", "", templateOf("api", 1, "schedulerName: default-scheduler")), "explain", 0, "fits"},

		{"nothing is mended", one + apiOf("Deployment", "", "low"), apiOf("Deployment", "", "low"), "explain", 1, "api-a: priority 10"},
		{"the new pod waits too", one + apiOf("Deployment", "", "low"), strings.Replace(apiOf("Deployment", "", "low"), "cpu: 3", "cpu: 2", 1), "explain", 1, "no help 2"},
		{"a paused rollout", one + apiOf("Deployment", "", "low"), apiOf("Deployment", "paused: true,", "high"), "explain", 1, "api-a: priority 10"},
		{"an old pod blocks the rollout", set + apiOf("StatefulSet", "", "low"), apiOf("StatefulSet", "", "high"), "explain", 1, "delete it by hand"},
		{"still not tried", untried, workloadDoc("Deployment", "api", "", templateOf("api", 1, misspelt)), "explain -o json", 3, "another scheduler"},
	})
}

func TestRefusalBesideAnOldPod(t *testing.T) {
	quota := doc("v1 ResourceQuota", "none-of-high",
		"spec: {hard: {pods: 0}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}]}}")
	var cases []commandCase
	for kind, pod := range map[string]string{"Deployment": "api-a", "StatefulSet": "api-0"} {
		cluster := waitingCluster + oldAPIPod(pod, kind) + apiOf(kind, "", "low")
		for _, args := range []string{"explain", "explain -o json", "explain -o name", "simulate", "simulate -o json", "capacity"} {
			name, next := kind+"/"+args, apiOf(kind, "", "high")
			cases = append(cases,
				commandCase{name + "/quota", cluster + quota, next, args, 1, "none-of-high"},
				commandCase{name + "/Pod Security", cluster + namespaceDoc("restricted"), next, args, 1, "restricted"})
		}
	}
	runCases(t, cases)

	// The old pod uses the whole quota, and gives it back when it is deleted.
	onePod := doc("v1 ResourceQuota", "q", "spec: {hard: {pods: 3}}, status: {hard: {pods: 3}, used: {pods: 3}}")
	cluster := waitingCluster + oldAPIPod("api-0", "StatefulSet") + apiOf("StatefulSet", "", "low") + onePod
	runSilentCases(t, []commandCase{{"no false alarm", cluster, apiOf("StatefulSet", "", "high"), "explain", 1, "refused"}})
}
