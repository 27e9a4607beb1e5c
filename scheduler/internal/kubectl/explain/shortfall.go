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

// shortfalls gives the figures behind each "Insufficient" and "Too many pods" among the reasons of
// the nodes. They come only from nodes that the pod could use if it requested less.
func shortfalls(s *situation.Situation, pod *preemption.Pod, x *preemption.Examination) (sentences []string, err error) {
	var short []string
	for _, resource := range slices.Sorted(maps.Keys(needsOf(pod))) {
		if slices.ContainsFunc(x.Nodes, func(n preemption.NodeReport) bool { return reportsShortage(&n, resource) }) {
			short = append(short, resource)
		}
	}
	if len(short) == 0 {
		return nil, nil
	}
	v, err := newSurvey(s, pod, x)
	if err != nil {
		return nil, err
	}
	var ruledOut []string
	for _, resource := range short {
		f, err := v.figures(resource)
		if err != nil {
			return nil, err
		}
		other, err := v.ruledOut(f)
		if err != nil {
			return nil, err
		}
		sentences, ruledOut = append(sentences, v.describe(f)), appendNew(ruledOut, other)
	}
	return append(sentences, ruledOut...), nil
}

func reportsShortage(n *preemption.NodeReport, resource string) bool {
	if resource == preemption.PodCount {
		return slices.Contains(n.Filter.Reasons, "Too many pods")
	}
	return slices.Contains(n.Filter.Reasons, "Insufficient "+resource)
}

// The figures of a resource are the best that the pod could get of it.
type figures struct {
	resource      string
	nodes         string // says which nodes were compared
	asIs, cleared *room  // nil if the pod could use none
	alsoLacking   string // the other resources that asIs lacks
	largest       int64
}

// figures prefers the nodes that lack nothing else, because there a smaller request is all it takes.
func (v *survey) figures(resource string) (f figures, err error) {
	f = figures{resource: resource, nodes: "the nodes that it could otherwise use"}
	wanted := func(r room) bool { return len(v.alsoLacks(r, resource)) == 0 }
	f.asIs, err = v.roomiest(v.asIs, resource, wanted)
	if err == nil && f.asIs == nil {
		f.nodes = "the suitable nodes that lack it"
		wanted = func(r room) bool { return r.free(resource)-used(r.evicted, resource) < v.needs[resource] }
		f.asIs, err = v.roomiest(v.asIs, resource, wanted)
	}
	if err != nil {
		return f, err
	}
	if f.asIs != nil {
		others := v.alsoLacks(*f.asIs, resource)
		if i := slices.Index(others, preemption.PodCount); i >= 0 {
			others[i] = "a pod slot"
		}
		f.alsoLacking = strings.Join(others, " and ")
	}
	f.cleared, err = v.roomiest(v.cleared, resource, wanted)
	if err != nil {
		return f, err
	}
	f.largest, err = v.largest(resource)
	return f, err
}

// describe compares the pod's request with the figures.
func (v *survey) describe(f figures) string {
	if f.resource == preemption.PodCount {
		return describePodSlots(f)
	}
	request := v.needs[f.resource]
	free, freed := f.asIs.available(f.resource), f.cleared.available(f.resource)
	parts := partsOf(kube.PodOf(v.pod), v1.ResourceName(f.resource))
	amounts := []int64{free, freed, min(f.largest, request)}
	for _, x := range parts {
		amounts = append(amounts, x.amount)
	}
	unit := UnitFor(f.resource, request, amounts...)
	text := fmt.Sprintf("the pod requests %s %s", unit.Up(request), f.resource)
	if origin := originOf(parts, unit); origin != "" {
		text += " (" + origin + ")"
	}
	offers := func(n *preemption.Node) bool { return n.Allocatable[f.resource] > 0 }
	switch {
	case !slices.ContainsFunc(v.situation.Cluster.Nodes(), offers):
		return text + ", which no node has"
	case f.largest == 0:
		return text + ", but the nodes that have any are ruled out for other reasons"
	case f.asIs == nil && f.cleared == nil:
		return text + ", but the nodes that lack it are ruled out for other reasons too"
	}
	text += ", but " + f.nodes + " have "
	const evictions = " without their pods of lower priority"
	if f.asIs == nil {
		text += unit.bounded("at most ", freed) + " free" + evictions
	} else {
		text += unit.bounded("at most ", free) + " free"
		if f.alsoLacking != "" {
			text += fmt.Sprintf(" (on node %s, which also lacks %s)", f.asIs.Node.Name, f.alsoLacking)
		}
		if freed/unit.size > free/unit.size {
			text += ", or " + unit.Down(freed) + evictions
		}
	}
	if f.largest < request {
		text += ", and the largest has " + unit.bounded("only ", f.largest) + " allocatable"
	}
	return text
}

func describePodSlots(f figures) string {
	r := cmp.Or(f.asIs, f.cleared)
	if r == nil {
		return "the nodes that have too many pods are ruled out for other reasons too"
	}
	limit := r.Node.Allocatable[preemption.PodCount]
	taken := limit - r.free(preemption.PodCount) + int64(len(r.evicted))
	full := fmt.Sprintf("node %s has %d of %d slots taken", r.Node.Name, taken, limit)
	switch {
	case f.alsoLacking != "":
		full += " and also lacks " + f.alsoLacking
	case f.asIs != nil:
		full = f.nodes + " are full: " + full
	}
	return "the pod needs a pod slot, but " + full
}

// ruledOut names a node that was left out of the figures although it has more free, or returns "".
// The scheduler's own message blames only the resource for that node.
func (v *survey) ruledOut(f figures) (string, error) {
	for _, r := range byFree(v.asIs, f.resource) {
		if f.asIs != nil && r.free(f.resource) <= f.asIs.free(f.resource) {
			break
		}
		if !reportsShortage(r.NodeReport, f.resource) {
			continue
		}
		status, err := v.rejection(r)
		if err != nil {
			return "", err
		}
		if !status.Fits() {
			volumes := volumeDetail(v.situation, v.pod, &preemption.NodeReport{Node: r.Node, Filter: status})
			why := cmp.Or(volumes, status.Message())
			return fmt.Sprintf("a smaller request would not help on node %s: %s", r.Node.Name, why), nil
		}
	}
	return "", nil
}

// A part is a container, or something else that adds to a pod's request.
type part struct {
	name   string
	amount int64 // counted like the request; 0 if the part is all of it
}

// originOf lists the parts of a request. It returns "" for one ordinary container, where users look first.
func originOf(parts []part, unit Unit) string {
	if len(parts) == 1 && strings.HasPrefix(parts[0].name, "container ") {
		return ""
	}
	var names []string
	for _, x := range parts {
		if x.amount > 0 {
			x.name += ": " + unit.Up(x.amount)
		}
		names = append(names, x.name)
	}
	return someOf(names)
}

// partsOf returns the parts that make up a pod's request, the largest first.
func partsOf(p *v1.Pod, resource v1.ResourceName) []part {
	if p.Spec.Resources != nil && !p.Spec.Resources.Requests.Name(resource, "").IsZero() {
		return []part{{name: "set by spec.resources"}}
	}
	with := func(parts []part, name string, requests v1.ResourceList) []part {
		switch q := requests[resource]; {
		case q.IsZero():
			return parts
		case resource == v1.ResourceCPU:
			return append(slices.Clip(parts), part{name, q.MilliValue()})
		default:
			return append(slices.Clip(parts), part{name, q.Value()})
		}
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
	return costliest
}
