package predict

import (
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// noteObjectCounts names the quotas that may refuse a new workload itself or a rollout's ReplicaSet, rather than pods.
func (m *Model) noteObjectCounts() {
	s := m.situation
	for _, a := range m.plan.Applied {
		key := m.plan.KeyOf(a.Sample)
		isNew := !m.plan.Has(key)
		if !isNew && !m.addsReplicaSet(a) {
			continue
		}
		for _, q := range s.Contents.ResourceQuotas {
			if q.Namespace != key.Namespace {
				continue
			}
			for _, name := range slices.Sorted(maps.Keys(q.Spec.Hard)) {
				resource, _, _ := strings.Cut(strings.TrimPrefix(string(name), "count/"), ".")
				countsWorkload := resource == strings.ToLower(key.Kind)+"s" && key.Kind != "Pod"
				countsReplicaSet := resource == "replicasets" && key.Kind == "Deployment"
				mayRefuse := countsWorkload || countsReplicaSet
				if !isNew {
					mayRefuse = countsReplicaSet && !m.hasRoomForReplicaSets(q, name)
				}
				if mayRefuse {
					limit := q.Spec.Hard[name]
					s.Note("ResourceQuota %s/%s limits %s to %s: whether it admits %s was not checked", q.Namespace, q.Name, name, &limit, key)
				}
			}
		}
	}
}

// addsReplicaSet reports whether a workload may add a ReplicaSet, because it is new or rolls out.
func (m *Model) addsReplicaSet(a *workload.Applied) bool {
	isOutdated := func(x simulate.Member) bool { return x.Outdated }
	rolls := !a.Update.Paused && slices.ContainsFunc(a.Members, isOutdated)
	return rolls || !m.plan.Has(m.plan.KeyOf(a.Sample))
}

// hasRoomForReplicaSets reports whether the input shows room in a quota for the manifest's ReplicaSets.
func (m *Model) hasRoomForReplicaSets(q *v1.ResourceQuota, name v1.ResourceName) bool {
	var existing, added int64
	for _, set := range m.situation.Contents.ReplicaSets {
		if set.Namespace == q.Namespace {
			existing++
		}
	}
	// A manifest's quota has no status, so the input's own ReplicaSets have to tell.
	if used, isCounted := q.Status.Used[name]; isCounted {
		existing = used.Value()
	} else if existing == 0 {
		return false
	}
	for _, a := range m.plan.Applied {
		if a.Sample.Namespace == q.Namespace && m.addsReplicaSet(a) {
			added++
		}
	}
	limit := q.Spec.Hard[name]
	return existing+added <= limit.Value()
}
