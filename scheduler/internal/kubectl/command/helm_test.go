package command

import (
	"strings"
	"testing"
)

func TestFieldsThatAChartLacks(t *testing.T) {
	const release, label = "annotations: {meta.helm.sh/release-name: shop}",
		"labels: {app.kubernetes.io/managed-by: Helm}"
	for _, kind := range []string{"Deployment", "StatefulSet", "DaemonSet"} {
		installed := func(mark, spec string) string {
			return nodeDoc("a1") +
				strings.Replace(admittedWeb(kind, spec, spec), "name: web}", "name: web, "+mark+"}", 1)
		}
		chart, cases := webOf(kind, plainSpec), []commandCase(nil)
		for name, spec := range map[string]string{
			"selector":       specOf("", "", "nodeSelector: {topology.kubernetes.io/zone: a}"),
			"affinity":       specOf("", "", apartFrom("db", "")),
			"toleration":     specOf("", "", "tolerations: [{key: k, operator: Exists}]"),
			"container":      specOf("", proxy, ""),
			"init container": specOf("", "", "initContainers: ["+proxy+"]"),
			"host port":      specOf("ports: [{containerPort: 80, hostPort: 80}]", "", ""),
			"request":        strings.Replace(plainSpec, "cpu: 1", "cpu: 1, memory: 1Gi", 1),
		} {
			cases = append(cases,
				commandCase{name, installed(release, spec), chart, "simulate", 0, "^1 pod started.*is updated"},
				commandCase{name + " by label", installed(label, spec), chart, "simulate", 0, "is updated"},
				commandCase{name + " stays", installed(release, spec), webOf(kind, spec), "simulate", 0,
					"is unchanged"},
				commandCase{name + " without Helm", installed("", spec), chart, "simulate", 0, "is unchanged"})
		}
		others := specOf("env: [{name: SET_BY_HAND}], imagePullPolicy: Always", "", "schedulerName: default-scheduler")
		restarted := strings.ReplaceAll(installed(release, others), "{app: web}", "{app: web}, annotations: {at: noon}")
		t.Run(kind, func(t *testing.T) {
			runCases(t, append(cases, commandCase{"never Helm's", restarted, chart, "simulate", 0, "is unchanged"}))
		})
	}
}

func TestRemovedFieldsAreNamed(t *testing.T) {
	const helm, flux = "annotations: {meta.helm.sh/release-name: shop}", "labels: {" + fluxLabel + "}"
	const selector = "nodeSelector: {topology.kubernetes.io/zone: a}"
	installed := func(mark, spec string) string {
		return emptyNodes +
			strings.Replace(admittedWeb("Deployment", spec, spec), "name: web}", "name: web, "+mark+"}", 1)
	}
	lastApplied := `annotations: {kubectl.kubernetes.io/last-applied-configuration: '{}'}`
	web, selecting := webOf("Deployment", plainSpec), specOf("", "", selector)
	larger := strings.Replace(plainSpec, "cpu: 1", "cpu: 1, memory: 1Gi", 1)
	job := strings.Replace(webOf("Job", selecting), "name: web}", "name: web, "+helm+"}", 1)
	runCases(t, []commandCase{
		{"a request", installed(helm, larger), web, "simulate", 0,
			`Helm is assumed to remove .*: containers\[app\].resources.requests.memory;.*updated, as by Helm`},
		{"several", installed(helm, specOf("", proxy, "tolerations: [{operator: Exists}]")), web, "explain", 0,
			`lacks them: containers\[proxy\], tolerations;`},
		{"in an audit", installed(helm, selecting), web, "audit", 0, "Helm is assumed to remove .*: nodeSelector;"},
		{"in a refusal", emptyNodes + job, webOf("Job", plainSpec), "simulate", 2, "Helm .*: nodeSelector;"},
		{"Flux", installed(flux, selecting), web, "simulate", 0,
			"^1 pod started.*server-side apply is assumed to remove .*: nodeSelector;"},
		{"Argo CD", installed("annotations: {argocd.argoproj.io/tracking-id: a}", selecting), web, "simulate", 0,
			"^1 pod started.*as by server-side apply"},
		{"a renamed container", installed(flux, plainSpec), strings.Replace(web, "name: app", "name: main", 1),
			"explain -o jsonpath={.pod.requests.cpu};", 0, `^1;.*containers\[app\]`},
		{"no mark", installed("", selecting), web, "simulate", 0, "^0 pods started.*assumed to keep .*: nodeSelector;"},
	})
	runSilentCases(t, []commandCase{
		{"nothing is dropped", installed(helm, selecting), webOf("Deployment", upgraded(selecting)), "simulate", 0,
			"is assumed to"},
		{"kubectl has a record", installed(lastApplied, selecting), web, "simulate", 0, "is assumed to"},
	})
}

func TestManagedFieldsDecide(t *testing.T) {
	const selector, app = `"f:nodeSelector": {}`, `"f:containers": {'k:{"name":"app"}': {".": {}, "f:name": {}}}`
	entry := func(manager, operation, spec, pod string) string {
		return "{manager: " + manager + ", operation: " + operation + ", apiVersion: apps/v1, fieldsType: FieldsV1, " +
			`fieldsV1: {"f:spec": {` + spec + `"f:template": {"f:spec": {` + pod + `}}}}}, `
	}
	applier := func(pod string) string { return entry("kubectl", "Apply", `"f:selector": {}, `, pod) }
	spec := specOf("", "", "nodeSelector: {topology.kubernetes.io/zone: a}")
	installed := func(mark, entries string) string {
		return emptyNodes + strings.Replace(admittedWeb("Deployment", spec, spec), "name: web}",
			"name: web, managedFields: ["+entries+"], "+mark+"}", 1)
	}
	web, byHand := webOf("Deployment", plainSpec), entry("kubectl-edit", "Update", "", selector)
	const labeller = `{manager: labeller, operation: Apply, apiVersion: apps/v1, fieldsType: FieldsV1, ` +
		`fieldsV1: {"f:metadata": {"f:labels": {"f:selector": {}, "f:handler": {}, "f:provisioner": {}}}}}, `
	const removed, kept = "^1 pod started.*updated, as by server-side apply", "^0 pods started"
	cases := []commandCase{
		{"the manifest had it", installed("", applier(app+", "+selector)), web, "simulate", 0, removed},
		{"it has two owners", installed("", applier(app+", "+selector)+byHand), web, "simulate", 0, kept},
		{"it was set by hand", installed("labels: {"+fluxLabel+"}", applier(app)+byHand), web, "simulate", 0, kept},
		{"also under Helm", installed("annotations: {meta.helm.sh/release-name: a}", applier(app)+byHand), web,
			"simulate", 0, kept},
		{"a controller applied it", installed("", entry("tuner", "Apply", "", selector)+applier(app)), web,
			"simulate", 0, kept},
		{"a controller applied only labels", installed("", labeller+applier(app+", "+selector)), web, "simulate", 0, removed},
		{"nobody applies on the server", installed("", byHand), web, "simulate", 0, kept},
	}
	runCases(t, append(cases, commandCase{"a field of a later release", cases[0].cluster,
		webOf("Deployment", specOf("", "", "future: 1")), "simulate --validate=false", 0, "is assumed to remove"}))
	for i := range cases {
		cases[i].want = "is assumed to"
	}
	runSilentCases(t, cases)
}
