package groupcycle

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	scheduling "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption/internal/testkit/groupcycle"
)

// objectsBesidesPods returns a world's nodes, groups and PDBs.
func objectsBesidesPods(w *groupcycle.World) (objects []runtime.Object) {
	for _, n := range w.Nodes {
		allocatable := amounts(n.Resources)
		allocatable[v1.ResourcePods] = *resource.NewQuantity(groupcycle.MaxPods, resource.DecimalSI)
		objects = append(objects, &v1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: n.Labels()},
			Status:     v1.NodeStatus{Allocatable: allocatable},
		})
	}
	objects = append(objects, podGroup(groupcycle.Job, groupcycle.Priority, w.MinCount))
	for name, priority := range w.AtomicGroups {
		group := podGroup(name, priority, 1)
		group.Spec.DisruptionMode = &scheduling.DisruptionMode{All: &scheduling.AllDisruptionMode{}}
		objects = append(objects, group)
	}
	for app, allowed := range w.Budgets {
		objects = append(objects, &policyv1.PodDisruptionBudget{
			ObjectMeta: meta(app),
			Spec:       policyv1.PodDisruptionBudgetSpec{Selector: selectApps(app)},
			Status:     policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: allowed},
		})
	}
	return objects
}

func podGroup(name string, priority int32, minCount int) *scheduling.PodGroup {
	group := &scheduling.PodGroup{ObjectMeta: meta(name), Spec: scheduling.PodGroupSpec{Priority: &priority}}
	if minCount == 0 {
		group.Spec.SchedulingPolicy.Basic = &scheduling.BasicSchedulingPolicy{}
	} else {
		group.Spec.SchedulingPolicy.Gang = &scheduling.GangSchedulingPolicy{MinCount: int32(minCount)}
	}
	return group
}

func pods(w *groupcycle.World) (objects []runtime.Object) {
	for _, p := range slices.Concat(w.Running, w.Pending) {
		objects = append(objects, podOf(w, p))
	}
	return objects
}

func podOf(w *groupcycle.World, p groupcycle.Pod) *v1.Pod {
	container := v1.Container{Name: "main", Resources: v1.ResourceRequirements{Requests: amounts(p.Resources)}}
	if p.HostPort != 0 {
		container.Ports = []v1.ContainerPort{{HostPort: p.HostPort, ContainerPort: p.HostPort, Protocol: v1.ProtocolTCP}}
	}
	pod := &v1.Pod{
		ObjectMeta: meta(p.Name),
		Spec: v1.PodSpec{
			SchedulerName: v1.DefaultSchedulerName, NodeName: p.Node, Priority: &p.Priority,
			Containers: []v1.Container{container}, Affinity: affinity(p),
		},
		Status: v1.PodStatus{Phase: v1.PodPending, NominatedNodeName: p.Nominated},
	}
	pod.Labels = map[string]string{groupcycle.AppLabel: p.App}
	if p.Node != "" {
		pod.Status.Phase, pod.Status.StartTime = v1.PodRunning, new(metav1.NewTime(groupcycle.Epoch.Add(-p.Age)))
	}
	if p.Group != "" {
		pod.Spec.SchedulingGroup = &v1.PodSchedulingGroup{PodGroupName: &p.Group}
	}
	if w.NeverPreempts && p.Group == groupcycle.Job {
		pod.Spec.PreemptionPolicy = new(v1.PreemptNever)
	}
	if p.Pool != "" {
		pod.Spec.NodeSelector = map[string]string{groupcycle.PoolLabel: p.Pool}
	}
	if p.SpreadsWith != nil {
		pod.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{
			TopologyKey: groupcycle.ZoneLabel, MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selectApps(p.SpreadsWith...),
		}}
	}
	return pod
}

func affinity(p groupcycle.Pod) *v1.Affinity {
	if p.RepelsOnHost == "" && p.JoinsInZone == "" {
		return nil
	}
	a := &v1.Affinity{}
	if p.RepelsOnHost != "" {
		terms := []v1.PodAffinityTerm{{TopologyKey: groupcycle.HostLabel, LabelSelector: selectApps(p.RepelsOnHost)}}
		a.PodAntiAffinity = &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}
	}
	if p.JoinsInZone != "" {
		terms := []v1.PodAffinityTerm{{TopologyKey: groupcycle.ZoneLabel, LabelSelector: selectApps(p.JoinsInZone)}}
		a.PodAffinity = &v1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}
	}
	return a
}

func meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: groupcycle.Namespace, Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(groupcycle.Epoch),
	}
}

func amounts(r groupcycle.Resources) v1.ResourceList {
	return v1.ResourceList{
		v1.ResourceCPU:    *resource.NewMilliQuantity(r.MilliCPU, resource.DecimalSI),
		v1.ResourceMemory: *resource.NewQuantity(r.MiB<<20, resource.BinarySI),
		groupcycle.GPU:    *resource.NewQuantity(r.GPUs, resource.DecimalSI),
	}
}

func selectApps(names ...string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: groupcycle.AppLabel, Operator: metav1.LabelSelectorOpIn, Values: names},
	}}
}
