package judge

import (
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/types"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/kubernetes/pkg/features"

	"example.com/preemption/internal/testkit/golden"
)

// setGates sets the feature gates for cases with or without groups.
func setGates(groups bool) error {
	return utilfeature.DefaultMutableFeatureGate.SetFromMap(map[string]bool{
		string(features.GenericWorkload):                 groups,
		string(features.TopologyAwareWorkloadScheduling): groups,
		string(features.CompositePodGroup):               groups,
	})
}

func podGroup(g *golden.PodGroup) *schedulingv1beta1.PodGroup {
	pg := &schedulingv1beta1.PodGroup{
		Namespace: g.Namespace, Name: g.Name, UID: types.UID("podgroup/" + g.Name),
		Spec: schedulingv1beta1.PodGroupSpec{
			Priority:                    &g.Priority,
			ParentCompositePodGroupName: named(g.Parent),
			DisruptionMode:              &schedulingv1beta1.DisruptionMode{},
		},
	}
	if g.DisruptionMode == golden.ModeAll {
		pg.Spec.DisruptionMode.All = &schedulingv1beta1.AllDisruptionMode{}
	} else {
		pg.Spec.DisruptionMode.Single = &schedulingv1beta1.SingleDisruptionMode{}
	}
	return pg
}

// named returns a reference by name, nil without one.
func named(name string) *string {
	if name == "" {
		return nil
	}
	return &name
}
