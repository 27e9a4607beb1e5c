package command

import (
	"strings"
	"testing"
)

func TestHelmHooks(t *testing.T) {
	web := workloadDoc("Deployment", "web", "", templateOf("web", 0, ""))
	hook := func(annotations string) string {
		return workloadDoc("Job", "migrate, annotations: {helm.sh/hook: "+annotations+"}", "", templateOf("migrate", 4, ""))
	}
	ran := emptyNodes + withStatus(workloadDoc("Job", "migrate", "", templateOf("migrate", 1, "")), `conditions: [{type: Complete, status: "True"}]`)
	running := nodeDoc("a1") + workloadDoc("Job", "migrate", "", templateOf("migrate", 3, "")) + podDoc("migrate-a", "Job", "a1", 100, 3, "")
	var cases []commandCase
	for _, event := range []string{"test", "test-success", "pre-delete", "'pre-rollback, post-delete'"} {
		cases = append(cases, commandCase{strings.ReplaceAll(event, ",", ""), fullNodes, web + hook(event),
			"simulate", 0, `^1 pod started, 0 evicted`})
	}
	runCases(t, append(cases, []commandCase{
		{"install and rollback", fullNodes, web + hook("'post-install,post-rollback'"), "simulate", 0,
			"^2 pods started, 1 evicted"},
		{"nothing else", fullNodes, hook("test"), "simulate", 2, "hooks are left out: 1"},
		{"a finished run", ran, web + hook("pre-install"), "simulate", 0, "^2 pods started.*replace their earlier run"},
		{"a run that hangs", running, web + hook("pre-install"), "simulate", 0, "^2 pods started, 0 evicted"},
		{"a run that Helm keeps", ran, web + hook("pre-install, helm.sh/hook-delete-policy: hook-failed"), "simulate", 0,
			"Helm or Argo CD may fail to create them: 1 .Job default/migrate"},
		{"no hook", ran, web + workloadDoc("Job", "migrate", "", templateOf("migrate", 4, "")), "simulate", 2, "would be refused"},
	}...))
}

func TestAutoscalers(t *testing.T) {
	web := func(replicas string) string {
		return workloadDoc("Deployment", "web", replicas, templateOf("web", 3, ""))
	}
	autoscaler := func(version, more string) string {
		return doc("autoscaling/"+version+" HorizontalPodAutoscaler", "h", "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 9, "+more+"}")
	}
	stored := emptyNodes + web("") + podDoc("web-a", "Deployment", "a1", 100, 3, "")
	runCases(t, []commandCase{
		{"v2", emptyNodes, autoscaler("v2", "minReplicas: 3") + web(""), "simulate", 1, "^2 pods started, 0 evicted, 0 moved, 1 left pending"},
		{"v1", emptyNodes, web("replicas: 1,") + autoscaler("v1", "minReplicas: 2, targetCPUUtilizationPercentage: 50"), "explain", 0, "2 pending pods: fits 2"},
		{"it does not lower", emptyNodes, web("replicas: 2,") + autoscaler("v2", ""), "simulate", 0, "^2 pods started"},
		{"switched off", stored, web("replicas: 0,") + autoscaler("v2", "minReplicas: 2"), "simulate", 0, "scaled from 1 to 0"},
		{"the cluster's", emptyNodes + autoscaler("v2", "minReplicas: 2"), web(""), "simulate", 0, "^2 pods started"},
		{"alone", stored, autoscaler("v2", "minReplicas: 3"), "simulate", 1, "^1 pod started, 0 evicted, 0 moved, 1 left pending"},
		{"without its workload", emptyNodes, autoscaler("v2", ""), "simulate", 2, "neither in the manifest nor in the input"},
		{"too many", emptyNodes, web("") + autoscaler("v2", "minReplicas: 1000000"), "simulate", 2, "limit of 200000"},
	})
}

func TestNodeName(t *testing.T) {
	pinned := func(kind, node string, cpu int) string {
		return workloadDoc(kind, "pinned", "", templateOf("pinned", cpu, "nodeName: "+node))
	}
	urgent := strings.Replace(workloadDoc("Deployment", "api", "", templateOf("api", 3, "preemptionPolicy: Never")), "priority: 100", "priority: 900", 1)
	tainted := func(effect string) string {
		return strings.Replace(nodeDoc("a1"), "status:", "spec: {unschedulable: true, taints: [{key: k, effect: "+effect+"}]}, status:", 1)
	}
	stored := emptyNodes + pinned("Deployment", "a1", 1) + podDoc("pinned-a", "Deployment", "a1", 100, 1, "")
	runCases(t, []commandCase{
		{"it comes first", nodeDoc("a1"), urgent + pinned("Deployment", "a1", 2), "simulate", 1, "Deployment default/api: 0/1 nodes are available: 1 Insufficient cpu"},
		{"it preempts nothing", fullNodes, pinned("Deployment", "a1", 1), "simulate", 1, "0 evicted.*kubelet of node a1 rejects it: Insufficient cpu"},
		{"one cycle", fullNodes, doc("v1 Pod", "p", podSpec(100, 1, "nodeName: b1")), "explain", 1, "does not run on its node.\nCause: .*kubelet of node b1"},
		{"a cordon does not count", tainted("NoSchedule"), pinned("Deployment", "a1", 1), "explain", 0, "fits as it is: a1"},
		{"NoExecute does", tainted("NoExecute"), pinned("Deployment", "a1", 1), "explain", 1, "untolerated taint k:NoExecute"},
		{"no such node", emptyNodes, pinned("Deployment", "c1", 1), "simulate", 1, "node c1, which does not exist"},
		{"a DaemonSet", emptyNodes, pinned("DaemonSet", "b1", 1), "simulate", 0, "^1 pod started.*placed on b1"},
		{"a replacement returns", stored, "", "simulate --what-if 'node a1=drain'", 0, "pinned-a~2 +is placed on a1"},
	})
}

