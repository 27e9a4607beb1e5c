package groupcycle

import (
	"fmt"
	"slices"

	"example.com/preemption"
)

// An Answer is what has happened when a world is at rest.
type Answer struct {
	Bound       int      // how many of the pending members
	Victims     []string // sorted
	Nominations []string // those that are left, such as m00@n003, in the order of the world's pods
}

// Equal reports whether two answers agree.
func (a Answer) Equal(b Answer) bool {
	return a.Bound == b.Bound && slices.Equal(a.Victims, b.Victims) && slices.Equal(a.Nominations, b.Nominations)
}

func (a Answer) String() string {
	return fmt.Sprintf("%d bound, %d evicted %v and the nominations %v", a.Bound, len(a.Victims), a.Victims, a.Nominations)
}

// A Tally collects an answer. Both sides use it, so that their victims terminate in the same order.
type Tally struct {
	world                *World
	bound                int
	victims, terminating []string
}

// NewTally returns a tally that knows the pods which terminate from the beginning. They do not count as victims.
func (w *World) NewTally() *Tally {
	t := &Tally{world: w}
	for _, p := range w.Running {
		if p.Termination != preemption.NotTerminating {
			t.terminating = append(t.terminating, p.Name)
		}
	}
	return t
}

// Bind counts a member.
func (t *Tally) Bind() { t.bound++ }

// Evict notes a victim, which is then terminating.
func (t *Tally) Evict(name string) {
	t.victims = append(t.victims, name)
	t.terminating = append(t.terminating, name)
}

// Terminate returns the victims that the caller has to remove now: all that are terminating, or the first by name.
func (t *Tally) Terminate() (gone []string) {
	slices.Sort(t.terminating)
	n := len(t.terminating)
	if t.world.OneByOne {
		n = min(n, 1)
	}
	gone, t.terminating = t.terminating[:n], t.terminating[n:]
	return gone
}

// Answer returns what has happened so far.
func (t *Tally) Answer(nominationOf func(pod string) (node string)) Answer {
	a := Answer{Bound: t.bound, Victims: slices.Sorted(slices.Values(t.victims))}
	for _, p := range slices.Concat(t.world.Pending, t.world.Nominees) {
		if node := nominationOf(p.Name); node != "" {
			a.Nominations = append(a.Nominations, p.Name+"@"+node)
		}
	}
	return a
}
