package command

import (
	"strings"
	"testing"
)

func TestTheCauseNamesAPendingClaimAndTheVolumeThatItNames(t *testing.T) {
	const names = "claim data names volume v, "
	claim := fiveGiClaim("data", ofClassDisk+", volumeName: v")
	user := claim + podOfClaim
	volumeOf := func(claim, phase string) string {
		return withStatus(fiveGiVolume("v", ofClassDisk+", claimRef: {namespace: default, uid: u, name: "+claim+"}"), "phase: "+phase)
	}
	runCases(t, []commandCase{
		{"missing", nodesWithDisks, user, "simulate", 1, names + "which is not in the input"},
		{"released", emptyNodes + volumeOf("data", "Released"), user, "simulate", 1, names + "whose spec.claimRef still names an earlier claim"},
		{"taken", emptyNodes + volumeOf("first", "Bound"), user, "simulate", 1, names + "which belongs to claim default/first"},
		{"of another class", emptyNodes + fiveGiVolume("v", ""), user, "simulate", 1, names + "whose size, class or modes do not suit it"},
		{"being deleted", emptyNodes + fiveGiVolume(`v, deletionTimestamp: "2025-01-01T00:00:00Z"`, ofClassDisk), user, "simulate", 1, names + "which is being deleted"},
		{"taken by a new claim", emptyNodes + fiveGiVolume("v", ofClassDisk), fiveGiClaim("first", ofClassDisk) + user, "simulate", 1, names + "but is not bound to it"},
		{"a pod of the cluster", emptyNodes + volumeOf("first", "Bound") + withStatus(claim, "phase: Pending") + podOfClaim, "", "explain p", 1, names},
	})
	twoClaims := strings.Replace(podOfClaim, "volumes: [", "volumes: [{name: more, persistentVolumeClaim: {claimName: more}}, ", 1)
	runSilentCases(t, []commandCase{
		{"only the pod's other claim is pending", emptyNodes + fiveGiVolume("v", ofClassDisk), claim + fiveGiClaim("more", "") + twoClaims, "simulate", 1, names},
	})
}
