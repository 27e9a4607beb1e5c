package world

import (
	"errors"

	"example.com/preemption"
)

// Explains reports whether a drawn case gives a cause for a decision's error. Two ways to decide agree if both
// always fail, so a test that compares them has to ask this too.
func Explains(err error, c *preemption.Cluster, preemptor *preemption.Pod) bool {
	switch {
	case errors.Is(err, preemption.ErrNoNodes):
		return len(c.Nodes()) == 0
	case errors.Is(err, preemption.ErrNoVictim): // a drawn hook has refused a node that has room, which is an error up to 1.37
		return c.Release().Before(preemption.Release138)
	}
	// Updates may have bound the preemptor, or made it invalid, as by removing its queue.
	if known := c.Pod(preemptor.Namespace, preemptor.Name); known != nil {
		return known.NodeName != ""
	}
	return c.Clone().AddPod(preemptor) != nil
}
