package command

import "testing"

func TestProfileThatPreemptsForDevices(t *testing.T) {
	profileWith := func(enabled string) string {
		return " --scheduler-config " + manifest(t, `{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
profiles: [{plugins: {multiPoint: {disabled: [{name: DefaultPreemption}, {name: DynamicResources}],
enabled: [`+enabled+`]}}}]}`)
	}
	profile := profileWith("{name: PreemptibleDevices, weight: 2}, {name: Preemption}")
	const request = "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}"
	claimant := func(name string, cpu int, more string) string {
		return doc("resource.k8s.io/v1 ResourceClaim", name, request) +
			podDoc(name, "Job", "", 100, cpu, more+"resourceClaims: [{name: c, resourceClaimName: "+name+"}]")
	}
	free := nodeDoc("a1") + nodeDoc("b1") + doc("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {}") +
		doc("resource.k8s.io/v1 ResourceSlice", "a1", "spec: {driver: gpu, nodeName: a1, pool: {name: a1, resourceSliceCount: 1}, devices: [{name: d}]}") +
		podDoc("web-a", "Deployment", "a1", 1, 1, "")
	taken := free + podDoc("low-a", "Deployment", "a1", 1, 1, "resourceClaims: [{name: c, resourceClaimName: low}]") +
		doc("resource.k8s.io/v1 ResourceClaim", "low", request+", status: {allocation: {devices: {results: [{request: r, driver: gpu, pool: a1, device: d}]}}}")
	gang := gangDoc("train", "") + claimant("train-a", 1, inGroup("train")) + claimant("train-b", 1, inGroup("train"))
	second := func(where string) string {
		return doc("resource.k8s.io/v1 ResourceSlice", "a0", "spec: {driver: gpu, "+where+", pool: {name: a0, resourceSliceCount: 1}, devices: [{name: d}]}")
	}
	const warning = "evictions for devices are not predicted"
	runCases(t, []commandCase{
		{"a pod", taken + claimant("p", 1, ""), "", "explain p" + profile, 1, "held by default/low-a, and this answer does not predict.*" + warning},
		{"in a simulation", taken + claimant("p", 1, ""), "", "simulate" + profile, 1, warning},
		{"on one of two nodes", second("nodeName: b1") + podDoc("big-a", "Deployment", "b1", 900, 4, "") + taken + claimant("p", 1, ""), "", "explain p" + profile, 1, warning},
		{"a gang", taken + gang, "", "explain podgroup train" + profile, 1, warning},
		{"a member", taken + gang, "", "explain train-a" + profile, 1, warning},
		{"a gang that lacks one", free + gang, "", "simulate" + profile, 0, warning},
	})
	runSilentCases(t, []commandCase{
		{"another profile", taken + claimant("p", 1, ""), "", "explain p", 1, warning},
		{"a free device", free + claimant("p", 1, ""), "", "simulate" + profile, 0, "PreemptibleDevices|the plugin Preemption"},
		{"one on another node", second("nodeName: b1") + taken + claimant("p", 1, ""), "", "explain p" + profile, 0, warning},
		{"one of no single node", second("allNodes: true") + taken + claimant("p", 5, ""), "", "explain p" + profile, 1, warning},
		{"no plugin for devices", taken + claimant("p", 1, ""), "", "explain p" + profileWith("{name: Preemption}"), 0, warning},
		{"only cpu is short", free + claimant("p", 4, ""), "", "explain p" + profile, 0, warning},
		{"no claim", taken + podDoc("p", "Job", "", 100, 5, ""), "", "explain p" + profile, 1, warning},
		{"it never preempts", taken + claimant("p", 1, "preemptionPolicy: Never, "), "", "explain p" + profile, 1, warning},
	})
}
