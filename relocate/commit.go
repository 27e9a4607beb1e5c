package relocate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"example.com/preemption"
)

// Commit applies the plan to the cluster, as a scheduler should see it until the API server catches up:
//
//   - The moved pods are [preemption.TerminatingByPreemption], and are charged to their PDBs.
//   - The members and the stand-ins are nominated to their nodes.
//   - The pods that have to leave first get [preemption.Pod.AwaitedOn], so that the planned pods wait for them.
//     So do the stand-ins, if a planned pod has pod affinity or a topology spread.
//   - The members' group gets the job's priority, as in [preemption.Cluster.CommitGroup].
//
// The caller then evicts the moved pods.
//
// The cluster may have changed since the plan was made, so Commit checks every rule again, and asks the Mover's
// functions again. That costs about as much as a plan that is found at once. If a rule no longer holds, the error
// is [preemption.ErrStale] and says which. After any error the cluster is unchanged.
func (p *Plan) Commit(ctx context.Context, c *preemption.Cluster) error {
	if err := p.commit(ctx, c); err != nil {
		return fmt.Errorf("relocate: commit: %w", err)
	}
	return nil
}

func (p *Plan) commit(ctx context.Context, c *preemption.Cluster) error {
	if err := p.validate(); err != nil {
		return err
	}
	if c == nil {
		return validateCluster(c)
	}
	d, err := p.replay(ctx, c)
	if err != nil {
		return err
	}

	// Applying takes several updates. They are tried on a copy first, so that none can fail halfway.
	if err := p.apply(d, c.Clone()); err != nil {
		return err
	}
	return p.apply(d, c)
}

func (p *Plan) validate() error {
	if p == nil || p.job == nil {
		return errors.New("the plan is nil or was made by hand: commit only a plan that Mover.Plan has returned")
	}
	incomplete := func(m Move) bool { return m.Pod == nil || m.To == nil || m.StandIn == nil }
	assigns := func(a preemption.Assignment, member *preemption.Pod) bool { return a.Pod == member }
	moved := make(map[*preemption.Pod]bool)
	for _, m := range p.Moves {
		moved[m.Pod] = true
	}
	if len(moved) < len(p.Moves) || slices.ContainsFunc(p.Moves, incomplete) ||
		!slices.EqualFunc(p.Assignments, p.job.Members, assigns) {
		return errors.New("the plan or its job has been modified: make a new plan")
	}
	return validateJob(p.job)
}

func stale(format string, args ...any) error {
	return fmt.Errorf("%w: %s", preemption.ErrStale, fmt.Sprintf(format, args...))
}

// replay carries the plan out in a new draft, and returns an error unless it is still legal.
func (p *Plan) replay(ctx context.Context, c *preemption.Cluster) (*draft, error) {
	if err := p.checkObjects(c); err != nil {
		return nil, err
	}
	d, err := newDraft(ctx, &p.mover, c, p.job)
	if err != nil {
		return nil, err
	}
	if d.job.nominated {
		return nil, stale("job %s is nominated already", p.job)
	}
	sites := make(map[string]*site, len(d.sites))
	for _, s := range d.sites {
		sites[s.Name] = s
	}
	moved := make([]*pod, len(p.Moves))
	for i, m := range p.Moves {
		home := sites[m.Pod.NodeName]
		moved[i] = home.pods[slices.IndexFunc(home.pods, func(q *pod) bool { return nameOf(q.Pod) == nameOf(m.Pod) })]
	}
	for _, q := range moved {
		if !q.stopped && d.lift(q) == nil {
			return nil, stale("%s may no longer move: %s", q, d.obstacle(q))
		}
	}
	for i, m := range p.Moves {
		d.put(moved[i], sites[m.To.Name])
	}
	for i, a := range p.Assignments {
		if a.Node == nil {
			continue
		}
		if !d.admit(d.job.members[i]) {
			return nil, stale("%s would take its queue over a limit", a.Pod)
		}
		d.put(d.job.members[i], sites[a.Node.Name])
	}
	flaw := d.flaw()
	switch {
	case d.failed():
		return nil, d.err
	case flaw != "":
		return nil, stale("%s", flaw)
	}
	return d, nil
}

// obstacle says why lift has refused a pod.
func (d *draft) obstacle(p *pod) string {
	switch {
	case !d.mover.Movable(p.Pod):
		return "Movable refuses it"
	case !d.limits.allowRestart(p.Pod):
		return "its queue is over a limit"
	case p.Pinned():
		return "it is tied to its node"
	case !p.movable:
		return "it is system-critical, or in the job's own group"
	case !p.withinBudgets():
		return "a PDB does not allow it"
	}
	return "its whole group would have to restart, and may not"
}

