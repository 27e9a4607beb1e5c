package command

import "testing"

func TestTheStatusOfAnExportedVolumeIsDropped(t *testing.T) {
	const starts, waits, forData = "^1 pod started", "^0 pods started", ofClassDisk + ", claimRef: {namespace: default, name: data"
	cluster, user := emptyNodes+fiveGiVolume("other", ""), fiveGiClaim("data", ofClassDisk)+podOfClaim
	released, bound := withStatus(fiveGiVolume("v", ofClassDisk), "phase: Released"), withStatus(fiveGiVolume("v", forData+"}"), "phase: Bound")
	withUID := withStatus(fiveGiVolume("v", forData+", uid: u}"), "phase: Bound")
	exportedClaim := withStatus(fiveGiClaim("data, uid: u", ofClassDisk+", volumeName: v"), "phase: Bound")
	runCases(t, []commandCase{
		{"released", cluster, released + user, "simulate", 0, starts},
		{"bound", cluster, bound + user, "simulate", 0, starts},
		{"being deleted", cluster, fiveGiVolume(`v, deletionTimestamp: "2025-01-01T00:00:00Z"`, ofClassDisk) + user, "simulate", 0, starts},
		{"with its claim", cluster, bound + exportedClaim + podOfClaim, "simulate", 0, starts},
		{"for a pending claim", cluster + withStatus(fiveGiClaim("data", ofClassDisk), "phase: Pending"), released + podOfClaim, "simulate", 0, starts},

		{"the volume exists", cluster + released, released + user, "simulate", 1, waits},
		{"it names the UID of an earlier claim", cluster, withUID + user, "simulate", 1, waits},
		{"the exported claim gets another UID", cluster, withUID + exportedClaim + podOfClaim, "simulate", 1, waits + ".*names an earlier claim"},
	})
}
