package situation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/component-helpers/storage/volume"
)

func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// randomSpec has what claims and volumes must agree on.
func randomSpec(rng *rand.Rand) v1.PersistentVolumeClaimSpec {
	once, many := v1.ReadWriteOnce, v1.ReadWriteMany
	size := resource.MustParse(fmt.Sprint(1+rng.IntN(6), oneOf(rng, "Gi", "G")))
	return v1.PersistentVolumeClaimSpec{
		StorageClassName:          new(oneOf(rng, "", "disk", "disk")),
		AccessModes:               oneOf(rng, [][]v1.PersistentVolumeAccessMode{{once}, {once}, {many}, {once, many}}...),
		VolumeMode:                oneOf(rng, nil, nil, new(v1.PersistentVolumeFilesystem), new(v1.PersistentVolumeBlock)),
		VolumeAttributesClassName: oneOf(rng, nil, nil, nil, nil, new("fast")),
		Resources:                 v1.VolumeResourceRequirements{Requests: v1.ResourceList{v1.ResourceStorage: size}},
	}
}

func randomVolume(rng *rand.Rand, name string) *v1.PersistentVolume {
	spec := randomSpec(rng)
	pv := &v1.PersistentVolume{
		Name: name, Labels: map[string]string{oneOf(rng, "zone", "zone", "rack"): oneOf(rng, "a", "b", "c")},
		Spec: v1.PersistentVolumeSpec{
			StorageClassName: *spec.StorageClassName, AccessModes: spec.AccessModes, VolumeMode: spec.VolumeMode,
			VolumeAttributesClassName: spec.VolumeAttributesClassName, Capacity: spec.Resources.Requests,
		},
	}
	pv.Status.Phase = oneOf(rng, v1.VolumeAvailable, v1.VolumeAvailable, v1.VolumeAvailable, v1.VolumeBound, v1.VolumeReleased)
	if rng.IntN(5) == 0 {
		pv.Spec.ClaimRef = &v1.ObjectReference{Namespace: oneOf(rng, "default", "other"), Name: fmt.Sprint("claim-", rng.IntN(100))}
	}
	return pv
}

func randomClaim(rng *rand.Rand, name string) *v1.PersistentVolumeClaim {
	zones := func(operator metav1.LabelSelectorOperator, values ...string) *metav1.LabelSelector {
		return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "zone", Operator: operator, Values: values}}}
	}
	claim := &v1.PersistentVolumeClaim{Namespace: "default", Name: name, Spec: randomSpec(rng)}
	claim.Spec.Selector = oneOf(rng, nil, nil, nil, &metav1.LabelSelector{MatchLabels: map[string]string{"zone": oneOf(rng, "a", "b")}},
		zones(metav1.LabelSelectorOpIn, "a", "c", "a"), zones(metav1.LabelSelectorOpNotIn, "a"), zones(metav1.LabelSelectorOpExists), zones("invalid"))
	return claim
}

func TestThePoolAgreesWithASearchOfAllVolumes(t *testing.T) {
	bindings := 0
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 1))
		var volumes []*v1.PersistentVolume
		for i := range 200 {
			volumes = append(volumes, randomVolume(rng, fmt.Sprintf("volume-%03d", i)))
		}
		shuffled, taken := slices.Clone(volumes), sets.New[string]()
		rng.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		pool := newVolumePool(shuffled, taken)
		for i := range 100 {
			claim, waitsForPod := randomClaim(rng, fmt.Sprint("claim-", i)), rng.IntN(10) == 0
			usable := slices.DeleteFunc(slices.Clone(volumes), func(pv *v1.PersistentVolume) bool {
				return taken.Has(pv.Name) || pv.Status.Phase == v1.VolumeBound || !volume.CheckAccessModes(claim, pv)
			})
			want, _ := volume.FindMatchingVolume(claim, usable, nil, nil, waitsForPod, true) // an invalid selector matches nothing
			if got := pool.best(claim, waitsForPod); got != want {
				t.Fatalf("seed %d: %v gets %v, want %v", seed, claim, got, want)
			}
			if want != nil {
				taken.Insert(want.Name)
				bindings++
			}
		}
	}
	if bindings < 2000 {
		t.Errorf("only %d of 10000 claims got a volume", bindings)
	}
}
