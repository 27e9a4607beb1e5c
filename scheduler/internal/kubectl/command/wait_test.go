package command

import (
	"strings"
	"testing"
)

func pluginProfile(t *testing.T, args string) string {
	return " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: [{"+
		"plugins: {multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}, pluginConfig: [{name: Preemption, args: {"+args+"}}]}]")
}

// An old pod leaves a1 in 20 seconds. Its successor has the same priority, and could evict batch-1 from b1.
func TestWaitForTerminating(t *testing.T) {
	profile := func(args string) string { return pluginProfile(t, args) }
	waiting := profile("waitForTerminating: 1m")
	base := nodesAtNoon + podDoc("batch-1", "Deployment", "b1", 1, 4, "")
	old, successor := podDoc("web-1", "Deployment", "a1", 100, 4, ""), podDoc("web-2", "Deployment", "", 100, 4, "")
	leaving := base + marked(old, inTwenty)
	cluster := leaving + successor
	stuck := marked(podDoc("log-1", "Deployment", "a1", 100, 0, ""), longAgo)
	stuckVictim := withStatus(stuck, `conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}]`)
	gang := leaving + strings.Replace(gangOfTwo, "minCount: 2", "minCount: 1", 1) + trainPod("worker", "", 100, "")
	web := func(cpu int) string {
		return doc("apps/v1 Deployment", "web", "spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}, template: "+templateOf("web", cpu, "")+"}")
	}
	const (
		verdict = "It fits on node a1 once.*default/web-1, at most 20s more. It waits, and evicts nobody."
		inShort = "it waits for terminating pods on node a1, and evicts nobody"
		disk    = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],"
		evicts  = "^pod/batch-1\n"
	)
	runCases(t, []commandCase{
		{"text", cluster, "", "explain web-2" + waiting, 0, verdict},
		{"HTML", cluster, "", "explain web-2 -o html" + waiting, 0, verdict + ".*it fits beside the pods that stay.*web-1, priority 100, cpu 4, terminating"},
		{"JSON", cluster, "", "explain web-2 -o jsonpath={.state},{.node},{.victims},{.waitsFor[*].name}" + waiting, 0, `^fits-once-gone,a1,\[\],web-1`},
		{"other arguments", cluster, "", "explain web-2 --victims best" + profile("waitForTerminating: 1m, sparePinned: true"), 0, verdict},
		{"beside a stuck pod that is no victim", cluster + stuck, "", "explain web-2" + waiting, 0, verdict},
		{"what if", cluster, "", "explain web-2 --what-if cpu=9" + waiting, 1, inShort},
		{"lowest priority", cluster, "", "explain web-2 --min-priority" + waiting, 0, "2: " + inShort},
		{"queue", cluster, "", "explain --all-pending" + waiting, 0, "fits once others are gone +a1 +0 +<none>"},
		{"simulate", cluster, "", "simulate" + waiting, 0, "1 pod started, 0 evicted.*after 20s: 0 preemptions"},
		{"can-evict", cluster, "", "can-evict batch-1 -o jsonpath={.preemptors}" + waiting, 0, `^\[\]`},
		{"can-evict for the awaited pod", cluster, "", "can-evict web-1 -o jsonpath={.preemptors}" + waiting, 0, `^\[\]`},
		{"capacity", leaving, "", "capacity --priority 100 --requests cpu=2 -o jsonpath={.free},{.withPreemption},{.victims[*].name};" + waiting, 0,
			"^0,4,batch-1;.*evict nobody: 2"},
		{"a rollout", base + old + web(4), web(3), "simulate" + waiting, 0, "1 pod started, 0 evicted"},

		{"that rollout without the argument", base + old + web(4), web(3), "simulate -o name" + profile(""), 0, evicts},
		{"too little patience", cluster, "", "explain web-2 -o name" + profile("waitForTerminating: 10s"), 0, evicts},
		{"shadow mode", cluster, "", "explain web-2 -o name" + profile("waitForTerminating: 1m, shadow: true"), 0, evicts},
		{"an overdue pod", base + marked(old, longAgo) + successor, "", "simulate -o name" + waiting, 0, evicts},
		{"beside a stuck victim", cluster + stuckVictim, "", "explain web-2 -o name" + waiting, 0, evicts},
		{"the old pod has a volume", base + marked(podDoc("db-1", "Deployment", "a1", 100, 4, disk), inTwenty) + successor, "",
			"explain web-2 -o name" + waiting, 0, evicts},
		{"a pod group", gang, "", "explain worker -o name" + waiting, 0, evicts},
		{"a simulated pod group", gang, "", "simulate -o name" + waiting, 0, evicts},
	})
	runSilentCases(t, []commandCase{
		{"no victim in the text", cluster, "", "explain web-2" + waiting, 0, "(?i)victim|candidate"},
		{"none on the page", cluster, "", "explain web-2 -o html" + waiting, 0, "(?i)victims|a victim"},
		{"no name", cluster, "", "explain web-2 -o name" + waiting, 0, "pod/"},
	})
}

