package workload

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// Refused says of each workload of the input why the API server refuses its next pod, if it does.
// Quota limits are not checked.
func (x *Index) Refused() (map[Key]string, error) {
	refused := map[Key]string{}
	for _, key := range slices.Concat(x.keys, x.podless()) {
		refusal, err := x.forbidden(key)
		if err != nil {
			return nil, err
		}
		if refusal == "" {
			refusal = x.Refusal(&preemption.Pod{Namespace: key.Namespace, Owner: key.Owner})
		}
		refused[key] = refusal
	}
	maps.DeleteFunc(refused, func(_ Key, refusal string) bool { return refusal == "" })
	return refused, nil
}

// forbidden returns a refusal only if the template and all pods meet one: a webhook may fix what
// the template lacks, and the template may be newer than the pods.
func (x *Index) forbidden(key Key) (refusal string, err error) {
	var samples []*v1.Pod
	for _, p := range x.pods[key] {
		samples = append(samples, kube.PodOf(p))
	}
	if stored := x.stored(key); stored != nil {
		t := stored.Templates[0]
		if t.Replicas == 0 && key.Kind != "DaemonSet" {
			return "", nil
		}
		p := &v1.Pod{ObjectMeta: t.Pod.ObjectMeta, Spec: t.Pod.Spec}
		p.Namespace = key.Namespace
		samples = append(samples, p)
	}
	for _, p := range samples {
		if refusal, err = x.situation.Forbids(p); err != nil || refusal == "" {
			return "", err
		}
	}
	return refusal, nil
}
