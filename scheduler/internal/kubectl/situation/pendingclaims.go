package situation

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"example.com/preemption/scheduler/internal/kubectl/admission"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// A claimRetry is the volume controller's next pass over the cluster's pending claims, once the manifest is applied.
// A claim for which nothing has changed stays pending, because its driver may be broken.
type claimRetry struct {
	ledger     *Ledger
	newVolumes []*v1.PersistentVolume
	taken      sets.Set[string] // the names of volumes
}

// retryPendingClaims binds the pending claims that the manifest fixes. The controller retries them only every
// 15 seconds, but tries a new claim at once. So the manifest's own claims are assumed to get their volumes first.
func (l *Ledger) retryPendingClaims() error {
	s := l.situation
	pending := slices.DeleteFunc(slices.Clone(s.objects.PersistentVolumeClaims), isBound)
	if len(pending) == 0 {
		return nil
	}
	r := claimRetry{ledger: l, newVolumes: s.newVolumes(), taken: sets.New[string]()}
	for _, claim := range s.Manifest.Claims {
		r.markVolumeOf(claim)
	}
	for _, w := range s.Manifest.Workloads {
		if set, ok := w.Object.(*appsv1.StatefulSet); ok {
			r.reserveVolumes(w, set)
		}
	}
	for _, claim := range pending {
		fixed := r.fixed(claim)
		if fixed == nil {
			r.noteLostVolume(claim)
			continue
		}
		if err := l.addClaim(fixed); err != nil {
			return err
		}
		r.markVolumeOf(fixed)
	}
	return nil
}

// isBound also accepts a handwritten claim, which names its volume but has no phase.
func isBound(claim *v1.PersistentVolumeClaim) bool {
	return claim.Spec.VolumeName != "" && claim.Status.Phase != v1.ClaimPending
}

// newVolumes returns the volumes that the manifest creates.
func (s *Situation) newVolumes() []*v1.PersistentVolume {
	old := sets.New[string]()
	for _, pv := range s.unapplied.Plugins.PersistentVolumes {
		old.Insert(pv.Name)
	}
	for _, claim := range s.unapplied.Plugins.PersistentVolumeClaims {
		if isBound(claim) { // its volume exists, even if the input omits it
			old.Insert(claim.Spec.VolumeName)
		}
	}
	return slices.DeleteFunc(slices.Clone(s.objects.PersistentVolumes), func(pv *v1.PersistentVolume) bool { return old.Has(pv.Name) })
}

// markVolumeOf marks a claim's volume as taken, if the claim is bound by now.
func (r *claimRetry) markVolumeOf(claim *v1.PersistentVolumeClaim) {
	if now := r.ledger.VolumeClaim(claim.Namespace, claim.Name); now != nil && isBound(now) {
		r.taken.Insert(now.Spec.VolumeName)
	}
}

