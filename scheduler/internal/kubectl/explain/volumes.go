package explain

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/storage/volume"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// volumeDetail names the claims for which a node is rejected and where their volumes are, or
// returns "".
func volumeDetail(s *situation.Situation, pod *preemption.Pod, n *preemption.NodeReport) string {
	object := kube.PodOf(pod)
	if object == nil || !dump.UsesVolumeClaims(&object.Spec) {
		return ""
	}
	says := func(part string) bool {
		return slices.ContainsFunc(slices.Concat(n.Filter.Reasons, n.Status.Reasons), func(reason string) bool { return strings.Contains(reason, part) })
	}
	var details []string
	for _, claim := range s.Plugins.VolumeClaims(object) {
		switch {
		case claim == nil:
		case says("ReadWriteOncePod") && slices.Contains(claim.Spec.AccessModes, v1.ReadWriteOncePod):
			details = append(details, fmt.Sprintf("claim %s is ReadWriteOncePod and in use by %s", claim.Name, someOf(s.Plugins.Users(claim))))
		case claim.Spec.VolumeName == "" && (says("unbound immediate") || says("persistent volumes to bind") || says("free storage")):
			details = append(details, unbound(s, claim))
		case says("unbound immediate") && !metav1.HasAnnotation(claim.ObjectMeta, volume.AnnBindCompleted):
			details = append(details, fmt.Sprintf("claim %s names volume %s, %s", claim.Name, claim.Spec.VolumeName, whyNotBound(claim, s.Volume(claim))))
		case says("PersistentVolume's node affinity") || says("volume node affinity") || says("volume zone") || says("VolumeBinding"):
			details = append(details, elsewhere(s.Volume(claim), claim, n.Node))
		}
	}
	return join(details...)
}

func unbound(s *situation.Situation, claim *v1.PersistentVolumeClaim) string {
	name := volume.GetPersistentVolumeClaimClass(claim)
	class := dump.Find(s.Contents.Plugins.StorageClasses, "", name)
	switch {
	case name == "":
		return fmt.Sprintf("claim %s has no volume and no StorageClass", claim.Name)
	case class == nil:
		return fmt.Sprintf("claim %s has no volume, and its StorageClass %s is not in the input", claim.Name, name)
	}
	var allowed []string
	for _, t := range class.AllowedTopologies {
		for _, e := range t.MatchLabelExpressions {
			allowed = appendNew(allowed, e.Key+"="+strings.Join(e.Values, ","))
		}
	}
	if len(allowed) > 0 {
		return fmt.Sprintf("claim %s has no volume, and StorageClass %s provides them only in %s", claim.Name, name, someOf(allowed))
	}
	return fmt.Sprintf("claim %s has no volume, and StorageClass %s has none for it", claim.Name, name)
}

// whyNotBound describes the volume that a pending claim names. The volume is that of the input, and may be nil.
func whyNotBound(claim *v1.PersistentVolumeClaim, pv *v1.PersistentVolume) string {
	if pv == nil {
		return "which is not in the input"
	}
	ref := pv.Spec.ClaimRef
	isForAnother := ref != nil && !volume.IsVolumeBoundToClaim(pv, claim)
	hasSameName := ref != nil && ref.Namespace == claim.Namespace && ref.Name == claim.Name
	switch {
	case pv.DeletionTimestamp != nil:
		return "which is being deleted"
	case pv.Status.Phase == v1.VolumeReleased || isForAnother && hasSameName:
		return "whose spec.claimRef still names an earlier claim"
	case isForAnother:
		return fmt.Sprintf("which belongs to claim %s/%s", ref.Namespace, ref.Name)
	case pv.Status.Phase == v1.VolumeAvailable && !situation.CanBind(claim, pv):
		return "whose size, class or modes do not suit it"
	}
	return "but is not bound to it"
}

var zoneLabels = []string{v1.LabelTopologyZone, v1.LabelTopologyRegion, v1.LabelFailureDomainBetaZone, v1.LabelFailureDomainBetaRegion}

// elsewhere says where a volume is, if that rules out the node. The volume may be nil.
func elsewhere(pv *v1.PersistentVolume, claim *v1.PersistentVolumeClaim, node *preemption.Node) string {
	if pv == nil {
		return ""
	}
	var places []string
	if volume.CheckNodeAffinity(pv, node.Labels) != nil {
		for _, term := range pv.Spec.NodeAffinity.Required.NodeSelectorTerms {
			for _, e := range slices.Concat(term.MatchExpressions, term.MatchFields) {
				relation := "="
				if e.Operator != v1.NodeSelectorOpIn {
					relation = " " + string(e.Operator) + " "
				}
				places = appendNew(places, strings.TrimSpace(e.Key+relation+strings.Join(e.Values, ",")))
			}
		}
	}
	for _, key := range zoneLabels {
		if zones := pv.Labels[key]; zones != "" && len(places) == 0 && !slices.Contains(strings.Split(zones, "__"), node.Labels[key]) {
			places = append(places, key+"="+zones)
		}
	}
	if len(places) == 0 {
		return ""
	}
	return fmt.Sprintf("volume %s of claim %s is in %s", pv.Name, claim.Name, someOf(places))
}
