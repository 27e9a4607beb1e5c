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
	if slices.ContainsFunc(p.Moves, incomplete) || !slices.EqualFunc(p.Assignments, p.job.Members, assigns) {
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
			return nil, stale("%s may no longer move, because of Movable, a PDB, its group or its queue's limit", q)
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

// checkObjects returns an error unless the cluster still has the plan's nodes and pods as they were.
func (p *Plan) checkObjects(c *preemption.Cluster) error {
	for _, m := range p.Moves {
		now := c.Pod(m.Pod.Namespace, m.Pod.Name)
		switch {
		case now == nil || !sameWork(now, m.Pod) || now.Termination != preemption.NotTerminating:
			return stale("%s has left node %s, is terminating, or has changed", m.Pod, m.Pod.NodeName)
		case c.Pod(m.StandIn.Namespace, m.StandIn.Name) != nil:
			return stale("the name of the stand-in %s is taken", m.StandIn)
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
	return markAwaited(d, c)
}

// markAwaited makes the planned pods wait. A moved pod is awaited on all destinations, because through affinity or
// spread it can be in the way from another node. A pod that was terminating already is awaited on its own node.
func markAwaited(d *draft, c *preemption.Cluster) error {
	var nodes []string
	var errs []error
	mark := func(p *preemption.Pod, nodes ...string) {
		marked := *c.Pod(p.Namespace, p.Name)
		marked.AwaitedOn = slices.Concat(marked.AwaitedOn, nodes)
		errs = append(errs, c.UpdatePod(&marked))
	}
	for _, p := range d.placed {
		if slices.Contains(nodes, p.at.Name) {
			continue
		}
		nodes = append(nodes, p.at.Name)
		for _, gone := range p.at.gone {
			mark(gone, p.at.Name)
		}
	}
	for _, p := range d.stopped {
		mark(p.Pod, nodes...)
	}
	return errors.Join(errs...)
}
