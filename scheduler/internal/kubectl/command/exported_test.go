package command

import "testing"

// Applying what kubectl get all has printed changes nothing.
func TestExportedManifest(t *testing.T) {
	const owned = ", ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]"
	set := func(meta string) string { return workloadDoc("ReplicaSet", meta, "", templateOf("web", 4, "")) }
	web := workloadDoc("Deployment", "web", "", templateOf("web", 4, "")) + set("web-h"+owned)
	pods := podDoc("web-a", "Deployment", "a1", 100, 4, "") + withStatus(podDoc("web-b", "Deployment", "a1", 100, 4, ""), "phase: Failed")
	cluster := emptyNodes + web + pods + podDoc("batch-1", "Deployment", "b1", 1, 4, "")
	const nothing, evicts = "^0 pods started, 0 evicted, 0 moved, 0 left pending;", "^1 pod started, 1 evicted"
	runCases(t, []commandCase{
		{
			name:    "a Deployment with its ReplicaSet",
			cluster: cluster, manifest: web,
			args: "simulate", code: ExitYes, want: nothing,
		},
		{
			name:    "with its running and failed pods too",
			cluster: cluster, manifest: pods + web,
			args: "simulate", code: ExitYes, want: nothing,
		},
		{
			name:    "the ReplicaSet alone",
			cluster: cluster, manifest: set("web-h" + owned),
			args: "simulate", code: ExitYes, want: nothing + ".*have a controller",
		},
		{
			name:    "only the cluster names the controller",
			cluster: cluster, manifest: set("web-h"),
			args: "simulate", code: ExitYes, want: nothing,
		},
		{
			name:    "a ReplicaSet without a controller is new",
			cluster: cluster, manifest: set("other"),
			args: "simulate", code: ExitYes, want: evicts,
		},
		{
			name:    "an owned ReplicaSet serves as a template",
			cluster: cluster, manifest: set("web-h" + owned),
			args: "simulate --replicas 1", code: ExitYes, want: evicts,
		},
	})
}
