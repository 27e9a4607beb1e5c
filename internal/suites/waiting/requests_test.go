package waiting

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
	"example.com/preemption/internal/testkit/fixture"
)

// In these tests, a new pod requests something that its old pod does not leave.

// The twelve pods of api are replaced in turn on one node, and the lower web restarts once meanwhile.
func TestARolloutThatAddsARequestHoldsUpNoLowerPod(t *testing.T) {
	state := preemption.ClusterState{Nodes: nodes(1, 13)}
	state.Nodes[0].Allocatable[preemption.EphemeralStorage] = 1 << 40
	s := &story{Site: cycles.New(t, state, advised)}
	for i := range 12 {
		old, fresh := s.run(s.pod("api", 2000, 1), 0), s.pod("api", 2000, 1)
		fresh.Requests[preemption.EphemeralStorage] = 1 << 30
		s.After(20*i, func() {
			s.Stop(old, grace, grace)
			s.Submit(fresh)
		})
	}
	lower := s.run(s.pod("web", 1000, 1), 0)
	s.Play(17)
	s.wantWait(grace+interval, s.restart(grace, lower))
	same(t, s.Victims, 0)
}

// The CPU of the lower nominee is free. The waiter needs the CPU of its old pod, and a GPU that is free already.
func TestAWaiterStepsAsideOnlyIfHalfOfTheGPUsStayFree(t *testing.T) {
	for _, tt := range []struct {
		all, used, promised int64
		want                preemption.Nomination
	}{
		{8, 0, 0, preemption.ClearNomination},
		{8, 3, 0, preemption.ClearNomination},
		{8, 4, 0, preemption.SetNomination},
		{8, 3, 1, preemption.SetNomination},
		{8, 7, 0, preemption.SetNomination},
		{3, 1, 0, preemption.SetNomination},
		{1, 0, 0, preemption.SetNomination},
	} {
		t.Run(fmt.Sprintf("of %d, %d are used and %d promised", tt.all, tt.used, tt.promised), func(t *testing.T) {
			db, lower, waiter := pod("db", "db", 3000, "n0"), pod("api", "api", 500, ""), web("new", "")
			db.Requests[cycles.GPU], lower.Requests[cycles.GPU], waiter.Requests[cycles.GPU] = tt.used, tt.promised, 1
			lower.NominatedNode, waiter.NominatedNode = "n0", "n0"
			state := preemption.ClusterState{Nodes: nodes(1, 3), Pods: []*preemption.Pod{db, ending(web("old", "n0"), 30), lower, waiter}}
			state.Nodes[0].Allocatable[cycles.GPU] = tt.all
			r := must(patientAt(0).Preempt(t.Context(), fixture.NewCluster(t, state), waiter))
			same(t, fmt.Sprint(r.Waiting), "[shop/old]")
			same(t, r.Nomination, tt.want)
		})
	}
}
