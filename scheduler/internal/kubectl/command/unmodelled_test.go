package command

import "testing"

func TestUnmodelledFields(t *testing.T) {
	const (
		inRack   = "schedulingConstraints: {topology: [{key: rack}]}"
		basic    = "schedulingPolicy: {basic: {}}, "
		recreate = "updateStrategy: {type: Recreate},"
		extended = "extendedResourceClaimStatus: {resourceClaimName: c}"
		ignored  = "not modelled"
	)
	group := func(spec string) string {
		return emptyNodes + doc("scheduling.k8s.io/v1beta1 PodGroup", "g", "spec: {priority: 1, "+spec+"}")
	}
	composite := func(spec string) string {
		return emptyNodes + doc("scheduling.k8s.io/v1alpha3 CompositePodGroup", "g", "spec: {priority: 1, "+spec+"}")
	}
	devices := func(attribute string) string {
		return doc("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {}") + doc("resource.k8s.io/v1 ResourceSlice", "s",
			"spec: {driver: gpu, nodeName: a1, pool: {name: a1, resourceSliceCount: 1}, devices: [{name: a, attributes: {numa: {"+attribute+"}}}]}")
	}
	pod := func(status string) string {
		return emptyNodes + withStatus(podDoc("lab-1", "Deployment", "a1", 1, 1, ""), status)
	}
	db := func(spec string, cpu int) string {
		return workloadDoc("StatefulSet", "db", spec, templateOf("db", cpu, ""))
	}
	running := emptyNodes + podDoc("db-0", "StatefulSet", "a1", 100, 1, "")
	resized := pod("conditions: [{type: PodResizePending, reason: Deferred}]")
	const strategy = "Recreate, as in StatefulSet default/db, is not modelled"
	runCases(t, []commandCase{
		{"a group's topology", group(basic + inRack), "", "simulate", ExitYes, "topology.* PodGroup default/g, is not modelled"},
		{"a composite's minimum", composite("schedulingPolicy: {gang: {minGroupCount: 2}}"), "", "simulate", ExitYes,
			"minGroupCount.* CompositePodGroup default/g, are not modelled"},
		{"a composite's topology", composite(basic + inRack), "", "simulate", ExitYes, "topology, as in CompositePodGroup default/g"},
		{"a list of numbers", emptyNodes + devices("ints: [0, 1]"), "", "simulate", ExitYes, "lists, as in ResourceSlice s,"},
		{"a list of strings", emptyNodes + devices("strings: [a]"), "", "simulate", ExitYes, "lists, as in ResourceSlice s,"},
		{"devices are not dumped", pod(extended), "", "simulate", ExitYes, "pod default/lab-1, are not modelled without DeviceClasses"},
		{"claims are not dumped", pod(extended) + devices("int: 0"), "", "simulate", ExitYes, "pod default/lab-1, are not modelled"},
		{"Recreate in the manifest", running + db("", 1), db(recreate, 2), "simulate", ExitYes, strategy},
		{"Recreate in the cluster", running + db(recreate, 1), db("", 2), "explain", ExitYes, strategy},
		{"Recreate under way", running + withStatus(db(recreate, 1), "currentRevision: a, updateRevision: b"), "", "simulate", ExitYes, strategy},
		{"a resize", resized, "", "simulate", ExitYes, "deferred resizes, such as that of default/lab-1, may evict pods"},
		{"devices on 1.38", emptyNodes + devices("int: 0"), "", "simulate --kubernetes-version 1.38", ExitYes, "cpu and memory that devices take"},
	})
	runSilentCases(t, []commandCase{
		{"a plain group", group(basic + "schedulingConstraints: {}"), "", "simulate", ExitYes, ignored},
		{"a plain composite", composite(basic), "", "simulate", ExitYes, ignored},
		{"devices are dumped", pod(extended) + devices("int: 0") + doc("resource.k8s.io/v1 ResourceClaim", "c", "spec: {}"), "", "simulate", ExitYes, ignored},
		{"a finished pod", pod("phase: Succeeded, " + extended), "", "simulate", ExitYes, ignored},
		{"a rolling update", running + db("", 1), db("", 2), "simulate", ExitYes, ignored},
		{"Recreate at rest", running + db(recreate, 1), deploymentOf("web", 1, 1, ""), "simulate", ExitYes, ignored},
		{"a resize on 1.36", resized, "", "simulate --kubernetes-version 1.36", ExitYes, ignored},
	})
}
