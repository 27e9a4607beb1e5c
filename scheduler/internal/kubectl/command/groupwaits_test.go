package command

import (
	"fmt"
	"strings"
	"testing"
)

// The expected results in this file are model-labelled.

// membersWithClaims are pending members of 2 CPUs with a claim each.
func membersWithClaims(k claimKind, count int) string {
	return strings.ReplaceAll(k.pods(count), "requests: {cpu: 1}", "requests: {cpu: 2}")
}

// The victims have different grace periods, so the group has a cycle in which it only waits for the slower one.
func TestAWaitKeepsAGroupsPlan(t *testing.T) {
	victims := func(quickCPU int) string {
		return nodeAtNoon("a1", quickCPU+2) + withGrace(10, podOrBare("batch-0", "", "a1", 10, quickCPU, "")) +
			withGrace(60, podOrBare("batch-1", "", "a1", 10, 2, ""))
	}
	stuck := nodeAtNoon("a1", 4) + podOrBare("batch-0", "", "a1", 10, 2, "") + dueAt("11:00:00", podOrBare("old-0", "", "a1", 10, 2, ""))
	for _, k := range claimKinds {
		t.Run(k.name, func(t *testing.T) {
			for _, args := range []string{"simulate", "explain --all-pending"} {
				one, two, warning := k.class+k.offer("a1", 1), k.class+k.offer("a1", 2), "compete for "+k.name
				pair := gangWithMinimum(1) + membersWithClaims(k, 2)
				small := gangOfTwo + k.pods(2) + podOrBare("db-0", "", "a1", 1000, 2, "")
				small += nodeAtNoon("a1", 4) + dueAt("11:00:00", podOrBare("old-0", "", "a1", 10, 2, ""))
				runCases(t, []commandCase{
					{"two members are ready", victims(4) + one + gangOfTwo + membersWithClaims(k, 3), "", args, ExitNo, warning},
					{"one member is ready", victims(2) + one + pair, "", args, ExitNo, warning},
					{"the other is never tried again", stuck + one + pair, "", args, ExitNo, warning},
					{"neither starts", small + one, "", args, ExitNo, warning},
				})
				runSilentCases(t, []commandCase{
					{"enough for both", victims(2) + two + pair, "", args, ExitYes, "compete"},
					{"enough for two that never start", small + two, "", args, ExitNo, "compete"},
					{"enough for the one that is never tried again", stuck + two + pair, "", args, ExitNo, "compete"},
				})
			}
		})
	}
}

// The member never starts, so its claim is still free when the summary explains why.
func TestTheCheckOfAPlanTakesNoVolume(t *testing.T) {
	volumes := claimKinds[1]
	cluster := nodeAtNoon("a1", 4) + dueAt("11:00:00", podOrBare("old-0", "", "a1", 10, 4, "")) + gangOfTwo +
		volumes.class + volumes.offer("a1", 1) + volumes.pods(2)
	runCases(t, []commandCase{{"both members", cluster, "", "simulate --steps", ExitNo, "still pending:\n +train-0, train-1: .*compete for volumes"}})
}

// train-0 starts, and urgent-0 evicts it. low-0 then takes the device, before the replacement of the same name is tried.
func TestAPlanEndsWhenItsMemberIsBound(t *testing.T) {
	devices := claimKinds[0]
	first, ofMember := devices.claim("first")
	second, ofOther := devices.claim("second")
	cluster := emptyNodes + devices.class + devices.offer("a1", 1) + first + second + gangWithMinimum(1) +
		podDoc("train-0", "StatefulSet", "", 100, 2, inTrain+ofMember) + podOrBare("low-0", "", "", 5, 1, ofOther) +
		podDoc("urgent-0", "StatefulSet", "b1", 1000, 3, "")
	const drain = "simulate --steps --what-if 'node b1=drain'"
	runCases(t, []commandCase{{"the course", cluster, "", drain, ExitNo, "train-0 +is evicted.*low-0 +is placed on a1"}})
	runSilentCases(t, []commandCase{{"no warning", cluster, "", drain, ExitNo, "compete"}})
}

// report-0 waits for old-0, which is stuck on a1. The drain brings db-0, which claims that room.
func TestADisplacedNomineeEvictsElsewhere(t *testing.T) {
	const drain = "simulate --what-if 'node c1=drain'"
	old := dueAt("11:00:00", podOrBare("old-0", "", "a1", 10, 4, ""))
	rest := nodesAtNoon + nodeDoc("c1") + podDoc("web-0", "Deployment", "b1", 10, 4, "") + podDoc("db-0", "StatefulSet", "c1", 1000, 4, "") +
		withStatus(podOrBare("report-0", "", "", 100, 4, ""), "nominatedNodeName: a1")
	runCases(t, []commandCase{
		{"a deleted pod", rest + old, "", drain, ExitNo, "down at once: [^\n]*Deployment default/web"},
		{
			"a victim of preemption forbids another one", rest + withStatus(old, disruptedBy("PreemptionByScheduler")), "", drain, ExitNo,
			"settles after 30s: 1 preemption, 0 evictions",
		},
	})
}

