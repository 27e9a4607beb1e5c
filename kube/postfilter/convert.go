package postfilter

import (
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
)

// A Victim is what is evicted as one: a pod, or an atomic pod group. [PodVictims] and [DomainVictims] make them.
type Victim struct {
	kind     preemption.VictimKind
	priority int32
	pods     []fwk.PodInfo
	nodes    map[string]fwk.NodeInfo // where the pods of a group run
}

// PodVictims makes each pod a victim by itself. Give it the pods of a node, or those that your plugin may evict.
// With pod groups use [DomainVictims], or an eviction could split a group.
func PodVictims(pods []fwk.PodInfo) []Victim {
	pods = slices.Clone(pods) // a dry run reorders the node's own list
	victims := make([]Victim, len(pods))
	for i, p := range pods {
		victims[i] = Victim{priority: priorityOf(p.GetPod()), pods: pods[i : i+1]}
	}
	return victims
}

// A DomainVictim is the type of that name in Kubernetes 1.37.
type DomainVictim[Kind ~string] interface {
	Type() Kind
	Priority() int32
	Pods() []fwk.PodInfo
	AffectedNodes() map[string]fwk.NodeInfo
}

// DomainVictims converts the victims that Kubernetes 1.37 gives to SelectVictimsOnNode, pod groups included.
func DomainVictims[V DomainVictim[Kind], Kind ~string](theirs []V) []Victim {
	victims := make([]Victim, len(theirs))
	for i, v := range theirs {
		victims[i] = Victim{priority: v.Priority(), pods: v.Pods(), nodes: v.AffectedNodes()}
		switch v.Type() {
		case "podgroup":
			victims[i].kind = preemption.KindPodGroup
		case "compositepodgroup":
			victims[i].kind = preemption.KindCompositePodGroup
		}
	}
	return victims
}

// convert returns the library's victim, whose pods and nodes have the framework's in their field Object.
func (v Victim) convert(node *preemption.Node) *preemption.Victim {
	converted := &preemption.Victim{Kind: v.kind, Priority: v.priority}
	for _, info := range v.pods {
		pod, on := toPod(info.GetPod()), node
		pod.Object = info
		if name := info.GetPod().Spec.NodeName; name != node.Name && v.nodes != nil {
			on = &preemption.Node{Name: name, Object: v.nodes[name]}
		}
		converted.Pods = append(converted.Pods, pod)
		converted.Nodes = append(converted.Nodes, on)
	}
	return converted
}

// toPod converts what the library reads here. Requests and constraints are left to the framework's filters.
func toPod(p *v1.Pod) *preemption.Pod {
	return &preemption.Pod{Namespace: p.Namespace, Name: p.Name, UID: string(p.UID), Labels: p.Labels, Priority: priorityOf(p), Start: startOf(p)}
}

func priorityOf(p *v1.Pod) int32 {
	if p.Spec.Priority == nil {
		return 0
	}
	return *p.Spec.Priority
}

func startOf(p *v1.Pod) time.Time {
	if p.Status.StartTime == nil {
		return time.Time{}
	}
	return p.Status.StartTime.Time
}

// A pdbCache keeps the last list of PDBs, because all nodes of a decision get the same one. An informer replaces
// a PDB that has changed, so equal pointers mean equal PDBs.
type pdbCache struct {
	mu        sync.Mutex
	listed    []*policy.PodDisruptionBudget
	converted []*preemption.PodDisruptionBudget
}

func (c *pdbCache) convert(pdbs []*policy.PodDisruptionBudget) []*preemption.PodDisruptionBudget {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(c.listed, pdbs) {
		c.listed, c.converted = slices.Clone(pdbs), toPDBs(pdbs)
	}
	return c.converted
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
