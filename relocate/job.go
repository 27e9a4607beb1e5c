package relocate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"example.com/preemption"
)

// A job is the gang that is to start.
type job struct {
	*preemption.Gang
	members   []*pod // in the gang's order
	nominated bool   // room is being made for a member already
	// known are the members that the cluster holds. If one is missing at the commit, it has been deleted.
	known map[name]bool
}

// validateJob checks what does not depend on the cluster.
func validateJob(g *preemption.Gang) error {
	if g == nil {
		return errors.New("the job is nil: pass a Gang, with one member for a single pod")
	}
	switch members := len(g.Members); {
	case members == 0:
		return errors.New("the job has no members: list its pending pods")
	case g.Policy > preemption.GangNeverPreempts:
		return fmt.Errorf("job %s: Policy is %d: want one of the constants of GangPolicy", g, g.Policy)
	case slices.Contains(g.Members, nil):
		return fmt.Errorf("job %s: member %d is nil: remove it", g, slices.Index(g.Members, nil))
	case g.MinCount < 0 || g.MinCount > members:
		return fmt.Errorf("job %s: MinCount is %d: want 0 to %d, the number of members", g, g.MinCount, members)
	case g.Required < 0 || g.Required > members:
		return fmt.Errorf("job %s: Required is %d: want 0 to %d, the number of members", g, g.Required, members)
	}
	seen := make(map[name]bool)
	for _, m := range g.Members {
		if seen[nameOf(m)] {
			return fmt.Errorf("job %s: member %s is listed twice: give each member a name of its own", g, m)
		}
		if first := g.Members[0]; m.Queue != first.Queue {
			return fmt.Errorf("job %s: member %s is in queue %q, but %s is in %q: put all members in one queue",
				g, m, m.Queue, first, first.Queue)
		}
		seen[nameOf(m)] = true
	}
	return nil
}

// addJob takes the members out of the draft's cluster, so that the search can put them in. The cluster validates
// them on the way.
func (d *draft) addJob(g *preemption.Gang) error {
	if own := d.groups[name{g.Members[0].Namespace, g.Members[0].Group}]; g.Within == "" && own != nil {
		confined := *g
		confined.Within = own.within
		g = &confined
	}
	d.job = &job{Gang: g, known: make(map[name]bool)}
	nominees := make(map[name]bool)
	for _, s := range d.sites {
		for _, p := range d.cluster.NominatedTo(s.Name) {
			nominees[nameOf(p)] = true
		}
	}
	for _, m := range g.Members {
		held := d.cluster.Pod(m.Namespace, m.Name)
		if now := cmp.Or(held, m); now.NodeName != "" || now.Termination != preemption.NotTerminating {
			return fmt.Errorf("job %s: member %s is bound to a node, or terminating: list only pending pods", g, m)
		}
		d.job.known[nameOf(m)] = held != nil

		// What the cluster knows of a nomination counts before what the pod says.
		if nominees[nameOf(m)] || m.NominatedNode != "" && held == nil {
			d.job.nominated = true
		}
		if err := d.cluster.Nominate(m, ""); err != nil {
			return fmt.Errorf("job %s: %w", g, err)
		}
		if err := d.cluster.RemovePod(m.Namespace, m.Name); err != nil {
			return err
		}
		p := &pod{Pod: m, want: d.resources.requestOf(m), member: true}
		d.job.members = append(d.job.members, p)
		d.enter(p)
	}
	return nil
}

// needed returns how many members have to be placed.
func (j *job) needed() int {
	if j.MinCount == 0 {
		return len(j.Members)
	}
	return max(j.MinCount, j.Required)
}

func (j *job) mayPreempt() bool {
	if j.Policy != preemption.GangPolicyUnset {
		return j.Policy == preemption.GangPreempts
	}
	return !slices.ContainsFunc(j.Members, func(p *preemption.Pod) bool {
		return p.PreemptionPolicy == preemption.PreemptNever
	})
}
