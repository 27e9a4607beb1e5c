// Package claims tells the library of the pods' volume claims, so that no waiter takes the room that an old pod's
// replacement needs for its volume.
package claims

import (
	"example.com/preemption"
	"example.com/preemption/internal/waiting"
	"example.com/preemption/kube"
)

// A Reader is embedded in one of an evaluator's filters, where the library finds it.
type Reader struct{}

var _ waiting.VolumeFilter[*preemption.Pod] = Reader{}

// VolumeClaims leaves out ephemeral volumes, because a replacement gets new ones.
func (Reader) VolumeClaims(p *preemption.Pod) (claims []waiting.Claim) {
	pod := kube.PodOf(p)
	if pod == nil {
		return nil
	}
	for i := range pod.Spec.Volumes {
		if claim := pod.Spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			claims = append(claims, waiting.Claim{Namespace: pod.Namespace, Name: claim.ClaimName})
		}
	}
	return claims
}
