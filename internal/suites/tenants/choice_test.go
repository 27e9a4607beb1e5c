package tenants

import (
	"context"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

func TestFewerViolationsComeBeforeALowerPriority(t *testing.T) {
	c := cluster(t, nodes(2, 2), teams(0, 4), pod("a", "ads", 0, 1, "n0"), pod("b", "ads", 0, 1, "n0"), pod("higher", "ads", 10, 2, "n1"))
	protect(t, c, 0, "a", "b", "higher")
	wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 100, 2, ""), "higher", "")
}

// The placer takes the first node that seems empty. So it must see as gone only the pods that the gang may take.
func TestAPlacerIsOfferedOnlyRoomThatTheGangMayTake(t *testing.T) {
	type pods = []*preemption.Pod
	firstEmpty := func(_ context.Context, view preemption.View, _ *preemption.Gang) ([]*preemption.Node, error) {
		for _, n := range view.Nodes() {
			if len(view.PodsOn(n)) == 0 {
				return []*preemption.Node{n}, nil
			}
		}
		return []*preemption.Node{nil}, nil
	}
	borrower := pod("borrower", "", 0, 8, "n1")
	for name, x := range map[string]struct {
		pods            pods
		deletes, awaits string
	}{
		"an equal borrower":                {pods{pod("first", "", 100, 8, "n0")}, "first", ""},
		"an equal pod that is guaranteed":  {pods{pod("first", "ads", 100, 8, "n0"), pod("small", "ads", 0, 1, "n2")}, "borrower", ""},
		"a lower pod that is guaranteed":   {pods{pod("first", "ads", 99, 8, "n0"), pod("small", "ads", 0, 1, "n2")}, "first", ""},
		"an equal pod, and a weaker claim": {pods{pod("first", "", 100, 8, "n0"), pod("small", "web", 0, 1, "n2")}, "borrower", ""},
		"a terminating pod":                {pods{deleted(time.Minute, pod("first", "ads", 1000, 8, "n0"))}, "", "first"},
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster(t, nodes(8, 8, 1), teams(8, 8), append(x.pods, borrower)...)
			g := &preemption.Gang{Name: "new", Priority: 100, Members: pods{pod("new", "web", 100, 8, "")}}
			r, err := byDefault.PreemptGroup(fixture.Strict(t), c, g, preemption.GivenPlacement{Placer: firstEmpty})
			check(t, err)
			check(t, preemptiontest.CheckGang(c, r, preemptiontest.Settings{}))
			want(t, r, x.deletes, x.awaits)
		})
	}
}

// Research is so far over the parent's guarantee that the search does not try to earn a claim against the borrower.
func TestAPlanIsNotExactIfAClaimWasSkipped(t *testing.T) {
	for siblings, exact := range map[int]bool{9: true, 60: false} {
		queues := append(teams(0, 0), &preemption.Queue{Name: "research", Parent: "ml"}, &preemption.Queue{Name: "ml", Guarantee: preemption.Resources{gpu: 8}})
		queues[0].Parent = "ml"
		pods := []*preemption.Pod{pod("own", "ads", 0, 1, "n0"), pod("borrower", "web", 0, 1, "n1")}
		for i := range siblings {
			pods = append(pods, pod(fmt.Sprint("sibling-", i), "research", 0, 1, "n2"))
		}
		e := preemption.Evaluator{Victims: preemption.VictimsBest}
		r, err := e.Preempt(fixture.Strict(t), cluster(t, nodes(1, 1, int64(siblings)), queues, pods...), only("n0", pod("new", "ads", 100, 1, "")))
		check(t, err)
		if names(r.Delete) != "own" || r.Exact != exact {
			t.Errorf("beside %d siblings it evicts %v, exact: %t; want own, and %t", siblings, r.Delete, r.Exact, exact)
		}
	}
}

// Ads has borrowed only CPUs. That makes its pods with a GPU last resorts, but not its other pods.
func TestAPodWithoutAWantedDeviceIsNoLastResort(t *testing.T) {
	for gpus, victim := range map[int64]string{0: "low", 1: "high"} {
		all, queues := nodes(1, 1), teams(1, 1)
		all[0].Allocatable[preemption.CPU], all[1].Allocatable[preemption.CPU] = 8000, 8000
		queues[0].Guarantee[preemption.CPU], queues[1].Guarantee[preemption.CPU] = 0, 8000
		c := cluster(t, all, queues, withCPUs(pod("high", "", 50, 1, "n0")), withCPUs(pod("low", "ads", 0, gpus, "n1")))
		wantAloneAndAsGang(t, byDefault, c, withCPUs(pod("new", "web", 100, 1, "")), victim, "")
	}
}

// Only the pod on n0 makes room, and the rank rule yields for it. Given a plain borrower too, the placer is offered only that.
func TestAPlacerIsOfferedProtectedPodsOnlyIfNoOthersMakeRoom(t *testing.T) {
	for queue, deletes := range map[string]string{"": "other", "web": "urgent"} {
		c := cluster(t, nodes(4, 4, 4), teams(4, 8),
			pod("urgent", "ads", 900, 4, "n0"), pod("other", queue, 500, 4, "n1"), pod("low", "ads", 0, 4, "n2"))
		g := &preemption.Gang{Name: "new", Priority: 100, Members: []*preemption.Pod{pod("new", "web", 100, 4, "")}}
		notN2 := preemption.NodeFilter("NotN2", func(_ *preemption.Pod, n *preemption.Node) preemption.Status {
			return map[string]preemption.Status{"n2": {Code: preemption.Unresolvable}}[n.Name]
		})
		placer := preemption.FirstNode(append(preemption.DefaultFilters(), notN2)...)
		r, err := byDefault.PreemptGroup(fixture.Strict(t), c, g, preemption.GivenPlacement{Placer: placer})
		if check(t, err); names(r.Delete) != deletes {
			t.Errorf("it deletes %v, want %s", r.Delete, deletes)
		}
	}
}
