//go:build live

package live

import (
	"os"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// installRouting creates the policy and the binding of the overlay for managed clusters.
func (c *cluster) installRouting() {
	file, err := os.Open("../../deploy/route/policy.yaml")
	c.fatal(err)
	defer file.Close()
	var policy admissionv1.MutatingAdmissionPolicy
	var binding admissionv1.MutatingAdmissionPolicyBinding
	documents := yaml.NewYAMLOrJSONDecoder(file, 4096)
	c.fatal(documents.Decode(&policy))
	c.fatal(documents.Decode(&binding))
	api := c.AdmissionregistrationV1()
	_, err = api.MutatingAdmissionPolicies().Create(c.t.Context(), &policy, metav1.CreateOptions{})
	c.fatal(err)
	_, err = api.MutatingAdmissionPolicyBindings().Create(c.t.Context(), &binding, metav1.CreateOptions{})
	c.fatal(err)
}

func TestRouting(t *testing.T) {
	c := newCluster(t)
	create := func(namespace string, spec v1.PodSpec) (*v1.Pod, error) {
		spec.Containers = []v1.Container{{Name: "c", Image: "none"}}
		pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{GenerateName: "pod-"}, Spec: spec}
		return c.CoreV1().Pods(namespace).Create(t.Context(), pod, metav1.CreateOptions{})
	}
	// Admission sees new priority classes and policies after a delay.
	await := func(scheduler string, spec v1.PodSpec) (pod *v1.Pod) {
		c.eventually("a new pod of "+scheduler, func() (bool, error) {
			var err error
			pod, err = create("default", spec)
			return err == nil && pod.Spec.SchedulerName == scheduler, err
		})
		return pod
	}
	deployment, err := c.AppsV1().Deployments("kube-system").Get(t.Context(), schedulerName, metav1.GetOptions{})
	c.fatal(err)
	own := deployment.Spec.Template.Spec
	older := await(v1.DefaultSchedulerName, v1.PodSpec{PriorityClassName: own.PriorityClassName})
	c.installRouting()
	routed := await(schedulerName, v1.PodSpec{})

	for _, test := range []struct {
		name, namespace string
		spec            v1.PodSpec
		want            string
	}{
		{"names the default scheduler", "default", v1.PodSpec{SchedulerName: v1.DefaultSchedulerName}, schedulerName},
		{"names another scheduler", "default", v1.PodSpec{SchedulerName: "other"}, "other"},
		{"in kube-system", "kube-system", v1.PodSpec{}, v1.DefaultSchedulerName},
		{"the scheduler", "kube-system", own, v1.DefaultSchedulerName},
		{"the scheduler in another namespace", "default", own, v1.DefaultSchedulerName},
		{"only the scheduler's account", "default", v1.PodSpec{ServiceAccountName: own.ServiceAccountName}, schedulerName},
		{"only the scheduler's priority", "default", v1.PodSpec{PriorityClassName: own.PriorityClassName}, schedulerName},
	} {
		pod, err := create(test.namespace, test.spec)
		c.fatal(err)
		if pod.Spec.SchedulerName != test.want {
			t.Errorf("%s: scheduler %s, want %s", test.name, pod.Spec.SchedulerName, test.want)
		}
	}

	// The field is immutable: applying a manifest again fails unless the pod keeps its scheduler.
	for _, pod := range []*v1.Pod{older, routed} {
		want := pod.Spec.SchedulerName
		pod.Labels = map[string]string{"applied": "again"}
		pod.Spec.SchedulerName = v1.DefaultSchedulerName
		updated, err := c.CoreV1().Pods("default").Update(t.Context(), pod, metav1.UpdateOptions{})
		c.fatal(err)
		if updated.Spec.SchedulerName != want {
			t.Errorf("after an update: scheduler %s, want %s", updated.Spec.SchedulerName, want)
		}
	}

	// Going back needs only the binding deleted.
	c.fatal(c.AdmissionregistrationV1().MutatingAdmissionPolicyBindings().Delete(t.Context(), schedulerName, metav1.DeleteOptions{}))
	await(v1.DefaultSchedulerName, v1.PodSpec{})
}
