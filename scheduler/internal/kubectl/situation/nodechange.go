package situation

import (
	"errors"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"example.com/preemption"
	"example.com/preemption/kube"
)

var nodeActions = map[string]func(*Situation, *preemption.Node) error{
	"add":      (*Situation).addLike,
	"remove":   (*Situation).removeNode,
	"cordon":   func(s *Situation, n *preemption.Node) error { return s.editNode(n, cordon) },
	"uncordon": func(s *Situation, n *preemption.Node) error { return s.editNode(n, uncordon) },
	"drain": func(s *Situation, n *preemption.Node) error {
		s.Drained[n.Name] = true
		return s.editNode(n, cordon)
	},
	"fail": func(s *Situation, n *preemption.Node) error {
		s.Failed[n.Name] = true
		return s.editNode(n, markUnreachable)
	},
}

func nodeChange(name, action string) (applier, error) {
	return changeNodes(action, func(n *preemption.Node) bool { return n.Name == name }, "there is no node "+name)
}

func nodesChange(selector, action string) (applier, error) {
	parsed, err := labels.Parse(selector)
	if err != nil {
		return nil, err
	}
	return changeNodes(action, func(n *preemption.Node) bool { return parsed.Matches(labels.Set(n.Labels)) }, "no node has the labels "+selector)
}

func changeNodes(action string, chosen func(*preemption.Node) bool, ifNone string) (applier, error) {
	change := nodeActions[action]
	if change == nil {
		return nil, fmt.Errorf("%q cannot be done to a node: want add, remove, cordon, uncordon, drain or fail", action)
	}
	return func(s *Situation, pod *preemption.Pod) (*preemption.Pod, error) {
		nodes := slices.DeleteFunc(slices.Clone(s.Cluster.Nodes()), func(n *preemption.Node) bool { return !chosen(n) })
		if len(nodes) == 0 {
			return nil, errors.New(ifNone)
		}
		for _, n := range nodes {
			if err := change(s, n); err != nil {
				return nil, err
			}
		}
		return pod, nil
	}, nil
}

// removeNode removes the node with its pods, which go nowhere.
func (s *Situation) removeNode(n *preemption.Node) error {
	pods := slices.Clone(s.Cluster.PodsOn(n))
	for _, p := range pods {
		if err := s.Cluster.RemovePod(p.Namespace, p.Name); err != nil {
			return err
		}
	}
	if len(s.Cluster.Nodes()) == 1 {
		return fmt.Errorf("%s is the only node", n.Name)
	}
	if len(pods) > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("node %s was removed with its %d pods: those that their controllers would create again were left out", n.Name, len(pods)))
	}
	s.rosters = map[rosterKey]roster{}
	return s.Cluster.RemoveNode(n.Name)
}

func (s *Situation) editNode(n *preemption.Node, edit func(*v1.Node)) error {
	object := kube.NodeOf(n).DeepCopy()
	edit(object)
	changed, err := kube.Node(object)
	if err != nil {
		return err
	}
	return s.Cluster.UpdateNode(s.Plugins.Node(changed))
}

// MarksFailure reports whether the taint is that of an unreachable or unready node.
func MarksFailure(t v1.Taint) bool {
	return t.Key == v1.TaintNodeUnreachable || t.Key == v1.TaintNodeNotReady
}

func markUnreachable(n *v1.Node) {
	n.Spec.Taints = append(slices.DeleteFunc(n.Spec.Taints, MarksFailure),
		v1.Taint{Key: v1.TaintNodeUnreachable, Effect: v1.TaintEffectNoSchedule}, v1.Taint{Key: v1.TaintNodeUnreachable, Effect: v1.TaintEffectNoExecute})
}

func cordon(n *v1.Node) {
	uncordon(n)
	n.Spec.Unschedulable = true
	n.Spec.Taints = append(n.Spec.Taints, v1.Taint{Key: v1.TaintNodeUnschedulable, Effect: v1.TaintEffectNoSchedule})
}

// uncordon takes the mark and the taint that cordoning puts on a node.
func uncordon(n *v1.Node) {
	n.Spec.Unschedulable = false
	n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(t v1.Taint) bool { return t.Key == v1.TaintNodeUnschedulable })
}
