package situation

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/apis/core/v1/helper/qos"
	"k8s.io/kubernetes/pkg/apis/scheduling"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// A pod that is created with spec.nodeName bypasses the scheduler: only its kubelet can reject
// it, or evict for it. Until it is admitted there it is modelled as a pending pod, with the node
// in this annotation.
const pinnedAnnotation = "preemption.example.com/node-name"

// Pin returns the pod as one that is created for a node.
func Pin(p *preemption.Pod, node string) *preemption.Pod {
	pinned, object := *p, *kube.PodOf(p)
	object.Spec.NodeName = ""
	object.Annotations = labels.Merge(object.Annotations, labels.Set{pinnedAnnotation: node})
	pinned.Object, pinned.NodeName, pinned.PreemptionPolicy = &object, "", preemption.PreemptNever
	if p.Priority >= scheduling.SystemCriticalPriority {
		pinned.PreemptionPolicy = preemption.PreemptLowerPriority
	}
	return &pinned
}

// PinnedTo returns the node that a new pod is created for, or "".
func PinnedTo(p *preemption.Pod) string {
	if object := kube.PodOf(p); object != nil {
		return object.Annotations[pinnedAnnotation]
	}
	return ""
}

// kubelet evicts as that of a node does: not for ports, the lowest QoS class first, and small pods
// rather than large ones.
func kubelet(node string) preemption.Evaluator {
	classes := []v1.PodQOSClass{v1.PodQOSBestEffort, v1.PodQOSBurstable, v1.PodQOSGuaranteed}
	rank := func(v *preemption.Victim) []int64 {
		p := v.Pods[0]
		class := slices.Index(classes, qos.GetPodQOS(kube.PodOf(p)))
		return []int64{int64(class), p.Requests[preemption.Memory], p.Requests[preemption.CPU]}
	}
	return preemption.Evaluator{
		Filters: kubeletFilters(node),
		Compare: func(a, b *preemption.Victim) int { return slices.Compare(rank(a), rank(b)) },
		Eligible: func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return len(p.HostPorts) == 0 || len(v.Pods[0].HostPorts) == 0
		},
	}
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