// Three members are stuck on a failed node, and count towards the minimum. One replacement fits on b1.
func TestAGangBelowItsMinimumNamesWhatItLacks(t *testing.T) {
	const fail = "simulate --what-if 'node a1=fail'"
	cluster := nodeAtNoon("a1", 12) + nodeDoc("b1")
	for _, name := range []string{"train-0", "train-1", "train-2"} {
		cluster += podDoc(name, "Deployment", "a1", 100, 4, inTrain)
	}
	runCases(t, []commandCase{
		{"below", cluster + gangWithMinimum(3), "", fail, ExitNo, "default/train: [^\n]*below its minimum[^\n]*Insufficient cpu"},
		{"beyond", cluster + gangWithMinimum(1), "", fail, ExitNo, "default/train: it waits for room beyond the gang's minimum"},
	})
}

// urgent-0 takes half of the room that the gang has cleared. Two low pods then get the devices, and the gang is tried again.
func TestAPlanEndsWithItsNominations(t *testing.T) {
	devices := claimKinds[0]
	first, ofFirst := devices.claim("first")
	second, ofSecond := devices.claim("second")
	cluster := nodeAtNoon("a1", 4) + nodeDoc("b1") + devices.class + devices.offer("a1", 2) + gangOfTwo + membersWithClaims(devices, 2) +
		withGrace(60, podOrBare("batch-0", "", "a1", 10, 4, "")) + podDoc("urgent-0", "StatefulSet", "b1", 1000, 2, "") +
		first + second + podOrBare("low-0", "", "", 5, 1, ofFirst) + podOrBare("low-1", "", "", 5, 1, ofSecond) +
		dueAt("12:10:00", podOrBare("old-0", "", "b1", 10, 1, ""))
	const drain = "simulate --steps --what-if 'node b1=drain'"
	runCases(t, []commandCase{{"the course", cluster, "", drain, ExitNo, "train-1 +loses its claim.*low-1 +is placed on a1"}})
	runSilentCases(t, []commandCase{{"no warning", cluster, "", drain, ExitNo, "compete"}})
}

// The gang waits for its slow victim on a1. Meanwhile infer-0 starts there, and takes the only device or volume.
func TestAPodOutsideTheGroupIsNoCompetingMember(t *testing.T) {
	for _, k := range claimKinds {
		for _, release := range []string{"v1.37.1", "v1.38.0"} {
			for _, grace := range []int{10, 20} { // with 10, the gang has a cycle before infer-0 starts
				t.Run(fmt.Sprint(k.name, "/", release, "/", grace), func(t *testing.T) { checkOutsider(t, k, release, grace) })
			}
		}
	}
}

func checkOutsider(t *testing.T, k claimKind, release string, grace int) {
	const onA1 = "nodeSelector: {kubernetes.io/hostname: a1}, "
	claim, spec := k.claim("infer")
	with := func(more string) string {
		cluster := nodeAtNoon("a1", 8) + k.class + k.offer("a1", 1) + claim + podOrBare("infer-0", "", "", 1000, 4, onA1+spec) +
			withGrace(grace, podOrBare("batch-0", "", "a1", 10, 2, "")) + withGrace(20, podOrBare("batch-1", "", "a1", 10, 2, "")) +
			withGrace(60, podOrBare("batch-2", "", "a1", 10, 4, ""))
		return strings.ReplaceAll(cluster+more, "v1.37.1", release)
	}
	members := func(count int) string {
		return strings.ReplaceAll(k.pods(count), "requests: {cpu: 1}", "requests: {cpu: 4}")
	}
	b1 := nodeAtNoon("b1", 4) + k.offer("b1", 1)
	busyB1, launcher := b1+podOrBare("report-0", "", "b1", 20, 4, ""), trainPods(0, onA1, "train-9")
	runSilentCases(t, []commandCase{
		{"one member", with(busyB1 + gangWithMinimum(1) + members(1)), "", "simulate", ExitYes, "compete"},
		{"a launcher without claims waits", with(busyB1 + gangOfTwo + members(1) + launcher), "", "simulate", ExitYes, "compete"},
		{"a launcher without claims starts", with(busyB1 + gangWithMinimum(1) + members(1) + launcher), "", "simulate", ExitYes, "compete"},
		{"a member on each node", with(busyB1 + gangOfTwo + members(2)), "", "simulate", ExitNo, "compete"},
		{"the other member started before the plan", with(b1 + basicGroup + members(2)), "", "simulate", ExitNo, "compete"},
	})
	if grace == 10 { // only a cycle in between shows that the other member has not taken it
		runSilentCases(t, []commandCase{
			{"the other member starts with the plan", with(b1 + gangWithMinimum(1) + members(2)), "", "simulate", ExitNo, "compete"},
		})
	}
	runCases(t, []commandCase{
		{"two members count on it", with(gangOfTwo + membersWithClaims(k, 2)), "", "simulate", ExitNo, "compete for " + k.name},
	})
}

// Both nodes reach the only volume. The plan has one member on each, and the first to start takes it.
func TestMembersOnDifferentNodesCompete(t *testing.T) {
	volumes := claimKinds[1]
	volume := strings.Replace(volumes.offer("a1", 1), "values: [a1]", "values: [a1, b1]", 1)
	members := strings.ReplaceAll(volumes.pods(2), "requests: {cpu: 1}", "requests: {cpu: 4}")
	runCases(t, []commandCase{{"a gang", emptyNodes + volumes.class + volume + gangOfTwo + members, "", "simulate", ExitYes, "compete for volumes"}})
}
