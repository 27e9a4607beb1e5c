package relocate_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/relocate"
)

var anyPod = relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}

// filled returns nodes of 8 GPUs, named n0, n1 and so on, with pods of these sizes.
func filled(sizes ...[]int64) (s preemption.ClusterState) {
	for i, onNode := range sizes {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{"gpu": 8, preemption.PodCount: 110}}
		s.Nodes = append(s.Nodes, n)
		for j, gpus := range onNode {
			name := fmt.Sprint(n.Name, "-", j)
			s.Pods = append(s.Pods, &preemption.Pod{Name: name, UID: name, NodeName: n.Name, Requests: preemption.Resources{"gpu": gpus}})
		}
	}
	return s
}

// moveFor plans and commits moves for a pod that needs a whole node. It returns nil if there is no plan.
func moveFor(t *testing.T, c *preemption.Cluster, name string) *relocate.Plan {
	t.Helper()
	job := &preemption.Pod{Name: name, UID: name, Requests: preemption.Resources{"gpu": 8}}
	plan, err := anyPod.Plan(t.Context(), c, &preemption.Gang{Members: []*preemption.Pod{job}})
	must(t, err)
	if plan != nil {
		must(t, plan.Commit(t.Context(), c))
	}
	return plan
}

func TestProtectedPodDoesNotMove(t *testing.T) {
	for name, protect := range map[string]func(s *preemption.ClusterState, p *preemption.Pod){
		"a static pod":      func(_ *preemption.ClusterState, p *preemption.Pod) { p.Owner.Kind = "Node" },
		"a DaemonSet's pod": func(_ *preemption.ClusterState, p *preemption.Pod) { p.Owner.Kind = "DaemonSet" },
		"a pod of a critical group": func(s *preemption.ClusterState, p *preemption.Pod) {
			s.PodGroups, p.Group = []*preemption.PodGroup{{Name: "g", Priority: 2e9}}, "g"
		},
	} {
		for protected := range 2 {
			s := filled([]int64{4}, []int64{4})
			protect(&s, s.Pods[protected])
			if plan := moveFor(t, fixture.NewCluster(t, s), "job"); plan == nil || plan.Moves[0].Pod != s.Pods[1-protected] {
				t.Errorf("beside %s the plan is %+v, want the other pod to move", name, plan)
			}
		}
	}
}

// kube-scheduler overlooks these PDBs before 1.38, but the Eviction API does not.
func TestTwoPlansShareOnePDB(t *testing.T) {
	notWeb := []preemption.Requirement{{Key: "app", Operator: preemption.SelectorNotIn, Values: []string{"web"}}}
	for _, release := range preemption.Releases() {
		for _, selector := range []*preemption.Selector{{}, {MatchExpressions: notWeb}} {
			for allowed := range int32(3) {
				s := filled([]int64{4}, []int64{4}, []int64{4}, []int64{4})
				s.Release = release
				s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "all", Selector: selector, Allowed: allowed}}
				c, plans := fixture.NewCluster(t, s), int32(0)
				for _, job := range []string{"first", "second"} {
					if moveFor(t, c, job) != nil {
						plans++
					}
				}
				if left := c.DisruptionBudgets()[0].Allowed; plans != allowed || left != 0 {
					t.Errorf("%s: a PDB that allows %d gives %d plans, and then allows %d", release, allowed, plans, left)
				}
			}
		}
	}
}

// Four moves free a node. The nodes of the gangs need fewer, but their pods have nowhere to go.
func TestMovesAreFoundBesideGangs(t *testing.T) {
	for _, gangs := range []int{30, 40, 400} {
		small := []int64{1, 1, 1, 1}
		s := filled(append([][]int64{small, small}, slices.Repeat([][]int64{{8}}, 3*gangs)...)...)
		for i, p := range s.Pods[8:] {
			p.Group = fmt.Sprint("gang", i/3)
			if i%3 == 0 {
				s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: p.Group, DisruptionMode: preemption.DisruptAll})
			}
		}
		if plan := moveFor(t, fixture.NewCluster(t, s), "job"); plan == nil || len(plan.Moves) != 4 {
			t.Errorf("beside %d gangs the plan is %+v, want four moves", gangs, plan)
		}
	}
}

// A terminating pod on the job's node is awaited by an earlier plan already. That plan must go on waiting for it.
func TestSecondPlanKeepsTheMarksOfTheFirst(t *testing.T) {
	s := filled([]int64{4})
	s.Pods[0].Termination, s.Pods[0].AwaitedOn = preemption.TerminatingByPreemption, []string{"earlier"}
	c := fixture.NewCluster(t, s)
	moveFor(t, c, "job")
	if got := c.Pod("", "n0-0").AwaitedOn; !slices.Contains(got, "earlier") || !slices.Contains(got, "n0") {
		t.Errorf("the pod is awaited on %v, want both nodes", got)
	}
}
