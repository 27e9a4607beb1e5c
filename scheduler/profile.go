package scheduler

import (
	"errors"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// A Profile schedules a sequence of pods as one profile of kube-scheduler does. It uses the
// library's filters, which follow the cluster's release, and upstream's plugins for volumes,
// devices, declared features and scores. It remembers the volumes and devices that bound
// pods use up.
//
// Its filters may be used concurrently, but not while any other method runs.
type Profile struct {
	options  ProfileOptions
	upstream *Scheduler
	devices  *devices
	features plugin // NodeDeclaredFeatures, to tell whether it concerns a pod
	scorers  []scorer
}

// ProfileOptions describe the scheduler and what is known of its cluster.
type ProfileOptions struct {
	Release preemption.Release
	// Config is a defaulted profile. Nil is the default one.
	Config *config.KubeSchedulerProfile
	// AllVolumeClaims says that a claim which is not given does not exist. Otherwise the
	// volume plugins pass over a pod that refers to one.
	AllVolumeClaims bool
}

// NewProfile returns a profile that knows the objects. It does not modify them.
func NewProfile(objects Objects, options ProfileOptions) (*Profile, error) {
	if options.Config == nil {
		defaults, err := latest.Default()
		if err != nil {
			return nil, err
		}
		options.Config = &defaults.Profiles[0]
	}
	informers, err := objects.factory()
	if err != nil {
		return nil, err
	}
	p := &Profile{options: options, devices: newDevices(&objects, informers, options.Release), scorers: scorersOf(options.Config)}
	p.upstream = &Scheduler{informers: informers, devices: p.devices, concerns: p.concerns}
	for _, name := range []string{
		names.VolumeRestrictions, names.NodeVolumeLimits, names.VolumeBinding, names.VolumeZone,
		names.NodeAffinity, names.PodTopologySpread, names.DynamicResources, names.NodeDeclaredFeatures,
	} {
		if p.filtersWith(name) {
			kind := kindOf(options.Config, name)
			if kind.concern = supported[name]; name == names.DynamicResources {
				kind.concern = concernNode // evicting a pod frees no device
			}
			p.upstream.plugins = append(p.upstream.plugins, kind)
		}
	}
	p.features, err = kindOf(options.Config, names.NodeDeclaredFeatures).build(silent, p.upstream.handle(nil))
	return p, err
}

func (p *Profile) filtersWith(name string) bool {
	_, on := enabled(p.options.Config, p.options.Config.Plugins.Filter, name)
	return on
}

// enabled looks a plugin up at one extension point of a profile.
func enabled(profile *config.KubeSchedulerProfile, point config.PluginSet, name string) (config.Plugin, bool) {
	named := func(p config.Plugin) bool { return p.Name == name || p.Name == "*" }
	candidates := point.Enabled
	if !slices.ContainsFunc(point.Disabled, named) {
		candidates = slices.Concat(candidates, profile.Plugins.MultiPoint.Enabled)
	}
	if i := slices.IndexFunc(candidates, named); i >= 0 {
		return candidates[i], true
	}
	return config.Plugin{}, false
}

// PostFiltersWith reports whether the profile runs a plugin for pods that fit nowhere.
func (p *Profile) PostFiltersWith(name string) bool {
	_, on := enabled(p.options.Config, p.options.Config.Plugins.PostFilter, name)
	return on
}

// Filters returns the profile's filters in the scheduler's order.
func (p *Profile) Filters() []preemption.Filter {
	var volumes, last []preemption.Filter
	for _, kind := range p.upstream.plugins {
		if kind.concern&concernVolumes != 0 {
			volumes = append(volumes, filter{p.upstream, kind})
		} else {
			last = append(last, filter{p.upstream, kind})
		}
	}
	filters := []preemption.Filter{preFilter{scheduler: p.upstream}}
	for _, f := range preemption.DefaultFilters() {
		if i := slices.IndexFunc(last, func(x preemption.Filter) bool { return x.Name() == f.Name() }); i >= 0 {
			filters = append(filters, last[i]) // for what the profile adds to the pod's constraints
			last = slices.Delete(last, i, i+1)
		}
		if p.filtersWith(f.Name()) {
			filters = append(filters, f)
		}
		if f.Name() == names.NodeResourcesFit {
			filters = append(filters, volumes...)
		}
	}
	return append(filters, last...)
}

// Rejection returns why one of the profile's upstream plugins rejects a pod before it looks at any node, and false if none does.
func (p *Profile) Rejection(pod *preemption.Pod, view preemption.View) (preemption.Status, bool, error) {
	return p.upstream.rejection(pod, view)
}

// concerns reports whether an upstream plugin has to look at a pod.
func (p *Profile) concerns(kind pluginKind, pod *v1.Pod) bool {
	switch kind.name {
	case names.NodeAffinity:
		args, _ := kind.args.(*config.NodeAffinityArgs)
		return args != nil && args.AddedAffinity != nil
	case names.PodTopologySpread:
		args, _ := kind.args.(*config.PodTopologySpreadArgs)
		return args != nil && len(args.DefaultConstraints) > 0 && len(pod.Spec.TopologySpreadConstraints) == 0
	case names.DynamicResources:
		return p.KnowsDevices(pod) && (len(pod.Spec.ResourceClaims) > 0 || p.devices.backs(pod))
	case names.NodeDeclaredFeatures:
		_, status := p.features.FilterPlugin.(fwk.PreFilterPlugin).PreFilter(silent, framework.NewCycleState(), pod, nil)
		return !status.IsSkip() && !p.options.Release.Before(preemption.Release136)
	}
	return p.KnowsVolumes(pod) && slices.ContainsFunc(pod.Spec.Volumes, func(v v1.Volume) bool {
		return v.Projected == nil && v.ConfigMap == nil && v.Secret == nil && v.EmptyDir == nil && v.DownwardAPI == nil && v.HostPath == nil
	})
}

// ErrUnavailable says that a node lacks the devices for a pod that is bound to it.
var ErrUnavailable = errors.New("the node has no free devices for the pod")

// Bind takes the volumes and devices that a pending pod gets on a feasible node.
func (p *Profile) Bind(view preemption.View, pod *preemption.Pod, node *preemption.Node) error {
	c, err := p.upstream.cycle(pod, view)
	if err != nil {
		return err
	}
	p.upstream.latest = nil
	if _, concerned := c.concerned[names.VolumeBinding]; concerned {
		if err := p.bindVolumes(c.pod, kube.NodeOf(node)); err != nil {
			return err
		}
	}
	dra, concerned := c.concerned[names.DynamicResources]
	if !concerned {
		return nil
	}
	if status := dra.Filter(silent, dra.state, c.pod, c.snapshot.byKey[node].info); !status.IsSuccess() {
		return fmt.Errorf("pod %s on node %s: %w: %s", pod, node.Name, ErrUnavailable, status.Message())
	}
	if status := dra.FilterPlugin.(fwk.ReservePlugin).Reserve(silent, dra.state, c.pod, node.Name); !status.IsSuccess() {
		return status.AsError()
	}
	p.devices.reserve(c.pod)
	return nil
}

// Remove frees the devices of a pod that is gone. Its volumes stay bound.
func (p *Profile) Remove(pod *preemption.Pod) error {
	object, err := podOf(pod)
	if err != nil {
		return err
	}
	p.upstream.latest = nil
	return p.devices.release(object)
}