// reserveVolumes keeps volumes for the claims that a StatefulSet is about to create. It stops at the first member
// that has to wait for a volume, because by default the later members wait for that one.
func (r *claimRetry) reserveVolumes(w *dump.Workload, set *appsv1.StatefulSet) {
	objects := &r.ledger.situation.objects
	first := int(ptr.Deref(set.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
	for _, template := range set.Spec.VolumeClaimTemplates {
		claim := admission.Claim(&template, objects.StorageClasses)
		claim.Namespace = w.Namespace
		for i := range w.Templates[0].Replicas {
			claim.Name = fmt.Sprintf("%s-%s-%d", template.Name, w.Name, first+i)
			existing := r.ledger.VolumeClaim(claim.Namespace, claim.Name)
			if existing != nil && isBound(existing) {
				continue
			}
			pv := r.match(claim, objects.PersistentVolumes)
			if existing != nil || pv == nil {
				break
			}
			r.taken.Insert(pv.Name)
		}
	}
}

// fixed returns what the manifest makes of a pending claim, or nil if it stays as it is. The order of the steps is
// that of the controller's syncUnboundClaim: a volume without a class comes before the default class.
func (r *claimRetry) fixed(old *v1.PersistentVolumeClaim) *v1.PersistentVolumeClaim {
	s := r.ledger.situation
	claim, volumes := s.updatedClaim(old), r.newVolumes
	if claim.Spec.VolumeName != old.Spec.VolumeName {
		volumes = s.objects.PersistentVolumes
	}
	if pv := r.match(claim, volumes); pv != nil {
		claim.Spec.VolumeName = pv.Name
		return claim
	}
	claim = admission.Claim(claim, s.objects.StorageClasses)
	if claim.Spec.VolumeName != "" || !s.hasNewClass(old, claim) {
		return nil
	}
	if pv := r.match(claim, s.objects.PersistentVolumes); pv != nil {
		claim.Spec.VolumeName = pv.Name
		return claim
	}
	if class := s.classOf(claim); waitsForPod(class) || provisions(class, claim) {
		return claim
	}
	return nil
}

// noteLostVolume warns if a claim stays pending only because another one has taken a new volume.
func (r *claimRetry) noteLostVolume(claim *v1.PersistentVolumeClaim) {
	s := r.ledger.situation
	if pv := s.bestVolume(claim, r.newVolumes); pv != nil {
		s.Note("the new volume %s is assumed to go to another claim, but the pending claim %s/%s may get it first", pv.Name, claim.Namespace, claim.Name)
	}
}

// match returns the best volume that is not taken, or nil.
func (r *claimRetry) match(claim *v1.PersistentVolumeClaim, volumes []*v1.PersistentVolume) *v1.PersistentVolume {
	free := slices.DeleteFunc(slices.Clone(volumes), func(pv *v1.PersistentVolume) bool { return r.taken.Has(pv.Name) })
	return r.ledger.situation.bestVolume(claim, free)
}

// bestVolume returns the volume that the controller would bind a claim to, or nil.
func (s *Situation) bestVolume(claim *v1.PersistentVolumeClaim, volumes []*v1.PersistentVolume) *v1.PersistentVolume {
	named := claim.Spec.VolumeName
	if named != "" { // The controller does not apply a claim's selector to the volume that it names.
		claim = claim.DeepCopy()
		claim.Spec.Selector = nil
	}
	usable := slices.DeleteFunc(slices.Clone(volumes), func(pv *v1.PersistentVolume) bool {
		return pv.Status.Phase == v1.VolumeBound || !volume.CheckAccessModes(claim, pv) || named != "" && named != pv.Name
	})
	slices.SortFunc(usable, func(a, b *v1.PersistentVolume) int { return cmp.Compare(a.Name, b.Name) })
	isDelayed := named == "" && waitsForPod(s.classOf(claim))
	pv, _ := volume.FindMatchingVolume(claim, usable, nil, nil, isDelayed, true) // an invalid selector matches nothing
	return pv
}

// updatedClaim returns a copy of a claim with the class and the volume that the manifest names for it. The API server
// lets each of them be set only once.
func (s *Situation) updatedClaim(old *v1.PersistentVolumeClaim) *v1.PersistentVolumeClaim {
	claim := old.DeepCopy()
	if applied := dump.Find(s.Manifest.Claims, old.Namespace, old.Name); applied != nil {
		claim.Spec.StorageClassName = cmp.Or(old.Spec.StorageClassName, applied.Spec.StorageClassName)
		claim.Spec.VolumeName = cmp.Or(old.Spec.VolumeName, applied.Spec.VolumeName)
	}
	return claim
}

// hasNewClass reports whether the manifest gives a claim another class, or creates the one that it names.
func (s *Situation) hasNewClass(old, claim *v1.PersistentVolumeClaim) bool {
	before := s.unapplied.Plugins.StorageClasses
	name := volume.GetPersistentVolumeClaimClass(claim)
	if name != volume.GetPersistentVolumeClaimClass(admission.Claim(old, before)) {
		return true
	}
	class := s.classOf(claim)
	if class == nil || dump.Find(before, "", name) != nil {
		return false
	}
	// An input without any class may just omit them. Then the claim tells whether this driver has been asked.
	return len(before) > 0 || old.Annotations[volume.AnnStorageProvisioner] != class.Provisioner
}

// classOf returns a claim's class, or nil.
func (s *Situation) classOf(claim *v1.PersistentVolumeClaim) *storagev1.StorageClass {
	return dump.Find(s.objects.StorageClasses, "", volume.GetPersistentVolumeClaimClass(claim))
}

func waitsForPod(class *storagev1.StorageClass) bool {
	return class != nil && ptr.Deref(class.VolumeBindingMode, "") == storagev1.VolumeBindingWaitForFirstConsumer
}

// provisions reports whether a class makes a volume for a claim. Drivers refuse a claim that has a selector.
func provisions(class *storagev1.StorageClass, claim *v1.PersistentVolumeClaim) bool {
	return class != nil && class.Provisioner != volume.NotSupportedProvisioner && claim.Spec.Selector == nil
}
