package preemption

// A cluster keeps the caller's pods, so it cannot compare one that was modified in place with what
// it was. A fingerprint of what the cluster has added up notices that.

// modified reports whether a pod's priority, requests or cost differ from what the cluster has
// counted.
func (c *Cluster) modified(id int32) bool {
	e := c.pods.at(id)
	return c.takesRoom(id) && fingerprint(e.pod) != e.fingerprint
}

// nodeNameOf returns the node that the cluster has a pod on, whatever the pod says by now.
func (c *Cluster) nodeNameOf(id int32) string {
	if s := c.slotOf(id); s != nil {
		return s.name
	}
	return ""
}

// fingerprint hashes a pod's priority, cost and requests. Terms are added, so map order is of no
// account.
func fingerprint(p *Pod) uint64 {
	sum := hashAmount("#priority", int64(p.Priority)) + hashAmount("#cost", p.Cost)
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
