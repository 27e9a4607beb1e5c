package stable

import (
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
)

// A requester adds up one pod's requests as a release does. The arithmetic is here because that of
// k8s.io/component-helpers follows the version that is linked, not the cluster's.
type requester struct {
	pod     *v1.Pod
	newer   NewerFields
	release preemption.Release
}

// sum returns the containers' requests, replaced by pod-level ones where there are any, plus the
// overhead.
func (r requester) sum() v1.ResourceList {
	if !r.release.Before(preemption.Release138) {
		r.newer = r.newer.without(r.pod.Spec.Overhead)
	}
	total := r.containers()
	for name, q := range r.podLevel() {
		if allowedAtPodLevel(name) {
			total[name] = q.DeepCopy()
		}
	}
	add(total, r.pod.Spec.Overhead)
	return total
}

// countsStatus reports whether the pod's status counts, given the release that introduced that.
func (r requester) countsStatus(since preemption.Release) bool {
	return r.pod.Spec.NodeName != "" && !r.release.Before(since)
}

// containers takes, during a resize, the largest of what is desired, allocated and in effect: 1.33
// to 1.36 for each container, and 1.37 for the sums.
func (r requester) containers() v1.ResourceList {
	switch {
	case !r.countsStatus(preemption.Release133):
		return r.aggregate(specRequests)
	case !r.countsStatus(preemption.Release137):
		return r.aggregate(r.largestOfContainer)
	}
	desired := r.desired(r.aggregate(specRequests))
	if allocated, actual := r.newer.AllocatedResources, r.newer.requests(); allocated != nil && actual != nil {
		return largest(desired, allocated, actual)
	}
	return largest(desired, r.aggregate(r.allocated), r.aggregate(r.actual))
}

// podLevel returns the pod-level requests that count, nil if there are none.
func (r requester) podLevel() v1.ResourceList {
	if r.pod.Spec.Resources == nil || r.release.Before(preemption.Release134) {
		return nil
	}
	spec := r.pod.Spec.Resources.Requests
	if !slices.ContainsFunc(slices.Collect(maps.Keys(spec)), allowedAtPodLevel) {
		return nil
	}
	if !r.countsStatus(preemption.Release136) || r.newer.Resources == nil {
		return spec
	}
	all := largest(r.desired(spec), r.newer.AllocatedResources, r.newer.requests())
	if r.countsStatus(preemption.Release137) {
		return all
	}
	named := v1.ResourceList{} // 1.36 reads only the resources that the spec names
	for name := range spec {
		named[name] = all[name]
	}
	return named
}

func allowedAtPodLevel(name v1.ResourceName) bool {
	return name == v1.ResourceCPU || name == v1.ResourceMemory || strings.HasPrefix(string(name), v1.ResourceHugePagesPrefix)
}

// aggregate returns the most that the containers need at one time. An init container runs beside
// the sidecars before it, and the ordinary containers beside all sidecars.
func (r requester) aggregate(requests func(*v1.Container) v1.ResourceList) v1.ResourceList {
	running := v1.ResourceList{}
	var starting []v1.ResourceList
	for i := range r.pod.Spec.InitContainers {
		c := &r.pod.Spec.InitContainers[i]
		if sidecar(c) {
			add(running, requests(c))
			continue
		}
		step := running.DeepCopy()
		add(step, requests(c))
		starting = append(starting, step)
	}
	for i := range r.pod.Spec.Containers {
		add(running, requests(&r.pod.Spec.Containers[i]))
	}
	raise(running, starting...)
	return running
}

func specRequests(c *v1.Container) v1.ResourceList { return c.Resources.Requests }

// desired returns a spec's requests, unless the kubelet has refused the resize to them.
func (r requester) desired(spec v1.ResourceList) v1.ResourceList {
	if c := condition(r.pod, v1.PodResizePending); c != nil && c.Reason == v1.PodReasonInfeasible {
		return nil
	}
	return spec
}

func (r requester) allocated(c *v1.Container) v1.ResourceList {
	if s, _ := r.statusOf(c); s != nil && s.AllocatedResources != nil {
		return s.AllocatedResources
	}
	return r.desired(c.Resources.Requests)
}

func (r requester) actual(c *v1.Container) v1.ResourceList {
	if s, _ := r.statusOf(c); s != nil && s.Resources != nil && s.Resources.Requests != nil {
		return s.Resources.Requests
	}
	return r.allocated(c)
}

func (r requester) largestOfContainer(c *v1.Container) v1.ResourceList {
	s, init := r.statusOf(c)
	if s == nil || s.Resources == nil || init && !sidecar(c) {
		return c.Resources.Requests
	}
	return largest(r.desired(c.Resources.Requests), s.Resources.Requests, s.AllocatedResources)
}

// statusOf returns a container's status, or nil, and whether it is that of an init container.
func (r requester) statusOf(c *v1.Container) (status *v1.ContainerStatus, init bool) {
	for kind, list := range [][]v1.ContainerStatus{r.pod.Status.ContainerStatuses, r.pod.Status.InitContainerStatuses} {
		for i := range list {
			if list[i].Name == c.Name {
				return &list[i], kind == 1
			}
		}
	}
	return nil, false
}

func (f NewerFields) requests() v1.ResourceList {
	if f.Resources == nil {
		return nil
	}
	return f.Resources.Requests
}

// without takes out the overhead that kubelets include in a pod's status, which 1.38 no longer
// counts twice.
func (f NewerFields) without(overhead v1.ResourceList) NewerFields {
	if f.Resources == nil && f.AllocatedResources == nil {
		return f
	}
	net := func(gross v1.ResourceList) v1.ResourceList {
		list := gross.DeepCopy()
		for name, q := range list {
			q.Sub(overhead[name])
			if q.Sign() < 0 {
				q.Set(0)
			}
			list[name] = q
		}
		return list
	}
	f.AllocatedResources, f.Resources = net(f.AllocatedResources), &v1.ResourceRequirements{Requests: net(f.requests())}
	return f
}

func add(sum, list v1.ResourceList) {
	for name, q := range list {
		total := sum[name]
		total.Add(q)
		sum[name] = total
	}
}

func raise(most v1.ResourceList, lists ...v1.ResourceList) {
	for _, list := range lists {
		for name, q := range list {
			if have, ok := most[name]; !ok || q.Cmp(have) > 0 {
				most[name] = q.DeepCopy()
			}
		}
	}
}

func largest(lists ...v1.ResourceList) v1.ResourceList {
	most := v1.ResourceList{}
	raise(most, lists...)
	return most
}

func sidecar(c *v1.Container) bool {
	return c.RestartPolicy != nil && *c.RestartPolicy == v1.ContainerRestartPolicyAlways
}
