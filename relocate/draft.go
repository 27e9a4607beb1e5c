package relocate

import (
	"context"
	"slices"
	"time"

	"example.com/preemption"
)

// A draft is the cluster as it will be when a plan is done. The terminating pods that count as gone are left
// out, and the nominees are bound, so that none of them can yield. Every change can be undone.
type draft struct {
	ctx     context.Context
	mover   Mover
	filters []preemption.Filter
	cluster *preemption.Cluster // a copy, which the filters see
	before  *preemption.Cluster // another copy without the plan, if there is a watch

	resources resources
	sites     []*site
	job       *job
	groups    map[name]*group
	budgets   selectorIndex[*budget]
	watches   selectorIndex[*watch]
	limits    limits

	stopped []*pod // the running pods that the plan restarts
	placed  []*pod // in the order of placement; a pod that is placed again is listed again
	undo    []func()

	constrained map[string]int // by namespace, the pods with constraints on other pods, which a filter may have to count
	work        int            // done so far, in the steps of effort.go
	err         error          // the first failure, which ends the search
}

// A site is a node in a draft.
type site struct {
	*preemption.Node
	index          int
	capacity, free amounts
	pods           []*pod
	gone           []*preemption.Pod // the terminating pods that count as gone
}

// A pod is a running pod, a nominee or a member of the job in a draft.
type pod struct {
	*preemption.Pod
	want  amounts
	home  *site           // where it is without the plan; nil for a member
	at    *site           // where it is in the draft; nil while it has no place
	bound *preemption.Pod // the version that the draft's cluster has

	group    *group    // nil if it is in none
	budgets  []*budget // the PDBs that its restart is charged to
	member   bool
	movable  bool // nothing forbids its move, if the PDBs and its group allow it at the time
	stopped  bool // the plan restarts it
	settling bool // the pods that it has displaced are being placed, and must not displace it in turn
}

type name struct{ namespace, name string }

func nameOf(p *preemption.Pod) name { return name{p.Namespace, p.Name} }

// fail notes an error, unless it is nil or there is one already.
func (d *draft) fail(err error) {
	if d.err == nil {
		d.err = err
	}
}

// failed reports whether there has been an error, or the context has ended.
func (d *draft) failed() bool {
	d.fail(context.Cause(d.ctx))
	return d.err != nil
}

// A checkpoint is a state of a draft that it can go back to.
type checkpoint struct{ undo, stopped, placed int }

func (d *draft) checkpoint() checkpoint {
	return checkpoint{len(d.undo), len(d.stopped), len(d.placed)}
}

func (d *draft) rollBack(to checkpoint) {
	for _, undo := range slices.Backward(d.undo[to.undo:]) {
		undo()
	}
	d.undo, d.stopped, d.placed = d.undo[:to.undo], d.stopped[:to.stopped], d.placed[:to.placed]
}

// put places a pod that has no place, as a pod that has not started yet.
func (d *draft) put(p *pod, s *site) {
	d.attach(p, s, restarted(p.Pod, s.Name))
	d.placed = append(d.placed, p)
	d.undo = append(d.undo, func() { d.detach(p) })
}

// lift takes a pod off its node, together with the pods that have to restart if it does, and returns them all.
// It returns nil and changes nothing if one of them may not restart.
func (d *draft) lift(p *pod) []*pod {
	if !p.mayMove() {
		return nil
	}
	start, pods := d.checkpoint(), p.companions()
	for _, q := range pods {
		if !q.stopped && !q.withinBudgets() {
			d.rollBack(start)
			return nil
		}
		d.stop(q)
		at, bound := q.at, q.bound
		d.detach(q)
		d.undo = append(d.undo, func() { d.attach(q, at, bound) })
	}
	return pods
}

// stop counts a pod as restarted. A pod that the search displaces a second time still restarts only once.
func (d *draft) stop(p *pod) {
	if p.stopped {
		return
	}
	count := func(stopped bool, change int) {
		p.stopped = stopped
		for _, b := range p.budgets {
			b.left += change
		}
		if u := p.unit(); u != nil {
			u.running += change
		}
	}
	count(true, -1)
	d.stopped = append(d.stopped, p)
	d.undo = append(d.undo, func() { count(false, +1) })
}

func (d *draft) attach(p *pod, s *site, bound *preemption.Pod) {
	p.at, p.bound = s, bound
	s.pods = append(s.pods, p)
	s.free.subtract(p.want)
	d.work += updateSteps
	d.fail(d.cluster.AddPod(bound))
}

func (d *draft) detach(p *pod) {
	s := p.at
	p.at, p.bound = nil, nil
	s.pods = slices.DeleteFunc(s.pods, func(q *pod) bool { return q == p })
	s.free.add(p.want)
	d.work += updateSteps
	d.fail(d.cluster.RemovePod(p.Namespace, p.Name))
}

// restarted returns a copy of a pod that has not started yet. It is bound to the node, or pending if that is "".
func restarted(p *preemption.Pod, node string) *preemption.Pod {
	fresh := *p
	fresh.NodeName, fresh.NominatedNode, fresh.Start, fresh.AwaitedOn = node, "", time.Time{}, nil
	return &fresh
}
