package columnar

import (
	"math/rand/v2"
	"testing"

	"example.com/preemption/internal/score"
	"example.com/preemption/internal/testkit/size"
)

// Nodes that are alike but for one thing are told apart by it, whatever it is.
func TestNodesThatAreNearlyAlike(t *testing.T) {
	t.Parallel()
	cleared, alike := 0, 0
	for seed := range uint64(size.Of(3000, 10000)) {
		r := rand.New(rand.NewPCG(seed, 24))
		tab := New(3, true, byPriority)
		tab.SetBudget(0, int64(r.IntN(2)))
		tab.DefineCover(0, []int32{0})
		unit := Unit{Cost: score.None, Odd: r.IntN(2) == 0}
		if unit.Odd {
			unit.Cost.AddPod(0, 3)
		} else {
			unit.Cost.AddPod(2, 3)
			unit.Cost.AddPod(2, 9)
		}
		tab.SetUnit(0, unit)

		pods, scale, second := 2+r.IntN(5), []int{0, 20, 40}[r.IntN(3)], r.IntN(4)
		template, requests := make([]Resident, pods), make([][2]int64, pods)
		for i := range template {
			template[i] = Resident{Priority: int32(1 + r.IntN(2)), Cover: -1, Seats: 1, Start: int64(r.IntN(4))}
			requests[i] = [2]int64{int64(r.IntN(4)) << scale, int64(r.IntN(1 + second))}
		}
		free := [2]int64{int64(r.IntN(3)), int64(r.IntN(3))}
		ref, like, spared := int32(0), 0, int32(-1)
		for n := range 2 + r.IntN(5) {
			left := free
			different := r.IntN(pods)
			what := r.IntN(12)
			switch what {
			case 0:
				left[r.IntN(2)]++
			case 7:
				left[0], left[1] = left[1], left[0]
			case 5, 9:
				like++ // but for starts at most
			}
			tab.AddNode([]int64{20, 0, 0})
			for i, x := range template {
				q := requests[i]
				x.Ref = ref
				ref++
				if what == 8 {
					q[0] *= 2
				}
				if i == different {
					switch what {
					case 1:
						q[r.IntN(2)]++
					case 2:
						x.Priority = 3 - x.Priority
					case 3:
						x.Cover = 0
					case 4:
						x.Ref, x.Priority, x.Start = ^0, 2, 3
					case 5:
						x.Start = int64(r.IntN(4))
					case 6:
						q[0] += 1<<40 + 1
					case 10:
						spared = x.Ref
					}
				}
				tab.Add(n, x, q[:])
			}
			tab.Resize(n, []int64{0, left[0] - tab.Free(n, 1), left[1] - tab.Free(n, 2)})
			if what == 11 {
				tab.Hold(n, Held{Priority: 3, Ref: ref}, []int64{1, 1})
				ref++
			}
		}

		for range 4 {
			q := &Query{Priority: 3, Demands: []Demand{{1, int64(1 + r.IntN(6))}, {2, int64(1 + r.IntN(6))}, {Seat, 1}}[r.IntN(2):]}
			if q.Demands[0].Dim == 1 {
				q.Demands[0].Amount <<= scale
			}
			if spared >= 0 {
				q.Spared = func(_ int, ref int32) bool { return ref == spared }
			}
			var scratch Scratch
			node, found := tab.Search(q, &scratch)
			wantNode, want, ok := everyNode(tab, q)
			if !ok {
				continue
			}
			if node != wantNode || found != want {
				t.Fatalf("seed %d, %+v: Search = %d, %+v; want %d, %+v", seed, q.Demands, node, found, wantNode, want)
			}
			if node != none {
				cleared++
				if like > 1 {
					alike++
				}
			}
		}
	}
	if cleared < size.Of(1500, 5000) || alike < size.Of(60, 200) {
		t.Errorf("%d nodes found, %d where some were alike, want more", cleared, alike)
	}
}

// Of replicas one is evaluated, however much they have to spare of what is not missing.
func TestOneOfManyReplicasIsEvaluated(t *testing.T) {
	tab, ref := New(2, true, byPriority), int32(0)
	for n := range 2 * blockSize {
		r := rand.New(rand.NewPCG(1, 25)) // the same pods on each
		tab.AddNode([]int64{40 + int64(n%7), 0})
		for range 30 {
			x := Resident{Priority: int32(r.IntN(3)), Ref: ref, Cover: -1, Seats: 1, Start: int64(r.IntN(100))}
			tab.Add(n, x, []int64{1 + int64(r.IntN(30))})
			ref++
		}
		tab.Resize(n, []int64{0, -tab.Free(n, 1)})
	}
	var s Scratch
	node, _ := tab.Search(&Query{Priority: 5, Demands: []Demand{{1, 150}, {Seat, 1}}}, &s)
	if node != 0 || s.Stats.Evaluated != 1 {
		t.Errorf("node %d after %+v, want the first after one evaluation", node, s.Stats)
	}
}
