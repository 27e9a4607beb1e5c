package preemption

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// This file takes back a part of a [Decision].

// budgetsChargedFor returns the PDBs that a commit charges for these victims. Those with MinAvailable count for themselves.
func (c *Cluster) budgetsChargedFor(victims []*Pod, policy BudgetPolicy) (charged []*PodDisruptionBudget) {
	for _, p := range victims {
		for _, e := range c.budgetsOver(c.pods.find(p.Namespace, p.Name), policy) {
			if !e.counts() && !slices.Contains(charged, e.budget) {
				charged = append(charged, e.budget)
			}
		}
	}
	return charged
}

func (c *Cluster) runningUnderLimitsOf(victims []*Pod) map[queueResource]int64 {
	running := make(map[queueResource]int64)
	for _, p := range victims {
		for x := range c.limitsOf(p) {
			running[x], _ = c.useOf(x)
		}
	}
	return running
}

// Undo takes back the part of a decision that your platform has refused. A pod of Start is pending again, and is nominated to
// its node. A pod of Stop runs again and no longer counts against its PDBs. It may be chosen again, unless your Eligible
// spares it. If that takes a queue over its limit, the nominees that have counted on its quota lose their nominations.
//
// Undo adds those to Nominated, and brings that list up to date. So store Nominated again, and the pod as [Cluster.Pod] returns it.
//
// You do not need Undo if you repeat each request until it takes effect. Do that in any case for the rest of an atomic group,
// once one of its pods has started or stopped.
//
// The error is [ErrStale] if the pod is no longer as the decision left it, or if that part has been taken back already.
// It is also ErrStale for a victim whose quota has gone to pods that have started since. Repeat the request to stop that one.
func (d *Decision) Undo(p *Pod) error {
	if !slices.Contains(d.Start, p) && !slices.Contains(d.Stop, p) {
		return fmt.Errorf("preemption: undo: pod %v is not in the decision: pass an element of Start or Stop", p)
	}
	c := d.cluster
	if !c.holds(p) {
		return fmt.Errorf("preemption: undo: pod %s: %w", p, errPodGone)
	}
	was := *c.Pod(p.Namespace, p.Name)
	if was.NodeName != p.NodeName || was.Termination != p.Termination {
		return fmt.Errorf("preemption: undo: pod %s: %w: its node or its termination has changed", p, ErrStale)
	}
	if slices.Contains(d.undone, p) || p.Termination != NotTerminating && was.EvictedFor != p.EvictedFor {
		return fmt.Errorf("preemption: undo: pod %s: %w: it was taken back already, and a later decision has chosen it again", p, ErrStale)
	}
	isCurrent := d.updates == c.updates
	if !isCurrent {
		d.allowed = jobKey{}
	}
	var charged []*PodDisruptionBudget
	if p.Termination == NotTerminating {
		was.NodeName, was.NominatedNode, was.Start = "", p.NodeName, time.Time{}
	} else {
		if err := d.checkLimits(p); err != nil {
			return err
		}
		was.Termination, was.TerminatesAt, was.EvictedFor, charged = NotTerminating, time.Time{}, "", d.charged
	}
	d.undone = append(d.undone, p)
	losers, err := c.updatePod(&was)
	for _, before := range charged {
		err = errors.Join(err, c.refund(before, p))
	}
	if !isCurrent || len(losers) > 0 {
		err = errors.Join(err, d.reportNominations(losers))
	}
	d.updates = c.updates
	return err
}

// checkLimits returns an error if a victim would take the running pods over a limit, and over what they used before the decision.
// The stopping pods of an atomic group get one answer, or half of a job would run again.
func (d *Decision) checkLimits(victim *Pod) error {
	c := d.cluster
	jobOf := func(p *Pod) jobKey { // among tenants a terminating pod has left its group
		running := *p
		running.Termination = NotTerminating
		return c.jobOf(&running)
	}
	job, stopping := jobOf(victim), []*Pod{victim}
	if job == d.allowed {
		return nil
	}
	if job.unit != (groupKey{}) && len(d.running) > 0 {
		stopping = keep(d.Stop, func(p *Pod) bool { return jobOf(p) == job && c.isLeaving(c.pods.find(p.Namespace, p.Name)) })
	}
	for x, limit := range c.limitsOf(victim) {
		running, _ := c.useOf(x)
		if before, wasLimited := d.running[x]; wasLimited && saturated(running, requestOfAll(stopping, x.resource)) > max(limit, before) {
			return fmt.Errorf("preemption: undo: pod %s: %w: other pods have started since, and %s would be over its limit of %s: "+
				"repeat the request to stop it", victim, ErrStale, queueName(x.queue), x.resource)
		}
	}
	d.allowed = job
	return nil
}

// reportNominations adds some pods to Nominated, and reads the others again, because later decisions may have started or moved them.
func (d *Decision) reportNominations(losers []*Pod) (err error) {
	c, listed := d.cluster, make(map[*Pod]bool)
	for _, p := range losers { // the caller may store a pod of Start as the cluster returns it
		err = errors.Join(err, c.Nominate(p.nominatedTo(""), ""))
	}
	all := slices.Concat(d.Nominated, losers)
	d.Nominated = nil
	for _, p := range all {
		if p = c.pending(p); p != nil && !listed[p] && !p.isStandIn() {
			d.Nominated, listed[p] = append(d.Nominated, p.nominatedTo(c.nominationOf(p))), true
		}
	}
	return err
}

// refund takes a victim out of a PDB. It gives no eviction back while other victims use up what the PDB allowed before.
func (c *Cluster) refund(before *PodDisruptionBudget, victim *Pod) error {
	e, known := c.budgets.find(before)
	if !known || before.Namespace != victim.Namespace || slices.Contains(before.Disrupted, victim.Name) ||
		!slices.Contains(e.budget.Disrupted, victim.Name) {
		return nil
	}
	refunded := *e.budget
	refunded.Disrupted = keep(refunded.Disrupted, func(name string) bool { return name != victim.Name })
	others := keep(refunded.Disrupted, func(name string) bool { return !slices.Contains(before.Disrupted, name) })
	if len(others) < int(before.Allowed) {
		refunded.Allowed++
	}
	return c.SetBudget(&refunded)
}
