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
		{
			name:    "a finished hook frees its node",
			cluster: node, manifest: hookJob("m", before, 3) + web(3),
			args: "simulate", code: ExitYes, want: "^2 pods started.*m-1 +leaves.*web-1 +arrives",
		},
		{
			name:    "a finished hook frees its quota",
			cluster: quota, manifest: hookJob("m", before, 3) + web(3),
			args: "explain", code: ExitYes, want: "2 pending pods: fits 2",
		},
		{
			name:    "a PreSync hook runs first",
			cluster: quota, manifest: hookJob("m", argo+"PreSync", 3) + web(3),
			args: "simulate", code: ExitYes, want: "^2 pods started",
		},
		{
			name:    "a hook that is a pod finishes too",
			cluster: node, manifest: pod + web(3),
			args: "simulate", code: ExitYes, want: "^2 pods started",
		},
		{
			name:    "a bare pod waits for the hook",
			cluster: node, manifest: hookJob("m", before, 3) + doc("v1 Pod", "p", podSpec(900, 3, "")),
			args: "simulate", code: ExitYes, want: "^2 pods started, 0 ev",
		},
		{
			name:     "hooks run in the order of their weights",
			cluster:  node,
			manifest: hookJob("a", before+", helm.sh/hook-weight: '2'", 4) + hookJob("b", before, 4) + web(4),
			args:     "simulate", code: ExitYes, want: "b-1 +is placed.*a-1 +arrives.*web-1 +arrives",
		},
		{
			name:    "two post-install hooks run in turn",
			cluster: node, manifest: hookJob("a", after, 1) + hookJob("b", after, 1) + web(3),
			args: "simulate", code: ExitYes, want: "^3 pods started",
		},
		{
			name:    "a PostSync hook needs room beside the workloads",
			cluster: node, manifest: hookJob("m", argo+"PostSync", 3) + web(3),
			args: "simulate", code: ExitNo, want: "Job default/m: 0/1 nodes",
		},
		{
			name:    "a pre-upgrade hook needs room beside the old pods",
			cluster: running, manifest: hookJob("m", "helm.sh/hook: pre-upgrade", 3) + web(1),
			args: "simulate", code: ExitNo, want: "web: it waits for an earlier Job",
		},
		{
			name:    "a hook of several events runs before an upgrade",
			cluster: running, manifest: mixed + web(2),
			args: "simulate", code: ExitYes, want: "m-1 +arrives.*web-1 +arrives",
		},
		{
			name:     "the victim of a hook runs again afterwards",
			cluster:  node + podDoc("db-0", "StatefulSet", "a1", 1, 3, ""),
			manifest: hookJob("m", before, 3) + web(1),
			args:     "simulate", code: ExitYes, want: "^2 pods started, 1 evicted, 1 moved",
		},
		{
			name:    "Argo CD replaces the earlier run of a hook",
			cluster: ran, manifest: hookJob("migrate", argo+"Sync", 2) + web(1),
			args: "simulate", code: ExitYes, want: "replace their earlier run",
		},
		{
			name:     "another delete policy keeps the earlier run",
			cluster:  ran,
			manifest: hookJob("migrate", argo+"PreSync, argocd.argoproj.io/hook-delete-policy: HookFailed", 2),
			args:     "simulate", code: ExitYes, want: `exist already, so Helm or Argo CD may fail .*\(Job default/migrate\)`,
		},
		{
			name:    "a SyncFail hook does not run",
			cluster: node, manifest: hookJob("m", argo+"SyncFail", 9) + web(1),
			args: "simulate", code: ExitYes, want: "^1 pod started, 0 evicted, 0 moved, 0 left pending",
		},
		{
			name:    "the pod of an earlier run shows what admission adds",
			cluster: secured, manifest: again,
			args: "simulate", code: ExitYes, want: "admission added",
		},
	})
	runSilentCases(t, []commandCase{{
		name:    "a hook does not race with the workloads",
		cluster: quota, manifest: hookJob("m", before, 3) + web(3),
		args: "simulate", code: ExitYes, want: "race",
	}})
}

