package postfilter

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
)

// This file takes every number from the framework, so that feature gates, ignored resources and resized pods count
// as they do for its filter. If a release changes one of these names, nodes are evaluated instead of hidden.
const (
	fitPlugin          = "NodeResourcesFit"
	fitStateKey        = "PreFilter" + fitPlugin
	reasonInsufficient = "Insufficient "
	reasonTooManyPods  = "Too many pods"
)

// requestsIn returns the preemptor's requests as NodeResourcesFit has counted them, or nil if it has not run.
func requestsIn(state fwk.CycleState) fwk.Resource {
	data, err := state.Read(fitStateKey)
	if err != nil {
		return nil
	}
	requests, _ := data.(fwk.Resource)
	return requests
}

// A fullNode is a node that NodeResourcesFit has refused.
type fullNode struct {
	info    fwk.NodeInfo
	lacking []resource
	refusal []string // why no eviction helps, once that is known
}

func (n *fullNode) isRefused() bool { return n.refusal != nil }

// A resource is something that a node lacks, with the filter's words for that.
type resource struct {
	name   v1.ResourceName
	reason string
}

func lackingIn(status *fwk.Status) (lacking []resource) {
	if status.Plugin() != fitPlugin {
		return nil
	}
	for _, reason := range status.Reasons() {
		if name, ok := strings.CutPrefix(reason, reasonInsufficient); ok {
			lacking = append(lacking, resource{v1.ResourceName(name), reason})
		} else if reason == reasonTooManyPods {
			lacking = append(lacking, resource{v1.ResourcePods, reason})
		}
	}
	return lacking
}

// in returns the amount of the resource in a pod's requests.
func (r resource) in(requests fwk.Resource) int64 {
	switch r.name {
	case v1.ResourcePods:
		return 1
	case v1.ResourceCPU:
		return requests.GetMilliCPU()
	case v1.ResourceMemory:
		return requests.GetMemory()
	case v1.ResourceEphemeralStorage:
		return requests.GetEphemeralStorage()
	}
	return requests.GetScalarResources()[r.name]
}

// freedBy is never negative. The framework's amount is, if a huge request has overflowed.
func (r resource) freedBy(requests fwk.Resource) int64 { return max(0, r.in(requests)) }

func (r resource) freeOn(node fwk.NodeInfo) int64 {
	if r.name == v1.ResourcePods {
		return int64(node.GetAllocatable().GetAllowedPodNumber() - len(node.GetPods()))
	}
	return r.in(node.GetAllocatable()) - r.in(node.GetRequested())
}

// An outliner describes full nodes to SearchNodes, for one preemptor.
type outliner struct {
	preemptor *v1.Pod
	requests  fwk.Resource
	nominees  func(node string) []fwk.PodInfo
	mayEvict  func(preemptor, pod *v1.Pod) bool
}

// shortage returns the reasons why a node's pods cannot free enough, or nil as soon as they can.
func (x outliner) shortage(node *fullNode) (reasons []string) {
	lacks, victims := x.lacks(node), 0
	for _, info := range node.info.GetPods() {
		if slices.Max(lacks) <= 0 {
			return nil
		}
		if !x.mayEvict(x.preemptor, info.GetPod()) {
			continue
		}
		requests := info.CalculateResource().Resource
		for i, r := range node.lacking {
			lacks[i] = max(0, lacks[i]) - r.freedBy(requests)
		}
		victims++
	}
	for i, r := range node.lacking {
		if lacks[i] > 0 {
			reasons = append(reasons, r.reason)
		}
	}
	if reasons != nil && victims == 0 {
		return []string{preemption.ReasonNoVictims}
	}
	return reasons
}

func (x outliner) outline(node *fullNode, o *preemption.Outline) {
	o.Lacks(x.lacks(node)...)
	frees := make([]int64, len(node.lacking))
	for _, info := range node.info.GetPods() {
		pod := info.GetPod()
		if !x.mayEvict(x.preemptor, pod) {
			continue
		}
		requests := info.CalculateResource().Resource
		for i, r := range node.lacking {
			frees[i] = r.freedBy(requests)
		}
		o.Add(priorityOf(pod), startOf(pod), frees...)
	}
}

// lacks returns how much has to be freed for the preemptor, and for the nominees that keep their room against it.
func (x outliner) lacks(node *fullNode) []int64 {
	nominees := x.nominees(node.info.Node().Name)
	lacks := make([]int64, len(node.lacking))
	for i, r := range node.lacking {
		lacks[i] = r.in(x.requests) - r.freeOn(node.info)
		for _, nominee := range nominees {
			if pod := nominee.GetPod(); priorityOf(pod) >= priorityOf(x.preemptor) && pod.UID != x.preemptor.UID {
				lacks[i] += r.in(nominee.CalculateResource().Resource)
			}
		}
	}
	return lacks
}
