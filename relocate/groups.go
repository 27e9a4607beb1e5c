package relocate

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
)

// A group is the pods that name one pod group, apart from those that are terminating.
type group struct {
	pods       []*pod
	unit       *unit  // nil if its pods restart one by one
	within     string // see [Mover.Within]
	critical   bool   // its priority, or that of a group above it, is system-critical
	ownsMember bool   // a member of the job belongs to it
}

// A unit is the pods that restart together: an atomic or elastic group, or all groups below an atomic composite.
type unit struct {
	pods        []*pod
	minimum     int  // how many pods an elastic group keeps running; zero for an atomic one
	running     int  // the pods that the plan has not stopped
	restartable bool // all its pods may restart at once
	ownsMember  bool
}

// groupLevels is how many composite groups can be above a pod group. The limit also ends a cycle of parents.
const groupLevels = 3

// groupsOf returns the pod groups of a cluster, still without their pods.
func groupsOf(state preemption.ClusterState) map[name]*group {
	composites := make(map[name]*preemption.CompositePodGroup)
	units := make(map[*preemption.CompositePodGroup]*unit)
	for _, c := range state.CompositePodGroups {
		composites[name{c.Namespace, c.Name}], units[c] = c, &unit{}
	}
	groups := make(map[name]*group)
	for _, spec := range state.PodGroups {
		g := &group{critical: spec.Priority >= waiting.CriticalPriority}
		if spec.DisruptionMode == preemption.DisruptAll {
			g.unit = &unit{minimum: spec.MinCount}
			if !state.AsKubeScheduler || !state.Release.Before(preemption.Release137) { // Earlier releases know no gangs.
				g.within = spec.Within
			}
		}
		above := composites[name{spec.Namespace, spec.Parent}]
		for level := 0; level < groupLevels && above != nil; level++ {
			if above.DisruptionMode == preemption.DisruptAll {
				g.unit, g.within = units[above], "" // Only a group that is a gang by itself has a domain.
			}
			g.critical = g.critical || above.Priority >= waiting.CriticalPriority
			above = composites[name{above.Namespace, above.Parent}]
		}
		groups[name{spec.Namespace, spec.Name}] = g
	}
	return groups
}

// mayRestartTogether reports whether a unit may restart whole. A nominee in it forbids that, as it cannot move.
func mayRestartTogether(pods []*pod) bool {
	return withinBudgets(pods) && !slices.ContainsFunc(pods, func(p *pod) bool { return !p.movable })
}

func (p *pod) unit() *unit {
	if p.group == nil {
		return nil
	}
	return p.group.unit
}

// movesAlone reports whether a pod can be displaced without stopping another one.
func (p *pod) movesAlone() bool {
	u := p.unit()
	return p.stopped || u == nil || u.minimum > 0 && u.running > u.minimum && !p.Required
}

// mayMove reports whether the search may displace a pod now.
func (p *pod) mayMove() bool {
	if p.stopped {
		return !p.settling
	}
	return p.movable && p.withinBudgets() && (p.movesAlone() || p.unit().restartable)
}

// moves returns how many moves it adds to the plan if a pod is displaced.
func (p *pod) moves() int {
	switch {
	case p.stopped:
		return 0
	case p.movesAlone():
		return 1
	}
	return p.unit().running
}

// companions returns the pods that are displaced if this one is, itself included.
func (p *pod) companions() []*pod {
	if p.movesAlone() {
		return []*pod{p}
	}
	return slices.DeleteFunc(slices.Clone(p.unit().pods), func(q *pod) bool { return q.stopped })
}

// domainsTaken returns the values of a label on the nodes where the pods, and the others of their groups, have
// a place.
func domainsTaken(pods []*pod, key string) (values []string) {
	note := func(p *pod) {
		if p.at == nil {
			return
		}
		if value, labelled := p.at.Labels[key]; labelled && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	seen := make(map[*group]bool)
	for _, p := range pods {
		note(p)
		if p.group != nil && !seen[p.group] {
			seen[p.group] = true
			for _, q := range p.group.pods {
				note(q)
			}
		}
	}
	return values
}
