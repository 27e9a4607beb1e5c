package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// shortfalls gives the figures behind each "Insufficient" among the reasons of the nodes.
func shortfalls(s *situation.Situation, x *preemption.Examination) (sentences []string) {
	for _, resource := range slices.Sorted(maps.Keys(x.Preemptor.Requests)) {
		var nodes []*preemption.Node
		reason := "Insufficient " + resource
		for i := range x.Nodes {
			if slices.Contains(x.Nodes[i].Filter.Reasons, reason) {
				nodes = append(nodes, x.Nodes[i].Node)
			}
		}
		if len(nodes) > 0 {
			sentences = append(sentences, shortfall(s, x.Preemptor, resource, nodes))
		}
	}
	return sentences
}

// shortfall compares a request with the best of the nodes that have too little of the resource.
func shortfall(s *situation.Situation, pod *preemption.Pod, resource string, nodes []*preemption.Node) string {
	var mostFree, mostFreed, largest int64
	for _, n := range nodes {
		free, ofLowerPriority := freeOn(s.Cluster, n, pod, resource)
		mostFree, mostFreed = max(mostFree, free), max(mostFreed, free+ofLowerPriority)
		largest = max(largest, n.Allocatable[resource])
	}
	request := pod.Requests[resource]
	text := fmt.Sprintf("the pod requests %s %s", Amount(resource, request), resource)
	if origin := originOf(kube.PodOf(pod), v1.ResourceName(resource)); origin != "" {
		text += " (" + origin + ")"
	}
	if !slices.ContainsFunc(s.Cluster.Nodes(), func(n *preemption.Node) bool { return n.Allocatable[resource] > 0 }) {
		return text + ", which no node has"
	}
	text += ", but the nodes that lack it have at most " + Amount(resource, mostFree) + " free"
	if mostFreed > mostFree {
		text += ", or " + Amount(resource, mostFreed) + " without their pods of lower priority"
	}
	if largest < request {
		text += ", and the largest has only " + Amount(resource, largest) + " allocatable"
	}
	return text
}

// freeOn returns how much of a resource a node has free for a pod, and how much pods of lower
// priority hold there. As in the scheduler, what is reserved for nominated pods is not free.
func freeOn(c *preemption.Cluster, n *preemption.Node, pod *preemption.Pod, resource string) (free, lower int64) {
	free = n.Allocatable[resource]
	for _, p := range c.PodsOn(n) {
		free -= p.Requests[resource]
		if p.Priority < pod.Priority {
			lower += p.Requests[resource]
		}
	}
	for _, p := range c.NominatedTo(n.Name) {
		if keyOf(p) != keyOf(pod) && p.Priority >= pod.Priority {
			free -= p.Requests[resource]
		}
	}
	return free, lower
}

// originOf says which parts of a pod make up its request. It returns "" if that is one ordinary
// container, where users look first.
func originOf(p *v1.Pod, resource v1.ResourceName) string {
	if p.Spec.Resources != nil && !p.Spec.Resources.Requests.Name(resource, "").IsZero() {
		return "set by spec.resources"
	}
	type part struct {
		name   string
		amount int64 // in thousandths
	}
	with := func(parts []part, name string, requests v1.ResourceList) []part {
		if q := requests[resource]; !q.IsZero() {
			return append(slices.Clip(parts), part{name + ": " + q.String(), q.MilliValue()})
		}
		return parts
	}
	total := func(parts []part) (sum int64) {
		for _, x := range parts {
			sum += x.amount
		}
		return sum
	}
	// The request is that of the pod's costliest phase: an init container with the sidecars that
	// started before it, or all containers and sidecars.
	var sidecars, costliest []part
	for _, c := range p.Spec.InitContainers {
		if c.RestartPolicy != nil && *c.RestartPolicy == v1.ContainerRestartPolicyAlways {
			sidecars = with(sidecars, "sidecar "+c.Name, c.Resources.Requests)
			continue
		}
		if phase := with(sidecars, "init container "+c.Name, c.Resources.Requests); total(phase) > total(costliest) {
			costliest = phase
		}
	}
	running := sidecars
	for _, c := range p.Spec.Containers {
		running = with(running, "container "+c.Name, c.Resources.Requests)
	}
	if total(running) >= total(costliest) {
		costliest = running
	}
	costliest = with(costliest, "overhead", p.Spec.Overhead)
	slices.SortStableFunc(costliest, func(a, b part) int { return cmp.Compare(b.amount, a.amount) })
	var names []string
	for _, x := range costliest {
		names = append(names, x.name)
	}
	if len(names) == 1 && strings.HasPrefix(names[0], "container ") {
		return ""
	}
	return someOf(names)
}
