package relocate

import (
	"errors"
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
)

// A Plan says which pods move where, so that a job can start. Nothing has been done yet.
type Plan struct {
	// Assignments say where each member of the job goes, in the order of the members. The node is nil for a
	// member beyond the job's MinCount that has no place.
	Assignments []preemption.Assignment
	// Moves are the pods that restart. Each pod of a group that restarts whole is listed, even if it comes
	// back to the same node.
	Moves []Move

	mover Mover
	job   *preemption.Gang
	known map[name]bool // see [job]
}

// A Move stops a pod and reserves a node for its replacement.
type Move struct {
	Pod *preemption.Pod
	To  *preemption.Node
	// StandIn is a pending copy of the pod whose name ends in "~moved". [Plan.Commit] nominates it, so that it holds
	// the room and the quota until the replacement exists. Then call [Move.Replace].
	StandIn *preemption.Pod
}

// Replace removes the stand-in from the cluster, and gives its nomination to the pending pod that replaces the moved
// one. If the stand-in has lost its nomination, the replacement gets none and is scheduled like any new pod. After
// an error the cluster is unchanged.
//
// A replacement with the name of the moved pod, as in a StatefulSet, can only come once that pod has been removed.
func (m Move) Replace(c *preemption.Cluster, replacement *preemption.Pod) error {
	if c == nil || m.StandIn == nil || m.To == nil {
		return errors.New("relocate: replace: pass a cluster, and use a Move of a committed plan")
	}
	standIn := c.Pod(m.StandIn.Namespace, m.StandIn.Name)
	switch {
	case standIn == nil:
		return fmt.Errorf("relocate: replace: the cluster has no stand-in %s: commit the plan, and replace each pod once",
			m.StandIn)
	case replacement != nil && nameOf(replacement) == nameOf(standIn):
		return fmt.Errorf("relocate: replace: %s is the stand-in: pass the pod that the controller has created", standIn)
	}
	node := ""
	if slices.Contains(c.NominatedTo(m.To.Name), standIn) {
		node = m.To.Name
	}
	if err := c.Nominate(replacement, node); err != nil {
		return fmt.Errorf("relocate: replace: %w", err)
	}
	return c.RemovePod(standIn.Namespace, standIn.Name)
}

// plan returns what the finished draft says, in the caller's own objects.
func (d *draft) plan() *Plan {
	plan := &Plan{mover: d.mover, job: d.job.Gang, known: d.job.known}
	for _, p := range d.job.members {
		a := preemption.Assignment{Pod: p.Pod}
		if p.at != nil {
			a.Node = p.at.Node
		}
		plan.Assignments = append(plan.Assignments, a)
	}
	for _, p := range d.stopped {
		plan.Moves = append(plan.Moves, Move{Pod: p.Pod, To: p.at.Node, StandIn: d.standIn(p.Pod)})
	}
	return plan
}

func (d *draft) standIn(p *preemption.Pod) *preemption.Pod {
	standIn := restarted(p, "")
	for d.cluster.Pod(standIn.Namespace, standIn.Name) != nil { // an earlier stand-in may still have the name
		standIn.Name += waiting.StandInSuffix
		if standIn.UID != "" {
			standIn.UID += waiting.StandInSuffix
		}
	}
	return standIn
}
