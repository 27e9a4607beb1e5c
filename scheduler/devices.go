package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	podresources "k8s.io/component-helpers/resource"
	"k8s.io/dynamic-resource-allocation/deviceclass/extendedresourcecache"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/dynamicresources"
	"k8s.io/kubernetes/pkg/scheduler/util/assumecache"

	"example.com/preemption"
	"example.com/preemption/internal/claimed"
	"example.com/preemption/scheduler/internal/dra"
)

// devices is upstream's DRA manager, with this type in the role of the API server.
type devices struct {
	fwk.SharedDRAManager
	slices   []*resourcev1.ResourceSlice
	resolver *extendedresourcecache.ExtendedResourceCache
	extended []string // the resources that DeviceClasses provide
	claims   cache.ResourceEventHandler
	version  int
}

func newDevices(o *Objects, informers informers.SharedInformerFactory, release preemption.Release) *devices {
	logger := klog.FromContext(silent)
	d := &devices{resolver: extendedresourcecache.NewExtendedResourceCache(logger)}
	d.SharedDRAManager = dynamicresources.NewDRAManager(silent, assumecache.NewAssumeCache(logger, d, "ResourceClaim", "", nil), nil, informers)
	for _, claim := range o.ResourceClaims {
		d.store(claim.DeepCopy())
	}
	for _, slice := range o.ResourceSlices {
		d.slices = append(d.slices, tainted(slice, o.DeviceTaintRules))
	}
	if release.Before(preemption.Release136) {
		return d
	}
	for _, class := range o.DeviceClasses {
		d.resolver.OnAdd(class, true)
		d.extended = append(d.extended, resourcev1.ResourceDeviceClassPrefix+class.Name)
		if name := class.Spec.ExtendedResourceName; name != nil {
			d.extended = append(d.extended, *name)
		}
	}
	return d
}

func tainted(slice *resourcev1.ResourceSlice, rules []*resourcev1.DeviceTaintRule) *resourcev1.ResourceSlice {
	if len(rules) > 0 {
		slice = slice.DeepCopy()
	}
	matches := func(want *string, have string) bool { return want == nil || *want == have }
	for _, rule := range rules {
		for i := range slice.Spec.Devices {
			s, device := rule.Spec.DeviceSelector, &slice.Spec.Devices[i]
			if s != nil && matches(s.Driver, slice.Spec.Driver) && matches(s.Pool, slice.Spec.Pool.Name) && matches(s.Device, device.Name) {
				device.Taints = append(device.Taints, rule.Spec.Taint)
			}
		}
	}
	return slice
}

// AddEventHandler makes d the informer of upstream's cache of claims.
func (d *devices) AddEventHandler(h cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	d.claims = h
	return nil, nil
}

func (d *devices) ResourceSlices() fwk.ResourceSliceLister { return d }
func (d *devices) ListWithDeviceTaintRules() ([]*resourcev1.ResourceSlice, error) {
	return d.slices, nil
}
func (d *devices) DeviceClassResolver() fwk.DeviceClassResolver { return d.resolver }

func (d *devices) ResourceClaims() fwk.ResourceClaimTracker {
	return claimTracker{d.SharedDRAManager.ResourceClaims(), d}
}

// A claimTracker stores an allocation as soon as the plugin reserves it.
type claimTracker struct {
	fwk.ResourceClaimTracker
	devices *devices
}

func (t claimTracker) SignalClaimPendingAllocation(_ types.UID, claim *resourcev1.ResourceClaim) error {
	if claim.Annotations[resourcev1.ExtendedResourceClaimAnnotation] != "" {
		claim.Name = claim.GenerateName + strconv.Itoa(t.devices.version)
	}
	t.devices.store(claim)
	return nil
}

// store takes ownership of a claim.
func (d *devices) store(claim *resourcev1.ResourceClaim) {
	d.version++
	claim.ResourceVersion = strconv.Itoa(d.version)
	claim.UID = cmp.Or(claim.UID, types.UID(claim.Namespace+"/"+claim.Name))
	d.claims.OnAdd(claim, false)
}

// backs reports whether the pod requests an extended resource that devices provide.
func (d *devices) backs(pod *v1.Pod) bool {
	if len(d.extended) == 0 {
		return false
	}
	requests := podresources.PodRequests(pod, podresources.PodResourcesOptions{})
	return slices.ContainsFunc(d.extended, func(name string) bool { _, ok := requests[v1.ResourceName(name)]; return ok })
}

// of returns the claims of a pod that exist.
func (d *devices) of(pod *v1.Pod) []*resourcev1.ResourceClaim {
	return dra.ClaimsOf(pod, d.ResourceClaims().Get)
}

func (d *devices) reserve(pod *v1.Pod) {
	for _, claim := range d.of(pod) {
		claim = claim.DeepCopy()
		claim.Status.ReservedFor = append(claim.Status.ReservedFor, resourcev1.ResourceClaimConsumerReference{Resource: "pods", Name: pod.Name, UID: pod.UID})
		d.store(claim)
	}
}

// release deletes the pod's own claims and deallocates those that only it used.
func (d *devices) release(pod *v1.Pod) (err error) {
	claims := d.of(pod)
	if d.backs(pod) {
		claims, err = d.ResourceClaims().List()
	}
	isPod := func(r resourcev1.ResourceClaimConsumerReference) bool { return r.UID == pod.UID }
	for _, claim := range claims {
		if metav1.IsControlledBy(claim, pod) {
			d.claims.OnDelete(claim)
		} else if slices.ContainsFunc(claim.Status.ReservedFor, isPod) {
			claim = claim.DeepCopy()
			if claim.Status.ReservedFor = slices.DeleteFunc(claim.Status.ReservedFor, isPod); len(claim.Status.ReservedFor) == 0 {
				claim.Status.Allocation = nil
			}
			d.store(claim)
		}
	}
	return err
}

// KnowsDevices reports whether the pod's resource claims all exist. If not, they take no
// part in filtering.
func (p *Profile) KnowsDevices(pod *v1.Pod) bool {
	return len(p.devices.of(pod)) == len(pod.Spec.ResourceClaims)
}

// AddResourceClaim creates a claim.
func (p *Profile) AddResourceClaim(claim *resourcev1.ResourceClaim) {
	p.upstream.latest = nil
	p.devices.store(claim.DeepCopy())
}

// Unlimited is the allocatable amount of a resource that devices provide.
const Unlimited = claimed.Unlimited

// Node returns a node as the cluster has to hold it: extended resources that it lacks and
// that a DeviceClass provides are [Unlimited], so that only its devices decide.
func (p *Profile) Node(n *preemption.Node) *preemption.Node {
	if len(p.devices.extended) == 0 {
		return n
	}
	out := *n
	out.Allocatable = preemption.Resources{}
	maps.Copy(out.Allocatable, n.Allocatable)
	for _, name := range p.devices.extended {
		out.Allocatable[name] = cmp.Or(out.Allocatable[name], Unlimited)
	}
	return &out
}
