package preemption

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// This file says whose turn it is in [Cluster.Schedule].

// An applicant is a pending pod, or the pending pods of an atomic group.
type applicant struct {
	pods    []*Pod
	arrived time.Time
	belonging

	// These are set at its turn.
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

// A line has the applicants that have not had their turn. The highest priority goes first, or a lower pod would start only to
// be evicted. For the same reason borrowers go last, even nominated ones.
type line struct {
	cluster *Cluster
	updates uint64 // of the cluster when the line was made
	waiting []*applicant
	// borrowers is how many at the head of the line are known to borrow.
	borrowers  int
	guarantees guarantees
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

func newLine(c *Cluster, pending []*Pod) *line {
	l := &line{cluster: c, updates: c.updates, guarantees: guarantees{cluster: c}}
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
	l.waiting = make([]*applicant, len(all))
	for i := range all {
		l.waiting[i] = &all[i]
	}
	slices.SortStableFunc(l.waiting, func(a, b *applicant) int { return cmp.Compare(b.priority, a.priority) })
	return l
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

// next takes the applicant whose turn it is out of the line. It returns nil if none is left.
func (l *line) next() *applicant {
	for len(l.waiting) > 0 {
		if l.guarantees.haveGrown() {
			l.borrowers = 0
		}
		for l.borrowers < len(l.waiting) && l.guarantees.lack(l.waiting[l.borrowers]) {
			l.borrowers++
		}
		i := l.borrowers % len(l.waiting) // the first, if they all borrow
		a := l.waiting[i]
		a.borrows = i < l.borrowers
		copy(l.waiting[1:], l.waiting[:i])
		l.waiting = l.waiting[1:]
		if a.borrows {
			l.borrowers--
		}
		if l.updates == l.cluster.updates || a.catchUp(l.cluster) {
			a.gang = l.cluster.gangOf(a)
			return a
		}
	}
	return nil
}

// askAgainForTheRest gives the members that a gang has started without the next turn, because they may evict.
func (l *line) askAgainForTheRest(a *applicant) {
	if len(a.pods) == 1 {
		return
	}
	if rest := keep(a.pods, func(p *Pod) bool { return l.cluster.pending(p) != nil }); 0 < len(rest) && len(rest) < len(a.pods) {
		a.pods, l.waiting, l.borrowers = rest, slices.Insert(l.waiting, l.placeOf(a), a), 0
	}
}

func (l *line) placeOf(a *applicant) int {
	i, _ := slices.BinarySearchFunc(l.waiting, a, func(x, a *applicant) int {
		return cmp.Or(cmp.Compare(a.priority, x.priority), x.arrived.Compare(a.arrived))
	})
	return i
}

// pending returns the cluster's version of a pod, or nil if that is bound, being deleted or gone.
func (c *Cluster) pending(p *Pod) *Pod {
	if held := c.Pod(p.Namespace, p.Name); held != nil && samePod(held, p) && held.NodeName == "" && held.Termination != TerminatingOther {
		return held
	}
	return nil
}

// catchUp reads the applicant's pods and group again, because the caller's loop may have changed them. It reports false if a
// pod is no longer pending, or has changed its group or priority. The next cycle then finds the right gang and turn.
func (a *applicant) catchUp(c *Cluster) bool {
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
	running := keep(c.inGroup[a.unit.objectKey], func(id int32) bool { return !c.isLeaving(id) })
	g.MinCount = max(a.group.MinCount-len(running), g.Required, 1)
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
