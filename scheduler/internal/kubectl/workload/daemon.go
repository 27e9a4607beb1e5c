package workload

import (
	v1 "k8s.io/api/core/v1"
	corehelpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/simulate"
)

// A daemonRule says on which nodes a DaemonSet's controller keeps and creates pods.
type daemonRule struct {
	pod      *v1.Pod
	affinity nodeaffinity.RequiredNodeAffinity
}

func daemonRuleOf(pod *v1.Pod) daemonRule {
	return daemonRule{pod, nodeaffinity.GetRequiredNodeAffinity(pod)}
}

func (r daemonRule) keepsOn(n *preemption.Node) bool {
	pinned := r.pod.Spec.NodeName
	matches, _ := r.affinity.Match(kube.NodeOf(n)) // an invalid term matches nothing
	return matches && (pinned == "" || pinned == n.Name) && r.tolerates(n, v1.TaintEffectNoExecute)
}

func (r daemonRule) createsOn(n *preemption.Node) bool {
	return r.keepsOn(n) && r.tolerates(n, v1.TaintEffectNoSchedule)
}

func (r daemonRule) tolerates(n *preemption.Node, effect v1.TaintEffect) bool {
	hasEffect := func(t *v1.Taint) bool { return t.Effect == effect }
	_, repelled := corehelpers.FindMatchingUntoleratedTaint(klog.Background(), kube.NodeOf(n).Spec.Taints, r.pod.Spec.Tolerations, hasEffect, false)
	return !repelled
}

// placeDaemons gives a DaemonSet the nodes that it wants, and marks the members that it only keeps.
func (t *template) placeDaemons(w *simulate.Workload) {
	rule, onlyKept := daemonRuleOf(t.object(t.of.Name, "")), map[string]bool{}
	for _, n := range t.situation.Cluster.Nodes() {
		if rule.createsOn(n) {
			w.Slots = append(w.Slots, n.Name)
		} else {
			onlyKept[n.Name] = rule.keepsOn(n)
		}
	}
	w.Replicas = len(w.Slots)
	for i, m := range w.Members {
		if onlyKept[m.Node] {
			w.Members[i].Node = ""
		}
	}
}

// keepDaemons gives a DaemonSet the nodes on which it would replace its members, and marks the other members as only
// kept. If the input lacks the template, each pod stands for it.
func (x *Index) keepDaemons(key Key, w *simulate.Workload) {
	ruleFor := daemonRuleOf
	if stored := x.stored(key); stored != nil && len(stored.Templates[0].Pod.Spec.Containers) > 0 {
		rule := daemonRuleOf(x.newTemplate(key, stored, stored.Templates[0]).object(key.Name, ""))
		ruleFor = func(*v1.Pod) daemonRule { return rule }
	}
	for i, p := range x.pods[key] {
		m := &w.Members[i]
		if n := x.situation.Cluster.Node(m.Node); n == nil || ruleFor(kube.PodOf(p)).createsOn(n) {
			w.Slots = append(w.Slots, m.Node)
		} else {
			m.Node = ""
		}
	}
}

// OnlyKept reports whether a member is a daemon on a node where its controller would create no other.
func OnlyKept(w *simulate.Workload, m simulate.Member) bool {
	return w.Owner.Kind == "DaemonSet" && m.Node == ""
}
