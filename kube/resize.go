package kube

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	helpers "k8s.io/component-helpers/resource"

	"example.com/preemption"
)

// sumRequests adds up a pod's requests as a release does. Releases differ in whether they know
// pod-level requests, and in what a bound pod's status adds while it is resized. The helper has
// the arithmetic of 1.37, so for other releases it gets a copy of the pod that gives their result.
func sumRequests(p *v1.Pod, release preemption.Release) v1.ResourceList {
	options := helpers.PodResourcesOptions{SkipPodLevelResources: release.Before(preemption.Release134)}
	switch {
	case p.Spec.NodeName == "" || release.Before(preemption.Release133):
	case release.Before(preemption.Release137):
		p = withStatusInSpec(p, !release.Before(preemption.Release136))
	default:
		options.UseStatusResources, options.InPlacePodLevelResourcesVerticalScalingEnabled = true, true
		if !release.Before(preemption.Release138) {
			p = withoutOverheadInStatus(p)
		}
	}
	return helpers.PodRequests(p, options)
}

// withStatusInSpec raises each container's requests to those of its status: 1.33 to 1.36 take the
// maximum for each container, where 1.37 takes the maximum of the sums.
func withStatusInSpec(p *v1.Pod, podLevel bool) *v1.Pod {
	infeasible := helpers.IsPodResizeInfeasible(p)
	effective := func(spec, actual, allocated v1.ResourceList) v1.ResourceList {
		if infeasible {
			spec = nil
		}
		return largest(spec, actual, allocated)
	}
	raise := func(containers []v1.Container, statuses []v1.ContainerStatus, counts func(*v1.Container) bool) []v1.Container {
		if len(statuses) == 0 {
			return containers
		}
		containers = slices.Clone(containers)
		for i := range containers {
			c := &containers[i]
			k := slices.IndexFunc(statuses, func(s v1.ContainerStatus) bool { return s.Name == c.Name })
			if k >= 0 && statuses[k].Resources != nil && counts(c) {
				c.Resources.Requests = effective(c.Resources.Requests, statuses[k].Resources.Requests, statuses[k].AllocatedResources)
			}
		}
		return containers
	}

	out := *p
	out.Spec.Containers = raise(p.Spec.Containers, p.Status.ContainerStatuses, func(*v1.Container) bool { return true })
	out.Spec.InitContainers = raise(p.Spec.InitContainers, p.Status.InitContainerStatuses, sidecar)
	if podLevel && p.Spec.Resources != nil && p.Status.Resources != nil {
		all := effective(p.Spec.Resources.Requests, p.Status.Resources.Requests, p.Status.AllocatedResources)
		out.Spec.Resources = &v1.ResourceRequirements{Requests: v1.ResourceList{}}
		for name := range p.Spec.Resources.Requests {
			out.Spec.Resources.Requests[name] = all[name]
		}
	}
	return &out
}

// withoutOverheadInStatus takes out the overhead that kubelets include in a pod's status, which
// 1.38 no longer counts twice.
func withoutOverheadInStatus(p *v1.Pod) *v1.Pod {
	if p.Status.Resources == nil && p.Status.AllocatedResources == nil {
		return p
	}
	net := func(gross v1.ResourceList) v1.ResourceList {
		list := maps.Clone(gross)
		for name, overhead := range p.Spec.Overhead {
			if q, ok := list[name]; ok {
				q = q.DeepCopy()
				if q.Sub(overhead); q.Sign() < 0 {
					q.Set(0)
				}
				list[name] = q
			}
		}
		return list
	}
	out := *p
	out.Status.AllocatedResources, out.Status.Resources = net(p.Status.AllocatedResources), &v1.ResourceRequirements{}
	if p.Status.Resources != nil {
		out.Status.Resources.Requests = net(p.Status.Resources.Requests)
	}
	return &out
}

func largest(lists ...v1.ResourceList) v1.ResourceList {
	most := v1.ResourceList{}
	for _, list := range lists {
		for name, q := range list {
			if have, ok := most[name]; !ok || q.Cmp(have) > 0 {
				most[name] = q.DeepCopy()
			}
		}
	}
	return most
}

func sidecar(c *v1.Container) bool {
	return c.RestartPolicy != nil && *c.RestartPolicy == v1.ContainerRestartPolicyAlways
}
