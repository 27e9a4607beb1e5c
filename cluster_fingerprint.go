package preemption

// A cluster keeps the caller's pods, so it cannot compare one that was modified in place with what
// it was. A fingerprint of what the cluster has compiled notices that. Labels would take too long to
// hash, so [Cluster.isFiledByLabels] looks them up instead.

// modified reports whether a pod differs from what the cluster has compiled of it.
func (c *Cluster) modified(id int32) bool {
	e := c.pods.at(id)
	return c.takesRoom(id) && fingerprint(e.pod, e.home != none) != e.fingerprint
}

// fingerprint hashes a pod's priority, cost and requests, and more of a bound one. Terms are added, so map order is of no
// account.
func fingerprint(p *Pod, bound bool) uint64 {
	sum := hashAmount("#priority", int64(p.Priority)) + hashAmount("#cost", p.Cost)
	if bound {
		sum += hashPlace(p)
	}
	cpu, hasCPU := p.Requests[CPU]
	memory, hasMemory := p.Requests[Memory]
	if hasCPU && hasMemory && len(p.Requests) == 2 { // two look-ups are faster than ranging over a map
		return sum + hashAmount(CPU, cpu) + hashAmount(Memory, memory)
	}
	for name, amount := range p.Requests {
		sum += hashAmount(name, amount)
	}
	return sum
}

// hashAmount is zero for an amount of zero, which is the same as no amount. The factor is odd, so
// any change of one amount changes the result.
func hashAmount(name string, amount int64) uint64 {
	factor := uint64(14695981039346656037) // FNV-1a
	for i := range len(name) {
		factor = (factor ^ uint64(name[i])) * 1099511628211
	}
	return uint64(amount) * (factor | 1)
}

// hashPlace hashes what decides a bound pod's place in its row, its group and its queue, and whom it keeps away.
func hashPlace(p *Pod) uint64 {
	sum := hashAmount(p.Group, startOf(p.Start)|1) + hashAmount(p.Queue, 2) + uint64(len(p.HostPorts))
	for _, t := range p.constraints().PodAntiAffinity {
		sum += hashAmount(t.TopologyKey, int64(hashSelector(t.Selector)+3*hashSelector(t.NamespaceSelector)+hashList(t.Namespaces)+1))
	}
	return sum
}

func hashSelector(s *Selector) (sum uint64) {
	if s == nil {
		return 0
	}
	for key, value := range s.MatchLabels {
		sum += hashAmount(key, int64(hashAmount(value, 1)))
	}
	for _, r := range s.MatchExpressions {
		sum += hashAmount(r.Key, int64(hashAmount(string(r.Operator), 1)+hashList(r.Values)))
	}
	return sum + 1
}

func hashList(list []string) (sum uint64) {
	for _, s := range list {
		sum += hashAmount(s, 1)
	}
	return sum
}
