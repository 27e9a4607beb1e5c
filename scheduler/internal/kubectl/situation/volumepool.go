package situation

import (
	"cmp"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"
)

// A volumePool finds the volume that the controller would bind a claim to, without reading all volumes for each claim.
// Its indexes only narrow the search. Kubernetes' own code decides whether a volume suits a claim.
type volumePool struct {
	taken   sets.Set[string] // the names of volumes to skip; the caller may add names, but must not remove any
	byName  map[string]*v1.PersistentVolume
	byClaim map[types.NamespacedName][]*v1.PersistentVolume // the volumes that name a claim
	byClass map[string][]*v1.PersistentVolume               // the other volumes
	byLabel map[volumeLabel][]*v1.PersistentVolume          // the same as in byClass
	suiting map[claimShape]*volumesBySize                   // filled when a shape is first asked for
}

type volumeLabel struct{ key, value string }

// A claimShape is all that a claim asks of a volume, except for the size.
type claimShape struct {
	class, attributesClass, accessModes, selector string
	mode                                          v1.PersistentVolumeMode
}

func shapeOf(claim *v1.PersistentVolumeClaim) claimShape {
	return claimShape{
		class:           volume.GetPersistentVolumeClaimClass(claim),
		attributesClass: ptr.Deref(claim.Spec.VolumeAttributesClassName, ""),
		accessModes:     fmt.Sprint(claim.Spec.AccessModes),
		selector:        claim.Spec.Selector.String(),
		mode:            ptr.Deref(claim.Spec.VolumeMode, v1.PersistentVolumeFilesystem),
	}
}

func newVolumePool(volumes []*v1.PersistentVolume, taken sets.Set[string]) *volumePool {
	p := &volumePool{
		taken:   taken,
		byName:  map[string]*v1.PersistentVolume{},
		byClaim: map[types.NamespacedName][]*v1.PersistentVolume{},
		byClass: map[string][]*v1.PersistentVolume{},
		byLabel: map[volumeLabel][]*v1.PersistentVolume{},
		suiting: map[claimShape]*volumesBySize{},
	}
	unbound := slices.DeleteFunc(slices.Clone(volumes), func(pv *v1.PersistentVolume) bool { return pv.Status.Phase == v1.VolumeBound })
	slices.SortFunc(unbound, func(a, b *v1.PersistentVolume) int { return cmp.Compare(a.Name, b.Name) })
	for _, pv := range unbound {
		p.byName[pv.Name] = pv
		if ref := pv.Spec.ClaimRef; ref != nil {
			claim := types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}
			p.byClaim[claim] = append(p.byClaim[claim], pv)
			continue
		}
		class := volume.GetPersistentVolumeClass(pv)
		p.byClass[class] = append(p.byClass[class], pv)
		for key, value := range pv.Labels {
			label := volumeLabel{key, value}
			p.byLabel[label] = append(p.byLabel[label], pv)
		}
	}
	return p
}

// best returns the volume for a claim, or nil. A volume that names the claim comes first, and then the smallest one.
// Names break ties. A claim that waits for a pod gets only a volume that it names, or that names it.
func (p *volumePool) best(claim *v1.PersistentVolumeClaim, waitsForPod bool) *v1.PersistentVolume {
	if name := claim.Spec.VolumeName; name != "" {
		if pv := p.byName[name]; pv != nil && !p.taken.Has(name) && CanBind(claim, pv) {
			return pv
		}
		return nil
	}
	for _, pv := range p.byClaim[types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name}] {
		if !p.taken.Has(pv.Name) && CanBind(claim, pv) {
			return pv
		}
	}
	if waitsForPod {
		return nil
	}
	shape := shapeOf(claim)
	if p.suiting[shape] == nil {
		anySize := claim.DeepCopy()
		anySize.Spec.Resources.Requests = nil
		suiting := slices.DeleteFunc(slices.Clone(p.candidates(claim)), func(pv *v1.PersistentVolume) bool { return !CanBind(anySize, pv) })
		p.suiting[shape] = sortBySize(suiting)
	}
	return p.suiting[shape].smallestFor(claim, p.taken)
}

// candidates returns the volumes of a claim's class, or those with a label that it selects if they are fewer.
func (p *volumePool) candidates(claim *v1.PersistentVolumeClaim) []*v1.PersistentVolume {
	lists := [][]*v1.PersistentVolume{p.byClass[volume.GetPersistentVolumeClaimClass(claim)]}
	selector := ptr.Deref(claim.Spec.Selector, metav1.LabelSelector{})
	for key, value := range selector.MatchLabels {
		lists = append(lists, p.byLabel[volumeLabel{key, value}])
	}
	for _, e := range selector.MatchExpressions {
		if e.Operator == metav1.LabelSelectorOpIn {
			var selected []*v1.PersistentVolume
			for _, value := range e.Values {
				selected = append(selected, p.byLabel[volumeLabel{e.Key, value}]...)
			}
			lists = append(lists, selected)
		}
	}
	return slices.MinFunc(lists, func(a, b []*v1.PersistentVolume) int { return cmp.Compare(len(a), len(b)) })
}

// CanBind reports whether the volume controller accepts a volume for a claim that is pending or lost.
func CanBind(claim *v1.PersistentVolumeClaim, pv *v1.PersistentVolume) bool {
	if claim.Status.Phase == v1.ClaimLost { // The controller's syncBoundClaim checks nothing else.
		ref := pv.Spec.ClaimRef
		return pv.Name == claim.Spec.VolumeName && (ref == nil || ref.UID != "" && ref.UID == claim.UID)
	}
	if claim.Spec.VolumeName != "" { // The controller does not apply a claim's selector to the volume that it names.
		claim = claim.DeepCopy()
		claim.Spec.Selector = nil
	}
	if !volume.CheckAccessModes(claim, pv) {
		return false
	}
	match, _ := volume.FindMatchingVolume(claim, []*v1.PersistentVolume{pv}, nil, nil, false, true) // an invalid selector matches nothing
	return match != nil
}

// volumesBySize are sorted by size, and then by name.
type volumesBySize struct {
	volumes []*v1.PersistentVolume
	next    []int // where a search goes on if the volume at this index is taken; all volumes in between are taken too
}

func sortBySize(volumes []*v1.PersistentVolume) *volumesBySize {
	slices.SortFunc(volumes, func(a, b *v1.PersistentVolume) int {
		return cmp.Or(a.Spec.Capacity.Storage().Cmp(*b.Spec.Capacity.Storage()), cmp.Compare(a.Name, b.Name))
	})
	next := make([]int, len(volumes))
	for i := range next {
		next[i] = i + 1
	}
	return &volumesBySize{volumes, next}
}

// smallestFor returns the first volume that is large enough and not taken, or nil.
func (s *volumesBySize) smallestFor(claim *v1.PersistentVolumeClaim, taken sets.Set[string]) *v1.PersistentVolume {
	start, _ := slices.BinarySearchFunc(s.volumes, claim, func(pv *v1.PersistentVolume, claim *v1.PersistentVolumeClaim) int {
		return pv.Spec.Capacity.Storage().Cmp(*claim.Spec.Resources.Requests.Storage())
	})
	free := start
	for free < len(s.volumes) && taken.Has(s.volumes[free].Name) {
		free = s.next[free]
	}
	for i := start; i < free; { // Later searches skip these volumes in one step.
		following := s.next[i]
		s.next[i] = free
		i = following
	}
	if free == len(s.volumes) {
		return nil
	}
	return s.volumes[free]
}
