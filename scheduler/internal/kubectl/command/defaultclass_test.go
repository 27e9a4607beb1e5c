package command

import (
	"fmt"
	"strings"
	"testing"
)

const (
	defaultMark     = "storageclass.kubernetes.io/is-default-class"
	betaDefaultMark = "storageclass.beta.kubernetes.io/is-default-class"
	defaultIsTrue   = defaultMark + `: "true"`
)

// zonalClass makes volumes only in one zone. The class is named after it.
func zonalClass(zone, annotations, meta string) string {
	return storageClassDoc(fmt.Sprintf("%s, annotations: {%s}, %s", zone, annotations, meta),
		"volumeBindingMode: WaitForFirstConsumer, allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: ["+zone+"]}]}]")
}

func createdIn(year int) string { return fmt.Sprintf(`creationTimestamp: "%d-01-01T00:00:00Z"`, year) }

// podOfClaim needs a whole node, and the claim data.
var podOfClaim = doc("v1 Pod", "p", podSpec(100, 4, mountOf("data")))

// The victim shows the zone of the class that the claim has got.
func TestTheNewestDefaultClassWins(t *testing.T) {
	const inA, inB = "^pod/db-0\n", "^pod/batch-1\n"
	a, b, user := zonalClass("a", defaultIsTrue, ""), zonalClass("b", defaultIsTrue, ""), fiveGiClaim("data", "")+podOfClaim
	storedA := fullNodes + zonalClass("a", defaultIsTrue, createdIn(2025))
	olderB, newerB := zonalClass("b", defaultIsTrue, createdIn(2024)), zonalClass("b", defaultIsTrue, createdIn(2026))
	forced := zonalClass("b", defaultIsTrue+`, argocd.argoproj.io/sync-options: "Force=true,Replace=true"`, "")
	runCases(t, []commandCase{
		{"a new class", storedA, b + user, "explain -o name", 0, inB},
		{"a new class that was exported with its time", storedA, olderB + user, "explain -o name", 0, inB},
		{"a dump without times", fullNodes + a, b + user, "explain -o name", 0, inB},
		{"the newer class is applied again", storedA + newerB, b + user, "explain -o name", 0, inB},
		{"a hook creates the older class again", storedA + olderB, zonalClass("b", defaultIsTrue+", "+preInstall, "") + user, "explain -o name", 0, inB},
		{"Argo CD creates the older class again", storedA + olderB, forced + user, "explain -o name", 0, inB},
		{"the beta mark is enough", storedA, zonalClass("b", defaultMark+`: "false", `+betaDefaultMark+`: "true"`, "") + user, "explain -o name", 0, inB},
		{"a claim before the first default", fullNodes, user + b, "explain -o name", 0, inB},
		{"a claim before a hook's class", storedA, user + zonalClass("b", defaultIsTrue+", "+preInstall, ""), "explain -o name", 0, inB},

		{"a claim before the new class", storedA, user + b, "explain -o name", 0, inA},
		{"a claim before the old class loses its mark", storedA, user + zonalClass("a", defaultMark+`: "false"`, "") + b, "explain -o name", 0, inA},
		{"the older class is applied again", storedA + olderB, b + user, "explain -o name", 0, inA},
		{"an older class becomes a default", storedA + zonalClass("b", "", createdIn(2024)), b + user, "explain -o name", 0, inA},
		{"a new class without the mark", storedA, zonalClass("b", "", "") + user, "explain -o name", 0, inA},
		{"the name decides between two new classes", fullNodes, b + a + user, "explain -o name", 0, inA},
	})
}

// Each manifest lists the claim above the classes.
func TestFluxAndArgoCDApplyClassesBeforeClaims(t *testing.T) {
	const inA, inB = "^pod/db-0\n", "^pod/batch-1\n"
	ofFlux := fullNodes + zonalClass("a", defaultIsTrue, "labels: {kustomize.toolkit.fluxcd.io/name: storage}")
	ofArgoCD := fullNodes + zonalClass("a", defaultIsTrue+", argocd.argoproj.io/tracking-id: storage", "")
	user, b := fiveGiClaim("data", "")+podOfClaim, zonalClass("b", defaultIsTrue, "")
	switchToB := zonalClass("a", defaultMark+`: "false"`, "") + b
	hookUser := fiveGiClaim("data, annotations: {argocd.argoproj.io/hook: PreSync}", "") + podOfClaim
	runCases(t, []commandCase{
		{"Flux", ofFlux, user + switchToB, "explain -o name", 0, inB},
		{"Argo CD", ofArgoCD, user + switchToB, "explain -o name", 0, inB},
		{"Flux manages only a class of another manifest", ofFlux, user + b, "explain -o name", 0, inA},
		{"the claim is an earlier hook", ofArgoCD, hookUser + switchToB, "explain -o name", 0, inA},
	})
}

