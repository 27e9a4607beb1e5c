package command

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestHostnameSelectorStays(t *testing.T) {
	pinned := specOf("", "", "nodeSelector: {kubernetes.io/hostname: a1}")
	cluster := emptyNodes + admittedWeb("Deployment", pinned, pinned) + podDoc("batch-1", "Job", "a1", -1, 3, "")
	next := webOf("Deployment", upgraded(pinned))
	chosen := emptyNodes + admittedWeb("Deployment", plainSpec, pinned)
	runCases(t, []commandCase{
		{"rollout", cluster, next, "simulate", 0, "^1 pod started, 1 evicted"},
		{"one more", cluster, next, "explain --replicas 1 -o name", 0, "^pod/batch-1\n"},
		{"capacity", cluster, next, "capacity", 0, "Room for 0 as it is, and for 3 more"},
		{"a node that admission chose", chosen, webOf("Deployment", plainSpec), "explain --replicas 1", 0, "a1, b1"},
	})
}

// schedulingFields has the alternatives for each field that a pod takes from its template as it is.
var schedulingFields = [][]string{
	{
		"nodeSelector: {kubernetes.io/hostname: a1}", "nodeSelector: {topology.kubernetes.io/zone: a}",
		"nodeSelector: {kubernetes.io/hostname: a1, topology.kubernetes.io/zone: a}",
	},
	{
		apartFrom("db", ""), apartFrom("web", ""),
		requiring("{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a1]}]}"),
		requiring("{matchFields: [{key: metadata.name, operator: In, values: [a1]}]}"),
	},
	{
		"tolerations: [{key: spot, operator: Exists}]", "tolerations: [{operator: Exists}]",
		"tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]",
	},
	{"topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, " +
		"whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]"},
	{
		"initContainers: [{name: init, resources: {requests: {cpu: 2}}}]",
		"initContainers: [{name: init, restartPolicy: Always, resources: {requests: {cpu: 1}}}]",
	},
	{"priorityClassName: high"},
	{"schedulerName: default-scheduler"},
	{securePod},
}

// requiring returns a required node affinity with these terms.
func requiring(terms string) string {
	return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" +
		terms + "]}}}"
}

// If admission did not change a workload's pods, the same template makes the same pods again.
// The reference is a copy of the cluster in which the pod belongs to no workload of the manifest.
func TestSameTemplateChangesNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	others := emptyNodes + nodeDoc("c1") + podDoc("db-0", "Job", "b1", -1, 3, "") +
		doc("scheduling.k8s.io/v1 PriorityClass", "high", "value: 7")
	for range 30 {
		var fields []string
		for _, alternatives := range schedulingFields {
			if r.IntN(2) == 0 {
				fields = append(fields, pick(alternatives...))
			}
		}
		spec := specOf(pick("", secureContainer), pick("", "{name: log}"), strings.Join(fields, ", "))
		kind := pick("Deployment", "StatefulSet", "Rollout")
		owner := pick("", "annotations: {meta.helm.sh/release-name: a}", "labels: {"+fluxLabel+"}")
		web := strings.Replace(admittedWeb(kind, spec, spec), "name: web}", "name: web, "+owner+"}", 1)
		stranger := doc("v1 Pod", "other, uid: u, labels: {app: web}", "spec: {nodeName: a1, "+spec+"}")
		ask := func(cluster, question string) string {
			args := append(strings.Fields(question), "-f", "-", "--pod-file", manifest(t, webOf(kind, spec)))
			code, stdout, stderr := run([]byte(others+cluster), args...)
			if code == ExitError || strings.Contains(stdout+stderr, "admission added") {
				t.Fatalf("%s of %s:\n%s%s", question, web, stdout, stderr)
			}
			return fmt.Sprint(code, " ", stdout)
		}
		const onePod = "explain --replicas 1 -o jsonpath={.pod.requests}{.pod.priority}{.fitNodes}{.statuses}"
		for _, question := range []string{onePod, "capacity -o jsonpath={.nodes}"} {
			if got, want := ask(web, question), ask(stranger, question); got != want {
				t.Errorf("%s of %s:\ngot  %s\nwant %s", question, web, got, want)
			}
		}
		if got := ask(web, "simulate"); !strings.HasPrefix(got, "0 0 pods started, 0 evicted") {
			t.Errorf("%s is rolled out:\n%s", web, got)
		}
	}
}

const fluxLabel = "kustomize.toolkit.fluxcd.io/name: apps"
