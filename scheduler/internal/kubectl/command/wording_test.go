package command

import "testing"

func TestWording(t *testing.T) {
	const near = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}]}}"
	beside := fullNodes + podDoc("web-a", "Deployment", "", 100, 1, near)
	running := emptyNodes + priorityClass("low", 10, "") + priorityClass("high", 1000, "")
	runCases(t, []commandCase{
		{"affinity to a victim", beside, "", "explain web-a", 1, `pods of lower priority \(the pods that it has affinity to are among them\) +a1`},
		{"--min-priority of a workload", beside, "", "explain deploy/web --min-priority", 2, "needs the name of a pod"},
		{"audit of a new Deployment", running, apiOf("Deployment", "", "high"), "audit", 1, "- Deployment default/api has one pod"},
		{"audit of an updated Deployment", running + podDoc("api-a", "Deployment", "a1", 0, 3, "") + apiOf("Deployment", "", ""),
			apiOf("Deployment", "", "high"), "audit", 1, "- Deployment default/api has one pod"},
	})
}
