package e2e

import (
	"slices"
	"strings"
)

// A chartCase is an installation or an upgrade on one node of 4 cpu.
type chartCase struct {
	name            string
	installed, next []string // the objects of the charts
	meanwhile       func(*cluster)
	warnings        string // a pattern for those of the answer from a dump
	// unpredicted is what Helm does where the answer only warns of it.
	unpredicted *helmOutcome
}

const ownClass = "own"

func annotated(object, annotations string) string {
	return strings.Replace(object, "metadata: {", "metadata: {annotations: {"+annotations+"}, ", 1)
}

func chartCases() []chartCase {
	return slices.Concat(droppingCharts(), orderingCharts(), deletingCharts())
}

// droppingCharts lack something that the installed chart has.
func droppingCharts() []chartCase {
	web, large := deploy("web", "low", 1), deploy("web", "low", 3)
	unscaled := strings.Replace(web.String(), "replicas: 1,", "", 1)
	autoscaler := object("autoscaling/v2 HorizontalPodAutoscaler", "web",
		"spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 9}")
	old, successor := deploy("old", "low", 3).String(), deploy("new", "low", 3).String()
	return []chartCase{
		{name: "replicas", installed: []string{web.times(3).String()}, next: []string{unscaled},
			warnings: "Helm is assumed to remove .*: replicas;"},
		{name: "replicas of an autoscaler", installed: []string{unscaled, autoscaler}, next: []string{unscaled, autoscaler},
			meanwhile: func(c *cluster) { c.Kubectl(c.t, "", "scale", "deploy/web", "--replicas=3", "-n", namespace) },
			warnings:  "^$"},
		{name: "the strategy Recreate", installed: []string{large.as("", recreate).String()},
			next: []string{large.newImage().String()}, warnings: "Helm is assumed to remove .*: strategy.type;"},
		{name: "a surge", installed: []string{web.times(4).as("", surge).String()},
			next: []string{web.times(4).newImage().String()}, warnings: "Helm is assumed to remove .*maxUnavailable"},
		{name: "a partition",
			installed: []string{web.as("StatefulSet", "updateStrategy: {rollingUpdate: {partition: 1}},").String()},
			next:      []string{deploy("web", "low", 5).as("StatefulSet", "").String()},
			warnings:  "Helm is assumed to remove .*partition"},
		{name: "a node selector", installed: []string{web.with("nodeSelector: {pool: none},").String()},
			next: []string{web.String()}, warnings: "Helm is assumed to remove .*: nodeSelector;"},
		{name: "a workload", installed: []string{old, web.String()}, next: []string{successor, web.String()},
			warnings:    "lacks these workloads of its Helm release: Deployment shop/old;",
			unpredicted: &helmOutcome{Victims: counts{}, Running: counts{"new": 1, "web": 1}, Pending: counts{}}},
		{name: "a workload to keep", installed: []string{annotated(old, "helm.sh/resource-policy: keep"), web.String()},
			next: []string{successor, web.String()}, warnings: "^$"},
	}
}

const (
	preInstall = "helm.sh/hook: pre-install"
	preUpgrade = "helm.sh/hook: pre-upgrade"
	first      = ", helm.sh/hook-weight: '-1'"
	succeeded  = ", helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'"
)

func hookJob(class string, cpu float64, annotations string) string {
	return annotated(deploy("hookjob", class, cpu).as("Job", "").String(), annotations)
}

func classOf(value string) string {
	return object("scheduling.k8s.io/v1 PriorityClass", ownClass, "value: "+value)
}

