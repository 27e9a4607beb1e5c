package command

import (
	"strings"
	"testing"
)

func workloadDoc(kind, name, spec, template string) string {
	version := "apps/v1 "
	if strings.HasSuffix(kind, "Job") {
		version = "batch/v1 "
	}
	return doc(version+kind, name, "spec: {"+spec+" template: "+template+"}")
}

// withStatus gives the last object of the documents a status.
func withStatus(docs, status string) string {
	return strings.TrimSuffix(docs, "}\n") + ", status: {" + status + "}}\n"
}

func failedCreate(message string) string {
	return `conditions: [{type: ReplicaFailure, status: "True", reason: FailedCreate, message: '` + message + `'}]`
}

func namespaceDoc(level string) string {
	return doc("v1 Namespace", "default, labels: {pod-security.kubernetes.io/enforce: "+level+"}", "")
}

func TestReportedFailures(t *testing.T) {
	const denied, overQuota = `admission webhook "images.example.com" denied the request`, "exceeded quota: q, requested: cpu=5"
	small := templateOf("web", 1, "")
	web := workloadDoc("Deployment", "web", "", small)
	others := emptyNodes + podDoc("api-a", "Deployment", "a1", 1, 1, "")
	refused := others + withStatus(web, failedCreate(denied))
	set := doc("apps/v1 ReplicaSet", "web-h, ownerReferences: [{apiVersion: argoproj.io/v1alpha1, kind: Rollout, name: web, controller: true}]", "spec: {replicas: 2, template: "+small+"}")
	event := func(kind string) string {
		return doc("v1 Event", "e", "reason: FailedCreate, message: '"+denied+"', lastTimestamp: '2026-01-01T00:00:00Z', involvedObject: {kind: "+kind+", namespace: default, name: web}") +
			doc("v1 Event", "later", "reason: Pulled, lastTimestamp: '2026-01-01T00:01:00Z'")
	}
	recovered := strings.Replace(podDoc("web-0", "StatefulSet", "a1", 100, 1, ""), "uid:", "creationTimestamp: '2026-01-01T00:00:30Z', uid:", 1)
	quota := func(cpu string) string { return doc("v1 ResourceQuota", "q", "spec: {hard: {cpu: "+cpu+"}}") }
	noAccount := others + withStatus(web, failedCreate(`serviceaccount "default" not found`))
	runCases(t, []commandCase{
		{"the workload", refused, "", "explain deploy/web", 1, "^1 pod never created.*Deployment default/web: .*FailedCreate.*denied"},
		{"all pending", refused, "", "explain --all-pending", 1, "denied"},
		{"by label", refused, "", "explain --all-pending -l app=web", 1, "denied"},
		{"another label", refused, "", "explain --all-pending -l app=api", 0, "^No pending pods.\n"},
		{"another workload", refused, "", "explain deploy/api", 0, "^No pending pods.\n"},
		{"simulate", refused, "", "simulate", 1, "1 not created.*denied"},
		{"for scripts", refused, "", "simulate -o name", 1, "Warning: Deployment default/web lacks pods.*denied"},
		{"applied again", refused, web, "explain", 1, "denied"},
		{"more of it", refused, web, "capacity", 1, "Room for 0.*denied"},
		{"a new template", refused, workloadDoc("Deployment", "web", "", templateOf("web", 2, "")), "simulate", 0, "only the new template can fix that.*denied"},
		{"a new template with the same account", noAccount, workloadDoc("Deployment", "web", "", templateOf("web", 2, "")), "simulate", 1, "serviceaccount"},
		{"the missing account", noAccount, web + doc("v1 ServiceAccount", "default", ""), "simulate", 0, "^1 pod started"},
		{"only a ReplicaSet tells", others + withStatus(set, failedCreate(denied)), "", "explain rollout/web", 1, "^2 pods never created.*denied"},
		{"the ReplicaSet", others + withStatus(set, failedCreate(denied)), "", "explain rs/web-h", 1, "denied"},
		{"a StatefulSet's event", others + workloadDoc("StatefulSet", "web", "", small) + event("StatefulSet"), "", "explain sts/web", 1, "denied"},
		{"a DaemonSet's event", others + workloadDoc("DaemonSet", "web", "", small) + event("DaemonSet"), "", "explain ds/web", 1, "^2 pods never created.*denied"},
		{"a Job's event", others + workloadDoc("Job", "web", "", small) + event("Job"), "", "explain job/web", 1, "denied"},
		{"a stale event", others + workloadDoc("StatefulSet", "web", "replicas: 2,", small) + recovered + event("StatefulSet"), "", "explain sts/web", 0, "assumed to be created now"},
		{"a quota without a status", others + web + quota("1"), "", "explain deploy/web", 1, "exceeds ResourceQuota default/q"},
		{"a quota that a sidecar exceeds", others + withStatus(web, failedCreate(overQuota)) + quota("4"), "", "explain deploy/web", 1, overQuota},
		{"a raised quota", others + withStatus(web, failedCreate(overQuota)) + quota("1"), web + quota("9"), "simulate", 0, "^1 pod started"},
		{"a LimitRange", others + web + doc("v1 LimitRange", "l", "spec: {limits: [{type: Container, max: {cpu: 500m}}]}"), "", "explain deploy/web", 1, "lack pods:[^W]*LimitRange l"},
		{"created but too large", others + workloadDoc("Deployment", "web", "", templateOf("web", 9, "")), "", "explain deploy/web", 1, "^1 pod not running.*Insufficient cpu"},
		{"pods that the dump lacks", others + withStatus(web, "replicas: 1"), "", "explain deploy/web", 2, "the input has none of them"},
	})
}

