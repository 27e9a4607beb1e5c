package wholecycle

import (
	"cmp"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	scheduling "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/groupcycle"
)

func nodeOf(n groupcycle.Node) *v1.Node {
	node := &v1.Node{Name: n.Name, Labels: n.Labels(), Spec: v1.NodeSpec{Unschedulable: n.Cordoned}}
	node.Status.Allocatable = amounts(n.Resources)
	node.Status.Allocatable[v1.ResourcePods] = *resource.NewQuantity(cmp.Or(n.Slots, groupcycle.MaxPods), resource.DecimalSI)
	if n.Tainted {
		node.Spec.Taints = []v1.Taint{{Key: groupcycle.Taint, Effect: v1.TaintEffectNoSchedule}}
	}
	return node
}

// pdbOf returns a PDB that is named after the first of its apps.
func pdbOf(allowed int32, apps ...string) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: meta(apps[0]),
		Spec:       policyv1.PodDisruptionBudgetSpec{Selector: selectApps(apps...)},
		Status:     policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: allowed},
	}
}

func groupsOf(groups groupcycle.Groups) (objects []runtime.Object) {
	for name, g := range groups {
		group := podGroup(name, g.Priority, 1)
		if g.Atomic {
			group.Spec.DisruptionMode = &scheduling.DisruptionMode{All: &scheduling.AllDisruptionMode{}}
		}
		objects = append(objects, group)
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

func podOf(p groupcycle.Pod) *v1.Pod {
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
	pod.Labels = p.Labels()
	if p.Termination != preemption.NotTerminating {
		pod.DeletionTimestamp = new(metav1.Now())
	}
	if p.Termination == preemption.TerminatingByPreemption {
		pod.Status.Conditions = []v1.PodCondition{{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler}}
	}
	if p.Node != "" && !p.Unstarted {
		pod.Status.Phase, pod.Status.StartTime = v1.PodRunning, new(metav1.NewTime(groupcycle.Epoch.Add(-p.Age)))
	}
	if p.Group != "" {
		pod.Spec.SchedulingGroup = &v1.PodSchedulingGroup{PodGroupName: &p.Group}
	}
	if p.NeverPreempts {
		pod.Spec.PreemptionPolicy = new(v1.PreemptNever)
	}
	if p.Tolerates {
		pod.Spec.Tolerations = []v1.Toleration{{Key: groupcycle.Taint, Operator: v1.TolerationOpExists}}
	}
	if p.Pool != "" {
		pod.Spec.NodeSelector = map[string]string{groupcycle.PoolLabel: p.Pool}
	}
	if p.SpreadsWith != nil {
		pod.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{
			TopologyKey: p.SpreadKey(), MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selectApps(p.SpreadsWith...),
		}}
	}
	return pod
}

func affinity(p groupcycle.Pod) *v1.Affinity {
	if cmp.Or(p.PinnedTo, p.RepelsOnHost, p.RepelsInZone, p.JoinsInZone) == "" {
		return nil
	}
	a := &v1.Affinity{}
	if p.PinnedTo != "" {
		fields := []v1.NodeSelectorRequirement{{Key: metav1.ObjectNameField, Operator: v1.NodeSelectorOpIn, Values: []string{p.PinnedTo}}}
		required := &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{{MatchFields: fields}}}
		a.NodeAffinity = &v1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: required}
	}
	if terms := append(affinityTerms(groupcycle.HostLabel, p.RepelsOnHost), affinityTerms(groupcycle.ZoneLabel, p.RepelsInZone)...); terms != nil {
		a.PodAntiAffinity = &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}
	}
	if terms := affinityTerms(groupcycle.ZoneLabel, p.JoinsInZone); terms != nil {
		a.PodAffinity = &v1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}
	}
	return a
}

func affinityTerms(key, app string) []v1.PodAffinityTerm {
	if app == "" {
		return nil
	}
	return []v1.PodAffinityTerm{{TopologyKey: key, LabelSelector: selectApps(app)}}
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
	if names[0] == groupcycle.AnyApp {
		return &metav1.LabelSelector{}
	}
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: groupcycle.AppLabel, Operator: metav1.LabelSelectorOpIn, Values: names},
	}}
}
