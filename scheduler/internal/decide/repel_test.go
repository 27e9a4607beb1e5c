package decide

import (
	"testing"

	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

func TestTheLibraryIsAskedOnceInACycle(t *testing.T) {
	single := func() *framework.CycleState {
		cycle := framework.NewCycleState()
		cycle.Write(framework.PodsToActivateKey, framework.NewPodsToActivate())
		return cycle
	}
	memberOf := func(group fwk.PodGroupCycleState) *framework.CycleState {
		cycle := single()
		cycle.SetPodGroupSchedulingCycle(group)
		return cycle
	}
	childOf := func(parent fwk.PodGroupCycleState) *framework.CycleState {
		placement, child := framework.NewCycleState(), framework.NewCycleState()
		placement.SetPodGroupSchedulingCycle(parent)
		child.SetPlacementCycleState(placement)
		return child
	}
	pod, root := single(), framework.NewCycleState()
	for name, c := range map[string]struct {
		a, b fwk.CycleState
		same bool
	}{
		"a clone":                   {pod, pod.Clone(), true},
		"the next cycle":            {pod, single(), false},
		"two members":               {memberOf(root), memberOf(root), true},
		"two children of one group": {memberOf(childOf(root)), memberOf(childOf(childOf(root))), true},
		"two groups":                {memberOf(root), memberOf(framework.NewCycleState()), false},
	} {
		if same := identityOf(c.a) == identityOf(c.b); same != c.same {
			t.Errorf("%s: one cycle is %t, want %t", name, same, c.same)
		}
	}
}