func TestForbiddenPods(t *testing.T) {
	plain, host := workloadDoc("Deployment", "web", "", templateOf("web", 1, "")), workloadDoc("Deployment", "web", "", templateOf("web", 1, "hostPID: true"))
	gke := strings.ReplaceAll(emptyNodes, "v1.37.1", "v1.37.1-gke.100")
	critical := strings.Replace(plain, "priority: 100", "priorityClassName: system-node-critical", 1)
	scoped := func(meta, class string) string {
		return doc("v1 ResourceQuota", meta, "spec: {hard: {pods: 9}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: ["+class+"]}]}}")
	}
	system := scoped("critical, namespace: kube-system", "system-node-critical")
	runCases(t, []commandCase{
		{"baseline", emptyNodes + namespaceDoc("baseline"), host, "explain", 1, "Pod Security level baseline of namespace default: host namespaces"},
		{"baseline is met", emptyNodes + namespaceDoc("baseline"), plain, "explain", 0, "fits"},
		{"restricted", emptyNodes + namespaceDoc("restricted"), plain, "simulate", 1, "restricted.*runAsNonRoot"},
		{"a bare pod", emptyNodes + namespaceDoc("restricted"), doc("v1 Pod", "p", podSpec(1, 1, "")), "explain", 1, "Pod default/p: it violates"},
		{"only a warning", emptyNodes + strings.Replace(namespaceDoc("restricted"), "enforce", "warn", 1), host, "explain", 0, "fits"},
		{"the manifest's namespace", emptyNodes, namespaceDoc("baseline") + host, "simulate", 1, "baseline"},
		{"the manifest relaxes it", emptyNodes + namespaceDoc("baseline"), namespaceDoc("privileged") + host, "simulate", 0, "^1 pod started"},
		{"a replacement", emptyNodes + namespaceDoc("baseline") + podDoc("web-a", "Deployment", "a1", 1, 1, "hostPID: true"), "", "simulate --what-if 'node a1=drain'", 1, "1 lost.*baseline"},
		{"capacity by size", emptyNodes + namespaceDoc("restricted"), "", "capacity --priority 1 --requests cpu=4", 0, "Room for 2"},
		{"a namespace on its way out", emptyNodes + doc("v1 Namespace", "default", "status: {phase: Terminating}"), plain, "explain", 1, "is being deleted"},
		{"GKE", gke + system, critical, "explain", 1, "GKE admits pods of class system-node-critical only.*default has none"},
		{"GKE with another scope", gke + system + scoped("q", "high"), critical, "explain", 1, "GKE admits"},
		{"GKE with the chart's quota", gke + system, critical + scoped("q", "system-node-critical"), "explain", 0, "fits"},
		{"GKE without quotas", gke, critical, "explain", 0, "GKE admits.*no ResourceQuotas to tell by"},
		{"not GKE", emptyNodes + system, critical, "explain", 0, "fits"},
	})
}

func TestPreemptionPolicyNeedsItsClass(t *testing.T) {
	class := func(more string) string {
		return emptyNodes + doc("scheduling.k8s.io/v1 PriorityClass", "c", "value: 0, "+more)
	}
	never := specOf("", "", "preemptionPolicy: Never")
	const refused = "would be refused: spec.preemptionPolicy"
	runCases(t, []commandCase{
		{"no class", class(""), webOf("Job", never), "explain", 2, refused},
		{"a pod", class(""), doc("v1 Pod", "p", "spec: {"+never+"}"), "simulate", 2, refused},
		{"an audit", class(""), webOf("Deployment", never), "audit", 2, refused},
		{"a class without a policy", class(""), webOf("Job", never+", priorityClassName: c"), "capacity", 2, refused},
		{"a stored template", class("") + webOf("Deployment", never), "", "simulate", 1, refused},
		{"a built-in class", class(""), webOf("Job", never+", priorityClassName: system-cluster-critical"), "explain", 2, refused},
		{"a missing class", class(""), webOf("Job", never+", priorityClassName: patient"), "explain", 2, "patient"},
		{"a missing class like a built-in one", class(""), webOf("Job", never+", priorityClassName: system-patient"), "explain", 2, "system-patient"},
		{"the default class has it", class("globalDefault: true, preemptionPolicy: Never"), webOf("Job", never),
			"explain", 0, "fits"},
		{"the other policy", class(""), webOf("Job", specOf("", "", "preemptionPolicy: PreemptLowerPriority")),
			"explain", 0, "fits"},
		{"classes are unknown", emptyNodes, webOf("Job", never), "explain", 0, "Never is refused unless"},
	})
}
