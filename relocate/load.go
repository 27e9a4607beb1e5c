package relocate

import (
	"context"
	"math"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/internal/waiting"
)

// newDraft returns a draft in which nothing has moved and no member has a place yet.
func newDraft(ctx context.Context, m *Mover, c *preemption.Cluster, g *preemption.Gang) (*draft, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	state := c.State()
	d := &draft{
		ctx: ctx, mover: *m, filters: m.filters(), cluster: c.Clone(),
		resources: resourcesOf(c.Nodes()), groups: groupsOf(state), budgets: budgetsOf(state),
		watches: make(selectorIndex[*watch]), limits: limitsOf(c), constrained: make(map[string]int),
	}
	for i, n := range c.Nodes() {
		capacity := d.resources.amountsOf(n.Allocatable)
		if _, stated := n.Allocatable[preemption.PodCount]; !stated && !state.AsKubeScheduler {
			capacity[slices.Index(d.resources.names, preemption.PodCount)] = math.MaxInt32
		}
		d.sites = append(d.sites, &site{Node: n, index: i, capacity: capacity, free: slices.Clone(capacity)})
	}
	if err := d.addJob(g); err != nil || d.job.nominated {
		return d, err
	}
	isStuck := library.Rules.StuckPods(c)
	for _, s := range d.sites {
		if d.failed() {
			return nil, d.err
		}
		for _, p := range c.PodsOn(s.Node) {
			d.addBound(p, s, isStuck(p))
		}
		for _, p := range c.NominatedTo(s.Name) {
			bound := restarted(p, s.Name)
			d.fail(d.cluster.UpdatePod(bound))
			d.enter(d.addResident(bound, s))
		}
	}
	judged := make(map[*unit]bool)
	for _, g := range d.groups {
		if u := g.unit; u != nil && !judged[u] {
			u.restartable, judged[u] = mayRestartTogether(u.pods), true
		}
	}
	if len(d.watches) > 0 {
		d.before = d.cluster.Clone()
	}
	return d, d.err
}

// addBound adds a pod that is running or terminating.
func (d *draft) addBound(bound *preemption.Pod, s *site, isStuck bool) {
	accepted := d.mover.Movable(bound) && !isStuck
	switch {
	case bound.Termination == preemption.NotTerminating:
		p := d.addResident(bound, s)
		p.movable = accepted && p.Priority < waiting.CriticalPriority && !bound.Pinned() && d.limits.allowRestart(bound) && d.canJudge(bound)
		d.enter(p)
		d.addRunning(p)
	case accepted:
		s.gone = append(s.gone, bound)
		d.fail(d.cluster.RemovePod(bound.Namespace, bound.Name))
	default:
		d.addResident(bound, s)
	}
}

// addResident adds a pod that takes room on a node and may not move.
func (d *draft) addResident(bound *preemption.Pod, s *site) *pod {
	p := &pod{Pod: bound, want: d.resources.requestOf(bound), home: s, at: s, bound: bound}
	s.pods = append(s.pods, p)
	s.free.subtract(p.want)
	return p
}

// enter records the group and the constraints of a pod that will run when the plan is done.
func (d *draft) enter(p *pod) {
	d.watch(p)
	if p.Group == "" {
		return
	}
	key := name{p.Namespace, p.Group}
	if d.groups[key] == nil {
		d.groups[key] = &group{}
	}
	p.group = d.groups[key]
	p.group.pods = append(p.group.pods, p)
	if u := p.group.unit; u != nil {
		u.pods = append(u.pods, p)
		u.ownsMember = u.ownsMember || p.member
	}
	p.group.ownsMember = p.group.ownsMember || p.member
}

// addRunning records what protects a running pod. The job's members have been entered by then.
func (d *draft) addRunning(p *pod) {
	if g := p.group; g != nil {
		if g.within == "" && d.mover.Within != nil {
			g.within = d.mover.Within(p.Pod)
		}
		if g.critical || g.ownsMember || g.unit != nil && g.unit.ownsMember {
			p.movable = false
		}
	}
	if u := p.unit(); u != nil {
		u.running++
	}
	if p.movable {
		p.budgets = d.budgetsOver(p.Pod)
	}
}
