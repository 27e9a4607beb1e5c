package explain

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// A room is what a node has free for a pod, as it is or after some evictions.
type room struct {
	*preemption.NodeReport
	evicted []*preemption.Pod
	// A simulation surveys all nodes for each pending workload, and a map for each room would be slow.
	resources []string // those that the pod needs
	amounts   []int64  // what is free of each
}

func (r *room) free(resource string) int64 { return r.amounts[slices.Index(r.resources, resource)] }

// available returns what is free of a resource. The room may be nil or overcommitted.
func (r *room) available(resource string) int64 {
	if r == nil {
		return 0
	}
	return max(r.free(resource), 0)
}

// A survey finds the nodes that a pod could use if it requested less. The scheduler does not tell,
// because it stops at a node's first failing filter.
type survey struct {
	situation *situation.Situation
	pod       *preemption.Pod
	needs     preemption.Resources // the pod's requests, and one pod slot
	resources []string             // the keys of needs, sorted
	filters   preemption.Prepared  // all but the one for resources; nil if none concerns the pod
	// The rooms of the nodes that are not known to be ruled out for good: with all their pods, and
	// without those of lower priority if the pod may preempt.
	asIs, cleared []room
}

func newSurvey(s *situation.Situation, pod *preemption.Pod, x *preemption.Examination) (*survey, error) {
	others := slices.DeleteFunc(slices.Clone(s.EvaluatorFor(pod).Filters), func(f preemption.Filter) bool {
		return f.Name() == names.NodeResourcesFit
	})
	filters, err := preemption.All(others...).Prepare(pod, s.Cluster)
	if err != nil {
		return nil, err
	}
	v := &survey{situation: s, pod: pod, needs: needsOf(pod), filters: filters}
	v.resources = slices.Sorted(maps.Keys(v.needs))
	v.asIs, v.cleared = make([]room, 0, len(x.Nodes)), make([]room, 0, len(x.Nodes))
	for i := range x.Nodes {
		n := &x.Nodes[i]
		if n.Filter.Code == preemption.Unresolvable && n.Filter.Filter != names.NodeResourcesFit || !v.offersAll(n.Node) {
			continue
		}
		asIs, cleared := v.roomsOn(n)
		v.asIs = append(v.asIs, asIs)
		if pod.PreemptionPolicy != preemption.PreemptNever {
			v.cleared = append(v.cleared, cleared)
		}
	}
	return v, nil
}

func needsOf(pod *preemption.Pod) preemption.Resources {
	needs := preemption.Resources{}
	for resource, amount := range pod.Requests {
		if amount > 0 {
			needs[resource] = amount
		}
	}
	needs[preemption.PodCount] = 1
	return needs
}

// offersAll is false for a node that has none of a requested resource, such as GPUs.
func (v *survey) offersAll(n *preemption.Node) bool {
	for _, resource := range v.resources {
		if n.Allocatable[resource] == 0 && resource != preemption.PodCount {
			return false
		}
	}
	return true
}

func (v *survey) roomsOn(n *preemption.NodeReport) (asIs, cleared room) {
	bound, nominated := v.situation.Cluster.PodsOn(n.Node), v.nominatedTo(n.Node)
	var lower []*preemption.Pod
	for _, p := range bound {
		if p.Priority < v.pod.Priority {
			lower = append(lower, p)
		}
	}
	asIs = room{n, nil, v.resources, make([]int64, len(v.resources))}
	cleared = room{n, lower, v.resources, make([]int64, len(v.resources))}
	for i, resource := range v.resources {
		asIs.amounts[i] = n.Node.Allocatable[resource] - used(bound, resource) - used(nominated, resource)
		cleared.amounts[i] = asIs.amounts[i] + used(lower, resource)
	}
	return asIs, cleared
}

func used(pods []*preemption.Pod, resource string) (sum int64) {
	if resource == preemption.PodCount {
		return int64(len(pods))
	}
	for _, p := range pods {
		sum += p.Requests[resource]
	}
	return sum
}

// nominatedTo returns the pods for which the scheduler reserves capacity on a node.
func (v *survey) nominatedTo(n *preemption.Node) []*preemption.Pod {
	return slices.DeleteFunc(slices.Clone(v.situation.Cluster.NominatedTo(n.Name)), func(p *preemption.Pod) bool {
		return keyOf(p) == keyOf(v.pod) || p.Priority < v.pod.Priority
	})
}

// alsoLacks returns the other resources of which the room has too little, sorted.
func (v *survey) alsoLacks(r room, resource string) (others []string) {
	for _, other := range v.resources {
		if other != resource && r.free(other) < v.needs[other] {
			others = append(others, other)
		}
	}
	return others
}

// rejection says what keeps the pod out of a room, resources aside.
func (v *survey) rejection(r room) (preemption.Status, error) {
	status, err := v.runFilters(r)
	if err != nil || !status.Fits() {
		return status, err
	}
	s := v.situation
	if n, why := s.Plugins.Obstructed(s.Cluster, v.pod, []*preemption.Node{r.Node}, r.evicted...); n != nil {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{why}}, nil
	}
	return status, nil
}

// runFilters follows the scheduler, which wants a node to be feasible with and without the pods that
// are nominated to it.
func (v *survey) runFilters(r room) (status preemption.Status, err error) {
	if v.filters == nil {
		return status, nil
	}
	run, err := v.filters.Begin(r.Node)
	if err != nil {
		return status, err
	}
	for _, p := range r.evicted {
		if err := run.Remove(p, r.Node); err != nil {
			return status, err
		}
	}
	status, err = run.Fits()
	if err != nil || !status.Fits() {
		return status, err
	}
	for _, p := range v.nominatedTo(r.Node) {
		if err := run.Add(p, r.Node); err != nil {
			return status, err
		}
	}
	return run.Fits()
}

// roomiest returns the wanted room that has the most of a resource free and that the pod could use,
// or nil. Filters are costly, so it tries the rooms from the largest down and stops at the first.
func (v *survey) roomiest(rooms []room, resource string, wanted func(room) bool) (*room, error) {
	for _, r := range byFree(rooms, resource) {
		if !wanted(r) {
			continue
		}
		status, err := v.rejection(r)
		if err != nil {
			return nil, err
		}
		if status.Fits() {
			return &r, nil
		}
	}
	return nil, nil
}

// byFree sorts a copy of the rooms by how much of a resource is free, the most first.
func byFree(rooms []room, resource string) []room {
	sorted := slices.Clone(rooms)
	slices.SortStableFunc(sorted, func(a, b room) int { return cmp.Compare(b.free(resource), a.free(resource)) })
	return sorted
}

// largest returns the most that is allocatable on a node which is not ruled out for good.
func (v *survey) largest(resource string) (most int64, err error) {
	for _, r := range v.asIs {
		if r.Node.Allocatable[resource] <= most {
			continue
		}
		status, err := v.rejection(r)
		if err != nil {
			return 0, err
		}
		if status.Code != preemption.Unresolvable {
			most = r.Node.Allocatable[resource]
		}
	}
	return most, nil
}
