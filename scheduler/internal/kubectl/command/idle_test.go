package command

import (
	"strings"
	"testing"
)

func TestIdleWorkloads(t *testing.T) {
	suspended := cronJob("worker", "suspend: true", 4)
	scaled := func(kind, more string) string {
		return workloadDoc(kind, "worker", "replicas: 0,", templateOf("worker", 1, more))
	}
	others, pdb := emptyNodes+podDoc("api-a", "Deployment", "a1", 0, 1, ""), pdbDoc("worker", "maxUnavailable: 1", 0)
	relabelled := strings.Replace(scaled("Deployment", ""), "app: worker", "app: other", 1)
	oldSet := strings.Replace(scaled("ReplicaSet", ""), "name: worker",
		"name: worker-h, "+ownedBy("Deployment", "worker"), 1)
	const nothing = "covers no pod"
	runCases(t, []commandCase{
		{"suspended", fullNodes, suspended, "simulate", 0, "^0 pods started, 0 evicted.*is suspended"},
		{"explained", fullNodes, suspended, "explain", 0, "No pending pods.*is suspended"},
		{"not suspended", fullNodes, cronJob("worker", "suspend: false", 4), "simulate", 0, "1 evicted"},
		{"one run by hand", fullNodes, suspended, "explain --replicas 1", 0, "clears node"},
		{"no replicas", fullNodes, scaled("Deployment", "priorityClassName: missing"), "simulate", 0,
			"has no replicas"},
		{"still none", others + scaled("Deployment", ""), scaled("Deployment", ""), "simulate", 0,
			"worker is unchanged"},
		{"a Deployment's PDB", others + scaled("Deployment", "") + pdb, "", "audit", 0, ""},
		{"a StatefulSet's", others + scaled("StatefulSet", "") + pdb, "", "audit", 0, ""},
		{"the ReplicaSet alone", others + oldSet + pdb, "", "audit", 0, ""},
		{"in the manifest", others, scaled("Deployment", "") + pdb, "audit", 0, "adds no finding"},
		{"scaled to zero", others + podDoc("worker-a", "Deployment", "a1", 0, 1, "") + pdb, scaled("Deployment", ""),
			"audit", 0, "no finding"},
		{"the only workload", emptyNodes + podDoc("worker-a", "Deployment", "a1", 0, 1, "") + pdb,
			scaled("Deployment", ""), "audit", 0, "no finding"},
		{"a suspended CronJob's", others, suspended + pdb, "audit", 0, "adds no finding"},
		{"an old failure", others + withStatus(scaled("Deployment", ""), failedCreate("no")), "", "audit", 0, ""},
		{"another label", others + relabelled + oldSet + pdb, "", "audit", 1, nothing},
		{"by the manifest", others + scaled("Deployment", "") + oldSet + pdb, relabelled, "audit", 1, nothing},
		{"another namespace", others +
			strings.Replace(scaled("Deployment", ""), "name: worker", "name: w, namespace: x", 1) + pdb,
			"", "audit", 1, nothing},
	})
}