// A replica runs on a1, which has room for more. The spread sends web-2 to b1, where it evicts. Then web-3 may go to a1.
func TestCountNominees(t *testing.T) {
	const spread = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, " +
		"labelSelector: {matchLabels: {app: web}}}],"
	replica := func(name, node string) string { return podDoc(name, "Deployment", node, 100, 2, spread) }
	base := nodesAtNoon + replica("web-1", "a1") + podDoc("batch-1", "Deployment", "b1", 2, 2, "") + replica("web-3", "")
	cheapest := podDoc("batch-2", "Deployment", "b1", 1, 2, "")
	before := base + cheapest + replica("web-2", "")
	nominated := base + marked(cheapest, inTwenty) + withStatus(replica("web-2", ""), "nominatedNodeName: b1")
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, " +
		"labelSelector: {matchLabels: {app: web}}}]}},"
	refused := nodesAtNoon + replica("web-1", "a1") + cheapest + withStatus(replica("web-2", ""), "nominatedNodeName: b1") +
		podDoc("web-3", "Deployment", "", 100, 2, apart)
	counting := pluginProfile(t, "")
	const verdict = "It fits on node a1 once nominated pods such as default/web-2 have started. It waits, and evicts nobody."
	runCases(t, []commandCase{
		{"text", nominated, "", "explain web-3" + counting, 0, verdict},
		{"HTML", nominated, "", "explain web-3 -o html" + counting, 0, verdict},
		{"JSON", nominated, "", "explain web-3 -o jsonpath={.state},{.node},{.victims}" + counting, 0, `^fits-once-gone,a1,\[\]`},
		{"what if", nominated, "", "explain web-3 --what-if cpu=9" + counting, 1, "it waits for terminating or nominated pods"},
		{"queue", before, "", "explain --all-pending" + counting, 0, "fits once others are gone +a1 +0 "},
		{"capacity", nominated, replica("web-4", ""), "capacity -o jsonpath={.withPreemption}" + counting, 0, "^[1-9]"},
		{"the cause of a refusal", refused, "", "explain web-3" + counting, 1, "Cause:.*nominated pods such as default/web-2 count"},
		{"simulate", before, "", "simulate" + counting, 0, "2 pods started, 1 evicted"},
		{"shadow mode", before, "", "simulate" + pluginProfile(t, "shadow: true"), 0, "2 pods started, 2 evicted"},
	})
}

func TestPreemptionDelayIsOnlyNoted(t *testing.T) {
	full := nodesAtNoon + podDoc("db-1", "Deployment", "a1", 100, 4, "") + podDoc("batch-1", "Deployment", "b1", 1, 4, "")
	web := podDoc("web-1", "Deployment", "", 100, 4, "")
	delayed := withStatus(web, `conditions: [{type: PodScheduled, status: "False", message: "preemption: delayed until noon"}]`)
	runCases(t, []commandCase{
		{"the profile", full + web, "", "explain web-1" + pluginProfile(t, "preemptionDelay: 2m"), 0, "batch-1.*only if no node comes within 2m"},
		{"the pod's status", full + delayed, "", "explain web-1", 0, "gives an autoscaler time"},
	})
}

// The zones a and b have a replica each. Two more wait there until web-c has started on c1, which a victim is leaving.
func TestAWaitingSiblingNamesTheOneThatStartsFirst(t *testing.T) {
	const spread = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, " +
		"labelSelector: {matchLabels: {app: web}}}],"
	replica := func(name, node string) string { return podDoc(name, "Deployment", node, 100, 1, spread) }
	nominee := func(name, node string) string { return withStatus(replica(name, ""), "nominatedNodeName: "+node) }
	cleared := nodesAtNoon + nodeDoc("c1") + replica("web-1", "a1") + replica("web-2", "b1") +
		nominee("web-a", "a1") + nominee("web-b", "b1") + nominee("web-c", "c1") + marked(podDoc("log-1", "Job", "b1", 1, 0, ""), inTwenty) +
		podDoc("db-0", "StatefulSet", "c1", 200, 3, "")
	clearing := cleared + marked(podDoc("batch-1", "Job", "c1", 1, 1, ""), inTwenty)
	counting := pluginProfile(t, "")
	const verdict = "once nominated pods such as default/web-c have started"
	runCases(t, []commandCase{
		{"the first", clearing, "", "explain web-a" + counting, 0, verdict},
		{"the second", clearing, "", "explain web-b -o html" + counting, 0, verdict},
		{"the victim is gone", cleared, "", "explain web-a" + counting, 0, verdict},
		{"queue", clearing, "", "explain --all-pending --steps" + counting, 0, verdict + ".*" + verdict},
	})
}

// Half of a1 is free, and an old pod leaves the other half in 20 seconds. A dump lists the later of two waiters first.
func TestWaitersOfADumpStartInOrderOfAge(t *testing.T) {
	waiter := func(name, created string) string {
		return withStatus(marked(podDoc(name, "Deployment", "", 100, 2, ""), `creationTimestamp: "2026-01-01T`+created+`Z"`), "nominatedNodeName: a1")
	}
	cluster := nodesAtNoon + podDoc("batch-1", "Job", "b1", 1, 4, "") + marked(podDoc("web-old", "Deployment", "a1", 100, 2, ""), inTwenty) +
		waiter("web-a", "11:59:50") + waiter("web-z", "11:59:30")
	const order = `simulate -o 'jsonpath={range .events[?(@.kind=="placed")]}{.pod.name} {end}'`
	runCases(t, []commandCase{{"simulate", cluster, "", order + pluginProfile(t, "waitForTerminating: 1m"), 0, "^web-z web-a "}})
}
