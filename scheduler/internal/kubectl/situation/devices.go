package situation

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"example.com/preemption/scheduler/internal/kubectl/admission"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// tolerateDevices lets a new pod tolerate the taints of the extended resources that it requests, if
// the cluster's pods show that admission does so.
func (s *Situation) tolerateDevices(p *v1.Pod) {
	for _, t := range dump.DeviceTolerations(&p.Spec) {
		if !admission.Has(p.Spec.Tolerations, t) && s.deviceWitness() != nil {
			p.Spec.Tolerations = append(p.Spec.Tolerations, t)
			s.Note("admission is assumed to let new pods that request %s tolerate its taint, as pod %s does",
				t.Key, klog.KObj(s.deviceWitness()))
		}
	}
}

// deviceWitness returns a pod that has a device's toleration although its template does not, or
// nil. A pod whose template is unknown will do unless another one lacks the toleration.
func deviceWitness(c *dump.Contents) (likely *v1.Pod) {
	templates, refuted := map[string]*v1.PodTemplateSpec{}, false
	for _, w := range c.Workloads() {
		templates[w.Namespace+"/"+w.Name] = w.Templates[0].Pod
	}
	for _, p := range c.Cluster.Pods {
		wanted := dump.DeviceTolerations(&p.Spec)
		lacks := func(spec *v1.PodSpec) bool {
			return slices.ContainsFunc(wanted,
				func(t v1.Toleration) bool { return !admission.Has(spec.Tolerations, t) })
		}
		var template *v1.PodTemplateSpec
		if o := metav1.GetControllerOfNoCopy(p); o != nil {
			name, hash := p.Namespace+"/"+o.Name, "-"+p.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
			template = cmp.Or(templates[name], templates[strings.TrimSuffix(name, hash)])
		}
		switch {
		case len(wanted) == 0:
		case lacks(&p.Spec):
			refuted = true
		case template == nil:
			likely = p
		case lacks(&template.Spec):
			return p
		}
	}
	if refuted {
		return nil
	}
	return likely
}
