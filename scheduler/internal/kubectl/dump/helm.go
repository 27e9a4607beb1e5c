package dump

import (
	"encoding/json"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// helm template prints a chart's hooks among its other objects, marked by these annotations.
const (
	hookAnnotation       = "helm.sh/hook"
	hookPolicyAnnotation = "helm.sh/hook-delete-policy"
)

// idleHook reports whether an object is a hook that neither an installation nor an upgrade creates.
func idleHook(p piece) bool {
	var annotations map[string]string
	if json.Unmarshal(lookUp(p.json, "metadata.annotations"), &annotations) != nil {
		return false
	}
	events := strings.ToLower(annotations[hookAnnotation])
	return events != "" && !strings.Contains(events, "-install") && !strings.Contains(events, "-upgrade")
}

// deleteOldHooks deletes the Jobs and pods of the names of the manifest's hooks, as Helm does
// before it creates them.
func (m *Manifest) deleteOldHooks(c *Contents) {
	for _, w := range m.Workloads {
		annotations := w.Object.GetAnnotations()
		if annotations[hookAnnotation] == "" || w.Generated || w.Kind != "Job" && w.Kind != "Pod" {
			continue
		}
		before := len(c.Jobs) + len(c.Cluster.Pods)
		isOld := func(kind, namespace, name string) bool {
			return kind == w.Kind && namespace == w.Namespace && name == w.Name
		}
		isOwned := func(p *v1.Pod) bool {
			owner := metav1.GetControllerOfNoCopy(p)
			return isOld("Pod", p.Namespace, p.Name) || owner != nil && isOld(owner.Kind, p.Namespace, owner.Name)
		}
		job, i := Find(c.Jobs, w.Namespace, w.Name), slices.IndexFunc(c.Cluster.Pods, isOwned)
		if job != nil && i >= 0 {
			w.Replaced = NewPrecedent(&job.Spec.Template, c.Cluster.Pods[i])
		}
		c.Jobs = slices.DeleteFunc(c.Jobs, func(j *batchv1.Job) bool { return isOld("Job", j.Namespace, j.Name) })
		c.Cluster.Pods = slices.DeleteFunc(c.Cluster.Pods, isOwned)
		if len(c.Jobs)+len(c.Cluster.Pods) == before {
			continue
		}
		m.replacedHooks.add(w.String())
		if policy := annotations[hookPolicyAnnotation]; policy != "" && !strings.Contains(policy, "before-hook-creation") {
			m.lingeringHooks.add(w.String())
		}
	}
}
