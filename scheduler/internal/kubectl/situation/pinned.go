package situation

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// A pod that is created with spec.nodeName bypasses the scheduler: it preempts nothing, and only
// its kubelet can reject it. Until it is admitted there it is modelled as a pending pod, with the
// node in this annotation.
const pinnedAnnotation = "preemption.example.com/node-name"

// Pin returns the pod as one that is created for a node.
func Pin(p *preemption.Pod, node string) *preemption.Pod {
	pinned, object := *p, *kube.PodOf(p)
	object.Spec.NodeName = ""
	object.Annotations = labels.Merge(object.Annotations, labels.Set{pinnedAnnotation: node})
	pinned.Object, pinned.NodeName, pinned.PreemptionPolicy = &object, "", preemption.PreemptNever
	return &pinned
}

// PinnedTo returns the node that a new pod is created for, or "".
func PinnedTo(p *preemption.Pod) string {
	if object := kube.PodOf(p); object != nil {
		return object.Annotations[pinnedAnnotation]
	}
	return ""
}

// kubeletFilters are what a kubelet checks. It ignores cordons, NoSchedule taints, pod affinity
// and topology spread.
func kubeletFilters(node string) []preemption.Filter {
	rejection := func(reason string) preemption.Status {
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{reason}}
	}
	kubelet := preemption.NodeFilter("NodeName", func(p *preemption.Pod, n *preemption.Node) preemption.Status {
		if n.Name != node {
			return rejection("node(s) didn't match the requested node name")
		}
		for _, taint := range kube.NodeOf(n).Spec.Taints {
			tolerates := func(t v1.Toleration) bool { return t.ToleratesTaint(klog.Background(), &taint, false) }
			if taint.Effect == v1.TaintEffectNoExecute && !slices.ContainsFunc(kube.PodOf(p).Spec.Tolerations, tolerates) {
				return rejection("node(s) had untolerated taint " + taint.ToString())
			}
			if taint.Key == v1.TaintNodeUnreachable {
				return rejection("node(s) were unreachable")
			}
		}
		return preemption.Status{}
	})
	return []preemption.Filter{kubelet, preemption.NodeSelector(), preemption.NodePorts(), preemption.NodeResources()}
}
