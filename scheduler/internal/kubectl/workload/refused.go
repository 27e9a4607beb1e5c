package workload

import (
	"maps"
	"slices"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/admission"
)

// Refused says of each workload of the input why the API server refuses its next pod, if it does.
// Quota limits are not checked.
func (x *Index) Refused() (map[Key]string, error) {
	refused := map[Key]string{}
	for _, key := range slices.Concat(x.keys, x.podless()) {
		if stored := x.stored(key); stored != nil && stored.Templates[0].Replicas == 0 {
			continue
		}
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

// forbidden judges the workload's next pod, which without a template is like its newest.
func (x *Index) forbidden(key Key) (refusal string, err error) {
	if stored := x.stored(key); stored != nil {
		t := x.newTemplate(key, stored, stored.Templates[0])
		next := t.object(key.Name, "")
		admission.Repeat(next, t.precedent(), x.situation.Contents)
		return x.situation.Forbids(next)
	}
	if pods := x.descendants()[key]; len(pods) > 0 {
		return x.situation.Forbids(kube.PodOf(pods[0]))
	}
	return "", nil
}
