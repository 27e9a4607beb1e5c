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
func shortfalls(s *situation.Situation, x *preemption.Examination) (sentences []string, err error) {
	var short []string
	for _, resource := range slices.Sorted(maps.Keys(needsOf(x.Preemptor))) {
		if slices.ContainsFunc(x.Nodes, func(n preemption.NodeReport) bool { return reportsShortage(&n, resource) }) {
			short = append(short, resource)
		}
	}
	if len(short) == 0 {
		return nil, nil
	}
	v, err := newSurvey(s, x)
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
	largest       int64
}

// figures prefers the nodes that lack nothing else, because there a smaller request is all it takes.
func (v *survey) figures(resource string) (f figures, err error) {
	f = figures{resource: resource, nodes: "the nodes that it could otherwise use"}
	wanted := func(r room) bool { return v.lacksOnly(r, resource) }
	f.asIs, err = v.roomiest(v.asIs, resource, wanted)
	if err == nil && f.asIs == nil {
		f.nodes = "the suitable nodes that lack it"
		wanted = func(r room) bool { return r.free[resource]-used(r.evicted, resource) < v.needs[resource] }
		f.asIs, err = v.roomiest(v.asIs, resource, wanted)
	}
	if err != nil {
		return f, err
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
	unit := UnitFor(f.resource, request, free, freed, min(f.largest, request))
	text := fmt.Sprintf("the pod requests %s %s", unit.Up(request), f.resource)
	if origin := originOf(kube.PodOf(v.pod), v1.ResourceName(f.resource)); origin != "" {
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
	text += ", but " + f.nodes + " have at most "
	const evictions = " without their pods of lower priority"
	switch {
	case f.asIs == nil:
		text += unit.Down(freed) + " free" + evictions
	case freed/unit.size > free/unit.size:
		text += unit.Down(free) + " free, or " + unit.Down(freed) + evictions
	default:
		text += unit.Down(free) + " free"
	}
	if f.largest < request {
		text += ", and the largest has only " + unit.Down(f.largest) + " allocatable"
	}
	return text
}

func describePodSlots(f figures) string {
	r := cmp.Or(f.asIs, f.cleared)
	if r == nil {
		return "the nodes that have too many pods are ruled out for other reasons too"
	}
	limit := r.Node.Allocatable[preemption.PodCount]
	taken := limit - r.free[preemption.PodCount] + int64(len(r.evicted))
	return fmt.Sprintf("the pod needs a pod slot, but %s are full: node %s has %d of %d slots taken",
		f.nodes, r.Node.Name, taken, limit)
}

// ruledOut names a node that was left out of the figures although it has more free, or returns "".
// The scheduler's own message blames only the resource for that node.
func (v *survey) ruledOut(f figures) (string, error) {
	for _, r := range byFree(v.asIs, f.resource) {
		if f.asIs != nil && r.free[f.resource] <= f.asIs.free[f.resource] {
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
