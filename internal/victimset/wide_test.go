package victimset

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"example.com/preemption/internal/testkit/size"
)

func TestFocusChangesNeitherPlanNorSteps(t *testing.T) {
	for seed := range uint64(size.Of(300, 3000)) {
		p, request := draw(seed)
		if seed%2 == 0 {
			request.Zones = []Zone{{Most: 2}, {Least: 1, Most: 3}}
			p.Nodes[0].Zone = 1
		}
		plain, focused := New(p), New(p)
		focused.hasWideUnit = slices.Repeat([]bool{true}, len(p.Nodes))
		want, _ := plain.Solve(request)
		got, _ := focused.Solve(request)
		if diff := cmp.Diff([][]int32{want.Victims, want.Workers}, [][]int32{got.Victims, got.Workers}); diff != "" || plain.Work() != focused.Work() {
			t.Errorf("seed %d: got %d steps, want %d; the plan (-want +got):\n%s", seed, focused.Work(), plain.Work(), diff)
		}
	}
}
