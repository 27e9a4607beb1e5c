package command

import (
	"strings"
	"testing"
)

// checkout has one pod, which is on the first of equally good nodes. search has three.
func TestThePluginSparesLastReplicas(t *testing.T) {
	on := withPluginArgs(t, "")
	bare := " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
		"profiles: [{plugins: {multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}}]")
	text := on + " -o wide"
	urgent := func(name string, cpu int) string { return podDoc(name, "Job", "", 100, cpu, "") }
	checkout := nodeDoc("a1") + podDoc("checkout-1", "Deployment", "a1", 1, 4, "")
	services := checkout
	for _, node := range []string{"b1", "c1", "d1"} {
		services += nodeDoc(node) + podDoc("search-"+node, "Deployment", node, 1, 4, "")
	}
	one := services + urgent("p", 4)
	burst := one + urgent("q", 4)
	hopeless := nodeDoc("e1") + podDoc("db", "StatefulSet", "e1", 500, 2, "") + podDoc("cache", "Deployment", "e1", 1, 2, "")
	oneNode := nodeDoc("a1") + podDoc("api-1", "Deployment", "a1", 1, 1, "") + podDoc("api-2", "Deployment", "a1", 1, 1, "") +
		podDoc("checkout-1", "Deployment", "a1", 1, 2, "") + urgent("p", 1)
	gang := services + doc("scheduling.k8s.io/v1beta1 PodGroup", "g", "spec: {priority: 100, schedulingPolicy: {gang: {minCount: 1}}}") +
		podDoc("p", "Job", "", 100, 4, "schedulingGroup: {podGroupName: g}")
	const spared = "chosen for sparing the last replica of [^\n]*checkout"
	runCases(t, []commandCase{
		{"kube-scheduler", one, "", "explain p -o name", 0, "^pod/checkout-1\n"},
		{"no pluginConfig", one, "", "explain p -o name" + bare, 0, "^pod/search-b1\n"},
		{"a saved configuration", one, "", "explain p" + withPluginArgs(t, "spareLastReplicas: false"), 0, "^pod/search-b1\n"},
		{"one pod", one, "", "explain p" + on, 0, "^pod/search-b1\n.*the profile preempts with this project's plugin"},
		{"other policies too", one, "", "explain p" + withPluginArgs(t, "sparePinned: true, budgets: Respected"), 0, "^pod/search-b1\n"},
		{"shadow", one, "", "explain p" + withPluginArgs(t, "shadow: true"), 0, "^pod/checkout-1\n"},
		{"a gang", gang, "", "explain p" + on, 0, "^pod/search-"},
		{"a gang with kube-scheduler", gang, "", "explain p -o name", 0, "^pod/checkout-1\n"},
		{"no spare replica", checkout + urgent("p", 4), "", "explain p" + on, 0, "^pod/checkout-1\n"},
		{"the explanation", one, "", "explain p" + text, 0, spared + `.*the plugin prefers other victims\) +a1\n`},
		{"a node that is infeasible anyway", one + hopeless, "", "explain p" + text, 0, "even without the pods of lower priority +e1\n"},
		{"one candidate", oneNode, "", "explain p" + text, 0, "api-2.*" + spared},
		{"the page", one, "", "explain p" + on + " -o html", 0, spared},
		{"a burst", burst, "", "simulate" + text, 0, "default/p are " + spared + ".*default/q are " + spared},
		{"the burst's victims", burst, "", "simulate" + on, 0, "^pod/search-b1\npod/search-c1\n[^p]"},
		{"the burst uses up the spare replicas", burst + urgent("r", 4), "", "simulate" + on, 0, "pod/checkout-1\n"},
		{"all pending pods", burst, "", "explain --all-pending" + text, 0, spared},
		{"can-evict", one, "", "can-evict search-b1" + text, 1, "whatever its rank"},
	})
	for _, question := range []string{"explain p", "simulate"} {
		runSilentCases(t, []commandCase{{"nothing to spare", manyFullNodes(3) + urgent("p", 4), "", question + text, 0, "sparing|protected by|prefers other"}})
	}
}

// train is on the first of two equally good nodes, and has eight GPUs.
func TestThePluginSparesDevices(t *testing.T) {
	withGPUs := func(doc, count string) string {
		return strings.ReplaceAll(doc, "cpu: 4", "cpu: 4, example.com/gpu: "+count)
	}
	cluster := withGPUs(filledBy("train", "Job", "a1"), "8") + withGPUs(filledBy("notebook", "Job", "b1"), "1") + podDoc("p", "Job", "", 100, 4, "")
	runCases(t, []commandCase{
		{"kube-scheduler", cluster, "", "explain p -o name", 0, "^pod/train-a1\n"},
		{"the plugin", cluster, "", "explain p" + withPluginArgs(t, ""), 0, "^pod/notebook-b1\n"},
		{"the explanation", cluster, "", "explain p" + withPluginArgs(t, "") + " -o wide", 0, "victims on b1 are chosen for holding fewer devices"},
	})
}

// The last pod of checkout is spared on a1, where neverEvict may also protect the pod of db.
func TestOnlyJSONCallsSpareLastReplicasAProtection(t *testing.T) {
	cluster := nodeDoc("a1") + podDoc("checkout-1", "Deployment", "a1", 1, 3, "") + podDoc("db-1", "Deployment", "a1", 2, 1, "") +
		filledBy("search", "Deployment", "b1") + filledBy("search", "Deployment", "c1") + podDoc("p", "Job", "", 100, 3, "")
	alone := "explain p" + withPluginArgs(t, "")
	both := "explain p" + withPluginArgs(t, "neverEvict: {matchLabels: {app: db}}")
	runCases(t, []commandCase{
		{"JSON", cluster, "", alone + " -o json", 0, `pods are protected by spareLastReplicas"`},
		{"JSON with a protection", cluster, "", both + " -o json", 0, `pods are protected by neverEvict app=db and spareLastReplicas"`},
		{"text with a protection", cluster, "", both + " -o wide", 0, `protected by neverEvict app=db; the plugin prefers other victims\) +a1\n`},
	})
	for _, format := range []string{" -o wide", " -o wide --steps", " -o html"} {
		runCases(t, []commandCase{{format, cluster, "", alone + format, 0, `plugin\s+prefers\s+other\s+victims`}})
		runSilentCases(t, []commandCase{{format, cluster, "", alone + format, 0, `protected\s+by`}})
	}
}

// The worker's priority keeps it from being a victim, but it counts as a replica of the head.
func TestSparingALastReplicaCanEvictAUniquePod(t *testing.T) {
	cluster := filledBy("checkout", "Deployment", "a1") + filledBy("ray", "RayCluster", "b1") +
		nodeDoc("c1") + readyDoc(podDoc("ray-worker", "RayCluster", "c1", 500, 4, "")) + podDoc("p", "Job", "", 100, 4, "")
	runCases(t, []commandCase{
		{"kube-scheduler", cluster, "", "explain p -o name", 0, "^pod/checkout-a1\n"},
		{"the plugin", cluster, "", "explain p" + withPluginArgs(t, ""), 0, "^pod/ray-b1\n"},
	})
}
