package decide

import (
	"context"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/cel"
	"k8s.io/utils/ptr"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/dra"
)

// The library knows no devices of DRA. For a gang's plan, the whole devices of each class are counted as one resource. That
// ignores a request's selectors and constraints. If the count is wrong, the profile refuses the plan, and nobody is evicted for it.

// A deviceKind is a device's name under its driver. Nodes mostly give the same name to like devices, so one is asked for all.
type deviceKind struct{ driver, name string }

// countingDevices returns the cluster to plan on, and adds the members' devices to their requests. It returns nil if the members
// need devices, but none of those can be counted or freed.
func (d *Decider) countingDevices(ctx context.Context, c *preemption.Cluster, gang *preemption.Gang) (*preemption.Cluster, error) {
	classes := d.classesFor(gang.Members)
	if len(classes) == 0 {
		return c, nil
	}
	d.profile.once.Do(func() { d.profile.look(ctx) })
	published, err := d.handle.SharedDRAManager().ResourceSlices().ListWithDeviceTaintRules()
	if err != nil || !slices.Contains(d.profile.plugins, dra.PluginName) {
		return nil, err
	}
	in, counted := c.State(), false
	for _, name := range slices.Sorted(maps.Keys(classes)) {
		onNode, kinds := countClass(ctx, classes[name], published)
		if len(onNode) == 0 {
			continue
		}
		counted = true
		resource := ptr.Deref(classes[name].Spec.ExtendedResourceName, resourcev1.ResourceDeviceClassPrefix+name)
		for i, n := range in.Nodes {
			in.Nodes[i] = new(*n)
			in.Nodes[i].Allocatable = plus(n.Allocatable, resource, onNode[n.Name])
		}
		for _, pods := range [][]*preemption.Pod{in.Pods, gang.Members} {
			for i, p := range pods {
				if n := d.countDevices(kube.PodOf(p), name, kinds); n > 0 {
					pods[i] = new(*p)
					pods[i].Requests = plus(p.Requests, resource, n)
				}
			}
		}
	}
	if !counted {
		return nil, nil
	}
	return preemption.NewCluster(in)
}

func plus(amounts preemption.Resources, name string, n int64) preemption.Resources {
	sum := preemption.Resources{}
	maps.Copy(sum, amounts)
	sum[name] += n
	return sum
}

// classesFor returns, by their names, the classes that the members ask for by claims or as extended resources.
func (d *Decider) classesFor(members []*preemption.Pod) map[string]*resourcev1.DeviceClass {
	classes, manager := map[string]*resourcev1.DeviceClass{}, d.handle.SharedDRAManager()
	add := func(class *resourcev1.DeviceClass, err error) {
		if class != nil && err == nil {
			classes[class.Name] = class
		}
	}
	for i := 0; i < len(members) && manager != nil; i++ { // without DRA there is no manager
		for _, claim := range dra.ClaimsOf(kube.PodOf(members[i]), d.state.claim) {
			for _, request := range claim.Spec.Devices.Requests {
				add(manager.DeviceClasses().Get(ptr.Deref(request.Exactly, resourcev1.ExactDeviceRequest{}).DeviceClassName))
			}
		}
		for name := range members[i].Requests {
			if d.features.EnableDRAExtendedResource {
				add(manager.DeviceClassResolver().GetDeviceClass(v1.ResourceName(name)), nil)
			}
		}
	}
	return classes
}

// countClass counts a class's devices on each node. It counts none if one can be shared or divided, or belongs to no single node.
func countClass(ctx context.Context, class *resourcev1.DeviceClass, published []*resourcev1.ResourceSlice) (map[string]int64, map[deviceKind]bool) {
	onNode, kinds := map[string]int64{}, map[deviceKind]bool{}
	selectors := cel.NewCache(len(class.Spec.Selectors), cel.Features{EnableConsumableCapacity: true})
	for _, slice := range published {
		for _, device := range slice.Spec.Devices {
			kind := deviceKind{slice.Spec.Driver, device.Name}
			if _, asked := kinds[kind]; !asked {
				kinds[kind] = !slices.ContainsFunc(class.Spec.Selectors, func(s resourcev1.DeviceSelector) bool {
					selector, matches := selectors.GetOrCompile(ptr.Deref(s.CEL, resourcev1.CELDeviceSelector{}).Expression), false
					if selector.Error == nil { // after any error the device does not count
						matches, _, _ = selector.DeviceMatches(ctx, cel.Device{Driver: kind.driver, Attributes: device.Attributes, Capacity: device.Capacity})
					}
					return !matches
				})
			}
			if !kinds[kind] {
				continue
			}
			if slice.Spec.NodeName == nil || ptr.Deref(device.AllowMultipleAllocations, false) || len(device.ConsumesCounters) > 0 {
				return nil, nil
			}
			onNode[*slice.Spec.NodeName]++
		}
	}
	return onNode, kinds
}

// countDevices counts the devices of a class that a pod's claims have got, or else ask for.
func (d *Decider) countDevices(pod *v1.Pod, class string, kinds map[deviceKind]bool) (n int64) {
	for _, claim := range dra.ClaimsOf(pod, d.state.claim) {
		for _, got := range ptr.Deref(claim.Status.Allocation, resourcev1.AllocationResult{}).Devices.Results {
			if kinds[deviceKind{got.Driver, got.Device}] && !ptr.Deref(got.AdminAccess, false) {
				n++
			}
		}
		for _, request := range claim.Spec.Devices.Requests {
			if wanted := request.Exactly; claim.Status.Allocation == nil && wanted != nil && wanted.DeviceClassName == class {
				n += wanted.Count
			}
		}
	}
	return n
}
