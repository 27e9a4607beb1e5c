package groupcycle

import (
	"fmt"
	"slices"

	"example.com/preemption"
)

// MaxCycles is far more than any world needs to come to rest.
const MaxCycles = 2000

// A Decider makes one decision on the members that are still pending.
type Decider func(*preemption.Cluster, *preemption.Gang) (*preemption.GangResult, error)

// Play runs the loop of docs/gangs.md until the world is at rest. It binds the members that fit or are ready, and asks
// about the others. Victims terminate only when a cycle has changed nothing, so the gang also has to wait for them.
func (w *World) Play(decide Decider) (Answer, error) {
	state, gang := w.state()
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		return Answer{}, err
	}
	l := &loop{cluster: cluster, gang: gang, tally: w.NewTally()}
	for range MaxCycles {
		before := l.answer()
		if err := l.cycle(decide); err != nil {
			return Answer{}, err
		}
		if !l.answer().Equal(before) {
			continue
		}
		gone := l.tally.Terminate()
		if len(gone) == 0 {
			return before, nil
		}
		for _, name := range gone {
			if err := cluster.RemovePod(Namespace, name); err != nil {
				return Answer{}, err
			}
		}
	}
	return Answer{}, fmt.Errorf("the world is not at rest after %d cycles", MaxCycles)
}

type loop struct {
	cluster *preemption.Cluster
	gang    preemption.Gang // the members that are still pending
	tally   *Tally
}

func (l *loop) answer() Answer {
	nominations := make(map[string]string)
	for _, n := range l.cluster.Nodes() {
		for _, p := range l.cluster.NominatedTo(n.Name) {
			nominations[p.Name] = n.Name
		}
	}
	return l.tally.Answer(func(pod string) string { return nominations[pod] })
}

// cycle carries out one decision.
func (l *loop) cycle(decide Decider) error {
	if len(l.gang.Members) == 0 {
		return nil
	}
	gang := l.gang
	r, err := decide(l.cluster, &gang)
	if err != nil {
		return err
	}
	if err := l.cluster.CommitGroup(r); err != nil {
		return err
	}
	for _, victim := range r.Delete {
		l.tally.Evict(victim.Name)
	}
	toBind := r.Ready
	if r.Outcome == preemption.OutcomeFits {
		toBind = r.Assignments
	}
	for _, a := range toBind {
		if a.Node == nil {
			continue
		}
		if err := l.bind(a.Pod, a.Node); err != nil {
			return err
		}
	}
	return nil
}

// bind starts a member. The group has its minimum by the end of the cycle, so one further member is enough from now on.
func (l *loop) bind(member *preemption.Pod, node *preemption.Node) error {
	l.tally.Bind()
	l.gang.MinCount = 1
	l.gang.Members = slices.DeleteFunc(slices.Clone(l.gang.Members), func(p *preemption.Pod) bool { return p.Name == member.Name })
	bound := *member
	bound.NodeName, bound.NominatedNode, bound.Start = node.Name, "", Epoch
	return l.cluster.UpdatePod(&bound)
}
