package postfilter_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/kube/postfilter"
)

// selected returns the victims of a preemptor that needs the room of one pod, or else the status.
func selected(t *testing.T, s *postfilter.Selector, preemptor *v1.Pod, node fwk.NodeInfo, pdbs ...*policy.PodDisruptionBudget) string {
	pods, _, status := s.Select(t.Context(), state{requested: 1}, preemptor, node, postfilter.PodVictims(node.GetPods()), pdbs)
	if !status.IsSuccess() {
		return fmt.Sprintf("%s: %s", status.Code(), status.Message())
	}
	return fmt.Sprint(klog.KObjSlice(pods))
}

func TestSelectFollowsThePluginsRules(t *testing.T) {
	from := func(lowest int32) func(_, pod *v1.Pod) bool {
		return func(_, pod *v1.Pod) bool { return *pod.Spec.Priority >= lowest }
	}
	quota := func(pods int, code fwk.Code) func(context.Context, fwk.CycleState, *v1.Pod, fwk.NodeInfo) *fwk.Status {
		return func(_ context.Context, _ fwk.CycleState, _ *v1.Pod, node fwk.NodeInfo) *fwk.Status {
			if len(node.GetPods()) > pods {
				return fwk.NewStatus(code, "over quota")
			}
			return nil
		}
	}
	const noVictims = "UnschedulableAndUnresolvable: No preemption victims"
	for _, tc := range []struct {
		name     string
		selector *postfilter.Selector
		want     string
	}{
		{name: "the lowest pod goes", selector: &postfilter.Selector{}, want: "[a1]"},
		{name: "Eligible spares it", selector: &postfilter.Selector{Eligible: from(2)}, want: "[a2]"},
		{name: "an equal priority protects", selector: &postfilter.Selector{Eligible: from(10)}, want: noVictims},
		{name: "any priority", selector: &postfilter.Selector{Eligible: from(10), AnyPriority: true}, want: "[a10]"},
		{name: "a critical pod stays", selector: &postfilter.Selector{Eligible: from(11), AnyPriority: true}, want: noVictims},
		{name: "any priority needs a rule", selector: &postfilter.Selector{AnyPriority: true}, want: "Error: postfilter: Selector.AnyPriority"},
		{name: "a quota needs another victim", selector: &postfilter.Selector{Fits: quota(3, fwk.Unschedulable)}, want: "[a2 a1]"},
		{name: "a quota refuses", selector: &postfilter.Selector{Fits: quota(1, fwk.Unschedulable)}, want: "Unschedulable: over quota"},
		{name: "a quota fails", selector: &postfilter.Selector{Fits: quota(3, fwk.Error)}, want: "Error: "},
	} {
		for _, tc.selector.TestEveryVictim = range []bool{false, true} {
			t.Run(fmt.Sprint(tc.name, "/TestEveryVictim=", tc.selector.TestEveryVictim), func(t *testing.T) {
				tc.selector.Handle = handle{}
				if got := selected(t, tc.selector, newPod("urgent", 10), fullNode("a", 3, 1, 2, 10, 2_000_000_000)); !strings.HasPrefix(got, tc.want) {
					t.Errorf("the answer is %s, want %s", got, tc.want)
				}
			})
		}
	}
}

func TestOnlyPodAffinityAndTheSettingTurnTheSearchOff(t *testing.T) {
	claim := v1.VolumeSource{PersistentVolumeClaim: &v1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}
	affinity := &v1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []v1.PodAffinityTerm{{TopologyKey: "host"}}}
	for _, tc := range []struct {
		name          string
		spec          v1.PodSpec
		off, searches bool
	}{
		{name: "a volume claim", spec: v1.PodSpec{Volumes: []v1.Volume{{VolumeSource: claim}}}, searches: true},
		{name: "a host port", spec: v1.PodSpec{Containers: []v1.Container{{Ports: []v1.ContainerPort{{HostPort: 80}}}}}, searches: true},
		{name: "pod affinity", spec: v1.PodSpec{Affinity: &v1.Affinity{PodAffinity: affinity}}},
		{name: "TestEveryVictim", off: true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			fits := 0
			s := &postfilter.Selector{Handle: handle{}, TestEveryVictim: tc.off}
			s.Fits = func(context.Context, fwk.CycleState, *v1.Pod, fwk.NodeInfo) *fwk.Status {
				fits++
				return nil
			}
			got := selected(t, s, &v1.Pod{Spec: tc.spec}, fullNode("a", -1, -2, -3, -4, -5, -6, -7, -8))
			if got != "[a-8]" || (fits < 8) != tc.searches {
				t.Errorf("the answer is %s after %d fits", got, fits)
			}
		})
	}
}

// One selector serves all decisions, and their nodes concurrently.
func TestSelectorSeesAChangedPDB(t *testing.T) {
	s := &postfilter.Selector{Handle: handle{}}
	for allowed, want := range []string{"[a2]", "[a1]"} {
		pdb := &policy.PodDisruptionBudget{
			Spec:   policy.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"name": "a1"}}},
			Status: policy.PodDisruptionBudgetStatus{DisruptionsAllowed: int32(allowed)},
		}
		var workers sync.WaitGroup
		for range 16 {
			workers.Go(func() {
				if got := selected(t, s, newPod("urgent", 10), fullNode("a", 1, 2), pdb); got != want {
					t.Errorf("the PDB allows %d, and the answer is %s, want %s", allowed, got, want)
				}
			})
		}
		workers.Wait()
	}
}

func TestPodThatResizesDoesNotEvictItself(t *testing.T) {
	s := &postfilter.Selector{Handle: handle{}, AnyPriority: true, Eligible: func(_, _ *v1.Pod) bool { return true }}
	preemptor := newPod("a1", 1)
	preemptor.Spec.NodeName = "a"
	if got := selected(t, s, preemptor, fullNode("a", 1, 2)); got != "[a2]" {
		t.Errorf("the answer is %s, want [a2]", got)
	}
}

func TestRefusalNamesOnlyThePDBsOfThePreemptorsNamespace(t *testing.T) {
	s := &postfilter.Selector{Handle: handle{}, Budgets: preemption.BudgetsRespected}
	pdb := &policy.PodDisruptionBudget{
		Namespace: "payroll", Name: "salaries",
		Spec: policy.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"name": "a1"}}},
	}
	for namespace, want := range map[string]string{
		"payroll": "Unschedulable: Victims are protected by disruption budget payroll/salaries",
		"shop":    "Unschedulable: Victims are protected by a disruption budget in another namespace",
	} {
		preemptor, node := newPod("urgent", 10), fullNode("a", 1)
		preemptor.Namespace, node.pods[0].GetPod().Namespace = namespace, pdb.Namespace
		if got := selected(t, s, preemptor, node, pdb); got != want {
			t.Errorf("a pod of %s is told %q, want %q", namespace, got, want)
		}
	}
}