func TestApplyingAClassAgainKeepsAMarkThatWasSetByHand(t *testing.T) {
	lastApplied := func(annotations string) string {
		return `, kubectl.kubernetes.io/last-applied-configuration: '{"metadata":{"annotations":{` + annotations + `}}}'`
	}
	managedBy := func(entries ...string) string { return "managedFields: [" + strings.Join(entries, ", ") + "]" }
	entry := func(manager, operation string, fields ...string) string {
		return fmt.Sprintf(`{manager: %s, operation: %s, fieldsType: FieldsV1, fieldsV1: {%s}}`, manager, operation, strings.Join(fields, ", "))
	}
	const (
		provisioner = `"f:provisioner": {}`
		mark        = `"f:metadata": {"f:annotations": {"f:` + defaultMark + `": {}}}`
		label       = `"f:metadata": {"f:labels": {"f:team": {}}}`
	)
	const ofHelm, isBetaDefault = ", meta.helm.sh/release-name: r", betaDefaultMark + `: "true"`
	patch, labelling := entry("kubectl-patch", "Update", mark), entry("kubectl-label", "Update", label)
	unmarked := zonalClass("b", "", "")
	for _, c := range []struct {
		name, annotations, meta, manifest string
		stays, warns                      bool
	}{
		{"kubectl apply", defaultIsTrue + lastApplied(""), "", unmarked, true, false},
		{"the beta mark", isBetaDefault + lastApplied(""), "", unmarked, true, false},
		{"the last manifest had only the other mark", defaultIsTrue + lastApplied(`"`+betaDefaultMark+`":"true"`), "", unmarked, true, false},
		{"the manifest switches off only the other mark", isBetaDefault + lastApplied(""), "", zonalClass("b", defaultMark+`: "false"`, ""), true, false},
		{"kubectl create", defaultIsTrue, managedBy(entry("kubectl-create", "Update", provisioner, mark)), unmarked, true, false},
		{"an unknown tool", defaultIsTrue, "", unmarked, true, true},
		{"Helm and a patch", defaultIsTrue + ofHelm, managedBy(entry("helm", "Update", provisioner), patch), unmarked, true, false},
		{"server-side apply and a patch", defaultIsTrue, managedBy(entry("kubectl", "Apply", provisioner), patch), unmarked, true, false},

		{"the last manifest had the mark", defaultIsTrue + lastApplied(`"`+defaultMark+`":"true"`), "", unmarked, false, false},
		{"the last manifest had the beta mark", isBetaDefault + lastApplied(`"`+betaDefaultMark+`":"true"`), "", unmarked, false, false},
		{"the manifest says false", defaultIsTrue + lastApplied(""), "", zonalClass("b", defaultMark+`: "false"`, ""), false, false},
		{"the manifest says null", defaultIsTrue + lastApplied(""), "", zonalClass("b", defaultMark+": null", ""), false, false},
		{"a hook creates the class again", defaultIsTrue + lastApplied(""), "", zonalClass("b", preInstall, ""), false, false},
		{"Helm has set the mark", defaultIsTrue + ofHelm, managedBy(entry("helm", "Update", provisioner, mark), labelling), unmarked, false, false},
		{"server-side apply has set it", defaultIsTrue, managedBy(entry("kubectl", "Apply", provisioner, mark), labelling), unmarked, false, false},
		{"Flux", defaultIsTrue, "labels: {kustomize.toolkit.fluxcd.io/name: k}", unmarked, false, false},
		{"Helm without managedFields", defaultIsTrue + ofHelm, "", unmarked, false, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The claim gets the older default a, unless b keeps its mark.
			cluster := fullNodes + zonalClass("a", defaultIsTrue, createdIn(2024)) + zonalClass("b", c.annotations, createdIn(2025)+", "+c.meta)
			chart, want := c.manifest+fiveGiClaim("data", "")+podOfClaim, "pod/db-0\n"
			if c.stays {
				want = "pod/batch-1\n"
			}
			_, stdout, stderr := run([]byte(chart), "explain", "-o", "name", "-f", manifest(t, cluster), "--pod-file", "-")
			if stdout != want || strings.Contains(stderr, "StorageClass b is assumed") != c.warns {
				t.Errorf("got %q, want %q and a warning (%t):\n%s", stdout, want, c.warns, stderr)
			}
		})
	}
}
