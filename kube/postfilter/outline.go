package postfilter

import (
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

// outline fills in the outline of a node. If its pods cannot free enough, it gets no dry run, so its refusal is
// recorded here.
func (x outliner) outline(node *fullNode, o *preemption.Outline) {
	lacks := x.lacks(node)
	o.Lacks(lacks...)
	frees, victims := make([]int64, len(lacks)), 0
	for _, info := range node.info.GetPods() {
		pod := info.GetPod()
		if !x.mayEvict(x.preemptor, pod) {
			continue
		}
		requests := info.CalculateResource().Resource
		for i, r := range node.lacking {
			frees[i] = r.in(requests)
			lacks[i] -= frees[i]
		}
		o.Add(priorityOf(pod), startOf(pod), frees...)
		victims++
	}

	for i, r := range node.lacking {
		if lacks[i] > 0 {
			node.refusal = append(node.refusal, r.reason)
		}
	}
	if node.refusal != nil && victims == 0 {
		node.refusal = []string{preemption.ReasonNoVictims}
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
