package command

import (
	"fmt"
	"strings"
	"testing"
)

func TestHandwrittenPodWithAUIDGetsTheDefaults(t *testing.T) {
	cluster := func(fields string) string {
		return nodeDoc("a1") + doc("v1 Pod", "web, uid: web", "spec: {nodeName: a1, priority: 1, "+fields+"}") + podDoc("p", "Job", "", 100, 4, "")
	}
	const requests, limits = "containers: [{name: a, resources: {requests: {cpu: 4}}}]", "containers: [{name: a, resources: {limits: {cpu: 4}}}]"
	runCases(t, []commandCase{
		{"a grace period", cluster(requests), "", "simulate", 0, "1 evicted.*settles after 30s"},
		{"requests", cluster(limits), "", "simulate", 0, "1 evicted.*settles after 30s"},
		{"a stated grace period", cluster(requests + ", terminationGracePeriodSeconds: 7"), "", "simulate", 0, "1 evicted.*settles after 7s"},
	})
}

// leavingOn returns a pod of 2 CPUs whose grace period ends at that time. The nodes of readyAtNoon say that it is 12:00.
func leavingOn(node, at string, isVictim bool) string {
	status := "status: {phase: Running}"
	if isVictim {
		status = `status: {phase: Running, conditions: [{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}]}`
	}
	return doc("v1 Pod", fmt.Sprintf(`hangs, deletionTimestamp: "2026-12-01T%s:00Z"`, at), podSpec(10, 2, "nodeName: "+node)+", "+status)
}

func readyAtNoon(name string) string {
	return strings.Replace(nodeDoc(name), "status: {", `status: {conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2026-12-01T12:00:00Z"}], `, 1)
}

func TestThePluginEvictsElsewhereBesideAStuckPod(t *testing.T) {
	rest := readyAtNoon("a1") + readyAtNoon("b1") + podDoc("near", "Job", "a1", 15, 2, "") + podDoc("far", "Job", "b1", 20, 4, "")
	urgent, plugin := podDoc("p", "Job", "", 100, 2, ""), withPluginArgs(t, "")
	critical := podDoc("p", "Job", "", 2_000_000_000, 2, "")
	for _, question := range []string{"explain p" + plugin, "simulate" + plugin} {
		runCases(t, []commandCase{
			{"a stuck pod", rest + leavingOn("a1", "11:00", false) + urgent, "", question, 0, "^pod/near\n"},
			{"a stuck victim", rest + leavingOn("a1", "11:00", true) + urgent, "", question, 0, "^pod/far\n"},
			{"a critical pod", rest + leavingOn("a1", "11:00", true) + critical, "", question, 0, "^pod/near\n"},
		})
		runSilentCases(t, []commandCase{{"a pod with time left", rest + leavingOn("a1", "12:01", false) + urgent, "", question, 0, "pod/(near|far)"}})
	}
	runSilentCases(t, []commandCase{{"kube-scheduler", rest + leavingOn("a1", "11:00", false) + urgent, "", "simulate -o name", 1, "pod/(near|far)"}})
	elsewhere := readyAtNoon("a1") + readyAtNoon("b1") + leavingOn("a1", "11:00", false) + podDoc("high", "Job", "a1", 500, 2, "") +
		podDoc("far", "Job", "b1", 20, 4, "") + podDoc("p", "Job", "", 100, 4, "")
	runCases(t, []commandCase{{"the contrast", elsewhere, "", "explain p" + strings.Replace(plugin, "-o name", "", 1), 0, "Compared with kube-scheduler"}})
	onlyNode := readyAtNoon("a1") + podDoc("near", "Job", "a1", 15, 2, "") + leavingOn("a1", "11:00", true) + podDoc("p", "Job", "", 100, 4, "")
	runCases(t, []commandCase{{"the reason", onlyNode, "", "explain p" + strings.Replace(plugin, "-o name", "-o wide", 1), 1, "a stuck victim on the node"}})
}

func TestDumpThatLacksMostNamespaces(t *testing.T) {
	const stored = `a1, uid: a1, resourceVersion: "1", creationTimestamp: "2026-01-01T00:00:00Z", labels`
	realNode := strings.Replace(nodeDoc("a1"), "a1, labels", stored, 1)
	in := func(namespace, name, kind string) string {
		return strings.Replace(podDoc(name, kind, "a1", 1, 0, ""), ", uid:", ", namespace: "+namespace+", uid:", 1)
	}
	namespaces := func(names ...string) (docs string) {
		for _, name := range names {
			docs += doc("v1 Namespace", name, "spec: {}")
		}
		return docs
	}
	const question, warning = "simulate --fail-on-outage", "dumped without -A"
	builtIn, dns, web, api := namespaces("default", "kube-system", "kube-public"), in("kube-system", "dns", "Job"), in("shop", "web", "Job"), in("bank", "api", "Job")
	platform := namespaces("openshift-dns", "openshift-etcd") + in("openshift-dns", "dns", "DaemonSet") + in("openshift-etcd", "guard", "Job")
	runCases(t, []commandCase{
		{"one pod", realNode + web, "", question, 0, warning},
		{"two namespaces", realNode + web + api, "", question, 0, warning},
		{"only the system", realNode + builtIn + namespaces("shop", "bank") + dns, "", question, 0, warning},
		{"one of three namespaces", realNode + builtIn + namespaces("shop", "bank", "mail") + web, "", question, 0, warning},
		{"a must-gather", realNode + builtIn + platform, "", question, 0, warning},
	})
	four := func(namespace string) string {
		return in(namespace, "a", "Job") + in(namespace, "b", "Job") + in(namespace, "c", "Job") + in(namespace, "d", "Job")
	}
	for _, namespace := range []string{"kube-prometheus-stack", "gke-managed-cim", "gmp-system", "amazon-cloudwatch"} {
		runCases(t, []commandCase{{"only " + namespace, realNode + four(namespace), "", question, 0, warning}})
	}
	runSilentCases(t, []commandCase{
		{"a new cluster with four pods", realNode + four("kube-system"), "", question, 0, warning},
		{"a whole cluster", realNode + builtIn + namespaces("shop", "bank", "empty") + dns + web, "", question, 0, warning},
		{"a whole OpenShift", realNode + builtIn + platform + namespaces("shop") + web, "", question, 0, warning},
		{"a whole cluster without system pods", realNode + builtIn + namespaces("shop") + web, "", question, 0, warning},
		{"a new cluster", realNode + builtIn + dns, "", question, 0, warning},
		{"a system in other namespaces", realNode + web + in("network", "agent", "DaemonSet"), "", question, 0, warning},
		{"a handwritten cluster", nodeDoc("a1") + web + api, "", question, 0, warning},
	})
}
