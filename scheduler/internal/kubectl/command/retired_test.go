package command

import (
	"strings"
	"testing"
)

func TestRetiredVersions(t *testing.T) {
	web := deploymentOf("web", 1, 1, "")
	for _, c := range []struct{ retired, present, kind, fields, release string }{
		{"policy/v1beta1", "policy/v1", "PodDisruptionBudget", "spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}", "1.25"},
		{"scheduling.k8s.io/v1beta1", "scheduling.k8s.io/v1", "PriorityClass", "value: 1", "1.22"},
		{"autoscaling/v2beta2", "autoscaling/v2", "HorizontalPodAutoscaler", "spec: {scaleTargetRef: {kind: Deployment, name: web}}", "1.26"},
		{"networking.k8s.io/v1beta1", "networking.k8s.io/v1", "Ingress", "", "1.22"},
	} {
		old := doc(c.retired+" "+c.kind, "x", c.fields)
		warning := "Kubernetes " + c.release + " has removed " + c.kind + " of " + c.retired + `.*: 1 \(x\); change their apiVersion to ` + c.present + "\n"
		runCases(t, []commandCase{
			{c.kind, emptyNodes, web + old, "simulate", 0, warning},
			{c.kind + " in an audit", emptyNodes, web + old, "audit", 0, warning},
		})
		runSilentCases(t, []commandCase{
			{c.kind + " of today", emptyNodes, web + strings.Replace(old, c.retired, c.present, 1), "simulate", 0, "has removed"},
			{c.kind + " in a dump", emptyNodes + fromServer(old), web, "simulate", 0, "has removed"},
		})
	}
	policy := web + doc("admissionregistration.k8s.io/v1beta1 ValidatingAdmissionPolicy", "x", "")
	runCases(t, []commandCase{{"the release that removes it", emptyNodes, policy, "simulate --kubernetes-version 1.34", 0, "1.34 has removed"}})
	runSilentCases(t, []commandCase{
		{"the release before", emptyNodes, policy, "simulate --kubernetes-version 1.33", 0, "has removed"},
		{"a beta kind in a retired version", emptyNodes, web + gangOfTwo, "simulate", 0, "has removed"},
	})
}
