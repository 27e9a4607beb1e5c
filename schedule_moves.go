package preemption

// This file keeps [Cluster.Schedule] from spoiling a plan of the package relocate.

// groupsBeingMoved returns the atomic groups that still lack a replacement, or whose moved pods are still stopping.
func (s *scheduling) groupsBeingMoved(standIns []*Pod) map[groupKey]bool {
	c, moving := s.cluster, make(map[groupKey]bool)
	for _, p := range standIns {
		moving[c.belongingOf(p).unit] = true
	}
	for id := range c.awaited {
		if s.isStillEvicted(id) {
			moving[c.belongingOf(c.pods.at(id).pod).unit] = true
		}
	}
	return moving
}

// waitsForItsMove reports whether a gang is only the first replacements of a moved job. They keep their planned nodes.
func (s *scheduling) waitsForItsMove(a *applicant) bool {
	return s.moving[a.unit] && (a.gang.MinCount == 0 || a.gang.MinCount > len(a.pods))
}
