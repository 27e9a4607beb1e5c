package command

import "testing"

func TestObjectTwiceInAManifest(t *testing.T) {
	api, class := apiOf("Deployment", "", "c"), priorityClass("c", 9, "")
	plain := doc("v1 Namespace", "default", "")
	quota := func(cpu string) string { return doc("v1 ResourceQuota", "q", "spec: {hard: {cpu: "+cpu+"}}") }
	storage := func(provisioner string) string {
		return doc("storage.k8s.io/v1 StorageClass", "s", "provisioner: "+provisioner)
	}
	fleeting := asHook(class, preInstall+", helm.sh/hook-delete-policy: hook-succeeded")
	job := asHook(workloadDoc("Job", "m", "", classTemplate("m", "c", 1, "")), preInstall)
	const immutable = "already is one of that name.*cannot be changed"
	runCases(t, []commandCase{
		{
			name:    "the later Namespace adds a label",
			cluster: emptyNodes, manifest: plain + namespaceDoc("restricted") + class + api,
			args: "simulate", code: ExitNo, want: "restricted",
		},
		{
			name:    "the later Namespace removes a label",
			cluster: emptyNodes, manifest: namespaceDoc("restricted") + plain + class + api,
			args: "simulate", code: ExitYes, want: "^1 pod started",
		},
		{
			name:    "the later quota counts",
			cluster: emptyNodes, manifest: quota("1") + quota("3") + class + api,
			args: "simulate", code: ExitYes, want: "^1 pod started",
		},
		{
			name:    "a class with another description",
			cluster: fullNodes, manifest: class + priorityClass("c", 9, "description: ours") + api,
			args: "simulate", code: ExitYes, want: "^1 pod started, 1 evicted",
		},
		{
			name:    "a class and then its hook",
			cluster: emptyNodes, manifest: class + fleeting + job + api,
			args: "simulate", code: ExitYes, want: "^2 pods started",
		},
		{
			name:    "a hook and then its class",
			cluster: emptyNodes, manifest: fleeting + class + job + api,
			args: "simulate", code: ExitYes, want: "^2 pods started",
		},
		{
			name:    "a class with two values",
			cluster: emptyNodes, manifest: class + priorityClass("c", 8, "") + api,
			args: "simulate", code: ExitError, want: immutable,
		},
		{
			name:    "a class with two policies",
			cluster: emptyNodes, manifest: class + priorityClass("c", 9, "preemptionPolicy: Never") + api,
			args: "audit", code: ExitError, want: immutable,
		},
		{
			name:    "a StorageClass with two provisioners",
			cluster: emptyNodes, manifest: storage("a") + storage("b") + class + api,
			args: "simulate", code: ExitError, want: immutable,
		},
		{
			name:    "a dump may not have an object twice",
			cluster: emptyNodes + plain + namespaceDoc("restricted"),
			args:    "simulate", code: ExitError, want: "already is one of that name",
		},
	})
}
