package decide

import "example.com/preemption"

// oncePerGroup returns a function that remembers what read has said of each atomic group. A job of 1,000 pods
// is a victim on 1,000 nodes, and reading it at each of them would stall the scheduler. The function serves one
// decision, in one goroutine.
func oncePerGroup[T any](read func(*preemption.Victim) T) func(*preemption.Victim) T {
	byFirstPod := map[*preemption.Pod]T{}
	return func(v *preemption.Victim) T {
		if len(v.Pods) == 1 {
			return read(v)
		}
		answer, known := byFirstPod[v.Pods[0]]
		if !known {
			answer = read(v)
			byFirstPod[v.Pods[0]] = answer
		}
		return answer
	}
}

// victimsOfMembers returns the victim that each running member of a pod group belongs to.
func victimsOfMembers(c *preemption.Cluster) map[*preemption.Pod]*preemption.Victim {
	view := gatheredMembers{View: c, node: &preemption.Node{}}
	for _, n := range c.Nodes() {
		for _, p := range c.PodsOn(n) {
			if p.Group != "" {
				view.members = append(view.members, p)
			}
		}
	}
	victims := make(map[*preemption.Pod]*preemption.Victim, len(view.members))
	for _, v := range c.Release().Victims(view.node, view, c.Groups()) {
		if v.Nodes[0] == view.node { // its group is not atomic
			v.Nodes[0] = c.Node(v.Pods[0].NodeName)
		}
		for _, p := range v.Pods {
			victims[p] = v
		}
	}
	return victims
}

// gatheredMembers also shows the members of all groups on one imaginary node. Asking for the victims of that
// node collects each group once, whereas each real node would collect its groups again.
type gatheredMembers struct {
	preemption.View
	node    *preemption.Node
	members []*preemption.Pod
}

func (g gatheredMembers) PodsOn(n *preemption.Node) []*preemption.Pod {
	if n == g.node {
		return g.members
	}
	return g.View.PodsOn(n)
}
