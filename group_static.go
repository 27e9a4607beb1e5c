package preemption

// A kubelet runs a static pod from a file, and the API server has only its mirror. Deleting that frees nothing. So a static pod
// counts as system-node-critical, which no pod outranks. Most static pods have that class already, and remain plain pods.

const nodeCriticalPriority = criticalPriority + 1000

func (p *Pod) isStatic() bool { return p.Owner.Kind == "Node" }

// ownPriority returns the priority that a bound pod counts at, unless a group raises it.
func (g *Groups) ownPriority(p *Pod) int32 {
	if p.isStatic() && g != nil && g.mode.follows(staticPodsStay) {
		return max(p.Priority, nodeCriticalPriority)
	}
	return p.Priority
}

// lowStaticPods is the key under which the cluster lists those of a lower class, as if a group had raised them.
var lowStaticPods = objectKey{name: "/static"}

// listOf returns the key of Cluster.inGroup for a bound pod, or false if it is a plain pod whatever the groups are.
func listOf(p *Pod) (objectKey, bool) {
	if p.Group != "" {
		return objectKey{p.Namespace, p.Group}, true
	}
	return lowStaticPods, p.isStatic() && p.Priority < nodeCriticalPriority
}
