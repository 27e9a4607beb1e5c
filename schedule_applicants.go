package preemption

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// This file turns the pending pods into the applicants of [Cluster.Schedule].

// An applicant is a pending pod, or the pending pods of an atomic group.
type applicant struct {
	pods    []*Pod
	arrived time.Time
	belonging
	place int // among all applicants, by priority and then arrival
	team  *teamLine
	// hasUsedClaim says that the claimed members of an elastic job have had their turn, and wait for their room.
	hasUsedClaim bool
	started      []*Pod // the members that have started in its earlier turns

	// These are set at its turn.
	stage     stage
	gang      *Gang // nil for a single pod
	borrows   bool
	isPatient bool // it may still wait instead of evicting
	// replaces is true for the old pods of a restarted job. It is nil if the applicant does not wait for those.
	replaces func(*Pod) bool
}

// A belonging is what the groups say about a pending pod, or about all members of a gang.
type belonging struct {
	unit     groupKey  // the atomic group, and zero for a single pod
	group    *PodGroup // that of the first pod
	priority int32
	mistake  error // why there can be no decision
}

func compareNames(a, b *Pod) int {
	if a.Namespace != b.Namespace {
		return strings.Compare(a.Namespace, b.Namespace)
	}
	return strings.Compare(a.Name, b.Name)
}

func compareArrivals(a, b *Pod) int {
	if byAge := a.Arrived.Compare(b.Arrived); byAge != 0 {
		return byAge
	}
	return compareNames(a, b)
}

// applicantsOf returns the applicants in the order of their places.
func (c *Cluster) applicantsOf(pending []*Pod) []*applicant {
	gangs := make(map[groupKey]*applicant, min(len(pending), len(c.groups.pod)))
	slices.SortFunc(pending, compareArrivals)
	all := make([]applicant, 0, len(pending))
	for len(pending) > 0 {
		pods := pending[:siblingsAtHead(pending)]
		pending = pending[len(pods):]
		s := c.belongingOf(pods[0])
		if s.unit == (groupKey{}) {
			for i, p := range pods {
				all = append(all, applicant{pods: pods[i : i+1 : i+1], arrived: p.Arrived, belonging: s})
			}
		} else if a := gangs[s.unit]; a != nil {
			a.pods, a.belonging = append(a.pods, pods...), a.with(s)
		} else {
			all = append(all, applicant{pods: slices.Clip(pods), arrived: pods[0].Arrived, belonging: s})
			gangs[s.unit] = &all[len(all)-1]
		}
	}
	sorted := make([]*applicant, len(all))
	for i := range all {
		sorted[i] = &all[i]
	}
	slices.SortStableFunc(sorted, func(a, b *applicant) int { return cmp.Compare(b.priority, a.priority) })
	for i, a := range sorted {
		a.place = i
	}
	return sorted
}

// siblingsAtHead counts the first pods of a list that have the same belonging.
func siblingsAtHead(pods []*Pod) int {
	first, n := pods[0], 1
	for n < len(pods) && pods[n].Group == first.Group && pods[n].Priority == first.Priority && pods[n].Namespace == first.Namespace &&
		!first.isCopiedVictim() && !pods[n].isCopiedVictim() {
		n++
	}
	return n
}

func (p *Pod) isCopiedVictim() bool {
	return p.NodeName == "" && p.Termination == TerminatingByPreemption
}

// belongingOf also finds the mistakes by which a job would start in part, or outside its domain.
func (c *Cluster) belongingOf(p *Pod) belonging {
	m, problem := c.release.membership(p, c.groups)
	key := groupKey{KindPodGroup, objectKey{p.Namespace, p.Group}}
	s := belonging{unit: m.unit, group: c.groups.pod[key.objectKey], priority: m.priority}
	switch {
	case p.isCopiedVictim():
		s.mistake = fmt.Errorf("%s is marked as a victim, but has no node: to run it again, clear its Termination and TerminatesAt", p)
	case problem != "":
		s.mistake = fmt.Errorf("%s, so its gang is not known: give the cluster its groups, or leave Group empty", problem)
	case s.group != nil && s.group.Within != "" && m.unit != key:
		s.mistake = fmt.Errorf("%s has Within, but is no gang: give it DisruptAll, and no parent with DisruptAll", key)
	}
	return s
}

// with adds a further member. A gang has the priority of its lowest one, or a victim's replacement could evict that member.
func (s belonging) with(member belonging) belonging {
	s.priority, s.mistake = min(s.priority, member.priority), cmp.Or(s.mistake, member.mistake)
	return s
}

func (s belonging) within() string {
	if s.unit.kind != KindPodGroup || s.group == nil {
		return ""
	}
	return s.group.Within
}

func (a *applicant) isGang() bool { return a.unit != groupKey{} }

// pending returns the cluster's version of a pod, or nil if that is bound, being deleted or gone.
func (c *Cluster) pending(p *Pod) *Pod {
	if held := c.Pod(p.Namespace, p.Name); held != nil && samePod(held, p) && held.NodeName == "" && held.Termination != TerminatingOther {
		return held
	}
	return nil
}

// catchUp reads the applicant's pods and group again, because the caller's loop may have changed them. It reports false if a
// pod is no longer pending, or has changed its group or priority. The next cycle then finds the right gang and turn.
// The same goes for a start that has been taken back, because the other members might need that pod.
func (a *applicant) catchUp(c *Cluster) bool {
	if slices.ContainsFunc(a.started, func(p *Pod) bool { return c.pending(p) != nil }) {
		return false
	}
	var now belonging
	for i, p := range a.pods {
		if p = c.pending(p); p == nil {
			return false
		}
		s := c.belongingOf(p)
		if a.pods[i] = p; s.unit != a.unit {
			return false
		}
		if i == 0 {
			now = s
		}
		now = now.with(s)
	}
	a.group, a.mistake = now.group, now.mistake
	return now.priority == a.priority
}

// gangOf needs all members, except in an elastic group. That needs its required pods, and those that its minimum lacks.
func (c *Cluster) gangOf(a *applicant) *Gang {
	if !a.isGang() {
		return nil
	}
	g := &Gang{Namespace: a.unit.namespace, Name: a.unit.name, Priority: a.priority, Members: a.pods, Within: a.within()}
	if a.unit.kind != KindPodGroup || !a.group.elastic() {
		return g
	}
	required := keep(a.pods, func(p *Pod) bool { return p.Required })
	g.Members, g.Required = append(required, keep(a.pods, func(p *Pod) bool { return !p.Required })...), len(required)
	g.MinCount = max(c.missingOfMinimum(a.group), g.Required)
	return g
}

// asGang returns the applicant as the rules between tenants see it. It has at least the members that its minimum needs.
func (a *applicant) asGang(c *Cluster) *Gang {
	g := c.gangOf(a)
	if g == nil {
		return &Gang{Priority: a.priority, Members: a.pods}
	}
	g.MinCount = min(g.MinCount, len(g.Members))
	return g
}

// refusal returns the result that leaves a gang without room.
func (a *applicant) refusal(reason string) *GangResult {
	r := &GangResult{Outcome: OutcomeIneligible, Reason: reason, Nomination: ClearNomination}
	for _, p := range a.pods {
		r.Assignments = append(r.Assignments, Assignment{Pod: p})
	}
	return r
}
