package command

import (
	"fmt"
	"strings"
	"testing"
)

// specOf has the container app with one cpu. The arguments are more of its fields, more containers,
// and more fields of the pod.
func specOf(container, sidecars, pod string) string {
	return fmt.Sprintf("containers: [{name: app, image: v1, resources: {requests: {cpu: 1}}, %s}, %s], %s",
		container, sidecars, pod)
}

func webOf(kind, spec string) string {
	template := "{metadata: {labels: {app: web}}, spec: {" + spec + "}}"
	switch kind {
	case "CronJob":
		return doc("batch/v1 CronJob", "web", "spec: {jobTemplate: {spec: {template: "+template+"}}}")
	case "Rollout":
		return doc("argoproj.io/v1alpha1 Rollout", "web", "spec: {replicas: 1, template: "+template+"}")
	}
	return workloadDoc(kind, "web", "", template)
}

func ownedBy(kind, name string) string {
	return fmt.Sprintf("ownerReferences: [{apiVersion: apps/v1, kind: %s, name: %s, controller: true}]", kind, name)
}

// admittedWeb is a workload of the cluster with its pod web-0 on node a1.
func admittedWeb(kind, template, pod string) string {
	objects, owner := webOf(kind, template), ownedBy(kind, "web")
	if between := map[string]string{"Deployment": "ReplicaSet", "Rollout": "ReplicaSet",
		"CronJob": "Job"}[kind]; between != "" {
		objects += strings.Replace(webOf(between, template), "name: web", "name: web-h, "+owner, 1)
		owner = ownedBy(between, "web-h")
	}
	return objects + doc("v1 Pod", "web-0, uid: u, labels: {app: web}, "+owner, "spec: {nodeName: a1, "+pod+"}")
}

const (
	proxy           = "{name: proxy, resources: {requests: {cpu: 2}}}"
	secureContainer = "securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}"
	securePod       = "securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}"
)

var plainSpec = specOf("", "", "")

func upgraded(spec string) string { return strings.Replace(spec, "image: v1", "image: v2", 1) }

func TestAdmissionOfEachKind(t *testing.T) {
	for _, kind := range []string{"Deployment", "StatefulSet", "DaemonSet", "Rollout", "CronJob"} {
		t.Run(kind, func(t *testing.T) {
			next := webOf(kind, upgraded(plainSpec))
			restricted := emptyNodes + namespaceDoc("restricted")
			secured := restricted + admittedWeb(kind, plainSpec, specOf(secureContainer, "", securePod))
			injected := emptyNodes + admittedWeb(kind, plainSpec, specOf("", proxy, ""))
			cases := []commandCase{
				{"simulate", secured, next, "simulate", 0, "admission added to pod default/web-0"},
				{"explain", secured, next, "explain", 0, "admission added"},
				{"audit", secured, "", "audit", 0, ""},
				{"audit of a change", secured, next, "audit", 0, "adds no finding"},
				{"audit of no change", secured, webOf(kind, plainSpec), "audit", 0, "adds no finding"},
				{"no webhook", restricted + admittedWeb(kind, plainSpec, plainSpec), next, "simulate", 1, "violates"},
				{"the manifest wins", secured, webOf(kind, specOf("securityContext: {privileged: true}", "", "")),
					"audit", 1, "privileged"},
				{"the sidecar counts", injected + doc("v1 ResourceQuota", "q", "spec: {hard: {cpu: 2}}"), next,
					"simulate", 1, "exceeds ResourceQuota"},
			}
			if kind != "DaemonSet" {
				cases = append(cases,
					commandCase{"one more", injected, next, "explain --replicas 1", 0, "requests cpu 3\n"},
					commandCase{"capacity", injected, next, "capacity", 0, "Room for 1 "})
			}
			runCases(t, cases)
		})
	}
}

