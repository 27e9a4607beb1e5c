package command

import "testing"

func TestACopyGetsItsRuntimeClassAsItIsNow(t *testing.T) {
	const drain = "simulate" + drainA1
	class := func(fields string) string { return doc("node.k8s.io/v1 RuntimeClass", "vm", "handler: vm, "+fields) }
	overhead := func(cpu string) string { return class("overhead: {podFixed: {cpu: " + cpu + "}}") }
	spec := func(fields string) string { return specOf("", "", "runtimeClassName: vm, "+fields) }
	web := func(template, pod string) string { return admittedWeb("Deployment", spec(template), spec(pod)) }
	const inZoneA, inZoneB = "nodeSelector: {topology.kubernetes.io/zone: a}", "nodeSelector: {topology.kubernetes.io/zone: b}"
	sandboxed := emptyNodes + web("", "overhead: {cpu: 1}")
	tainted := nodeDoc("a1") + doc("v1 Node", "b1", "spec: {taints: [{key: vm, effect: NoSchedule}]}, status: {allocatable: {cpu: 4, pods: 9}}")
	swapped := emptyNodes + admittedWeb("Deployment", spec(""), specOf("", "", "runtimeClassName: large, overhead: {cpu: 1}"))
	update := webOf("Deployment", upgraded(spec("")))
	runCases(t, []commandCase{
		{"the same overhead", sandboxed + overhead("1"), "", drain, 0, "1 moved"},
		{"a raised overhead", sandboxed + overhead("4"), "", drain + " --fail-on-outage", 1, "Insufficient cpu"},
		{"a class that the input lacks", sandboxed, "", drain, 0, "1 moved"},
		{"another zone", emptyNodes + web("", inZoneA) + class("scheduling: {"+inZoneB+"}"), "", drain, 0, "1 moved"},
		{"the template's own zone", emptyNodes + web(inZoneA, inZoneA) + class("scheduling: {"+inZoneB+"}"), "", drain, 1, "conflicts with RuntimeClass vm"},
		{"a new toleration", tainted + web("", "") + class("scheduling: {tolerations: [{key: vm, operator: Exists}]}"), "", drain, 0, "1 moved"},
		{"a rollout after the overhead was removed", sandboxed + class(""), update, "explain --replicas 1", 0, "requests cpu 1\n"},
		{"a rollout whose class a webhook swaps", swapped + class(""), update, "explain --replicas 1", 0, "requests cpu 2\n"},
		{"a rollout without the class", sandboxed, update, "explain --replicas 1", 0, "requests cpu 2\n"},
	})
}

func TestAManifestsRuntimeClassIsMergedWithTheExistingOne(t *testing.T) {
	class := func(name, fields string) string {
		return doc("node.k8s.io/v1 RuntimeClass", name, "handler: vm, "+fields)
	}
	const overhead = "overhead: {podFixed: {cpu: 1}}"
	template := specOf("", "", "runtimeClassName: vm")
	running := emptyNodes + admittedWeb("Deployment", template, specOf("", "", "runtimeClassName: vm, overhead: {cpu: 1}"))
	patched := running + class(lastApplied("vm", `"handler":"vm"`), overhead)
	applied := running + class(lastApplied("vm", `"handler":"vm","overhead":{"podFixed":{"cpu":"1"}}`), overhead)
	unrecorded := running + class("vm", overhead)
	ofHelm := running + class("vm, annotations: {meta.helm.sh/release-name: r}", overhead)
	onServer := func(fields string) string {
		entry := "manager: m, operation: Apply, apiVersion: node.k8s.io/v1, fieldsType: FieldsV1, fieldsV1: {" + fields + "}"
		return running + class("vm, managedFields: [{"+entry+"}]", overhead)
	}
	const ownsHandler, ownsOverhead = `"f:handler": {}`, `"f:handler": {}, "f:overhead": {"f:podFixed": {"f:cpu": {}}}`
	pinned := running + class(lastApplied("vm", ""), "scheduling: {nodeSelector: {vm: present}}")
	update, bare := webOf("Deployment", upgraded(template)), class("vm", "")
	const explain, kept, removed = "explain --replicas 1", "requests cpu 2\n", "requests cpu 1\n"
	runCases(t, []commandCase{
		{"an overhead that was added by hand", patched, bare + update, explain, 0, kept},
		{"an overhead of another resource", patched, class("vm", "overhead: {podFixed: {memory: 1}}") + update, explain, 0, "requests cpu 2,"},
		{"a selector that was added by hand", pinned, bare + update, explain, 1, "selector"},
		{"an overhead of an earlier manifest", applied, bare + update, explain, 0, removed},
		{"an overhead of null", patched, class("vm", "overhead: null") + update, explain, 0, removed},
		{"a hook replaces the class", patched, asHook(bare, preUpgrade) + update, explain, 0, removed},
		{"server-side apply owns the overhead", onServer(ownsOverhead), bare + update, explain, 0, removed},
		{"server-side apply does not own it", onServer(ownsHandler), bare + update, explain, 0, kept},
		{"without a record", unrecorded, bare + update, explain, 0, kept + ".*RuntimeClass vm is assumed to keep"},
		{"with Helm", ofHelm, bare + update, explain, 0, removed + ".*RuntimeClass vm is assumed to lose"},
	})
	runSilentCases(t, []commandCase{
		{"a record tells", patched, bare + update, explain, 0, "vm is assumed"},
		{"managedFields tell", onServer(ownsOverhead), bare + update, explain, 0, "vm is assumed"},
		{"nothing is dropped", unrecorded, class("vm", overhead) + update, explain, 0, "vm is assumed"},
	})
}

func TestADefaultLimitBelowItsRequestRefusesACopy(t *testing.T) {
	const drain = "simulate" + drainA1
	limits := func(cpu string) string {
		return doc("v1 LimitRange", "l", "spec: {limits: [{type: Container, default: {cpu: "+cpu+"}}]}")
	}
	sized := func(resources string) string { return "containers: [{name: app, resources: {" + resources + "}}]" }
	web := func(template, pod string) string {
		return emptyNodes + admittedWeb("Deployment", sized(template), sized(pod))
	}
	const two, refused = "requests: {cpu: 2}", "must not exceed the limit of 1"
	runCases(t, []commandCase{
		{"below the request", web(two, two) + limits("1"), "", drain, 1, refused},
		{"without the template", emptyNodes + podDoc("web-a", "Deployment", "a1", 100, 2, "") + limits("1"), "", drain, 1, refused},
		{"at the request", web(two, two) + limits("2"), "", drain, 0, "1 moved"},
		{"a request that the template lacks", web("", two) + limits("1"), "", drain, 0, "1 moved"},
		{"a handwritten pod above its own limit", web(two, two+", limits: {cpu: 1}") + limits("1"), "", drain, 0, "1 moved"},
	})
}
