package best

import (
	"slices"
	"testing"

	"example.com/preemption/internal/score"
)

// equalPods returns a node that lacks 10 of CPU and 10 of memory. Its pods differ only in what they free.
func equalPods(amounts ...[2]int64) *Problem {
	p := &Problem{Missing: []int64{10, 10}, Order: Default}
	for _, a := range amounts {
		u := Unit{Cost: score.None}
		u.Cost.AddPod(0, 1)
		p.Units, p.Amounts = append(p.Units, u), append(p.Amounts, a[:]...)
	}
	return p
}

// The second largest pod has only CPU, of which the largest frees nearly enough.
func TestByNeedFollowsWhatIsStillMissing(t *testing.T) {
	for name, test := range map[string]struct {
		must, covered []int
		allowed       int64
		want          []int // in the order in which they are picked
	}{
		"memory comes after CPU":           {want: []int{0, 2, 3}},
		"a pod that has to go comes first": {must: []int{1}, want: []int{1, 2, 3}},
		"a spent PDB is avoided":           {covered: []int{0}, want: []int{1, 2, 3, 4}},
		"a PDB allows both of its pods":    {covered: []int{0, 2}, allowed: 2, want: []int{0, 2, 3}},
		"the first pod spends a PDB":       {covered: []int{0, 2}, allowed: 1, want: []int{0, 3, 4, 2}},
	} {
		p := equalPods([2]int64{9, 0}, [2]int64{8, 0}, [2]int64{0, 6}, [2]int64{1, 4}, [2]int64{1, 1})
		p.Left = []int64{test.allowed}
		for _, i := range test.must {
			p.Units[i].Must = true
		}
		for _, i := range test.covered {
			p.Units[i].Covers = []Cover{{[]int32{0}, 1}}
		}
		var s Solver
		s.Problem = s.withJointDimension(p)
		s.missing, s.left, s.play = slices.Clone(s.Missing), slices.Clone(p.Left), []int{0, 1, 2, 3, 4}
		order := s.byNeed()
		slices.Reverse(order) // greedy evicts from the end
		if len(order) != len(p.Units) || !slices.Equal(order[:len(test.want)], test.want) {
			t.Errorf("%s: the pods go in the order %v, want %v first", name, order, test.want)
		}
		if !slices.Equal(s.left, p.Left) {
			t.Errorf("%s: the PDB is left with %v, want %v", name, s.left, p.Left)
		}
	}
}

// Only one set of three pods frees enough memory. Its first pod is the smallest, which the other greedy sets put back.
func TestNoStepsFindTheSetThatFollowsTheMemory(t *testing.T) {
	got, err := new(Solver).Solve(equalPods([2]int64{0, 3}, [2]int64{4, 2}, [2]int64{7, 4}, [2]int64{6, 3}, [2]int64{5, 2}))
	if want := []int{0, 2, 3}; err != nil || !slices.Equal(got.Chosen, want) {
		t.Errorf("got %+v and %v, want the units %v", got, err, want)
	}
}
