package scheduler

import (
	"cmp"
	"errors"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/storage/ephemeral"
	"k8s.io/component-helpers/storage/volume"
)

// VolumeClaim returns a claim as it is now, or nil.
func (p *Profile) VolumeClaim(namespace, name string) *v1.PersistentVolumeClaim {
	claim, _ := p.upstream.informers.Core().V1().PersistentVolumeClaims().Lister().PersistentVolumeClaims(namespace).Get(name) // only NotFound
	return claim
}

// VolumeClaims returns the claims of a pod, with nil for each that is not known.
func (p *Profile) VolumeClaims(pod *v1.Pod) (claims []*v1.PersistentVolumeClaim) {
	for i := range pod.Spec.Volumes {
		if v := &pod.Spec.Volumes[i]; v.PersistentVolumeClaim != nil {
			claims = append(claims, p.VolumeClaim(pod.Namespace, v.PersistentVolumeClaim.ClaimName))
		} else if v.Ephemeral != nil {
			claims = append(claims, p.VolumeClaim(pod.Namespace, ephemeral.VolumeClaimName(pod, v)))
		}
	}
	return claims
}

// KnowsVolumes reports whether the pod's volumes take part in filtering.
func (p *Profile) KnowsVolumes(pod *v1.Pod) bool {
	return p.options.AllVolumeClaims || !slices.Contains(p.VolumeClaims(pod), nil)
}

// AddVolumeClaim creates a claim and, unless its class waits for a consumer, binds it as the
// volume controller would. It reports whether a volume was provisioned: where that one is
// cannot be known, so it is accessible from every node that its class allows.
func (p *Profile) AddVolumeClaim(claim *v1.PersistentVolumeClaim) (provisioned bool, err error) {
	p.upstream.latest = nil
	f := p.upstream.informers
	if err := f.Core().V1().PersistentVolumeClaims().Informer().GetStore().Add(claim); err != nil {
		return false, err
	}
	if delayed, err := volume.IsDelayBindingMode(claim, f.Storage().V1().StorageClasses().Lister()); err != nil || delayed && claim.Spec.VolumeName == "" {
		return false, err
	}
	return p.bindClaim(claim, nil)
}

func (p *Profile) bindVolumes(pod *v1.Pod, node *v1.Node) error {
	unbound := slices.DeleteFunc(p.VolumeClaims(pod), func(c *v1.PersistentVolumeClaim) bool { return c == nil || c.Spec.VolumeName != "" })
	slices.SortStableFunc(unbound, func(a, b *v1.PersistentVolumeClaim) int {
		return a.Spec.Resources.Requests.Storage().Cmp(*b.Spec.Resources.Requests.Storage())
	})
	for _, claim := range unbound {
		if _, err := p.bindClaim(claim, node); err != nil {
			return err
		}
	}
	return nil
}

// bindClaim binds a claim to a matching or a new volume, if it can. The node may be nil.
func (p *Profile) bindClaim(claim *v1.PersistentVolumeClaim, node *v1.Node) (provisioned bool, err error) {
	core := p.upstream.informers.Core().V1()
	volumes, err := core.PersistentVolumes().Lister().List(labels.Everything())
	if err != nil {
		return false, err
	}
	volumes = slices.DeleteFunc(volumes, func(v *v1.PersistentVolume) bool {
		return v.Status.Phase == v1.VolumeBound || !volume.CheckAccessModes(claim, v) || cmp.Or(claim.Spec.VolumeName, v.Name) != v.Name
	})
	slices.SortFunc(volumes, func(a, b *v1.PersistentVolume) int { return cmp.Compare(a.Name, b.Name) })
	wanted := claim.DeepCopy()
	if claim.Spec.VolumeName != "" {
		wanted.Spec.Selector = nil // The controller does not apply it to a named volume.
	}
	pv, err := volume.FindMatchingVolume(wanted, volumes, node, nil, node != nil, true)
	if provisioned = err == nil && pv == nil && claim.Spec.VolumeName == ""; provisioned {
		pv, err = p.provision(claim, node)
	}
	if err != nil || pv == nil {
		return false, err
	}
	pv, claim = pv.DeepCopy(), claim.DeepCopy()
	pv.Spec.ClaimRef, pv.Status.Phase = &v1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID}, v1.VolumeBound
	claim.Spec.VolumeName, claim.Status.Phase = pv.Name, v1.ClaimBound
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, volume.AnnBindCompleted, "yes")
	return provisioned, errors.Join(core.PersistentVolumes().Informer().GetStore().Add(pv), core.PersistentVolumeClaims().Informer().GetStore().Add(claim))
}

