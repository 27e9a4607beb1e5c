package explain

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/evictedfor"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// The plugin takes no stuck pod for a victim. So a node with such a pod can look as if it had no pod of lower priority.

// StuckPods precedes the stuck pods in the detail of a node.
const StuckPods = "the plugin does not count on the room of stuck pods: "

// stuckVictimsOn returns the stuck pods on a node that would be victims of the pod if they were not stuck.
func stuckVictimsOn(s *situation.Situation, n *preemption.Node, pod *preemption.Pod) []*preemption.Pod {
	return slices.DeleteFunc(s.GivenUpOn(n), func(p *preemption.Pod) bool { return p.Priority >= pod.Priority })
}

// stuckDetail names those pods for a node that is no candidate, or returns "".
func stuckDetail(s *situation.Situation, pod *preemption.Pod, n *preemption.NodeReport) string {
	if !n.Examined || n.Candidate != nil {
		return ""
	}
	if pods := stuckVictimsOn(s, n.Node, pod); len(pods) > 0 {
		return StuckPods + named(waitingFor(s, pods))
	}
	return ""
}

// stuckInTheWay names the stuck pods on the first few nodes that would have room for the pod without their lower pods.
func stuckInTheWay(s *situation.Situation, pod *preemption.Pod, x *preemption.Examination) (sentences []string, err error) {
	if !slices.ContainsFunc(s.Cluster.Nodes(), func(n *preemption.Node) bool { return len(s.GivenUpOn(n)) > 0 }) {
		return nil, nil
	}
	if x.Reason == evictedfor.Refusal {
		return []string{x.Reason}, nil
	}
	v, err := newSurvey(s, pod, x)
	if err != nil {
		return nil, err
	}
	for _, r := range v.cleared {
		if len(sentences) >= few || len(v.alsoLacks(r, "")) > 0 {
			continue
		}
		victims := slices.DeleteFunc(s.GivenUpOn(r.Node), func(p *preemption.Pod) bool { return p.Termination != preemption.TerminatingByPreemption })
		switch lower := stuckVictimsOn(s, r.Node, pod); {
		case len(victims) > 0 && slices.ContainsFunc(r.evicted, s.RunsBesideStuckVictim):
			sentences = append(sentences, "the plugin evicts nobody on node "+r.Node.Name+" beside stuck victims: "+named(waitingFor(s, victims)))
		case len(lower) > 0:
			sentences = append(sentences, "on node "+r.Node.Name+" "+StuckPods+named(waitingFor(s, lower)))
		}
	}
	return sentences, nil
}
