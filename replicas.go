package preemption

import (
	"cmp"
	"math"
	"slices"
)

// This file has the rule of [Evaluator.SpareLastReplicas]. If a decision causes an outage, the same search runs once
// more with a narrower Eligible, and its answer is taken unless it costs too much.

// noPriority is below the priority of every pod.
const noPriority = math.MinInt64

// outagesBy returns a pod for each outage that victims cause, the highest priority first. That is a pod without an
// owner, or the oldest replica of a workload that loses all of them.
func (l *losses) outagesBy(victims []*Victim) (outages []*Pod) {
	evicted := make(map[workloadKey][]*Pod)
	for _, p := range keep(podsIn(victims), l.runs) {
		switch w, owned := workloadOf(p); {
		case !owned:
			outages = append(outages, p)
		case isReplica(p):
			evicted[w] = append(evicted[w], p)
			if len(evicted[w]) == int(l.runningIn(w).replicas) {
				outages = append(outages, slices.MinFunc(evicted[w], compareAge))
			}
		}
	}
	slices.SortStableFunc(outages, func(a, b *Pod) int { return cmp.Compare(b.Priority, a.Priority) })
	return outages
}

// A secondDecision is the attempt to avoid the worst outage of a first decision.
type secondDecision struct {
	evaluator Evaluator                       // it makes the attempt
	eligible  func(*Pod, *Victim, *Node) bool // that of the first decision
	losses    *losses
	places    []replicaPlace
	first     *Candidate
	worst     *Pod // as outagesBy returns it
	forGang   bool
}

// secondDecisionAfter returns nil if the first decision stands as it is.
func (e *Evaluator) secondDecisionAfter(c *Cluster, victims []*Victim, violations int) *secondDecision {
	if !e.SpareLastReplicas || len(victims) == 0 {
		return nil
	}
	l := newLosses(c, e.RecentVictims)
	outages := l.outagesBy(victims)
	if len(outages) == 0 {
		return nil
	}
	s := &secondDecision{
		evaluator: *e, eligible: e.Eligible, losses: l, places: c.replicaHeaps().places,
		first: &Candidate{Victims: victims, Violations: violations}, worst: outages[0],
	}
	s.evaluator.Eligible = s.allows
	return s
}

// secondDecisionFor is secondDecisionAfter for a single pod. An extender must not be asked twice.
func (e *Evaluator) secondDecisionFor(c *Cluster, first *Result) *secondDecision {
	if !e.SpareLastReplicas || e.extended(first.Preemptor) {
		return nil
	}
	return e.secondDecisionAfter(c, first.Victims, first.Violations)
}

// allows is the Eligible of the second decision. That is asked about every node of a group, but one refusal is enough.
func (s *secondDecision) allows(preemptor *Pod, v *Victim, n *Node) bool {
	spared := func(p *Pod) bool {
		// A terminating pod may be one that isStuck has made up. All others are the cluster's own.
		return p.Termination == NotTerminating && s.spares(s.losses.cluster.pods.numberOf(p), v.Pods)
	}
	if n == v.Nodes[0] && slices.ContainsFunc(v.Pods, spared) {
		return false
	}
	return s.eligible == nil || s.eligible(preemptor, v, n)
}

// spares reports whether a pod has to stay, given the pods that would be evicted with it. A gang may clear any
// nodes, so every workload's oldest replica stays. A single pod clears one, so a replica elsewhere will do.
func (s *secondDecision) spares(id int32, together []*Pod) bool {
	c, lingering := s.losses.cluster, s.losses.lingering
	own := c.pods.at(id)
	if c.isLeaving(id) || lingering[own.pod] || s.places[id].priority < s.worst.Priority {
		return false
	}
	workload := s.places[id].heap
	switch {
	case workload == nil || workload.Len() == 1:
		return true
	case oldestBelow(workload.replicas, 0, lingering) != own.pod:
		return false
	}
	staysElsewhere := func(other replica) bool {
		return c.pods.at(other.id).home != own.home && !lingering[other.pod] && !slices.Contains(together, other.pod)
	}
	return s.forGang || !slices.ContainsFunc(workload.replicas, staysElsewhere)
}

// isWorth reports whether the victims of the second decision are to replace those of the first. The factor of two
// keeps one small workload from costing all pods of a node.
func (s *secondDecision) isWorth(victims []*Victim, violations int) bool {
	second := &Candidate{Victims: victims, Violations: violations}
	was, is := scoreOf(withoutTerminating(s.first.Victims)), scoreOf(withoutTerminating(victims))
	tooCostly := slices.ContainsFunc(s.evaluator.Orders, LowestCost.same) && is.Cost.Compare(was.Cost.Plus(was.Cost)) > 0
	avoided := highestPriority(s.losses.outagesBy(victims)) < int64(s.worst.Priority)
	return avoided && is.Pods <= 2*was.Pods && !tooCostly && s.losses.cluster.protectsAsMuch(second, s.first)
}

// choose returns the result that stands, with the filter runs of both.
func (s *secondDecision) choose(first, second *Result) *Result {
	first.FilterRuns += second.FilterRuns
	if second.Outcome != OutcomePreempt || !s.isWorth(second.Victims, second.Violations) {
		return first
	}
	second.FilterRuns, second.Exact = first.FilterRuns, false
	return second
}

// chooseExamination is choose for examinations. It has the second one say why it lacks candidates of the first.
func (s *secondDecision) chooseExamination(first, second *Examination) *Examination {
	chosen := s.choose(&first.Result, &second.Result)
	if chosen == &first.Result {
		return first
	}
	second.DecidedBy = s.String()
	for i, was := range first.Nodes {
		n := &second.Nodes[i]
		n.byEligible = true
		switch {
		case n.Candidate != nil || !n.Examined || !was.Examined:
		case was.Candidate == nil:
			*n = was // the rule is not to blame
		case !n.vetoed && len(n.Protected) == 0:
			n.Status = Status{Code: Unschedulable, Reasons: []string{"node(s) had too few spare replicas"}}
		}
	}
	return second
}

// String is the explanation of a second decision that was taken.
func (s *secondDecision) String() string {
	if w, owned := workloadOf(s.worst); owned {
		return "sparing the last replica of " + w.String()
	}
	return "sparing pod " + s.worst.String() + ", which has no owner to replace it"
}

// protectsAsMuch reports whether a substitute violates no more PDBs than the first choice, and evicts no higher
// priority. The reported violations can differ from the real ones, and a group's priority from that of its pods,
// so both are compared.
func (c *Cluster) protectsAsMuch(substitute, first *Candidate) bool {
	is, was := withoutTerminating(substitute.Victims), withoutTerminating(first.Victims)
	outranksAll := func(v *Victim) bool {
		return !slices.ContainsFunc(was, func(other *Victim) bool { return other.Priority >= v.Priority })
	}
	return substitute.Violations <= first.Violations && c.violationsBy(is) <= c.violationsBy(was) &&
		highestPriority(podsIn(is)) <= highestPriority(podsIn(was)) && !slices.ContainsFunc(is, outranksAll)
}

func highestPriority(pods []*Pod) int64 {
	highest := int64(noPriority)
	for _, p := range pods {
		highest = max(highest, int64(p.Priority))
	}
	return highest
}

func podsIn(victims []*Victim) []*Pod { return (&Candidate{Victims: victims}).Pods() }
