package dump

import (
	"fmt"

	nodev1 "k8s.io/api/node/v1"
	"k8s.io/apimachinery/pkg/api/equality"
)

// mergeRuntimeClasses gives the manifest's RuntimeClasses what kubectl apply keeps of the existing ones,
// such as an overhead that was added by hand. Where the input does not tell, it assumes the same as for
// a workload.
func (a *application) mergeRuntimeClasses() error {
	for _, class := range a.others.RuntimeClasses {
		old := Find(a.before.RuntimeClasses, "", class.Name)
		if old == nil || hookOf(class, "").events != "" || Forced(old, class) {
			continue // The class is created, not updated.
		}
		var merged nodev1.RuntimeClass
		if err := applyOnClient(a.runtimeJSON[class.Name], old, &merged); err != nil {
			return fmt.Errorf("RuntimeClass %s cannot be applied to the existing one: %w", class.Name, shortened(err))
		}
		equal := equality.Semantic.DeepEqual
		if equal(merged.Overhead, class.Overhead) && equal(merged.Scheduling, class.Scheduling) {
			continue
		}
		tool, recorded := toolOf(old)
		outcome := "lose"
		if tool == byKubectl {
			outcome = "keep"
			class.Overhead, class.Scheduling = merged.Overhead, merged.Scheduling
		}
		if !recorded {
			a.assumptions = append(a.assumptions, fmt.Sprintf("RuntimeClass %s is assumed to %s the overhead or "+
				"scheduling rules that the manifest lacks; set them to null to remove them, or state them to keep them",
				class.Name, outcome))
		}
	}
	return nil
}
