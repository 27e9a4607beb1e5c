package decide

import (
	"context"
	"reflect"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	helpers "k8s.io/component-helpers/resource"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	v1helper "k8s.io/kubernetes/pkg/apis/core/v1/helper"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/dra"
)

// profile is what has to be known about the plugins of the scheduler's profile.
type profile struct {
	handle       fwk.Handle
	features     feature.Features
	registration func() registration
	once         sync.Once
	// plugins are the Filter plugins in their order, without the Decider's own, in whose dry runs no eviction matters.
	plugins []string
	listed  bool
	// counting says that NodeResourcesFit counts every resource: it has the default
	// arguments, as far as they matter to its Filter.
	counting bool
}

// ofNode are the Filter plugins for which the pods on a node make no difference.
var ofNode = sets.New(names.NodeName, names.NodeUnschedulable, names.TaintToleration, names.NodeAffinity,
	names.VolumeBinding, names.VolumeZone, names.NodeDeclaredFeatures)

// look finds out about the profile, which is complete only once the scheduler
// runs.
func (p *profile) look(ctx context.Context) {
	if lister, ok := p.handle.(interface{ ListPlugins() *config.Plugins }); ok {
		p.listed = true
		for _, x := range lister.ListPlugins().Filter.Enabled {
			if own := p.registration().filter; own == nil || own.Name() != x.Name {
				p.plugins = append(p.plugins, x.Name)
			}
		}
	}
	p.counting = countsEverything(p.handle)
	logger := klog.FromContext(ctx)
	switch {
	case !p.listed:
		logger.Info("The filters of the profile are unknown: preemption looks at every node in turn", "profile", p.handle.ProfileName())
	case !slices.Contains(p.plugins, names.NodeResourcesFit):
		logger.Info("NodeResourcesFit is not in the profile: preemption looks at every node in turn", "profile", p.handle.ProfileName())
	case !p.counting:
		logger.Info("NodeResourcesFit is not in its default configuration: for pods that request extended resources preemption looks at every node in turn",
			"profile", p.handle.ProfileName())
	}
}

// inTree are the Filter plugins that are known to keep the contract of a dry run.
var inTree = ofNode.Union(sets.New(names.NodePorts, names.NodeResourcesFit, names.VolumeRestrictions, names.NodeVolumeLimits,
	names.PodTopologySpread, names.InterPodAffinity, names.DynamicResources, dra.PluginName))

// ofOwnPods are the Filter plugins for which the pods on other nodes make no difference.
var ofOwnPods = ofNode.Union(sets.New(names.NodePorts, names.NodeResourcesFit, names.NodeVolumeLimits, dra.PluginName))

// seesOtherNodes reports whether an eviction on one node can change what the cycle's filters say of another.
func (p *profile) seesOtherNodes(cycle fwk.CycleState) bool {
	return !p.listed || !ofOwnPods.Union(cycle.GetSkipFilterPlugins()).HasAll(p.plugins...)
}

// filters returns the profile's filters for one preemptor. Where a plugin does what
// one of the library's own filters does, that one takes its place; with
// NodeResources the library knows which nodes are worth a look, elsewhere it has to
// look at all. The last of the filters stands for the rest of the profile.
func (p *profile) filters(ctx context.Context, cycle fwk.CycleState, pod *v1.Pod, statuses fwk.NodeToStatusReader, s *state) (filters []preemption.Filter, rest *profileFilter) {
	p.once.Do(func() { p.look(ctx) })
	skipped := cycle.GetSkipFilterPlugins()
	f := &profileFilter{ctx: ctx, cycle: cycle, pod: pod, statuses: statuses, state: s, handle: p.handle, skip: skipped, listed: p.listed, order: p.plugins}
	if !p.listed {
		return []preemption.Filter{f}, f
	}
	for _, name := range p.plugins {
		if skipped.Has(name) {
			continue
		}
		if builtin := p.builtin(name, pod, s); builtin != nil {
			filters = append(filters, builtin)
			f.skip = f.skip.Union(sets.New(name))
		} else {
			f.plugins = append(f.plugins, name)
		}
	}
	return append(filters, f), f
}

