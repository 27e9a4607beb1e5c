package situation

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/apis/core/v1/helper/qos"
	"k8s.io/kubernetes/pkg/apis/scheduling"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// NotePressure warns if a new pod goes to a node whose kubelet rejects it for now. Pressure passes, so that changes no answer.
func (s *Situation) NotePressure(p *preemption.Pod, n *preemption.Node) {
	if pressure := RejectingPressure(p, n); pressure != "" {
		s.Note("node %s is under %s pressure, so its kubelet rejects new pods that are not critical; "+
			"this answer assumes that the pressure ends", n.Name, pressure)
	}
}

// AwaitedKubelet returns the node of a pod of the input whose kubelet has yet to admit it, or nil.
func (s *Situation) AwaitedKubelet(p *preemption.Pod) *preemption.Node {
	if !awaitsStart(p) || kube.PodOf(p).Status.StartTime != nil {
		return nil
	}
	return s.Cluster.Node(p.NodeName)
}

// RejectingPressure names the pressure under which a node's kubelet does not admit a pod, or is "". A toleration helps
// only against memory pressure.
func RejectingPressure(p *preemption.Pod, n *preemption.Node) string {
	switch {
	case p.Priority >= scheduling.SystemCriticalPriority || Unreachable(n):
		return ""
	case hasTaint(n, v1.TaintNodeDiskPressure):
		return "disk"
	case hasTaint(n, v1.TaintNodePIDPressure):
		return "PID"
	case hasTaint(n, v1.TaintNodeMemoryPressure) && !bearsMemoryPressure(kube.PodOf(p)):
		return "memory"
	}
	return ""
}

func bearsMemoryPressure(p *v1.Pod) bool {
	taint := &v1.Taint{Key: v1.TaintNodeMemoryPressure, Effect: v1.TaintEffectNoSchedule}
	tolerates := func(t v1.Toleration) bool { return t.ToleratesTaint(klog.Background(), taint, false) }
	return qos.GetPodQOS(p) != v1.PodQOSBestEffort || slices.ContainsFunc(p.Spec.Tolerations, tolerates)
}