// checkObjects returns an error unless the cluster still has the plan's nodes and pods as they were.
func (p *Plan) checkObjects(c *preemption.Cluster) error {
	for _, m := range p.Moves {
		now := c.Pod(m.Pod.Namespace, m.Pod.Name)
		switch {
		case c.Pod(m.StandIn.Namespace, m.StandIn.Name) != nil:
			return stale("the stand-in %s exists, so a move of %s has been committed already", m.StandIn, m.Pod)
		case now == nil || !sameWork(now, m.Pod):
			return stale("%s has left node %s, or has changed", m.Pod, m.Pod.NodeName)
		case now.Termination != preemption.NotTerminating:
			return stale("%s is terminating", m.Pod)
		}
	}
	for _, m := range p.job.Members {
		now := c.Pod(m.Namespace, m.Name)
		if now == nil && p.known[nameOf(m)] || now != nil && now.Termination != preemption.NotTerminating {
			return stale("the member %s has been deleted", m)
		}
	}
	for _, a := range p.nominations() {
		if now := c.Pod(a.Pod.Namespace, a.Pod.Name); now != nil && !sameWork(now, a.Pod) {
			return stale("%s has been bound, or has changed", a.Pod)
		}
		if a.Pod.Queue != "" && c.QueueUse(a.Pod.Queue) == nil {
			return stale("queue %s is gone", a.Pod.Queue)
		}
		if c.Node(a.Node.Name) == nil {
			return stale("node %s is gone", a.Node.Name)
		}
	}
	return nil
}

// sameWork reports whether two versions of a pod take the same room in the same place.
func sameWork(a, b *preemption.Pod) bool {
	sameUID := a.UID == b.UID || a.UID == "" || b.UID == ""
	return sameUID && a.NodeName == b.NodeName && a.Queue == b.Queue && maps.Equal(a.Requests, b.Requests)
}

// nominations returns the members that have a place and the stand-ins, each with its node.
func (p *Plan) nominations() []preemption.Assignment {
	list := slices.DeleteFunc(slices.Clone(p.Assignments), func(a preemption.Assignment) bool { return a.Node == nil })
	for _, m := range p.Moves {
		list = append(list, preemption.Assignment{Pod: m.StandIn, Node: m.To})
	}
	return list
}

// apply updates the cluster from which the draft was made, or a copy of it.
func (p *Plan) apply(d *draft, c *preemption.Cluster) error {
	decision := &preemption.GangResult{
		Assignments: p.nominations(), Nomination: preemption.SetNomination, Budgets: preemption.BudgetsRespected,
	}
	for _, q := range d.stopped {
		decision.Victims = append(decision.Victims, preemption.NewPodVictim(q.Pod, q.home.Node))
	}
	if err := c.CommitGroup(decision); err != nil {
		return err
	}

	// The job's priority is committed by itself, because the groups of the stand-ins must not get it.
	raise := &preemption.GangResult{Gang: p.job, Assignments: p.Assignments, Outcome: preemption.OutcomeFits}
	if err := c.CommitGroup(raise); err != nil {
		return err
	}
	return errors.Join(markLeavers(d, c), p.markStandIns(c))
}

// markLeavers makes the planned pods wait for the moved pods, and for those that were terminating on a destination
// already. Each is awaited on all destinations, because one planned pod may need another for its affinity or
// spread. With anti-affinity, a terminating pod can be in the way from any node.
func markLeavers(d *draft, c *preemption.Cluster) error {
	var nodes []string
	for _, p := range d.placed {
		if !slices.Contains(nodes, p.at.Name) {
			nodes = append(nodes, p.at.Name)
		}
	}
	var errs []error
	for _, p := range d.stopped {
		errs = append(errs, mark(c, p.Pod, nodes...))
	}
	repelling := slices.ContainsFunc(d.placed, func(p *pod) bool { return repels(p.Pod) })
	for _, s := range d.sites {
		for _, gone := range s.gone {
			if repelling || repels(gone) || slices.Contains(nodes, s.Name) {
				errs = append(errs, mark(c, gone, nodes...))
			}
		}
	}
	return errors.Join(errs...)
}

func repels(p *preemption.Pod) bool {
	return p.Constraints != nil && len(p.Constraints.PodAntiAffinity) > 0
}

// markStandIns makes the planned pods with affinity or spread wait for all replacements. Such a pod may fit only
// once another planned pod runs, and would otherwise look for victims in the meantime.
func (p *Plan) markStandIns(c *preemption.Cluster) error {
	var nodes []string
	for _, a := range p.nominations() {
		if dependsOnOthers(a.Pod) && !slices.Contains(nodes, a.Node.Name) {
			nodes = append(nodes, a.Node.Name)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	var errs []error
	for _, m := range p.Moves {
		errs = append(errs, mark(c, m.StandIn, nodes...))
	}
	return errors.Join(errs...)
}

func mark(c *preemption.Cluster, p *preemption.Pod, nodes ...string) error {
	marked := *c.Pod(p.Namespace, p.Name)
	marked.AwaitedOn = slices.Concat(marked.AwaitedOn, nodes)
	return c.UpdatePod(&marked)
}
