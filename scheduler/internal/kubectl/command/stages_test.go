package command

import (
	"strings"
	"testing"
)

func hookJob(name, annotations string, cpu int) string {
	return workloadDoc("Job", name+", annotations: {"+annotations+"}", "", templateOf(name, cpu, ""))
}

func cronJob(name, spec string, cpu int) string {
	return doc("batch/v1 CronJob", name,
		"spec: {"+spec+", jobTemplate: {spec: {template: "+templateOf(name, cpu, "")+"}}}")
}

func TestHooksRunInTurn(t *testing.T) {
	const before, after, argo = "helm.sh/hook: pre-install", "helm.sh/hook: post-install", "argocd.argoproj.io/hook: "
	web := func(cpu int) string {
		return workloadDoc("Deployment", "web", "strategy: {type: Recreate},", templateOf("web", cpu, ""))
	}
	node, quota := nodeDoc("a1"), emptyNodes+doc("v1 ResourceQuota", "q", "spec: {hard: {cpu: 4}}")
	running := node + web(3) + podDoc("web-a", "Deployment", "a1", 100, 3, "")
	ran := node + withStatus(hookJob("migrate", "", 1), `conditions: [{type: Complete, status: "True"}]`)
	pod := doc("v1 Pod", "p, annotations: {"+before+"}", podSpec(100, 3, ""))
	secured := node + namespaceDoc("restricted") + admittedWeb("Job", plainSpec, specOf(secureContainer, "", securePod))
	again := strings.Replace(webOf("Job", upgraded(plainSpec)), "name: web", "name: web, annotations: {"+before+"}", 1)
	mixed := hookJob("m", "helm.sh/hook: 'post-install, pre-upgrade'", 1)
	runCases(t, []commandCase{
		{"capacity", node, hookJob("m", before, 3) + web(3), "simulate", 0, "^2 pods started.*m-1 +leaves.*web-1 +arrives"},
		{"quota", quota, hookJob("m", before, 3) + web(3), "explain", 0, "2 pending pods: fits 2"},
		{"PreSync", quota, hookJob("m", argo+"PreSync", 3) + web(3), "simulate", 0, "^2 pods started"},
		{"a hook that is a pod", node, pod + web(3), "simulate", 0, "^2 pods started"},
		{"before a pod", node, hookJob("m", before, 3) + doc("v1 Pod", "p", podSpec(900, 3, "")), "simulate", 0,
			"^2 pods started, 0 ev"},
		{"by weight", node, hookJob("a", before+", helm.sh/hook-weight: '2'", 4) + hookJob("b", before, 4) + web(4),
			"simulate", 0, "b-1 +is placed.*a-1 +arrives.*web-1 +arrives"},
		{"two after the rest", node, hookJob("a", after, 1) + hookJob("b", after, 1) + web(3), "simulate", 0,
			"^3 pods started"},
		{"the rest stays", node, hookJob("m", argo+"PostSync", 3) + web(3), "simulate", 1, "Job default/m: 0/1 nodes"},
		{"the old pods stay", running, hookJob("m", "helm.sh/hook: pre-upgrade", 3) + web(1), "simulate", 1,
			"web: it waits for an earlier Job"},
		{"several events", running, mixed + web(2), "simulate", 0, "m-1 +arrives.*web-1 +arrives"},
		{"its victim returns", node + podDoc("db-0", "StatefulSet", "a1", 1, 3, ""), hookJob("m", before, 3) + web(1),
			"simulate", 0, "^2 pods started, 1 evicted, 1 moved"},
		{"Argo CD replaces", ran, hookJob("migrate", argo+"Sync", 2) + web(1), "simulate", 0,
			"replace their earlier run"},
		{"unless told not to", ran,
			hookJob("migrate", argo+"PreSync, argocd.argoproj.io/hook-delete-policy: HookFailed", 2),
			"simulate", 0, `exist already, so Helm or Argo CD may fail .*\(Job default/migrate\)`},
		{"not on failure", node, hookJob("m", argo+"SyncFail", 9) + web(1), "simulate", 0,
			"^1 pod started, 0 evicted, 0 moved, 0 left pending"},
		{"its earlier pod is evidence", secured, again, "simulate", 0, "admission added"},
	})
	runSilentCases(t, []commandCase{{"no race", quota, hookJob("m", before, 3) + web(3), "simulate", 0, "race"}})
}