func TestWhatAdmissionRepeats(t *testing.T) {
	const one = "explain --replicas 1"
	web := func(spec string) string { return webOf("Deployment", spec) }
	cluster := func(template, pod string) string { return emptyNodes + admittedWeb("Deployment", template, pod) }
	sized := func(resources string) string { return "containers: [{name: app, resources: {" + resources + "}}]" }
	injected := cluster(plainSpec, specOf("", proxy, ""))
	secured := namespaceDoc("restricted") + cluster(plainSpec, specOf(secureContainer, "", securePod))
	filled := cluster(sized(""), sized("requests: {cpu: 2, memory: 1Gi}, limits: {cpu: 2}"))
	tainted := func(docs string) string {
		return strings.ReplaceAll(docs, "status: {alloc",
			"spec: {taints: [{key: spot, effect: NoSchedule}]}, status: {alloc")
	}
	tolerant := specOf("", "", "tolerations: [{key: spot, operator: Exists}]")
	class := doc("scheduling.k8s.io/v1 PriorityClass", "high", "value: 7")
	newer := doc("v1 Pod", "web-1, creationTimestamp: '2026-01-01T00:00:00Z', "+ownedBy("ReplicaSet", "web-h"),
		"spec: {nodeName: a1, "+plainSpec+"}")
	runCases(t, []commandCase{
		{"requests", filled, web(sized("")), one, 0, "requests cpu 2, memory 1Gi\n"},
		{"one request changes", filled, web(sized("requests: {cpu: 1}")), one, 0, "requests cpu 1, memory 1Gi\n"},
		{"beyond the added limit", filled, web(sized("requests: {cpu: 3}")), one, 0, "requests cpu 3"},
		{"a LimitRange comes first", filled, web(sized("")) +
			doc("v1 LimitRange", "l", "spec: {limits: [{type: Container, defaultRequest: {cpu: 1}}]}"), one, 0,
			"cpu 1, mem"},
		{"a native sidecar", cluster(plainSpec, specOf("", "", "initContainers: ["+
			strings.Replace(proxy, "name", "restartPolicy: Always, name", 1)+"]")), web(plainSpec), one, 0, "cpu 3\n"},
		{"the manifest's own proxy", injected, web(specOf("", "{name: proxy}", "")), one, 0, "cpu 1\n"},
		{"a container is removed", cluster(specOf("", proxy, ""), specOf("", proxy, "")), web(plainSpec), one, 0,
			"cpu 1\n"},
		{"injection is switched off", injected,
			strings.Replace(web(plainSpec), "app: web", "app: web, sidecar.istio.io/inject: 'false'", 1), one, 0,
			"cpu 1\n"},
		{"the newest pod counts", injected + newer, web(plainSpec), one, 0, "cpu 1\n"},
		{"pods alone", emptyNodes + injected[strings.LastIndex(injected, "---"):], strings.Replace(web(plainSpec),
			"apps/v1, kind: Deployment, metadata: {name: web", "apps/v1, kind: ReplicaSet, metadata: {name: web-h", 1),
			one, 0, "cpu 3\n"},
		{"another workload", injected, strings.ReplaceAll(web(plainSpec), "web", "api"), one, 0, "cpu 1\n"},
		{"another field of a context", secured, web(specOf("securityContext: {runAsUser: 7}", "",
			"securityContext: {fsGroup: 7}")), one, 0, "fits"},
		{"a new container", secured, web(specOf("", "{name: more}", "")), one, 0, "fits"},
		{"a toleration", tainted(cluster(plainSpec, tolerant)), web(specOf("", "", "tolerations: [{key: x}]")), one, 0,
			"fits"},
		{"one that is removed", tainted(cluster(tolerant, tolerant)), web(plainSpec), one, 1, "untolerated"},
		{"a node selector", cluster(plainSpec, specOf("", "", "nodeSelector: {topology.kubernetes.io/zone: a}")),
			web(plainSpec), one, 0, "as it is: a1\\."},
		{"a class", class + cluster(plainSpec, specOf("", "", "priorityClassName: high")), web(plainSpec), one, 0,
			"priority 7,"},
	})
	defaulted := specOf("", "", "tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists}]")
	runSilentCases(t,
		[]commandCase{{"nothing added", cluster(plainSpec, defaulted), web(plainSpec), one, 0, "admission"}})
}

func TestDeviceToleration(t *testing.T) {
	const gpu = "containers: [{name: app, resources: {requests: {example.com/gpu: 1}, limits: {example.com/gpu: 1}}}]"
	const tolerant = gpu + ", tolerations: [{key: example.com/gpu, operator: Exists, effect: NoSchedule}]"
	node := strings.Replace(nodeDoc("a1"), "status: {allocatable: {",
		"spec: {taints: [{key: example.com/gpu, effect: NoSchedule}]}, status: {allocatable: {example.com/gpu: 3, ", 1)
	bare := func(name, spec string) string {
		return doc("v1 Pod", name+", uid: "+name, "spec: {nodeName: a1, "+spec+"}")
	}
	added, train := node+admittedWeb("Deployment", gpu, tolerant), workloadDoc("Job", "train", "", "{spec: {"+gpu+"}}")
	runCases(t, []commandCase{
		{"explain", added, train, "explain", 0,
			"fits.*request example.com/gpu tolerate its taint, as pod default/web-0"},
		{"simulate", added, train, "simulate", 0, "^1 pod started"},
		{"capacity", added, "", "capacity --priority 0 --requests example.com/gpu=1", 0, "Room for 2 "},
		{"what if", added, webOf("Job", plainSpec), "explain --what-if example.com/gpu=1", 0, "fits"},
		{"without a device", added, webOf("Deployment", plainSpec), "explain --replicas 1", 1, "untolerated"},
		{"the template has it", node + admittedWeb("Deployment", tolerant, tolerant), train, "explain", 1,
			"untolerated"},
		{"no template is known", node + bare("x", tolerant), train, "explain", 0, "assumed"},
		{"and a pod lacks it", node + bare("x", tolerant) + bare("z", gpu), train, "explain", 1, "untolerated"},
		{"no evidence", node, train, "explain", 1, "untolerated"},
	})
}
