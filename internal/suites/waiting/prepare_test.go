package waiting

import (
	"testing"

	"example.com/preemption"
)

type countingPrepares struct {
	preemption.Filter
	calls *int
}

func (f countingPrepares) Prepare(p *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	*f.calls++
	return f.Filter.Prepare(p, view)
}

// The search finds a victim on n1, and the wait then finds that the old pod on n0 leaves enough room.
func TestASearchAndAWaitPrepareAFilterOnce(t *testing.T) {
	c := must(preemption.NewCluster(preemption.ClusterState{
		Now: noon, Nodes: nodes(2, 1), Pods: []*preemption.Pod{ending(web("old", "n0"), 30), batch("batch", "n1")},
	}))
	takesAll := preemption.FilterFunc(func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{}
	})
	e, calls := patientAt(0), 0
	e.Filters = append(preemption.DefaultFilters(), countingPrepares{takesAll, &calls})
	if r := must(e.Preempt(t.Context(), c, web("new", ""))); len(r.Waiting) != 1 || len(r.Delete) > 0 || calls != 1 {
		t.Errorf("it awaits %v and evicts %v after %d calls of Prepare, want a wait after one", r.Waiting, r.Delete, calls)
	}
}