func TestAuditOfAManifest(t *testing.T) {
	web := func(replicas string) string {
		return workloadDoc("Deployment", "web", "replicas: "+replicas+",", templateOf("web", 2, ""))
	}
	pods := podDoc("web-a", "Deployment", "a1", 100, 1, "") + podDoc("web-b", "Deployment", "b1", 100, 1, "") + podDoc("db-0", "StatefulSet", "a1", 100, 1, "")
	// The single replica of db is a finding already.
	cluster := emptyNodes + pods + workloadDoc("Deployment", "web", "replicas: 2,", templateOf("web", 1, ""))
	finished := withStatus(podDoc("web-x", "Job", "a1", 1, 1, ""), "phase: Succeeded")
	class := func(name string) string {
		return doc("scheduling.k8s.io/v1 PriorityClass", name, "value: 0, globalDefault: true")
	}
	const ids = `audit -o 'jsonpath={.findings[?(@.severity=="warning")].id};'`
	runCases(t, []commandCase{
		{"a good PDB", cluster, pdbDoc("web", "maxUnavailable: 1", 0), "audit", 0, "^The manifest adds no finding to 3 pods, 1 PDB.*without it: 1"},
		{"a PDB that allows nothing", cluster, pdbDoc("web", "minAvailable: 2", 0), ids, 1, "^budget-allows-nothing;"},
		{"a PDB over nothing", cluster, pdbDoc("wbe", "minAvailable: 1", 0), ids, 1, "^budget-covers-nothing;"},
		{"a PDB over a finished Job", cluster + finished, pdbDoc("web", "maxUnavailable: 1", 0), ids, 1, "^budget-cannot-be-computed;"},
		{"a second default", cluster + class("a"), class("b"), ids, 1, "^two-global-defaults;"},
		{"a chart with its PDB", emptyNodes + podDoc("db-0", "StatefulSet", "a1", 100, 1, ""), web("3") + pdbDoc("web", "minAvailable: 2", 0), ids, 0, "^;"},
		{"scaled down to its PDB", cluster + pdbDoc("web", "minAvailable: 1", 1), web("1"), ids, 1, "^budget-allows-nothing;"},
		{"without nodes", pods + pdbDoc("web", "minAvailable: 1", 1), web("1"), ids, 1, "^budget-allows-nothing;"},
		{"a rollout renames no finding", emptyNodes + podDoc("web-a", "Deployment", "a1", 100, 1, ""), web("1"), ids, 0, "^;"},
		{"a CronJob under a PDB", cluster + pdbDoc("web", "maxUnavailable: 1", 1),
			doc("batch/v1 CronJob", "report", "spec: {jobTemplate: {spec: {template: "+templateOf("web", 1, "")+"}}}"), ids, 1, "^budget-cannot-be-computed;"},
		{"refused pods", cluster + namespaceDoc("restricted"), web("2"), ids, 1, "^pods-refused;"},
		{"a failed status", cluster + strings.Replace(pdbDoc("web", "maxUnavailable: 1", 0), "status: {", "status: {conditions: [{reason: SyncFailed, message: no scale}], ", 1), "", "audit", 1, "SyncFailed: no scale"},
		{"a number needs no scale", pods + finished + pdbDoc("web", "minAvailable: 1", 1), "", ids, 1, "^single-replica-without-budget;"},
	})
}

func TestBudgetOfAnOperatorsPods(t *testing.T) {
	const ids = "audit -o jsonpath={.findings[*].id};"
	const awaits, nothing = "^budget-awaits-operator;", "^budget-covers-nothing;"
	web := func(app string) string { return workloadDoc("Deployment", "web", "", templateOf(app, 1, "")) }
	cluster := emptyNodes + web("web") + podDoc("web-a", "Deployment", "a1", 100, 1, "")
	budget := pdbDoc("db", "minAvailable: 1", 0)
	database := func(meta string) string { return doc("db.example.com/v1 Database", "db"+meta, "") }
	ray := doc("ray.io/v1 RayCluster", "r", "spec: {headGroupSpec: {template: "+templateOf("head", 1, "")+"}}")
	runCases(t, []commandCase{
		{"its namespace", cluster, database(", namespace: default") + budget, ids, 0, awaits},
		{"no namespace", cluster, database("") + budget, ids, 0, awaits},
		{"a known operator adds labels", cluster, ray + budget, ids, 0, awaits},
		{"another namespace", cluster, database(", namespace: other") + budget, ids, 1, nothing},
		{"a kind without pods", cluster, doc("monitoring.coreos.com/v1 ServiceMonitor", "m", "") + budget,
			ids, 1, nothing},
		{"an existing PDB loses its pods", cluster + pdbDoc("web", "maxUnavailable: 1", 1),
			database("") + web("api"), ids, 1, "^budget-covers-nothing "},
	})
}
