package situation

import (
	"errors"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
	"k8s.io/utils/ptr"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// addLike adds a node like another one, with its DaemonSets' pods, CSI drivers and devices.
func (s *Situation) addLike(n *preemption.Node) error {
	object := kube.NodeOf(n).DeepCopy()
	for i := 1; s.Cluster.Node(object.Name) != nil; i++ {
		object.Name = fmt.Sprintf("%s-added-%d", n.Name, i)
	}
	if object.Labels[v1.LabelHostname] != "" {
		object.Labels[v1.LabelHostname] = object.Name
	}
	object.UID = ""
	uncordon(object)
	object.Spec.Taints = slices.DeleteFunc(object.Spec.Taints, MarksFailure)
	added, err := kube.Node(object)
	if err != nil {
		return err
	}
	s.copyDrivers(n.Name, added.Name)
	if err := errors.Join(s.resetPlugins(), s.Cluster.AddNode(s.Plugins.Node(added))); err != nil {
		return err
	}
	daemons := map[string]bool{}
	for _, p := range s.State.Pods {
		key := p.Namespace + "/" + p.Owner.Name
		if p.Owner.Kind != "DaemonSet" || DaemonNode(p) != n.Name || daemons[key] {
			continue
		}
		daemons[key] = true
		pod := kube.PodOf(p).DeepCopy()
		pod.Name, pod.Spec.NodeName, pod.DeletionTimestamp = p.Owner.Name+"-"+added.Name, added.Name, nil
		pod.UID, pod.Status = types.UID(pod.Namespace+"/"+pod.Name), v1.PodStatus{StartTime: &metav1.Time{Time: s.Now}}
		pod.Spec.Affinity = daemonutil.ReplaceDaemonSetPodNodeNameNodeAffinity(pod.Spec.Affinity, added.Name)
		daemon, err := s.convert(pod)
		if err == nil {
			err = s.Cluster.AddPod(daemon)
		}
		if err != nil {
			return err
		}
	}
	s.Note("node %s was added, like %s; DaemonSet pods on it: %d", added.Name, n.Name, len(daemons))
	return nil
}

// copyDrivers never appends in place: copies of a situation share its lists.
func (s *Situation) copyDrivers(from, to string) {
	if csi := dump.Find(s.objects.CSINodes, "", from).DeepCopy(); csi != nil {
		csi.Name = to
		s.objects.CSINodes = append(slices.Clip(s.objects.CSINodes), csi)
	}
	for _, slice := range s.objects.ResourceSlices {
		if ptr.Deref(slice.Spec.NodeName, "") == from {
			slice = slice.DeepCopy()
			slice.Name, slice.Spec.Pool.Name, slice.Spec.NodeName = slice.Name+"-"+to, slice.Spec.Pool.Name+"-"+to, &to
			s.objects.ResourceSlices = append(slices.Clip(s.objects.ResourceSlices), slice)
		}
	}
}

// DaemonNode returns the node that a DaemonSet's pod is for, or "" if it does not say.
func DaemonNode(p *preemption.Pod) string {
	node, _ := daemonutil.GetTargetNodeName(kube.PodOf(p))
	return node
}
