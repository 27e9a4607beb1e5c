package basic

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// A Share is the part of a group's plan that one pod accounts for.
type Share struct {
	// Victims are in the order of the plan.
	Victims []*preemption.Victim
	// Delete are the victims' pods that still run, and Terminating the others. If the pod needs the room of an earlier
	// pod's victim, that is among Terminating too.
	Delete, Terminating []*preemption.Pod
	ClearNominations    []*preemption.Pod
}

// Split returns a share for each assignment of a plan that has not been committed. Each victim is in exactly one share, so
// that a report on all pods does not grow with the square of their number.
//
// Suppose that two pods of 2 CPUs get a node with four victims of 1 CPU. The first pod takes the two least important victims,
// and the second the others. A victim that is not evicted for its resources goes to the first pod on its node, or else to
// the first pod of the plan.
func Split(c *preemption.Cluster, r *preemption.GangResult) []Share {
	shares := make([]Share, len(r.Assignments))
	first := slices.IndexFunc(r.Assignments, func(a preemption.Assignment) bool { return a.Node != nil })
	if first < 0 {
		return shares
	}
	rooms := roomsOf(c, r)
	takers := make(map[*preemption.Victim]int)
	for i, a := range r.Assignments {
		if a.Node == nil {
			continue
		}
		for _, o := range rooms[a.Node.Name].makeFor(a.Pod) {
			if _, isTaken := takers[o.victim]; !isTaken {
				takers[o.victim] = i
			}
			if takers[o.victim] != i {
				shares[i].Terminating = append(shares[i].Terminating, o.pod)
			}
		}
	}
	for _, v := range r.Victims {
		i, isTaken := takers[v]
		if !isTaken {
			i = first
			if x := rooms[v.Pods[0].NodeName]; x != nil {
				i = x.firstMember
			}
		}
		shares[i].add(v)
	}
	for _, p := range r.ClearNominations {
		displaces := func(a preemption.Assignment) bool {
			return a.Node != nil && slices.Contains(c.NominatedTo(a.Node.Name), p)
		}
		i := max(first, slices.IndexFunc(r.Assignments, displaces))
		shares[i].ClearNominations = append(shares[i].ClearNominations, p)
	}
	return shares
}

func (s *Share) add(v *preemption.Victim) {
	s.Victims = append(s.Victims, v)
	for _, p := range v.Pods {
		if p.Termination == preemption.NotTerminating {
			s.Delete = append(s.Delete, p)
		} else {
			s.Terminating = append(s.Terminating, p)
		}
	}
}

// A room is a node of a plan.
type room struct {
	free        preemption.Resources
	firstMember int        // an index of the assignments
	victims     []occupant // the most important first
	staying     int        // so many of them have not been removed yet
}

// An occupant is a victim's pod on a node.
type occupant struct {
	victim *preemption.Victim
	pod    *preemption.Pod
}

func roomsOf(c *preemption.Cluster, r *preemption.GangResult) map[string]*room {
	rooms := make(map[string]*room)
	for i, a := range r.Assignments {
		if a.Node == nil || rooms[a.Node.Name] != nil {
			continue
		}
		x := &room{free: preemption.Resources{}, firstMember: i}
		maps.Copy(x.free, a.Node.Allocatable)
		for _, p := range c.PodsOn(a.Node) {
			x.change(p, -1)
		}
		rooms[a.Node.Name] = x
	}
	for _, v := range r.Victims {
		for _, p := range v.Pods {
			if x := rooms[p.NodeName]; x != nil {
				x.victims = append(x.victims, occupant{v, p})
				x.staying++
			}
		}
	}
	return rooms
}

func (x *room) change(p *preemption.Pod, sign int64) {
	x.free[preemption.PodCount] += sign
	for name, amount := range p.Requests {
		x.free[name] += sign * amount
	}
}

// makeFor removes victims until the next member has the resources that it requests, and returns them. If the victims of
// earlier members have left enough, it returns the last of those.
func (x *room) makeFor(p *preemption.Pod) []occupant {
	x.change(p, -1)
	before := x.staying
	for x.staying > 0 && x.lacksResourcesFor(p) {
		x.staying--
		x.change(x.victims[x.staying].pod, 1)
	}
	if x.staying == before {
		return x.victims[before:min(before+1, len(x.victims))]
	}
	return x.victims[x.staying:before]
}

func (x *room) lacksResourcesFor(p *preemption.Pod) bool {
	for name, amount := range p.Requests {
		if amount > 0 && x.free[name] < 0 {
			return true
		}
	}
	return x.free[preemption.PodCount] < 0
}
