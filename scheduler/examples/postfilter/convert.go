package main

import (
	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption"
)

// toPod converts what the four functions read. Requests and constraints are left to the framework's filters.
func toPod(p *v1.Pod) preemption.Pod {
	pod := preemption.Pod{Namespace: p.Namespace, Name: p.Name, UID: string(p.UID), Labels: p.Labels, Priority: corev1helpers.PodPriority(p)}
	if p.Status.StartTime != nil {
		pod.Start = p.Status.StartTime.Time
	}
	return pod
}

func toVictims(theirs []*upstream.DomainVictim, node *preemption.Node) []*preemption.Victim {
	victims := make([]*preemption.Victim, len(theirs))
	for i, their := range theirs {
		v := &preemption.Victim{Priority: their.Priority()}
		switch their.Type() {
		case fwk.PodGroupKeyType:
			v.Kind = preemption.KindPodGroup
		case fwk.CompositePodGroupKeyType:
			v.Kind = preemption.KindCompositePodGroup
		}
		for _, info := range their.Pods() {
			pod, on := toPod(info.GetPod()), node
			pod.Object = info
			if name := info.GetPod().Spec.NodeName; name != node.Name {
				on = &preemption.Node{Name: name, Object: their.AffectedNodes()[name]}
			}
			v.Pods, v.Nodes = append(v.Pods, &pod), append(v.Nodes, on)
		}
		victims[i] = v
	}
	return victims
}

func toPDBs(theirs []*policy.PodDisruptionBudget) (pdbs []*preemption.PodDisruptionBudget) {
	for _, their := range theirs {
		if their.Spec.Selector == nil {
			continue // it covers no pod
		}
		selector := &preemption.Selector{MatchLabels: their.Spec.Selector.MatchLabels}
		for _, r := range their.Spec.Selector.MatchExpressions {
			selector.MatchExpressions = append(selector.MatchExpressions,
				preemption.Requirement{Key: r.Key, Operator: preemption.SelectorOperator(r.Operator), Values: r.Values})
		}
		pdb := &preemption.PodDisruptionBudget{Namespace: their.Namespace, Name: their.Name, Selector: selector, Allowed: their.Status.DisruptionsAllowed}
		for name := range their.Status.DisruptedPods {
			pdb.Disrupted = append(pdb.Disrupted, name)
		}
		pdbs = append(pdbs, pdb)
	}
	return pdbs
}
