package groupcycle

import (
	"fmt"
	"slices"
)

// An Answer is what has happened when a world is at rest.
type Answer struct {
	Bound   int      // how many of the pending members
	Victims []string // sorted
}

// Equal reports whether two answers agree.
func (a Answer) Equal(b Answer) bool { return a.Bound == b.Bound && slices.Equal(a.Victims, b.Victims) }

func (a Answer) String() string {
	return fmt.Sprintf("%d bound and %d evicted %v", a.Bound, len(a.Victims), a.Victims)
}

// A Tally collects an answer. Both sides use it, so that their victims terminate in the same order.
type Tally struct {
	OneByOne bool // as in the World

	bound                int
	victims, terminating []string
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
	if t.OneByOne {
		n = min(n, 1)
	}
	gone, t.terminating = t.terminating[:n], t.terminating[n:]
	return gone
}

// Answer returns what has happened so far.
func (t *Tally) Answer() Answer {
	return Answer{Bound: t.bound, Victims: slices.Sorted(slices.Values(t.victims))}
}
