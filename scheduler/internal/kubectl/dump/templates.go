package dump

import (
	"cmp"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Templates has the pod template of each workload.
type Templates map[identity]*v1.PodSpec

// NewTemplates takes the cluster's workloads, and those of the manifest that the input lacks. The
// manifest may be nil.
func NewTemplates(c *Contents, m *Manifest) Templates {
	all := c.Workloads()
	if m != nil {
		all = slices.Concat(m.Workloads, all)
	}
	templates := Templates{}
	for _, w := range all {
		if len(w.Templates) == 1 && len(w.Templates[0].Pod.Spec.Containers) > 0 {
			templates[identity{w.Kind, w.Namespace, w.Name}] = &w.Templates[0].Pod.Spec
		}
	}
	return templates
}

// Of returns the template of a pod's controller, or nil. A Deployment stands in for its ReplicaSet.
func (t Templates) Of(p *v1.Pod) *v1.PodSpec {
	owner := metav1.GetControllerOfNoCopy(p)
	if owner == nil {
		return nil
	}
	kind, name := workloadOfPod(p)
	return cmp.Or(t[identity{owner.Kind, p.Namespace, owner.Name}], t[identity{kind, p.Namespace, name}])
}
