package situation

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// kube-scheduler does not know that a ReadWriteOnce disk attaches to one node at a time. It binds
// a second pod elsewhere, which then waits in ContainerCreating.

// mounts lists the bound pods of each claim. The disk is attached to the node of the first.
type mounts map[types.NamespacedName][]mount

type mount struct {
	pod, node string
	started   bool // in the input
}

func claimsOf(p *preemption.Pod) (claims []types.NamespacedName) {
	for _, v := range kube.PodOf(p).Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			claims = append(claims, types.NamespacedName{Namespace: p.Namespace, Name: v.PersistentVolumeClaim.ClaimName})
		}
	}
	return claims
}

func newMounts(pods []*preemption.Pod) mounts {
	m := mounts{}
	for _, started := range []bool{true, false} {
		for _, p := range pods {
			if p.NodeName != "" && Started(p) == started {
				m.add(p, mount{p.Name, p.NodeName, started})
			}
		}
	}
	return m
}

// Started reports whether a bound pod of the input has got past the phase Pending.
func Started(p *preemption.Pod) bool { return kube.PodOf(p).Status.Phase != v1.PodPending }

func (m mounts) add(p *preemption.Pod, x mount) {
	for _, claim := range claimsOf(p) {
		m[claim] = append(m[claim], x)
	}
}

// remove leaves a disk where it is for as long as another pod on that node uses it.
func (m mounts) remove(p *preemption.Pod) {
	for _, claim := range claimsOf(p) {
		var here, elsewhere []mount
		for _, x := range m[claim] {
			switch {
			case x.pod == p.Name:
			case x.node == m[claim][0].node:
				here = append(here, x)
			default:
				elsewhere = append(elsewhere, x)
			}
		}
		m[claim] = append(here, elsewhere...)
	}
}

// Users returns the names of the bound pods that use a claim.
func (l *Ledger) Users(claim *v1.PersistentVolumeClaim) (pods []string) {
	for _, x := range l.mounts[types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name}] {
		pods = append(pods, x.pod)
	}
	return pods
}

// diskObstacle names a disk of the pod that another node holds, or is "".
func (l *Ledger) diskObstacle(p *preemption.Pod, node string, leaving func(name string) bool) string {
	for _, claim := range claimsOf(p) {
		users := l.mounts[claim]
		if len(users) == 0 || !l.attachesOnce(claim) {
			continue
		}
		if leaving != nil {
			users = slices.DeleteFunc(slices.Clone(users), func(x mount) bool { return leaving(x.pod) })
		}
		if len(users) == 0 || users[0].node == node {
			continue
		}
		holder := users[0]
		// A volume that is in use on two nodes can be, whatever its access modes say.
		shared := slices.ContainsFunc(users, func(x mount) bool { return x.started && x.node != holder.node })
		if !shared {
			return fmt.Sprintf("it cannot start on node %s: the ReadWriteOnce volume of claim %s is attached to node %s for pod %s (Multi-Attach error)",
				node, claim.Name, holder.node, holder.pod)
		}
	}
	return ""
}

// CannotStart says why a bound pod of the input has not started, if another node holds its disk.
func (s *Situation) CannotStart(p *preemption.Pod) string {
	if !awaitsStart(p) {
		return ""
	}
	return s.Plugins.diskObstacle(p, p.NodeName, nil)
}

// attachesOnce follows the attach/detach controller, which refuses a second node for a volume that
// needs attaching and has no access mode for many nodes.
func (l *Ledger) attachesOnce(name types.NamespacedName) bool {
	claim := l.VolumeClaim(name.Namespace, name.Name)
	if claim == nil {
		return false
	}
	single := func(modes []v1.PersistentVolumeAccessMode) bool {
		return len(modes) > 0 && !slices.Contains(modes, v1.ReadWriteMany) && !slices.Contains(modes, v1.ReadOnlyMany)
	}
	s := l.situation
	pv := s.Volume(claim)
	switch {
	case pv == nil: // new, or not in the input
		class := dump.Find(s.objects.StorageClasses, "", volume.GetPersistentVolumeClaimClass(claim))
		return single(claim.Spec.AccessModes) && (class == nil || s.provisionsDisks(class.Provisioner))
	case pv.Spec.CSI != nil:
		return single(pv.Spec.AccessModes) && s.attaches(pv.Spec.CSI.Driver)
	}
	x := pv.Spec
	mountedOnly := x.NFS != nil || x.HostPath != nil || x.Local != nil || x.CephFS != nil || x.Glusterfs != nil || x.AzureFile != nil
	return single(x.AccessModes) && !mountedOnly
}

// Volume returns the PersistentVolume of the input that a claim is bound to, or nil.
func (s *Situation) Volume(claim *v1.PersistentVolumeClaim) *v1.PersistentVolume {
	return s.volumes[claim.Spec.VolumeName]
}

// attaches reports whether a CSI driver's volumes need attaching, which is the default.
func (s *Situation) attaches(driver string) bool {
	d := dump.Find(s.objects.CSIDrivers, "", driver)
	return d == nil || ptr.Deref(d.Spec.AttachRequired, true)
}

// provisionsDisks is false for a provisioner that is known to be neither a CSI driver which attaches
// nor built in: those create NFS shares or local directories.
func (s *Situation) provisionsDisks(provisioner string) bool {
	runsIt := func(n *storagev1.CSINode) bool {
		return slices.ContainsFunc(n.Spec.Drivers, func(d storagev1.CSINodeDriver) bool { return d.Name == provisioner })
	}
	o := &s.objects
	if len(o.CSINodes) == 0 || slices.ContainsFunc(o.CSINodes, runsIt) || dump.Find(o.CSIDrivers, "", provisioner) != nil {
		return s.attaches(provisioner)
	}
	return strings.HasPrefix(provisioner, "kubernetes.io/")
}
