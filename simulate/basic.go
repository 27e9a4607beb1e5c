package simulate

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
)

// kubectl has pod groups with the policy basic played as gangs with a minimum of one. Their pods that fit are placed like
// pods without a group, and only the others are decided on together.

func (s *Simulation) isBasic(g *gang) bool { return basic.GroupsOf(s.ctx)[g.spec] }

// placeSingly binds the members that fit, in the order of their arrival. So each gets the scores of [Hooks.Choose], and sees
// what [Hooks.Bind] has given to those before it.
func (s *Simulation) placeSingly(t *task) error {
	s.sortMembers(t)
	for {
		before := len(t.members)
		for _, l := range t.members {
			if err := s.placeIfItFits(l); err != nil {
				return err
			}
		}
		t.members = slices.DeleteFunc(t.members, func(l *life) bool { return l.phase != phasePending })
		if len(t.members) == before { // until then, a member may fit beside a later one
			return nil
		}
	}
}

func (s *Simulation) placeIfItFits(l *life) error {
	e, p := s.evaluatorFor(l), s.cluster.Pod(l.pod.Namespace, l.pod.Name)
	if fits, err := s.fitsSomewhere(&e, p); !fits { // that is much cheaper than a search for victims
		return err
	}
	r, err := e.Preempt(s.ctx, s.cluster, p)
	if err != nil || r.Outcome != preemption.OutcomeFits {
		return err
	}
	if err := s.decided([]*life{l}, Decision{Evaluator: e, Result: r}); err != nil {
		return err
	}
	return s.place(e, l, r)
}

func (s *Simulation) fitsSomewhere(e *preemption.Evaluator, p *preemption.Pod) (bool, error) {
	for _, err := range e.Fitting(s.ctx, s.cluster, p) {
		return err == nil, err
	}
	return false, nil
}

// preemptInShares carries out a plan as one [Preemption] for each member that gets a node.
func (s *Simulation) preemptInShares(t *task, r *preemption.GangResult) error {
	shares, cleared := basic.Split(s.cluster, r), clearedNodes(r)
	judged := len(s.violations)
	s.judge(s.victims(r.Delete), none, r.Violations) // all at once, because the scheduler saw them together
	if err := s.cluster.CommitGroup(r); err != nil {
		return err
	}
	t.reason = ""
	for i, l := range t.members {
		n, share := r.Assignments[i].Node, shares[i]
		if n == nil {
			continue
		}
		at := s.record(Preemption{
			By: l.pod, Gang: t.gang.spec, Node: n.Name, Victims: share.Delete, Waiting: share.Terminating, Parent: l.cause, line: l.index,
		})
		victims := s.victims(share.Delete)
		violations := attribute(s.violations[judged:], victims, at)
		moves := l.node != "" && l.node != n.Name
		s.move(l, phasePending, n.Name)
		l.history.waitFor(share.Delete, share.Terminating)
		s.notePlanned(Event{Kind: Preempts, Pod: l.pod, Node: n.Name, Pods: share.Delete, Violations: violations}, cleared)
		if err := s.carryOut(victims, at, share.ClearNominations, moves); err != nil {
			return err
		}
	}
	return nil
}

// attribute assigns the violations of some victims to a preemption. It returns how many of these victims have one.
func attribute(violations []Violation, victims []*life, at int) (violating int) {
	for _, v := range victims {
		found := 0
		for i := range violations {
			if violations[i].Victim == v.pod {
				violations[i].Preemption, found = at, 1
			}
		}
		violating += found
	}
	return violating
}