func TestHooksInAnAudit(t *testing.T) {
	web := workloadDoc("Deployment", "web", "", templateOf("web", 1, ""))
	hook := func(more string) string {
		return workloadDoc("Job", "m, annotations: {helm.sh/hook: pre-install, "+more+"}", "", templateOf("web", 1, ""))
	}
	two := strings.Replace(web, "spec: {", "spec: {replicas: 2,", 1) + pdbDoc("web", "maxUnavailable: 1", 0)
	runCases(t, []commandCase{
		{
			name:    "the pod of a hook is no replica for a PDB",
			cluster: emptyNodes, manifest: web + hook("") + pdbDoc("web", "minAvailable: 1", 0),
			args: "audit", code: ExitNo, want: "never allow",
		},
		{
			name:    "the finished pod of a hook makes a PDB fail",
			cluster: emptyNodes, manifest: two + hook(""),
			args: "audit", code: ExitNo, want: "cannot be computed",
		},
		{
			name:    "a deleted hook does not affect a PDB",
			cluster: emptyNodes, manifest: two + hook("helm.sh/hook-delete-policy: hook-succeeded"),
			args: "audit", code: ExitYes, want: "no finding",
		},
	})
}

func TestCronJobsRunInTurn(t *testing.T) {
	nightly, node := cronJob("nightly", "schedule: 0 1 * * *", 3), nodeDoc("a1")
	urgent := func(schedule string) string {
		return strings.Replace(cronJob("urgent", "schedule: "+schedule, 3), "priority: 100", "priority: 900", 1)
	}
	runCases(t, []commandCase{
		{
			name:    "CronJobs of different schedules do not compete",
			cluster: node, manifest: nightly + urgent("0 13 * * *"),
			args: "simulate", code: ExitYes, want: "^2 pods started, 0 evicted.*one schedule at a time",
		},
		{
			name:    "a CronJob waits for another of the same schedule",
			cluster: node, manifest: nightly + urgent("0 1 * * *"),
			args: "explain", code: ExitYes, want: "2 pending pods: fits",
		},
		{
			name:    "a CronJob that fits nowhere does not block the next",
			cluster: node, manifest: nightly + cronJob("big", "schedule: 0 0 * * *", 5),
			args: "simulate", code: ExitNo, want: "^1 pod started.*big: 0/1",
		},
		{
			name:    "a CronJob needs room beside a Deployment",
			cluster: node, manifest: nightly + workloadDoc("Deployment", "web", "", templateOf("web", 3, "")),
			args: "simulate", code: ExitNo, want: "nightly: 0/1",
		},
	})
	runSilentCases(t, []commandCase{{
		name:    "no warning if all CronJobs fit at once",
		cluster: emptyNodes, manifest: nightly + urgent("0 13 * * *"),
		args: "simulate", code: ExitYes, want: "CronJobs are",
	}})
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
	const jobs = `explain -o 'jsonpath={.workloads[?(@.kind=="Job")].name};'`
	runCases(t, []commandCase{
		{
			name:    "an installation leaves out upgrade hooks",
			cluster: emptyNodes, manifest: chart,
			args: jobs, code: ExitYes, want: `^i;.*counts as an installation.*\(Job default/u\)`,
		},
		{
			name:    "an upgrade leaves out install hooks",
			cluster: pod + web(""), manifest: chart,
			args: jobs, code: ExitYes, want: `^u;.*counts as an upgrade.*\(Job default/i\)`,
		},
		{
			name:    "pods alone show that the release exists",
			cluster: pod, manifest: chart,
			args: jobs, code: ExitYes, want: "^u;",
		},
		{
			name:    "the release name alone shows that it exists",
			cluster: renamed, manifest: web(instance) + install + labelled,
			args: jobs, code: ExitYes, want: "^u;",
		},
		{
			name:    "another release does not make it an upgrade",
			cluster: pod + web(""),
			manifest: web(", labels: {app.kubernetes.io/instance: other}") +
				workloadDoc("Deployment", "db"+instance, "", templateOf("db", 1, "")) + labelled,
			args: jobs, code: ExitYes, want: "^;",
		},
		{
			name:    "a leftover hook does not make it an upgrade",
			cluster: emptyNodes + withStatus(labelled, "succeeded: 1"), manifest: web(instance) + labelled,
			args: jobs, code: ExitYes, want: "^;",
		},
		{
			name:    "Argo CD runs install and upgrade hooks",
			cluster: pod + web(", annotations: {argocd.argoproj.io/tracking-id: a}"), manifest: chart,
			args: jobs, code: ExitYes, want: "^(i u|u i);",
		},
		{
			name:    "a manifest of only upgrade hooks is an upgrade",
			cluster: emptyNodes, manifest: upgrade + hookJob("v", "helm.sh/hook: pre-upgrade", 1),
			args: jobs, code: ExitYes, want: "^(u v|v u);",
		},
		{
			name:    "a hook of several events runs after an installation",
			cluster: emptyNodes, manifest: web("") + hookJob("m", "helm.sh/hook: 'post-install,pre-upgrade'", 1),
			args: "simulate", code: ExitYes, want: "web-1 +arrives.*m-1 +arrives",
		},
	})
}
