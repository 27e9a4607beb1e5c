package preemption_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
)

// TestSortByImportance compares sorting by keys, few and many, with sorting by the
// comparison.
func TestSortByImportance(t *testing.T) {
	for seed := range uint64(300) {
		w := world.New(world.Seeded(seed, 9))
		var victims []*preemption.Victim
		for i := range w.Choose(170) {
			v := preemption.NewPodVictim(w.Pod(fmt.Sprint(i)), &preemption.Node{Name: "n"})
			v.Kind = world.Pick(w, preemption.KindPod, preemption.KindPod, preemption.KindPodGroup, preemption.KindCompositePodGroup, preemption.VictimKind(200))
			for range w.Choose(3) {
				v.Pods, v.Nodes = append(v.Pods, w.Pod("more")), append(v.Nodes, v.Nodes[0])
			}
			for _, p := range v.Pods {
				p.UID = world.Pick(w, "", "1", "2")
			}
			victims = append(victims, v)
		}
		want := slices.Clone(victims)
		slices.SortStableFunc(want, func(a, b *preemption.Victim) int { return preemption.CompareImportance(b, a) })
		if preemption.SortByImportance(victims); !slices.Equal(victims, want) {
			t.Fatalf("seed %d: %v, want %v", seed, victims, want)
		}
	}
}
