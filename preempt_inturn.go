package preemption

import (
	"context"
	"slices"
)

// InTurn splits a decision so that the pods of a PDB are evicted one after another, as in a drain.
// Suppose that the victims are three replicas and a batch pod, and the replicas' PDB allows one
// eviction. The turn then has one replica, and that PDB is awaited.
//
// The turn is a result for [Cluster.Commit]. It nominates the preemptor, and it has no victims if the
// awaited PDBs allow none. Carry it out, and decide again when an awaited PDB allows more. If no PDB is
// awaited, the turn is r itself. That is always so for a decision that violates no PDB.
//
// A turn overdraws no awaited PDB. The least important victims go first, and an atomic group goes
// whole. Victims under no awaited PDB are left for the last turn, because their replacements could take
// the capacity that the PDB needs to recover. Victims, Delete, Terminating and Violations describe the
// turn; the other fields still describe the whole decision.
//
// The victims' replacements can take a turn's quota back. If a rule of [Queue] would then stop the later turns,
// the turn is r itself, even if it violates PDBs. A later decision may prefer other victims, so all turns
// together can evict more pods than r.
//
// A PDB may never allow more, so waits says whether a pod still waits for a PDB that covers it. Let
// that end at a deadline. If waits is nil, every pod waits for every PDB. The awaited PDBs are the
// cluster's, each once. It costs a count of the victims' violations, and with queues a few checks of
// their rules. It panics if r is nil.
func (c *Cluster) InTurn(r *Result, waits func(*Pod, *PodDisruptionBudget) bool) (turn *Result, awaited []*PodDisruptionBudget) {
	running := withoutTerminating(r.Victims)
	cover := c.coverage(running)
	waited := cover
	if waits != nil {
		waited = cover.only(running, waits)
	}
	_, protected := protect(running, waited)
	for _, v := range protected {
		for _, b := range v.Budgets {
			if !slices.Contains(awaited, b) {
				awaited = append(awaited, b)
			}
		}
	}
	if len(awaited) == 0 {
		return r, nil
	}

	isAwaited := func(_ *Pod, b *PodDisruptionBudget) bool { return slices.Contains(awaited, b) }
	waiting := waited.only(running, isAwaited)
	due := slices.DeleteFunc(running, func(v *Victim) bool {
		return !slices.ContainsFunc(v.Pods, func(p *Pod) bool { return len(waiting[p]) > 0 })
	})
	// A pod that does not wait may be in a group with one that does, so here every pod is charged.
	allowed, _ := protect(due, cover.only(due, isAwaited))
	turn = c.partOf(r, allowed)
	if !c.canResumeAfter(turn, r) {
		return r, nil
	}
	return turn, awaited
}

// canResumeAfter reports whether the rules between tenants still lead to the other victims of r after this turn.
// The turn's quota is free until the replacements run, and is then in use again, so both states are checked.
func (c *Cluster) canResumeAfter(turn, r *Result) bool {
	if len(c.queues.list) == 0 || r.Preemptor == nil {
		return true
	}
	e := c.strictestEvaluatorOf(r)
	later := keep(withoutTerminating(r.Victims), func(v *Victim) bool { return !slices.Contains(turn.Delete, v.Pods[0]) })
	return e.keepsLimits(c, turn) &&
		e.allowsNominee(c, r.Preemptor, later, turn.Delete) &&
		e.allowsNominee(c, r.Preemptor, later, nil)
}

// strictestEvaluatorOf stands in for the evaluator that made a decision, which InTurn is not given. A laxer one
// could begin turns that the real one does not finish.
func (c *Cluster) strictestEvaluatorOf(r *Result) Evaluator {
	onlyVictims := func(_ *Pod, v *Victim, _ *Node) bool { return slices.Contains(r.Delete, v.Pods[0]) }
	anyPod := func(*Pod, *Victim, *Node) bool { return true }
	// Each pod that is eligible makes a claim easier in the preemptor's team, but in another team it shields higher pods.
	strictest := func(p *Pod, v *Victim, n *Node) bool { return v.Pods[0].Queue != p.Queue || onlyVictims(p, v, n) }
	for _, eligible := range []func(*Pod, *Victim, *Node) bool{strictest, anyPod, onlyVictims} {
		e := Evaluator{AnyPriority: true, Eligible: eligible}
		if e.allowsNominee(c, r.Preemptor, withoutTerminating(r.Victims), nil) {
			return e
		}
	}
	return Evaluator{AnyPriority: true, AnyClaim: true, Eligible: anyPod}
}

// keepsLimits reports whether a turn alone frees what the limits need. Later turns would evict nobody for a limit,
// because a queue may stay as far over it as it is, nominees included.
func (e *Evaluator) keepsLimits(c *Cluster, turn *Result) bool {
	t := e.rulesFor(context.Background(), c, turn.Preemptor).newTenancy(context.Background(), c, gangOfOne(turn.Preemptor))
	t.request(+1, turn.Preemptor)
	for _, p := range t.yielding {
		if !slices.Contains(turn.ClearNominations, p) {
			t.freeNomineeQuota(p, -1)
		}
	}
	evictions, _ := t.evictionsFor(turn.Victims)
	t.plan.Reset(evictions)
	return !t.plan.OverLimit().Found()
}

// allowsNominee reports whether the rules between tenants allow these victims once the preemptor is nominated and
// some other pods are gone. It copies only the queues' usage, because a clone of the cluster takes milliseconds.
func (e *Evaluator) allowsNominee(c *Cluster, preemptor *Pod, victims []*Victim, gone []*Pod) bool {
	use := c.queues.usage.Clone()
	for _, p := range gone {
		leaf, _ := use.Find(p.Queue)
		use.Add(leaf, c.quotaOf(p), -1)
	}
	remaining := *e
	remaining.Eligible = func(p *Pod, v *Victim, n *Node) bool { return !slices.Contains(gone, v.Pods[0]) && e.Eligible(p, v, n) }
	t := remaining.rulesFor(context.Background(), c, preemptor).newTenancyAt(context.Background(), c, gangOfOne(preemptor), use)
	t.plan.Admitted = true // keepsLimits sees to that, and the limits then hold against the replacements
	t.request(+1, preemptor)
	return t.checkRulesAndPDBs(victims).Fits()
}

// only returns the coverage of these victims in which a pod is charged to a PDB only if keep says so.
func (cover coverage) only(victims []*Victim, keep func(*Pod, *PodDisruptionBudget) bool) coverage {
	kept := make(coverage)
	for _, v := range victims {
		for _, p := range v.Pods {
			for _, b := range cover[p] {
				if keep(p, b) {
					kept[p] = append(kept[p], b)
				}
			}
		}
	}
	return kept
}

// partOf returns the decision with only these of its victims, whose pods all run.
func (c *Cluster) partOf(r *Result, victims []*Victim) *Result {
	part := *r
	part.Victims, part.Delete, part.Terminating = victims, nil, nil
	for _, v := range victims {
		part.Delete = append(part.Delete, v.Pods...)
	}
	part.Violations = c.violationsBy(victims)
	return &part
}
