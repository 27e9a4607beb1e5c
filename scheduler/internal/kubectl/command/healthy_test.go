package command

import (
	"fmt"
	"testing"
)

// completeDump has the kinds that every cluster has, and neither PDBs, quotas nor LimitRanges.
var completeDump = emptyNodes + doc("v1 Namespace", "shop", "") + doc("v1 Namespace", "default", "") +
	doc("scheduling.k8s.io/v1 PriorityClass", "high", "value: 1000") +
	workloadDoc("Deployment", "dns", "", templateOf("dns", 0, "")) + podDoc("dns-a", "Deployment", "a1", 0, 0, "")

// deploymentOf takes the priority of its class, if the fields name one.
func deploymentOf(name string, replicas, cpu int, fields string) string {
	return workloadDoc("Deployment", name, fmt.Sprintf("replicas: %d,", replicas), classlessTemplate(name, cpu, fields))
}

func classlessTemplate(app string, cpu int, fields string) string {
	return fmt.Sprintf("{metadata: {labels: {app: %s}}, spec: {containers: [{name: a, resources: {requests: "+
		"{cpu: %d}}}], %s}}", app, cpu, fields)
}

func TestHealthyInstallationHasNoWarning(t *testing.T) {
	hook := func(event string) string {
		return workloadDoc("Job", event+", annotations: {helm.sh/hook: "+event+"}", "", classlessTemplate(event, 1, ""))
	}
	web := deploymentOf("web", 2, 1, "")
	chart := web + hook("pre-install") + hook("test") + doc("v1 Service", "web", "") +
		doc("monitoring.coreos.com/v1 ServiceMonitor", "web", "")
	cluster := completeDump + doc("v1 Secret", "s", "")
	for i := range 100 {
		cluster += nodeDoc(fmt.Sprint("c", i))
	}
	runSilentCases(t, []commandCase{
		{"simulate", completeDump, chart, "simulate -n shop", 0, "Warning"},
		{"explain", completeDump, chart, "explain -n shop", 0, "Warning"},
		{"audit", completeDump, chart, "audit -n shop", 0, "Warning"},
		{"capacity", completeDump, web, "capacity -n shop", 0, "Warning"},
		{"a large cluster and other kinds", cluster, chart, "simulate -n shop", 0, "Warning"},
		{"hooks that fit only in turn", completeDump, deploymentOf("web", 2, 4, "") + hook("pre-install"),
			"simulate -n shop", 0, "Warning"},
		{"PDBs without an eviction", emptyNodes, web, "simulate", 0, "PodDisruptionBudgets"},
	})
}

func TestWarningsThatCanChangeTheAnswer(t *testing.T) {
	const budgets = "no PodDisruptionBudgets in the input"
	web, pending := deploymentOf("web", 1, 1, ""), fullNodes+doc("v1 Pod", "p", podSpec(0, 1, ""))
	withoutWorkloads := fullNodes + doc("v1 Namespace", "default", "") +
		doc("scheduling.k8s.io/v1 PriorityClass", "high", "value: 1000")
	urgent := deploymentOf("web", 1, 1, "priorityClassName: high")
	// The first pod may take either node, and the second needs all of b1.
	tie := deploymentOf("any", 1, 1, "") + deploymentOf("whole", 1, 4, "nodeSelector: {kubernetes.io/hostname: b1}")
	runCases(t, []commandCase{
		{"a preemption", withoutWorkloads, urgent, "simulate", 0, budgets},
		{"one cycle", withoutWorkloads, urgent, "explain", 0, budgets},
		{"capacity", withoutWorkloads, urgent, "capacity", 0, budgets},
		{"a higher priority", pending, "", "explain p --min-priority", 1, budgets},
		{"a drain", fullNodes, "", "simulate --what-if node/a1=drain", 1, budgets},
		{"can-evict", fullNodes, "", "can-evict db-0", 0, budgets},
		{"a partial dump", withoutWorkloads, urgent, "simulate", 0, "no LimitRanges.*no ResourceQuotas"},
		{"a lucky tie", emptyNodes, tie, "simulate", 0, "^2 pods started.*equally good nodes"},
		{"a new namespace", completeDump, web, "simulate -n shpo", 0, "namespace shpo does not exist"},
	})
}

func TestAnUnchangedWorkloadIsNamedOnce(t *testing.T) {
	web := deploymentOf("web", 1, 1, "")
	running := completeDump + web + podDoc("web-a", "Deployment", "a1", 0, 1, "")
	const once = "Deployment default/web is unchanged; --replicas N asks about N more pods"
	cases := []commandCase{
		{"simulate", running, web, "simulate", 0, once},
		{"explain", running, web, "explain", 0, once},
	}
	waiting := completeDump + web + podDoc("web-a", "Deployment", "", 0, 1, "")
	runCases(t, append(cases, commandCase{"its pod is pending", waiting, web, "explain", 0, "^Pod default/web-a.*" + once}))
	for i := range cases {
		cases[i].want = "Warning"
	}
	runSilentCases(t, cases)
}
