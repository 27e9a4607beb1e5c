package dump

import (
	"slices"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/utils/ptr"
)

// autoscalers stores the HorizontalPodAutoscalers of all versions as those of v2.
func autoscalers() store {
	s := into(namespaced, func(c *Contents) *[]*autoscalingv2.HorizontalPodAutoscaler { return &c.Autoscalers })
	read := s.read
	s.read = func(c *Contents, p piece) error {
		if p.version != autoscalingv1.SchemeGroupVersion.String() {
			return read(c, p)
		}
		var old autoscalingv1.HorizontalPodAutoscaler
		if err := c.decodeNamed(p, &old, namespaced); err != nil {
			return err
		}
		x := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: old.ObjectMeta}
		x.Spec.MinReplicas, x.Spec.ScaleTargetRef = old.Spec.MinReplicas, autoscalingv2.CrossVersionObjectReference(old.Spec.ScaleTargetRef)
		return insert(c, &c.Autoscalers, x, p, namespaced)
	}
	return s
}

// MinReplicas returns the number to which HorizontalPodAutoscalers raise a workload, 0 if it has none.
func (c *Contents) MinReplicas(w *Workload) int {
	least := int32(0)
	for _, a := range c.Autoscalers {
		if scales(a, w) {
			least = max(least, ptr.Deref(a.Spec.MinReplicas, 1))
		}
	}
	return int(least)
}

func scales(a *autoscalingv2.HorizontalPodAutoscaler, w *Workload) bool {
	target := a.Spec.ScaleTargetRef
	return a.Namespace == w.Namespace && target.Kind == w.Kind && target.Name == w.Name
}

// addScaled adds the cluster's workloads that the manifest's autoscalers scale, as if they were
// applied unchanged.
func (m *Manifest) addScaled(c *Contents) {
	for _, a := range m.others.Autoscalers {
		isTarget := func(w *Workload) bool { return scales(a, w) }
		if slices.ContainsFunc(m.Workloads, isTarget) {
			continue
		}
		stored := c.Workloads()
		i := slices.IndexFunc(stored, isTarget)
		if i < 0 {
			m.untargeted.add(fullName(a.Namespace, a.Name))
			continue
		}
		m.Workloads = append(m.Workloads, stored[i])
	}
}
