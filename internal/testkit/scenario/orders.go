package scenario

import "example.com/preemption"

// FewestToDelete is a custom order. It prefers the candidate with the fewest victims that are not terminating yet.
var FewestToDelete = preemption.Order{Name: "fewest pods still to delete", Compare: func(a, b *preemption.Candidate) int {
	return toDelete(a) - toDelete(b)
}}

func toDelete(c *preemption.Candidate) (n int) {
	for _, p := range c.Pods() {
		if p.Termination == preemption.NotTerminating {
			n++
		}
	}
	return n
}
