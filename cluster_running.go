package preemption

import "slices"

// withoutTerminating returns the victims as far as they have running pods. Only these cost anything,
// with tenants and in [BestPlacement].
func withoutTerminating(victims []*Victim) []*Victim {
	running := make([]*Victim, 0, len(victims))
	for _, v := range victims {
		if v = runningPart(v); len(v.Pods) > 0 {
			running = append(running, v)
		}
	}
	return running
}

func runningPart(v *Victim) *Victim {
	if !slices.ContainsFunc(v.Pods, func(p *Pod) bool { return p.Termination != NotTerminating }) {
		return v
	}
	part := &Victim{Kind: v.Kind, Group: v.Group, Priority: v.Priority}
	for i, p := range v.Pods {
		if p.Termination == NotTerminating {
			part.join(p, v.Nodes[i], v.Priority)
		}
	}
	return part
}

// violationsBy counts the running pods that violate a PDB if exactly these victims are evicted.
func (c *Cluster) violationsBy(victims []*Victim) int {
	victims = withoutTerminating(victims)
	return countViolations(victims, c.coverage(victims))
}

// pdbViolationStatus names the PDBs that the running pods of these victims would violate. It fits if there
// are none.
func (c *Cluster) pdbViolationStatus(victims []*Victim) Status {
	victims = withoutTerminating(victims)
	if _, protected := protect(victims, c.coverage(victims)); len(protected) > 0 {
		return protectedStatus(protected)
	}
	return Status{}
}
