package admission

import (
	"cmp"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// webhookClass takes a stored pod whose template names no class. It returns the pod's class if a
// webhook has set it, and "" if it is or was the default. Nothing records which, so it warns of a guess.
func webhookClass(p *v1.Pod, c *dump.Contents, note Noter) string {
	had, classes := p.Spec.PriorityClassName, c.Cluster.PriorityClasses
	class, present := dump.Find(classes, "", had), dump.DefaultClass(classes)
	const lead = "pods have the class %s although their template names none: it is taken for "
	switch {
	case class == nil || class.GlobalDefault || had == c.FormerDefault:
		return ""
	case present == nil:
		note(lead+"a webhook's, so their replacements keep it; if it is an earlier default, they get priority 0", had)
	case dump.LacksPriority(p): // a default class comes with its priority
	case predatesDefault(p, c):
		note(lead+"an earlier default, so their replacements get the default class %s", had, present.Name)
		return ""
	default:
		note(lead+"a webhook's, so their replacements keep it; if it is an earlier default, they get the class %s", had, present.Name)
	}
	return had
}

// predatesDefault reports whether the pod seems to be from before the cluster's default class became
// the default: it is older than that class, or a younger pod of its controller has got that class.
func predatesDefault(p *v1.Pod, c *dump.Contents) bool {
	classes := c.Cluster.PriorityClasses
	class := cmp.Or(dump.Find(classes, "", c.FormerDefault), dump.DefaultClass(classes))
	if !p.CreationTimestamp.After(class.CreationTimestamp.Time) {
		return true
	}
	owner := metav1.GetControllerOfNoCopy(p)
	return owner != nil && slices.ContainsFunc(c.Cluster.Pods, func(q *v1.Pod) bool {
		if q.Namespace != p.Namespace || q.Spec.PriorityClassName != class.Name || q.CreationTimestamp.Before(&p.CreationTimestamp) {
			return false
		}
		other := metav1.GetControllerOfNoCopy(q)
		return other != nil && other.Kind == owner.Kind && other.Name == owner.Name
	})
}

// precedentClass gives a new pod the class that a webhook gave its precedent in place of the default.
// In a cluster without a default class [Repeat] does that.
func (a *admission) precedentClass() error {
	unnamed := a.earlier != nil && a.earlier.Template.Spec.PriorityClassName == "" && a.pod.Spec.PriorityClassName == ""
	if unnamed && dump.DefaultClass(a.contents.Cluster.PriorityClasses) != nil {
		a.pod.Spec.PriorityClassName = webhookClass(a.earlier.Pod, a.contents, a.note)
	}
	return nil
}