// inOrder returns the same filters in the profile's order, on which a node's status depends.
func (p *profile) inOrder(rest *profileFilter) []preemption.Filter {
	var filters []preemption.Filter
	var run *profileFilter // consecutive plugins of the rest
	for _, name := range p.plugins {
		switch {
		case rest.cycle.GetSkipFilterPlugins().Has(name):
		case rest.skip.Has(name):
			filters, run = append(filters, p.builtin(name, rest.pod, rest.state)), nil
		default:
			if run == nil {
				run = new(*rest)
				run.plugins, run.skip = nil, rest.skip.Union(sets.New(p.plugins...))
				filters = append(filters, run)
			}
			run.plugins = append(run.plugins, name)
			run.skip.Delete(name)
		}
	}
	return filters
}

// builtin returns the library's filter that treats the pod as the plugin does, or nil.
func (p *profile) builtin(plugin string, pod *v1.Pod, s *state) preemption.Filter {
	switch {
	case plugin == names.NodeResourcesFit && p.fits(pod):
		return preemption.NodeResources()
	case plugin == names.NodePorts && len(s.sharedPorts) == 0: // the plugin frees a shared port with its first pod
		return preemption.NodePorts()
	case plugin == names.InterPodAffinity:
		return preemption.InterPodAffinity()
	case plugin == names.PodTopologySpread && p.spreads(pod):
		return preemption.PodTopologySpread()
	}
	return nil
}

// spreads reports whether the library's filter spreads the pod as PodTopologySpread does. A pod
// without constraints gets the profile's defaults, which the library does not know.
func (p *profile) spreads(pod *v1.Pod) bool {
	constraints := pod.Spec.TopologySpreadConstraints
	return len(constraints) > 0 && (p.features.EnableMatchLabelKeysInPodTopologySpread ||
		!slices.ContainsFunc(constraints, func(c v1.TopologySpreadConstraint) bool { return len(c.MatchLabelKeys) > 0 }))
}

// fits reports whether the library's filter of resources judges the pod as
// NodeResourcesFit does. Extended resources may be ignored, or be devices.
func (p *profile) fits(pod *v1.Pod) bool {
	var manager fwk.SharedDRAManager
	for name := range helpers.PodRequests(pod, helpers.PodResourcesOptions{}) {
		if !v1helper.IsExtendedResourceName(name) {
			continue
		}
		if !p.counting {
			return false
		}
		if manager == nil {
			manager = p.handle.SharedDRAManager()
		}
		if manager != nil && manager.DeviceClassResolver().GetDeviceClass(name) != nil {
			return false
		}
	}
	return true
}

// countsEverything reports whether NodeResourcesFit ignores no resource. Nothing
// tells a plugin what arguments another one has, so this reads the fields of
// kube-scheduler 1.37; where it finds something else it says no.
func countsEverything(handle fwk.Handle) bool {
	plugins := field(reflect.ValueOf(handle), "pluginsMap")
	if plugins.Kind() != reflect.Map {
		return false
	}
	x := plugins.MapIndex(reflect.ValueOf(names.NodeResourcesFit))
	if x.Kind() != reflect.Interface {
		return false
	}
	resources, groups := field(x.Elem(), "ignoredResources"), field(x.Elem(), "ignoredResourceGroups")
	return resources.Kind() == reflect.Map && resources.Len() == 0 && groups.Kind() == reflect.Map && groups.Len() == 0
}

// field returns a field of the struct that v points to, the zero Value if there
// is none.
func field(v reflect.Value, name string) reflect.Value {
	if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
		return reflect.Value{}
	}
	return v.Elem().FieldByName(name)
}
