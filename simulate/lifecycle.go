package simulate

import (
	"fmt"
	"math"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
)

// arrive creates a pod from outside. One that is listed twice arrives once.
func (s *Simulation) arrive(p *preemption.Pod) error {
	if l := s.lives[nameOf(p)]; l != nil && l.pod == p {
		return nil
	}
	switch have := s.cluster.Pod(p.Namespace, p.Name); {
	case have == nil:
		if err := s.cluster.AddPod(p); err != nil {
			return err
		}
	case have != p || s.now != 0: // those of the cluster arrive at the start
		return fmt.Errorf("pod %s arrives, but there already is a pod of that name", p)
	}
	l := s.begin(s.newLine(p), p)
	s.want(l, true)
	s.note(Event{Kind: Arrives, Pod: p})
	s.enqueue(l)
	return nil
}

// create adds the next life of a line.
func (s *Simulation) create(n *line, r Recreation, cause int) error {
	if err := s.cluster.AddPod(r.Pod); err != nil {
		return fmt.Errorf("%s is re-created: %w", n.original, err)
	}
	l := s.begin(n, r.Pod)
	l.onlyOn, l.cause = r.OnlyOn, cause
	s.want(l, true)
	s.note(Event{Kind: Recreated, Pod: r.Pod, Of: n.original})
	s.enqueue(l)
	return nil
}

// bind puts a pod on a node.
func (s *Simulation) bind(l *life, node string) error {
	pending := s.cluster.Pod(l.pod.Namespace, l.pod.Name)
	if hook := s.world.Hooks.Bind; hook != nil {
		if err := hook(s.cluster, pending, s.cluster.Node(node)); err != nil {
			return err
		}
	}
	p := *pending
	p.NodeName, p.NominatedNode, p.Start = node, "", s.clock()
	p.Required = p.Required || l.gang.requires(l.original)
	if err := s.cluster.UpdatePod(&p); err != nil {
		return err
	}
	released := l.node != "" && l.node != node
	s.move(l, phaseBound, node)
	s.room[s.cluster.Node(node)].add(&p, 1)
	if l.gang != nil {
		l.gang.bound, l.gang.node = l.gang.bound+1, node
	}
	l.task = nil
	l.history.place(s.now)
	s.note(Event{Kind: Placed, Pod: l.pod, Node: node})
	if released || s.evaluator.Filters != nil || s.bindingsWake {
		s.wake() // its claim on another node is gone, or a filter may like the new neighbour
	}
	return s.start(l)
}

// start makes a bound pod healthy, at once or after its delay, unless it has an obstacle.
func (s *Simulation) start(l *life) error {
	p := s.cluster.Pod(l.pod.Namespace, l.pod.Name)
	if hook := s.world.Hooks.Obstacle; hook != nil {
		before := l.obstacle
		l.obstacle = hook(p, l.node)
		if l.obstacle != "" {
			s.obstructed = append(s.obstructed, l)
			if l.obstacle != before {
				s.note(Event{Kind: Waits, Pod: l.pod, Node: l.node, Reason: l.obstacle})
			}
			return nil
		}
	}
	delay := time.Duration(0)
	if s.world.Healthy != nil {
		delay = s.world.Healthy(p)
	}
	if delay <= 0 {
		return s.becomeReady(l)
	}
	l.end = &item{at: s.now + delay, moment: momentHealthy, name: l.pod.String(), do: func() error {
		l.end = nil
		s.note(Event{Kind: Healthy, Pod: l.pod, Node: l.node})
		return s.becomeReady(l)
	}}
	s.agenda.add(l.end)
	return nil
}

// becomeReady makes a pod healthy, and lets the scheduler see that.
func (s *Simulation) becomeReady(l *life) error {
	s.setHealth(l, true)
	p := s.cluster.Pod(l.pod.Namespace, l.pod.Name)
	if !p.NotReady {
		return nil
	}
	ready := *p
	ready.NotReady = false
	return s.cluster.UpdatePod(&ready)
}

// retryStarts starts the bound pods whose obstacles are gone.
func (s *Simulation) retryStarts() error {
	waiting := s.obstructed
	s.obstructed = nil
	for _, l := range waiting {
		if l.phase != phaseBound {
			continue
		}
		if err := s.start(l); err != nil {
			return err
		}
	}
	return nil
}

// terminate lets a pod go when its grace period is over, and creates what comes
// only then.
func (s *Simulation) terminate(l *life, grace time.Duration, r Recreation, cause int) {
	l.successor = r
	when := momentEnd
	switch {
	case s.world.SkipGrace && cause != none:
		grace = 0
	case l.condition&Stuck != 0:
		l.stuckAt = s.now + min(grace, math.MaxInt64/2) + waiting.StuckAfter
		return
	case s.world.Lag && grace <= 0:
		when = momentLateEnd
	}
	l.end = &item{at: s.now + min(max(grace, 0), math.MaxInt64-s.now), moment: when, name: l.pod.String(), do: func() error {
		if err := s.remove(l); err != nil {
			return err
		}
		s.note(Event{Kind: Gone, Pod: l.pod, Node: l.node})
		if r.Pod == nil || !r.OnceGone || l.departed {
			return nil
		}
		s.want(l, false) // its place is taken by the next
		return s.create(l.line, r, cause)
	}}
	s.agenda.add(l.end)
}

// remove takes a pod out of the cluster.
func (s *Simulation) remove(l *life) error {
	if l.phase != phasePending {
		s.room[s.cluster.Node(l.node)].add(l.pod, -1)
	}
	if err := s.cluster.RemovePod(l.pod.Namespace, l.pod.Name); err != nil {
		return err
	}
	held := l.node != ""
	s.move(l, phaseGone, l.node)
	delete(s.lives, nameOf(l.pod))
	if held {
		s.wake()
	}
	s.notify(l.workload)
	for _, w := range s.refused {
		s.notify(w)
	}
	s.refused = nil
	if hook := s.world.Hooks.Remove; hook != nil {
		if err := hook(l.pod); err != nil {
			return err
		}
	}
	return s.retryStarts()
}

// depart ends a line: its pod goes at once, pending or bound, and no other comes.
// One that terminates already does so.
func (s *Simulation) depart(n name) error {
	of := s.byName[n]
	if of == nil {
		p := s.cluster.Pod(n.namespace, n.name)
		if p == nil {
			return nil // there is no such pod, or it was evicted for good
		}
		of = s.life(p).line
	}
	if of.departed {
		return nil
	}
	of.departed = true
	l := of.last
	s.want(l, false)
	if l.phase == phaseTerminating || l.phase == phaseGone {
		return nil
	}
	s.dequeue(l)
	s.leave(l)
	from := ""
	if l.phase == phaseBound {
		from = l.node
	}
	s.note(Event{Kind: Departs, Pod: l.pod, Node: from})
	return s.remove(l)
}

// leave takes a pod out of all counts but that of what its owner wants.
func (s *Simulation) leave(l *life) {
	if l.end != nil {
		l.end.void, l.end = true, nil
	}
	if l.phase == phaseBound && l.gang != nil {
		l.gang.bound--
	}
	s.setHealth(l, false)
}
