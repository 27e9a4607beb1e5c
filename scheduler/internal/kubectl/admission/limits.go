package admission

import (
	"cmp"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/kubernetes/pkg/apis/core"
	defaults "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/plugin/pkg/admission/limitranger"
)

// ranges returns the LimitRanges of the pod's namespace.
func (a *admission) ranges() []*v1.LimitRange {
	ranges := slices.DeleteFunc(slices.Clone(a.contents.LimitRanges), func(r *v1.LimitRange) bool { return r.Namespace != a.pod.Namespace })
	slices.SortFunc(ranges, func(x, y *v1.LimitRange) int { return cmp.Compare(x.Name, y.Name) })
	return ranges
}

func (a *admission) limitDefaults() error {
	if len(a.contents.LimitRanges) == 0 && slices.ContainsFunc(a.pod.Spec.Containers, incomplete) &&
		!a.contents.Complete() {
		a.missing("LimitRanges", "a container that requests no cpu or no memory requests none, as if its namespace had no default")
	}
	return a.eachRange(limitranger.PodMutateLimitFunc)
}

// limits checks the bounds, once all defaults are applied.
func (a *admission) limits() error { return a.eachRange(limitranger.PodValidateLimitFunc) }

// eachRange runs a step of the API server's plugin with each LimitRange.
func (a *admission) eachRange(step func(*v1.LimitRange, *core.Pod) error) error {
	for _, r := range a.ranges() {
		var pod core.Pod
		if err := defaults.Convert_v1_Pod_To_core_Pod(a.pod, &pod, nil); err != nil {
			return err
		}
		// The plugin finds several faults in the order of a map.
		if faults, ok := step(r, &pod).(utilerrors.Aggregate); ok {
			first := slices.MinFunc(faults.Errors(), func(x, y error) int { return cmp.Compare(x.Error(), y.Error()) })
			return fmt.Errorf("%w (LimitRange %s)", first, r.Name)
		}
		if err := defaults.Convert_core_Pod_To_v1_Pod(&pod, a.pod, nil); err != nil {
			return err
		}
	}
	return nil
}

func incomplete(c v1.Container) bool {
	_, cpu := c.Resources.Requests[v1.ResourceCPU]
	_, memory := c.Resources.Requests[v1.ResourceMemory]
	return !cpu || !memory
}
