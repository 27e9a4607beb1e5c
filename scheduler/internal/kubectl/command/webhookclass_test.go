package command

import (
	"strings"
	"testing"
)

// storedIn gives an object the metadata that an API server sets, besides the UID.
func storedIn(year, object string) string {
	return marked(object, "resourceVersion: '7', creationTimestamp: '"+year+"-01-01T00:00:00Z'")
}

func TestClassFromAWebhook(t *testing.T) {
	// A pod of web evicts batch-1 if it gets the default class, and waits if it gets the class low.
	normal := priorityClass("normal", 500, isDefault)
	base := emptyNodes + storedIn("2020", normal) + priorityClass("low", 10, "") + priorityClass("mid", 100, "") +
		podDoc("batch-1", "Deployment", "b1", 100, 4, "priorityClassName: mid")
	web := func(replicas int) string { return deploymentOf("web", replicas, 4, "") }
	pod := podDoc("web-a", "Deployment", "a1", 10, 4, "priorityClassName: low")
	younger, older := base+web(1)+storedIn("2021", pod), base+web(1)+storedIn("2019", pod)
	sibling := nodeDoc("c1") + storedIn("2022", podDoc("web-b", "Deployment", "c1", 500, 4, "priorityClassName: normal"))
	const drain, guess = "simulate --what-if node/a1=drain", ".*taken for a webhook's.*they get the class normal"
	runCases(t, []commandCase{
		{
			name:    "a pod that is younger than the default keeps its class",
			cluster: younger,
			args:    drain, code: ExitNo, want: "1 evicted, 0 moved, 1 left pending" + guess,
		},
		{
			name:    "an older pod gets the default",
			cluster: older,
			args:    drain, code: ExitYes, want: "2 evicted, 1 moved.*taken for an earlier default",
		},
		{
			name:    "a younger sibling shows that the default has moved",
			cluster: base + web(2) + storedIn("2021", pod) + sibling,
			args:    drain, code: ExitYes, want: "2 evicted, 1 moved",
		},
		{
			name:    "a new pod gets the class too",
			cluster: younger, manifest: web(2),
			args: "simulate", code: ExitNo, want: "0 evicted, 0 moved, 1 left pending" + guess,
		},
		{
			name:    "a class that the manifest names wins",
			cluster: younger, manifest: deploymentOf("web", 1, 4, "priorityClassName: normal"),
			args: "simulate", code: ExitYes, want: "^1 pod started, 1 evicted",
		},
		{
			name:    "applying the default again does not change its age",
			cluster: older, manifest: normal + web(2),
			args: "simulate", code: ExitYes, want: "web-1 +arrives, priority 500",
		},
	})
}

func TestStoredPodWithoutPriority(t *testing.T) {
	written := func(node string) string {
		return strings.Replace(podDoc("api-a", "Deployment", node, 0, 3, "priorityClassName: high"), "priority: 0, ", "", 1)
	}
	pending := storedIn("2021", written(""))
	running := waitingCluster + nodeDoc("c1") + storedIn("2021", written("c1")) + apiOf("Deployment", "", "")
	runCases(t, []commandCase{
		{
			name:    "it does not preempt",
			cluster: waitingCluster + pending,
			args:    "explain api-a", code: ExitNo, want: "priority 0,.*no spec.priority",
		},
		{
			name:    "a handwritten pod has the value of its class",
			cluster: waitingCluster + written(""),
			args:    "explain api-a", code: ExitYes, want: "priority 1000,",
		},
		{
			name:    "a pod of a manifest has the value of its class",
			cluster: waitingCluster, manifest: pending,
			args: "explain", code: ExitYes, want: "priority 1000,",
		},
		{
			name:    "a low class evicts it",
			cluster: running + oldAPIPod("job-a", "Job"),
			args:    "can-evict api-a", code: ExitNo, want: "for pod default/job-a",
		},
		{
			name:    "its replacement does not preempt",
			cluster: running,
			args:    "simulate --what-if node/c1=drain", code: ExitNo, want: "1 evicted, 0 moved, 1 left pending",
		},
		{
			name:    "a new pod of its workload does not preempt",
			cluster: running, manifest: apiOf("Deployment", "replicas: 2,", ""),
			args: "simulate", code: ExitNo, want: "0 evicted, 0 moved, 1 left pending",
		},
	})
}
