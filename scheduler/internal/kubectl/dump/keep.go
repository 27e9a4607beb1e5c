package dump

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	nodev1 "k8s.io/api/node/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// keep says which fields of an object are left out while it is read: they make up
// most of a dump, and neither filters nor preemption look at them. Fields that are
// not named are kept with all below them. Arrays are looked through.
type keep struct {
	below map[string]*keep
	drop  map[string]bool
}

// field returns what to keep below a field, and whether to leave it out.
func (k *keep) field(name []byte) (*keep, bool) {
	if k == nil {
		return nil, false
	}
	if k.drop[string(name)] {
		return nil, true
	}
	return k.below[string(name)], false
}

func dropping(names ...string) *keep {
	k := &keep{drop: make(map[string]bool, len(names))}
	for _, name := range names {
		k.drop[name] = true
	}
	return k
}

// Of managedFields only the owners of a workload's spec and of a StorageClass's annotations matter. The fields
// dropped below f:spec are those of pods.
var metadataKept = &keep{
	drop: map[string]bool{"selfLink": true},
	below: map[string]*keep{"managedFields": {below: map[string]*keep{"fieldsV1": {
		drop:  map[string]bool{"f:status": true},
		below: map[string]*keep{"f:spec": dropping("f:containers", "f:initContainers", "f:volumes")},
	}}}},
}

var (
	containersKept = dropping("env", "envFrom", "args", "command", "imagePullPolicy", "lifecycle",
		"livenessProbe", "readinessProbe", "startupProbe", "terminationMessagePath", "terminationMessagePolicy")
	// The statuses of containers tell of resizes under way, and of failures to start.
	statusesKept = &keep{
		drop: dropping("containerID", "imageID", "lastState", "volumeMounts").drop,
		below: map[string]*keep{"state": {
			drop: map[string]bool{"running": true},
			below: map[string]*keep{
				"waiting":    dropping("message"),
				"terminated": dropping("containerID", "message", "startedAt", "finishedAt"),
			},
		}},
	}
)

// podSpecKept, also of the template of a workload.
var podSpecKept = &keep{below: map[string]*keep{
	"containers":          containersKept,
	"initContainers":      containersKept,
	"ephemeralContainers": containersKept,
}}

// fieldsKept are those of any object, whatever its kind, which may be said last.
var fieldsKept = &keep{below: map[string]*keep{
	"metadata": metadataKept,
	"spec":     podSpecKept,
	"status": {
		drop: map[string]bool{"images": true, "podIPs": true, "hostIPs": true},
		below: map[string]*keep{
			"containerStatuses":          statusesKept,
			"initContainerStatuses":      statusesKept,
			"ephemeralContainerStatuses": statusesKept,
		},
	},
}}

// TrimManagedFields frees the managedFields of any object but a workload, a RuntimeClass or a StorageClass,
// whose next manifest they decide about. They are most of an object's memory.
func TrimManagedFields(x metav1.Object) {
	switch x.(type) {
	case *appsv1.Deployment, *appsv1.ReplicaSet, *appsv1.StatefulSet, *appsv1.DaemonSet, *batchv1.Job, *nodev1.RuntimeClass, *storagev1.StorageClass:
	default:
		x.SetManagedFields(nil)
	}
}