// orderingCharts depend on what Helm runs, and when.
func orderingCharts() []chartCase {
	web, urgent := deploy("web", "low", 1).String(), deploy("web", "high", 1)
	needsClass, class := hookJob(ownClass, 1, preInstall), classOf("500")
	quota := object("v1 ResourceQuota", "q", "spec: {hard: {requests.cpu: 2}}")
	limits := object("v1 LimitRange", "l", "spec: {limits: [{type: Container, max: {cpu: 2}}]}")
	mounts := deploy("hookjob", "low", 1).as("Job", "").with("volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],")
	batch := func(c *cluster) { c.apply(deploy("batch", "low", 1.5).String()) }
	const sync = "argocd.argoproj.io/hook: Sync"
	return []chartCase{
		{name: "a healthy installation", next: []string{hookJob("low", 1, preInstall), web}, meanwhile: batch,
			warnings: "^$"},
		{name: "an ordinary class", next: []string{class, needsClass, web}},
		{name: "a class of an earlier release", installed: []string{class, web},
			next: []string{class, hookJob(ownClass, 1, preUpgrade), web}},
		{name: "a class of a lower weight", next: []string{annotated(class, preInstall+first), needsClass, web}},
		{name: "a class of the same weight and a later name", next: []string{annotated(class, preInstall), needsClass, web}},
		{name: "a class for a later hook", next: []string{class, hookJob(ownClass, 1, "helm.sh/hook: post-install"), web}},
		{name: "an ordinary claim", meanwhile: func(c *cluster) { c.disks("a", "") },
			next: []string{object("v1 PersistentVolumeClaim", "c", claimSpec), annotated(mounts.String(), preInstall), web}},
		{name: "ordinary limits", next: []string{quota, limits, hookJob("low", 3, preInstall), web}},
		{name: "hooks of other events", installed: []string{web},
			next: []string{hookJob("low", 9, "helm.sh/hook: 'pre-install,test'"), web}},
		{name: "a hook of both tools", installed: []string{urgent.String()}, meanwhile: batch,
			next: []string{hookJob("high", 1, preUpgrade+", "+sync), urgent.newImage().String()}},
		{name: "a hook of Argo CD alone", installed: []string{web},
			next: []string{annotated(deploy("sync", "low", 1).as("Job", "").String(), "argocd.argoproj.io/hook: SyncFail"), web}},
	}
}

// deletingCharts depend on delete policies.
func deletingCharts() []chartCase {
	web, large := deploy("web", "low", 1).String(), deploy("web", "low", 3).String()
	daemon := deploy("hookdaemon", "low", 2).as("DaemonSet", "").String()
	// Helm waits for a Job, but not for a DaemonSet. Without this Job, whose name sorts between the other
	// hooks, the next pod would race with the DaemonSet's for the node.
	interval := annotated(deploy("hookinterval", "low", 1).as("Job", "").String(), preInstall)
	const always = "helm.sh/hook: 'pre-install,pre-upgrade'"
	proxy := annotated(deploy("proxy", "low", 1).String(), always)
	usesClass := deploy("web", ownClass, 3)
	return []chartCase{
		{name: "a DaemonSet that is deleted", next: []string{annotated(daemon, preInstall+succeeded), large}},
		{name: "a DaemonSet that stays", next: []string{annotated(daemon, preInstall), interval, large}},
		{name: "a DaemonSet beside a later hook",
			next: []string{annotated(daemon, preInstall+first+succeeded), interval, hookJob("low", 3, preInstall), web}},
		{name: "a Deployment with a new selector", installed: []string{proxy, web},
			next: []string{strings.ReplaceAll(proxy, "app: proxy", "app: gateway"), web}},
		{name: "a class with a new value",
			installed: []string{annotated(classOf("5"), always), deploy("web", ownClass, 1).as("", recreate).String()},
			meanwhile: func(c *cluster) { c.apply(deploy("batch", "low", 2).String()) },
			next:      []string{annotated(classOf("500"), always), usesClass.as("", recreate).String()}},
		{name: "a Job that is not replaced", installed: []string{hookJob("low", 1, always), web},
			next:        []string{hookJob("low", 2, always+", helm.sh/hook-delete-policy: hook-failed"), web},
			warnings:    "hooks that exist already.*Job shop/hookjob",
			unpredicted: &helmOutcome{Fails: true, Victims: counts{}, Running: counts{"web": 1}, Pending: counts{}}},
		{name: "a class that is deleted", next: []string{annotated(classOf("5"), preInstall+succeeded), usesClass.String()}},
	}
}
