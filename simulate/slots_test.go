package simulate_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// The DaemonSet wants only the node of p0, which is outdated. The cases differ in p1, and follow rollingUpdate and
// podsShouldBeOnNode of Kubernetes' controller.
func TestDaemonOnAnUnwantedNode(t *testing.T) {
	const dead = simulate.Unready | simulate.Stuck
	deselected := simulate.Member{Name: "p1", Node: "n1", Outdated: true}
	old, current := simulate.Member{Name: "p1", Outdated: true}, simulate.Member{Name: "p1"}
	for _, tc := range []struct {
		name      string
		member    simulate.Member
		condition simulate.Condition
		update    simulate.Update
		want      string
		stalls    bool
	}{
		{"deselected", deselected, 0, simulate.Update{}, "0-p1 3-p0 6+app-1", false},
		{"deselected and dead", deselected, dead, simulate.Update{}, "0-p1", true},
		{"two may be unavailable", deselected, dead, simulate.Update{MaxUnavailable: 2}, "0-p1 0-p0 3+app-1", false},
		{"a surge does not wait", deselected, dead, simulate.Update{MaxSurge: 1}, "0+app-1 0-p1 1-p0", false},
		{"an old pod takes its turn", old, 0, simulate.Update{}, "0-p0 3+app-1 4-p1", false},
		{"an old pod in a surge", old, 0, simulate.Update{MaxSurge: 1}, "0+app-1 0-p1 1-p0", false},
		{"old and dead", old, dead, simulate.Update{}, "0-p1", true},
		{"OnDelete", old, 0, simulate.Update{Paused: true}, "", false},
		{"a current pod stays", current, 0, simulate.Update{}, "0-p0 3+app-1", false},
		{"current and dead", current, dead, simulate.Update{}, "", true},
	} {
		world, w := controlled(t, "DaemonSet", 2, true)
		w.Slots, w.Members[1], w.Update = w.Slots[:1], tc.member, tc.update
		world.Condition = func(p *preemption.Pod) simulate.Condition {
			return map[string]simulate.Condition{"p1": tc.condition}[p.Name]
		}
		if got, r := churn(t, world); got != tc.want || (len(r.Workloads) > 0) != tc.stalls {
			t.Errorf("%s: %q and %v, want %q", tc.name, got, r.Workloads, tc.want)
		}
	}
}

func TestSurgeKeepsADaemonUntilAnotherNodeHasOne(t *testing.T) {
	world, w := controlled(t, "DaemonSet", 1, true)
	w.Slots, w.Members[0].Node, w.Update.MaxSurge = []string{"n1"}, "", 1
	if got, _ := churn(t, world); got != "0+app-1 1-p0" {
		t.Errorf("%q, want p0 deleted once app-1 is healthy", got)
	}
}

func TestDaemonWithoutANodeIsNotReplaced(t *testing.T) {
	world, w := controlled(t, "DaemonSet", 2, false)
	w.Slots, w.Members[1].Node = w.Slots[:1], ""
	world.Deletions = []simulate.Deletion{{Namespace: "ns", Name: "p0"}, {Namespace: "ns", Name: "p1"}}
	if got, r := churn(t, world); got != "0-p0 0-p1 3+p0~2" || len(r.Workloads) > 0 {
		t.Errorf("%q and %v, want only p0 replaced", got, r.Workloads)
	}
}
