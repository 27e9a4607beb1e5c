package stable

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"example.com/preemption"
)

// Scale returns how many pods a controller of that namespace should have.
type Scale func(namespace string, controller metav1.OwnerReference) (int32, error)

// Availability returns what the disruption controller would work out the
// budget's status from, for budgets that have no status yet or whose pods are
// about to change. Pods are those of the cluster; only covered ones count.
//
// Pods listed as disrupted are taken to be so still: when that was is not looked
// at. A failing scale fails the whole, as in the controller.
//
// During a rollout the controller expects the replicas of the Deployment, not the
// sum over its ReplicaSets. So where pods belong to several ReplicaSets of one
// Deployment, scale is first asked for that Deployment, by kind and name. If it
// does not know it (an error, or zero), the ReplicaSets are asked for and added up.
func Availability(b *policyv1.PodDisruptionBudget, pods []*v1.Pod, scale Scale) (preemption.Availability, error) {
	var a preemption.Availability
	spec := field.NewPath("spec")
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	if err != nil {
		return a, objectError("PodDisruptionBudget", b, field.ErrorList{field.Invalid(spec.Child("selector"), metav1.FormatLabelSelector(b.Spec.Selector), err.Error())})
	}
	var wrong field.ErrorList
	if a.MinAvailable, err = amountOf(b.Spec.MinAvailable); err != nil {
		wrong = append(wrong, field.Invalid(spec.Child("minAvailable"), b.Spec.MinAvailable.String(), err.Error()))
	}
	if a.MaxUnavailable, err = amountOf(b.Spec.MaxUnavailable); err != nil {
		wrong = append(wrong, field.Invalid(spec.Child("maxUnavailable"), b.Spec.MaxUnavailable.String(), err.Error()))
	}
	if len(wrong) > 0 {
		return a, objectError("PodDisruptionBudget", b, wrong)
	}
	countPods := a.MinAvailable != nil && !a.MinAvailable.Percent
	countScales := a.MaxUnavailable != nil || a.MinAvailable != nil && !countPods
	seen := make(map[types.UID]bool)
	var workloads []workload
	for _, p := range pods {
		if p.Namespace != b.Namespace || !selector.Matches(labels.Set(p.Labels)) {
			continue
		}
		if _, disrupted := b.Status.DisruptedPods[p.Name]; !disrupted && p.DeletionTimestamp == nil && ready(p) {
			a.Healthy++
		}
		if countPods {
			a.Expected++
		}
		controller := metav1.GetControllerOf(p)
		if !countScales || controller == nil || seen[controller.UID] {
			continue
		}
		seen[controller.UID] = true
		name := deploymentOf(p, controller)
		if i := slices.IndexFunc(workloads, func(w workload) bool { return name != "" && w.deployment == name }); i >= 0 {
			workloads[i].controllers = append(workloads[i].controllers, *controller)
		} else {
			workloads = append(workloads, workload{name, []metav1.OwnerReference{*controller}})
		}
	}
	for _, w := range workloads {
		n, err := w.replicas(b.Namespace, scale)
		if err != nil {
			return a, &ObjectError{"PodDisruptionBudget", b.Namespace, b.Name, err}
		}
		a.Expected += n
	}
	return a, nil
}

// A workload is one controller, or the ReplicaSets of one Deployment.
type workload struct {
	deployment  string
	controllers []metav1.OwnerReference
}

// deploymentOf relies on how a Deployment names its ReplicaSets. It returns "" for other pods.
func deploymentOf(p *v1.Pod, controller *metav1.OwnerReference) string {
	hash := p.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
	if name, ok := strings.CutSuffix(controller.Name, "-"+hash); ok && hash != "" && controller.Kind == "ReplicaSet" {
		return name
	}
	return ""
}

func (w workload) replicas(namespace string, scale Scale) (int, error) {
	if len(w.controllers) > 1 {
		deployment := metav1.OwnerReference{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: "Deployment", Name: w.deployment}
		if n, err := scale(namespace, deployment); err == nil && n > 0 {
			return int(n), nil
		}
	}
	sum := 0
	for _, controller := range w.controllers {
		n, err := scale(namespace, controller)
		if err != nil {
			return 0, fmt.Errorf("scale of %s %s: %w", controller.Kind, controller.Name, err)
		}
		sum += int(n)
	}
	return sum, nil
}

// amountOf reads a number of pods or a percentage, nil if it is not set.
func amountOf(x *intstr.IntOrString) (*preemption.Amount, error) {
	if x == nil {
		return nil, nil
	}
	// Of a hundred pods a percentage is as many as it says.
	n, err := intstr.GetScaledValueFromIntOrPercent(x, 100, true)
	switch {
	case err != nil:
		return nil, err
	case n < 0 || x.Type == intstr.String && n > 100:
		return nil, fmt.Errorf("is out of range")
	}
	return &preemption.Amount{Value: n, Percent: x.Type == intstr.String}, nil
}

func ready(p *v1.Pod) bool {
	c := condition(p, v1.PodReady)
	return c != nil && c.Status == v1.ConditionTrue
}
