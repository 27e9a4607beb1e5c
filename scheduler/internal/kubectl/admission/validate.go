package admission

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/apis/core"
	defaults "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/apis/core/validation"
)

// validateRequests refuses the mistakes in resources that would otherwise change an answer silently.
func (a *admission) validateRequests() error {
	for i, c := range slices.Concat(a.pod.Spec.InitContainers, a.pod.Spec.Containers) {
		at := field.NewPath("spec", "initContainers").Index(i)
		if n := len(a.pod.Spec.InitContainers); i >= n {
			at = field.NewPath("spec", "containers").Index(i - n)
		}
		for _, name := range slices.Sorted(maps.Keys(c.Resources.Requests)) {
			path, request := at.Child("resources", "requests").Key(string(name)), c.Resources.Requests[name]
			standard := name == v1.ResourceCPU || name == v1.ResourceMemory || name == v1.ResourceEphemeralStorage
			if !standard && !strings.HasPrefix(string(name), v1.ResourceHugePagesPrefix) && !strings.Contains(string(name), "/") {
				return field.Invalid(path, string(name), "want cpu, memory, ephemeral-storage, hugepages-SIZE or a name such as example.com/gpu")
			}
			if limit, limited := c.Resources.Limits[name]; limited && request.Cmp(limit) > 0 {
				return field.Invalid(path, request.String(), "must not exceed the limit of "+limit.String())
			}
		}
	}
	return nil
}

// ClaimSize refuses a claim whose size is zero or negative. A claim without a size passes, because a
// handwritten input may leave that out.
func ClaimSize(claim *v1.PersistentVolumeClaim) error {
	size, hasSize := claim.Spec.Resources.Requests[v1.ResourceStorage]
	if !hasSize || size.Sign() > 0 {
		return nil
	}
	path := field.NewPath("spec", "resources", "requests").Key(string(v1.ResourceStorage))
	return field.Invalid(path, size.String(), "must be greater than zero")
}

// schedulingField matches the paths of the fields that decide where a pod runs.
var schedulingField = regexp.MustCompile(`^spec\.(tolerations|topologySpreadConstraints|affinity|nodeSelector|resources|(initC|c)ontainers\[\d+\]\.resources)`)

// validateSpec applies the API server's validation to the fields that scheduling reads. An
// unknown keyword is refused, because it has no meaning to go on with. Other faults warn.
func (a *admission) validateSpec() error {
	var pod core.Pod
	if err := defaults.Convert_v1_Pod_To_core_Pod(a.pod, &pod, nil); err != nil {
		return err
	}
	options := validation.PodValidationOptions{
		ResourceIsPod: true, PodLevelResourcesEnabled: true, AllowTaintTolerationComparisonOperators: true,
		AllowMatchLabelKeysInPodTopologySpread: true, AllowMatchLabelKeysInPodTopologySpreadSelectorMerge: true,
	}
	faults := validation.ValidatePodSpec(&pod.Spec, &pod.ObjectMeta, field.NewPath("spec"), options)
	slices.SortFunc(faults, func(x, y *field.Error) int { return strings.Compare(x.Error(), y.Error()) })
	for _, fault := range faults {
		switch {
		case !schedulingField.MatchString(fault.Field):
		case fault.Type == field.ErrorTypeNotSupported, fault.Detail == "not a valid selector operator":
			return fault
		default:
			a.note("the API server would refuse a new pod in namespace %s: %v", a.pod.Namespace, fault)
		}
	}
	return nil
}
