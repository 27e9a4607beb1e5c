package situation

import (
	"errors"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption/internal/claimed"
	"example.com/preemption/scheduler/internal/dra"
)

// The plugin evicts the pods with fewer devices first, also if they hold those through DRA. This file counts them in the same way.

// deviceClaims are ResourceClaims by their names.
type deviceClaims map[types.NamespacedName]*resourcev1.ResourceClaim

var errNoClaim = errors.New("there is no such claim")

func (d deviceClaims) add(claims ...*resourcev1.ResourceClaim) {
	for _, claim := range claims {
		d[types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name}] = claim
	}
}

func (d deviceClaims) get(namespace, name string) (*resourcev1.ResourceClaim, error) {
	if claim := d[types.NamespacedName{Namespace: namespace, Name: name}]; claim != nil {
		return claim, nil
	}
	return nil, errNoClaim
}

// withDevices returns the Object of a pod.
func (l *Ledger) withDevices(pod *v1.Pod) any {
	return claimed.Join(pod, dra.HeldBy(pod, l.deviceClaims.get, l.deviceSizes))
}
