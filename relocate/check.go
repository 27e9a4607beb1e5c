package relocate

import (
	"fmt"

	"example.com/preemption"
)

// flaw says what is wrong with the finished draft, or returns "" if it is a legal plan. PDBs, the minimums of
// groups and the limits of queues are not checked here, because lift and admit never break them.
func (d *draft) flaw() string {
	var members []*pod
	for i, p := range d.job.members {
		if p.at != nil {
			members = append(members, p)
		} else if i < d.job.Required {
			return fmt.Sprintf("the required member %s has no place", p)
		}
	}
	if len(members) < d.job.needed() {
		return fmt.Sprintf("only %d members have a place, and the job needs %d", len(members), d.job.needed())
	}
	for _, p := range d.stopped {
		if p.at == nil {
			return fmt.Sprintf("%s would have to restart with its group", p)
		}
	}
	if !together(members, d.job.Within) {
		return fmt.Sprintf("the job would not be within one %s", d.job.Within)
	}
	for _, batch := range batches(d.stopped) {
		if key := batch[0].within(); !together(batch, key) {
			return fmt.Sprintf("the group of %s would not be within one %s", batch[0], key)
		}
	}
	placed := append(members, d.stopped...)
	for _, p := range placed {
		if status := d.statusAsLast(p); !status.Fits() {
			return fmt.Sprintf("%s does not fit on node %s: %s", p, p.at.Name, status.Message())
		}
	}
	if b := d.findBreach(placed); b != nil {
		return fmt.Sprintf("the affinity or topology spread of %s would no longer hold", b.pod)
	}
	return ""
}

// together reports whether placed pods, and the others of their groups, are in one domain of a label.
func together(pods []*pod, key string) bool {
	if key == "" {
		return true
	}
	for _, p := range pods {
		if _, labelled := p.at.Labels[key]; !labelled {
			return false
		}
	}
	return len(domainsTaken(pods, key)) == 1
}

// statusAsLast tests a placed pod on its node as if it came after all others.
func (d *draft) statusAsLast(p *pod) preemption.Status {
	if d.failed() {
		return preemption.Status{}
	}
	s, bound := p.at, p.bound
	d.detach(p)
	defer d.attach(p, s, bound)
	status := d.status(d.prepareAll(p), s)
	if status.Fits() && !s.free.covers(p.want) {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"too few resources are free"}}
	}
	return status
}