func TestHooksInAnAudit(t *testing.T) {
	web := workloadDoc("Deployment", "web", "", templateOf("web", 1, ""))
	hook := func(more string) string {
		return workloadDoc("Job", "m, annotations: {helm.sh/hook: pre-install, "+more+"}", "", templateOf("web", 1, ""))
	}
	two := strings.Replace(web, "spec: {", "spec: {replicas: 2,", 1) + pdbDoc("web", "maxUnavailable: 1", 0)
	runCases(t, []commandCase{
		{"it is no replica", emptyNodes, web + hook("") + pdbDoc("web", "minAvailable: 1", 0), "audit", 1,
			"never allow"},
		{"its pod stays", emptyNodes, two + hook(""), "audit", 1, "cannot be computed"},
		{"or is deleted", emptyNodes, two + hook("helm.sh/hook-delete-policy: hook-succeeded"), "audit", 0,
			"no finding"},
	})
}

func TestCronJobsRunInTurn(t *testing.T) {
	nightly, node := cronJob("nightly", "schedule: 0 1 * * *", 3), nodeDoc("a1")
	urgent := func(schedule string) string {
		return strings.Replace(cronJob("urgent", "schedule: "+schedule, 3), "priority: 100", "priority: 900", 1)
	}
	runCases(t, []commandCase{
		{"other times", node, nightly + urgent("0 13 * * *"), "simulate", 0, "^2 pods started, 0 evicted.*one schedule at a time"},
		{"one waits", node, nightly + urgent("0 1 * * *"), "explain", 0, "2 pending pods: fits"},
		{"too large", node, nightly + cronJob("big", "schedule: 0 0 * * *", 5), "simulate", 1,
			"^1 pod started.*big: 0/1"},
		{"beside a Deployment", node, nightly + workloadDoc("Deployment", "web", "", templateOf("web", 3, "")),
			"simulate", 1, "nightly: 0/1"},
	})
	runSilentCases(t, []commandCase{{"all fit at once", emptyNodes, nightly + urgent("0 13 * * *"), "simulate", 0, "CronJobs are"}})
}

func TestHooksOfOneEvent(t *testing.T) {
	const instance = ", labels: {app.kubernetes.io/instance: shop}"
	web := func(meta string) string { return workloadDoc("Deployment", "web"+meta, "", templateOf("web", 1, "")) }
	install, upgrade := hookJob("i", "helm.sh/hook: pre-install", 1), hookJob("u", "helm.sh/hook: post-upgrade", 1)
	chart := web("") + install + upgrade
	labelled := strings.Replace(upgrade, "name: u", "name: u"+instance, 1)
	pod := emptyNodes + podDoc("web-a", "Deployment", "a1", 100, 1, "")
	renamed := emptyNodes + workloadDoc("StatefulSet", "old, annotations: {meta.helm.sh/release-name: shop}",
		"replicas: 0,", templateOf("old", 1, ""))
	const jobs = `explain  -o  jsonpath={.workloads[?(@.kind=="Job")].name};`
	runCases(t, []commandCase{
		{"an installation", emptyNodes, chart, jobs, 0, `^i;.*counts as an installation.*\(Job default/u\)`},
		{"an upgrade", pod + web(""), chart, jobs, 0, `^u;.*counts as an upgrade.*\(Job default/i\)`},
		{"only pods tell", pod, chart, jobs, 0, "^u;"},
		{"only the release name tells", renamed, web(instance) + install + labelled, jobs, 0, "^u;"},
		{"another release exists", pod + web(""), web(", labels: {app.kubernetes.io/instance: other}") +
			workloadDoc("Deployment", "db"+instance, "", templateOf("db", 1, "")) + labelled, jobs, 0, "^;"},
		{"a hook of a deleted release", emptyNodes + withStatus(labelled, "succeeded: 1"), web(instance) + labelled,
			jobs, 0, "^;"},
		{"Argo CD", pod + web(", annotations: {argocd.argoproj.io/tracking-id: a}"), chart, jobs, 0, "^(i u|u i);"},
		{"an upgrade hook alone", emptyNodes, upgrade + hookJob("v", "helm.sh/hook: pre-upgrade", 1), jobs, 0,
			"^(u v|v u);"},
		{"the event decides the turn", emptyNodes, web("") + hookJob("m", "helm.sh/hook: 'post-install,pre-upgrade'", 1),
			"simulate", 0, "web-1 +arrives.*m-1 +arrives"},
	})
}