// provision returns the volume that the claim's class would create, or nil.
func (p *Profile) provision(claim *v1.PersistentVolumeClaim, node *v1.Node) (*v1.PersistentVolume, error) {
	class, _ := p.upstream.informers.Storage().V1().StorageClasses().Lister().Get(volume.GetPersistentVolumeClaimClass(claim)) // only NotFound
	if class == nil || class.Provisioner == volume.NotSupportedProvisioner {
		return nil, nil
	}
	pv := &v1.PersistentVolume{Name: "pvc~" + claim.Namespace + "~" + claim.Name}
	pv.Spec.StorageClassName, pv.Spec.AccessModes = class.Name, claim.Spec.AccessModes
	pv.Spec.CSI = &v1.CSIPersistentVolumeSource{Driver: class.Provisioner, VolumeHandle: pv.Name}
	topologies := class.AllowedTopologies
	if node != nil {
		if err := p.useCapacity(claim, node); err != nil {
			return nil, err
		}
		if own := p.topologyOf(node, class.Provisioner); len(own) > 0 {
			topologies = []v1.TopologySelectorTerm{{MatchLabelExpressions: own}}
		}
	}
	terms := make([]v1.NodeSelectorTerm, len(topologies))
	for i, t := range topologies {
		for _, e := range t.MatchLabelExpressions {
			terms[i].MatchExpressions = append(terms[i].MatchExpressions, v1.NodeSelectorRequirement{Key: e.Key, Operator: v1.NodeSelectorOpIn, Values: e.Values})
		}
	}
	if len(terms) > 0 {
		pv.Spec.NodeAffinity = &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: terms}}
	}
	return pv, nil
}

// topologyOf returns the node's labels that confine a driver's volumes: those that its
// CSINode names, or else the zone.
func (p *Profile) topologyOf(node *v1.Node, driver string) (list []v1.TopologySelectorLabelRequirement) {
	keys := []string{v1.LabelTopologyZone}
	if csi, err := p.upstream.informers.Storage().V1().CSINodes().Lister().Get(node.Name); err == nil {
		for _, d := range csi.Spec.Drivers {
			if d.Name == driver {
				keys = d.TopologyKeys
			}
		}
	}
	for _, key := range keys {
		if value, ok := node.Labels[key]; ok {
			list = append(list, v1.TopologySelectorLabelRequirement{Key: key, Values: []string{value}})
		}
	}
	return list
}

// useCapacity lowers the storage capacity that the driver reports for the node.
func (p *Profile) useCapacity(claim *v1.PersistentVolumeClaim, node *v1.Node) error {
	informer := p.upstream.informers.Storage().V1().CSIStorageCapacities()
	all, err := informer.Lister().List(labels.Everything())
	for _, c := range all {
		nodes, invalid := metav1.LabelSelectorAsSelector(c.NodeTopology)
		if invalid == nil && c.Capacity != nil && c.StorageClassName == volume.GetPersistentVolumeClaimClass(claim) && nodes.Matches(labels.Set(node.Labels)) {
			c = c.DeepCopy()
			if c.Capacity.Sub(*claim.Spec.Resources.Requests.Storage()); c.MaximumVolumeSize != nil && c.MaximumVolumeSize.Cmp(*c.Capacity) > 0 {
				c.MaximumVolumeSize = c.Capacity
			}
			err = errors.Join(err, informer.Informer().GetStore().Add(c))
		}
	}
	return err
}
