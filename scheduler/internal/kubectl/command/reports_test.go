package command

import (
	"fmt"
	"strings"
	"testing"
)

// This file plays situations that users have reported in public. Each is rebuilt with invented values, and the right results
// are model-labelled. Reports that need no dump are in internal/suites/reports.

// Both members use one claim, so both belong on the node of its device. Any other answer needs a warning.
func TestReportOfAClaimThatMembersShare(t *testing.T) {
	devices := claimKinds[0]
	claim, spec := devices.claim("one")
	cluster := emptyNodes + gangOfTwo + devices.class + devices.offer("a1", 1) + claim
	runCases(t, []commandCase{
		{
			"both nodes have a device", cluster + devices.offer("b1", 1) + trainPods(1, spec, "train-0", "train-1"), "", "simulate", ExitYes,
			"train-0 +is placed on a1.*train-1 +is placed on a1|compete for devices",
		},
		{"its node holds only one member", cluster + trainPods(3, spec, "train-0", "train-1"), "", "simulate", ExitNo, "^0 pods started"},
	})
}

// Each member prefers a whole card to a half. The first takes the whole one, so kube-scheduler starts neither.
func TestReportOfAWholeOrAHalfCard(t *testing.T) {
	const slice = "spec: {driver: gpu, nodeName: a1, pool: {name: a1, resourceSliceCount: 2}, %s}"
	device := func(name, size string, memory int) string {
		return fmt.Sprintf(`{name: %s, attributes: {size: {string: %s}}, consumesCounters: [{counterSet: card, counters: {memory: {value: "%d"}}}]}`, name, size, memory)
	}
	choice := func(size string) string {
		return fmt.Sprintf(`{name: %s, deviceClassName: gpu, allocationMode: ExactCount, count: 1, `+
			`selectors: [{cel: {expression: 'device.attributes["gpu"].size == "%[1]s"'}}]}`, size)
	}
	devices := []string{device("whole", "whole", 2), device("half-0", "half", 1), device("half-1", "half", 1)}
	cluster := nodeDoc("a1") + gangOfTwo + claimKinds[0].class +
		doc("resource.k8s.io/v1 ResourceSlice", "counters", fmt.Sprintf(slice, `sharedCounters: [{name: card, counters: {memory: {value: "2"}}}]`)) +
		doc("resource.k8s.io/v1 ResourceSlice", "devices", fmt.Sprintf(slice, "devices: ["+strings.Join(devices, ", ")+"]"))
	for _, name := range []string{"train-0", "train-1"} {
		_, spec := claimKinds[0].claim(name)
		request := "spec: {devices: {requests: [{name: a, firstAvailable: [" + choice("whole") + ", " + choice("half") + "]}]}}"
		cluster += doc("resource.k8s.io/v1 ResourceClaim", name+", uid: "+name, request) + trainPods(1, spec, name)
	}
	code, stdout, stderr := run([]byte(cluster), "simulate", "-f", "-")
	if code == ExitError || !strings.HasPrefix(stdout, "0 pods started") && !strings.Contains(stdout, "compete for devices") {
		t.Errorf("exit code %d, want no start or a warning:\n%s%s", code, stdout, stderr)
	}
}

// A member that has finished does not count towards the minimum, so the replacement of another one is never tried.
func TestReportOfAFinishedMember(t *testing.T) {
	job := doc("batch/v1 Job", "train", "spec: {parallelism: 3, completions: 3, template: "+templateOf("train", 4, inTrain)+"}, status: {succeeded: 1, active: 2}")
	cluster := emptyNodes + nodeDoc("c1") + gangWithMinimum(3) + job + withStatus(podDoc("train-0", "Job", "a1", 100, 4, inTrain), "phase: Succeeded") +
		podDoc("train-1", "Job", "b1", 100, 4, inTrain) + trainPods(4, "", "train-2")
	runCases(t, []commandCase{{"the replacement", cluster, "", "simulate", ExitNo, "waits for 1 more member"}})
}

// The old pods of a DaemonSet keep their host port, so a rollout with a surge hangs, and evicts nobody.
func TestReportOfASurgeWithAHostPort(t *testing.T) {
	withPort := func(image, object string) string {
		return strings.Replace(object, "{name: a, ", "{name: a, image: "+image+", ports: [{containerPort: 80, hostPort: 8123}], ", 1)
	}
	const surge = "updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 2, maxUnavailable: 0}},"
	edge := workloadDoc("DaemonSet", "edge", surge, templateOf("edge", 1, ""))
	cluster := emptyNodes + withPort("v1", edge) + podOrBare("batch-0", "", "a1", 10, 1, "")
	for _, node := range []string{"a1", "b1"} {
		cluster += withPort("v1", podDoc("edge-"+node, "DaemonSet", node, 100, 1, ""))
	}
	runCases(t, []commandCase{{"the rollout", cluster, withPort("v2", edge), "simulate", ExitNo, "^0 pods started, 0 evicted.*set maxSurge: 0"}})
}

// A Job has no scale subresource, so a PDB with maxUnavailable over its pods allows nothing, and a drain hangs.
func TestReportOfAPDBOverAJob(t *testing.T) {
	status := `status: {disruptionsAllowed: 0, conditions: [{type: DisruptionAllowed, status: "False", reason: SyncFailed, message: no scale subresource}]}`
	cluster := emptyNodes + workloadDoc("Job", "render", "parallelism: 2, completions: 2,", templateOf("render", 1, "")) +
		podDoc("render-0", "Job", "a1", 100, 1, "") + podDoc("render-1", "Job", "b1", 100, 1, "") +
		doc("policy/v1 PodDisruptionBudget", "render", "spec: {maxUnavailable: 0, selector: {matchLabels: {app: render}}}, "+status)
	runCases(t, []commandCase{{"the drain", cluster, "", "simulate --what-if 'node a1=drain'", ExitNo, "render-0 on a1, by PDB render"}})
}
