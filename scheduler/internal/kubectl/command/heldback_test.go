package command

import "testing"

func TestAGroupNamesWhatHoldsItsMembersBack(t *testing.T) {
	const question, noSlices = "explain podgroup/train", "does not try it: for member train-0, it claims devices.*ResourceSlices are not in the input"
	devices := claimKinds[0]
	claiming, gated := emptyNodes+devices.class+devices.pods(2), trainPods(1, hasGate, "train-0")
	leaving := allTerminating(trainPods(1, "", "train-0"))
	runCases(t, []commandCase{
		{"a basic group without ResourceSlices", claiming + basicGroup, "", question, ExitNotTried, noSlices},
		{"a gang without ResourceSlices", claiming + gangOfTwo, "", question, ExitNotTried, noSlices},
		{"all members are gated", emptyNodes + basicGroup + gated, "", question, ExitNotTried, "try it: for member train-0, it has scheduling gates"},
		{
			"one member is gated", emptyNodes + gangOfTwo + gated + trainPods(1, "", "train-1"), "", question, ExitNotTried,
			"needs 2 pods before it is tried, and there are 1; for member train-0, it has scheduling gates",
		},
		{"its only pod is being deleted", emptyNodes + basicGroup + leaving, "", question, ExitNotTried, "none of its pods waits for a node"},
	})
}
