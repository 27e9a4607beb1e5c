package command

import (
	"strings"
	"testing"
)

// The expected answers follow syncBoundClaim of Kubernetes' volume controller.
func TestALostClaimGetsItsVolumeBack(t *testing.T) {
	const starts, waits, forData = "^1 pod started", "^0 pods started", ofClassDisk + ", claimRef: {namespace: default, name: data"
	lost := fiveGiClaim(`data, uid: u, annotations: {pv.kubernetes.io/bind-completed: "yes"}`, ofClassDisk+", volumeName: v")
	cluster := emptyNodes + withStatus(lost, "phase: Lost")
	runCases(t, []commandCase{
		{"the same volume", cluster, fiveGiVolume("v", ofClassDisk) + podOfClaim, "simulate", 0, starts},
		{"with the claim", cluster, fiveGiVolume("v", ofClassDisk) + fiveGiClaim("data", ofClassDisk) + podOfClaim, "simulate", 0, starts},
		{"size and class do not matter", cluster, strings.Replace(fiveGiVolume("v", ""), "5Gi", "1Gi", 1) + podOfClaim, "simulate", 0, starts},
		{"it names the claim's UID", cluster, fiveGiVolume("v", forData+", uid: u}") + podOfClaim, "simulate", 0, starts},

		{"it names another UID", cluster, fiveGiVolume("v", forData+", uid: other}") + podOfClaim, "simulate", 1, waits},
		{"it names the claim without a UID", cluster, fiveGiVolume("v", forData+"}") + podOfClaim, "simulate", 1, waits},
		{"another volume", cluster, fiveGiVolume("w", ofClassDisk) + podOfClaim, "simulate", 1, waits},
		{"a new class", cluster, storageClassDoc("disk"+markedDefault, "") + podOfClaim, "simulate", 1, waits},
	})
}
