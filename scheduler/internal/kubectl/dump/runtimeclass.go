package dump

import (
	"fmt"

	nodev1 "k8s.io/api/node/v1"
	"k8s.io/apimachinery/pkg/api/equality"
)

// mergeRuntimeClasses gives the manifest's RuntimeClasses what applying them keeps of the existing ones,
// such as an overhead that was added by hand.
func (a *application) mergeRuntimeClasses() error {
	for _, class := range a.others.RuntimeClasses {
		old := Find(a.before.RuntimeClasses, "", class.Name)
		if old == nil || hookOf(class, "").events != "" || Forced(old, class) {
			continue // The class is created, not updated.
		}
		merged, err := a.mergedRuntimeClass(class, old)
		if err != nil {
			return fmt.Errorf("RuntimeClass %s cannot be applied to the existing one: %w", class.Name, shortened(err))
		}
		class.Overhead, class.Scheduling = merged.Overhead, merged.Scheduling
	}
	return nil
}

// mergedRuntimeClass takes the same steps as [Workload.AppliedTo], and warns where the input does not tell.
func (a *application) mergedRuntimeClass(class, old *nodev1.RuntimeClass) (*nodev1.RuntimeClass, error) {
	written := a.runtimeJSON[class.Name]
	tool, recorded := toolOf(old)
	if manager := applyingManager(old); manager != "" {
		if merged, err := applyOnServer(written, old, manager); err == nil {
			if result, ok := merged.(*nodev1.RuntimeClass); ok {
				return result, nil
			}
		}
		tool, recorded = byServerSide, false
	}
	merged := &nodev1.RuntimeClass{}
	if err := applyOnClient(written, old, merged); err != nil {
		return nil, err
	}
	equal := equality.Semantic.DeepEqual
	if recorded || equal(merged.Overhead, class.Overhead) && equal(merged.Scheduling, class.Scheduling) {
		return merged, nil
	}
	outcome := "keep"
	if tool != byKubectl {
		outcome, merged = "lose", class
	}
	a.assumptions = append(a.assumptions, fmt.Sprintf("RuntimeClass %s is assumed to %s the overhead or scheduling "+
		"rules that the manifest lacks, because the input does not show who has set them", class.Name, outcome))
	return merged, nil
}
