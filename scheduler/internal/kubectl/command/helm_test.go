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
