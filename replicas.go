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
	evaluator Evaluator // it makes the attempt
	losses    *losses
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
	s := &secondDecision{evaluator: *e, losses: l, first: &Candidate{Victims: victims, Violations: violations}, worst: outages[0]}
	s.evaluator.Eligible = func(preemptor *Pod, v *Victim, n *Node) bool {
		// Eligible is asked about every node of a group, and one refusal is enough.
		spared := n == v.Nodes[0] && slices.ContainsFunc(v.Pods, func(p *Pod) bool { return !s.mayEvict(p, v) })
		return !spared && (e.Eligible == nil || e.Eligible(preemptor, v, n))
	}
	return s
}

// secondDecisionFor is secondDecisionAfter for a single pod. An extender must not be asked twice.
func (e *Evaluator) secondDecisionFor(c *Cluster, first *Result) *secondDecision {
	if !e.SpareLastReplicas || e.extended(first.Preemptor) {
		return nil
	}
	return e.secondDecisionAfter(c, first.Victims, first.Violations)
}

func (s *secondDecision) mayEvict(p *Pod, v *Victim) bool {
	return p.Priority < s.worst.Priority || !s.losses.runs(p) || isReplica(p) && s.isSpare(p, v)
}

// isSpare reports whether a replica's workload stays up, whichever other spare replicas are evicted with it. A gang
// may clear any nodes, so the oldest replica has to stay. A single pod clears only one.
func (s *secondDecision) isSpare(p *Pod, v *Victim) bool {
	w, _ := workloadOf(p)
	replicas := s.losses.cluster.replicasOf(w)
	if oldestBelow(replicas, 0, s.losses.lingering) != p {
		return true
	}
	staysElsewhere := func(other replica) bool {
		return other.pod.NodeName != p.NodeName && s.losses.runs(other.pod) && !slices.Contains(v.Pods, other.pod)
	}
	return !s.forGang && slices.ContainsFunc(replicas, staysElsewhere)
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
	for i := range second.Nodes {
		n := &second.Nodes[i]
		n.byEligible = true
		if n.Examined && n.Candidate == nil && !n.vetoed && len(n.Protected) == 0 && first.Nodes[i].Candidate != nil {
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
