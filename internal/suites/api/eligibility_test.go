package api_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A selector spares every victim with a pod that it matches; a bad one spares none.
func TestSpareSelected(t *testing.T) {
	group := func(apps ...string) *preemption.Victim {
		v := &preemption.Victim{}
		for _, app := range apps {
			v.Pods = append(v.Pods, &preemption.Pod{Name: app, Labels: map[string]string{"app": app}})
		}
		return v
	}
	spare := preemption.SpareSelected(&preemption.Selector{MatchLabels: map[string]string{"app": "db"}})
	for _, test := range []struct {
		spare func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool
		v     *preemption.Victim
		goes  bool
	}{
		{spare, group("web"), true},
		{spare, group("db"), false},
		{spare, group("web", "db"), false},
		{preemption.SpareSelected(nil), group("db"), true},
		{preemption.SpareSelected(&preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: "Like"}}}), group("db"), false},
	} {
		if got := test.spare(nil, test.v, nil); got != test.goes {
			t.Errorf("%v may go: %v, want %v", test.v.Pods, got, test.goes)
		}
	}
}

// This is the advice in the comment of NodeCase.Eligible. Three jobs fill the cluster, and the rule protects the
// cheapest because of its last pod. So the second is evicted, and the rule's calls do not grow with the jobs.
func TestRuleMayAnswerForAVictimsFirstNodeAlone(t *testing.T) {
	now := time.Unix(1e9, 0)
	rule := preemption.EligibleIfAll(
		preemption.SpareSelected(&preemption.Selector{MatchLabels: map[string]string{"keep": "true"}}),
		preemption.SpareStuck(now, time.Minute),
	)
	countCalls := func(size int, queues []*preemption.Queue) (calls int) {
		e := preemption.Evaluator{Eligible: func(p *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
			if n != v.Nodes[0] {
				return true
			}
			calls++
			return rule(p, v, n)
		}}
		state := threeJobs(size)
		state.Queues = queues
		state.Pods[size-1].Labels = map[string]string{"keep": "true"}
		c := fixture.NewCluster(t, state)
		members := []*preemption.Pod{{Name: "a", Priority: 10}, {Name: "b", Priority: 10}}
		gang := &preemption.Gang{Name: "gang", Priority: 10, Members: members}
		one, errOne := e.Preempt(t.Context(), c, members[0])
		given, errGiven := e.PreemptGroup(t.Context(), c, gang, preemption.GivenPlacement{})
		best, errBest := e.PreemptGroup(t.Context(), c, gang, preemption.BestPlacement{})
		if err := errors.Join(errOne, errGiven, errBest); err != nil {
			t.Fatal(err)
		}
		for i, victims := range [][]*preemption.Victim{one.Victims, given.Victims, best.Victims} {
			if len(victims) != 1 || victims[0].Group != "job-1" {
				t.Errorf("decision %d beside jobs of %d with %d queues evicts %v, want job-1", i, size, len(queues), victims)
			}
		}
		return calls
	}
	for _, queues := range [][]*preemption.Queue{nil, {{Name: "unused"}}} {
		if small, large := countCalls(50, queues), countCalls(200, queues); large > small {
			t.Errorf("with %d queues the rule runs %d times beside jobs of 50, but %d times beside jobs of 200", len(queues), small, large)
		}
	}
}

// threeJobs has atomic jobs of priorities 0, 1 and 2, each of whose pods fills a node.
func threeJobs(size int) (s preemption.ClusterState) {
	for priority := range int32(3) {
		job := fmt.Sprint("job-", priority)
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: job, Priority: priority, DisruptionMode: preemption.DisruptAll})
		for i := range size {
			name := fmt.Sprint(job, "-", i)
			s.Nodes = append(s.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.PodCount: 1}})
			s.Pods = append(s.Pods, &preemption.Pod{Name: name, UID: name, NodeName: name, Group: job, Priority: priority})
		}
	}
	return s
}

// On this node the search for the best victims ends early, and compares its set with that of the reprieve.
func TestAnyPriorityWhereTheBestSearchEndsEarly(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 110}}
	state := preemption.ClusterState{Nodes: []*preemption.Node{node}}
	for i := range 60 {
		state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint("p", i), NodeName: "n", Priority: 100})
	}
	halfEmpty := preemption.FilterFunc(func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) (s preemption.Status) {
		if len(pods) > 30 {
			s.Code = preemption.Unschedulable
		}
		return s
	})
	e := &preemption.Evaluator{
		Filters: []preemption.Filter{halfEmpty}, Victims: preemption.VictimsBest, AnyPriority: true, Eligible: preemption.EligibleIfAll(),
	}
	r, err := e.Preempt(t.Context(), fixture.NewCluster(t, state), &preemption.Pod{Name: "urgent"})
	if err != nil || len(r.Delete) != 30 || r.Exact {
		t.Errorf("got %+v and %v, want 30 victims that are not exact", r, err)
	}
}

// An evaluator's Eligible is nil by default, and callers add their rules to it.
func TestEligibleIfAllSkipsNil(t *testing.T) {
	refuse := func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return false }
	if !preemption.EligibleIfAll(nil)(nil, nil, nil) {
		t.Error("nil alone refuses a victim")
	}
	if preemption.EligibleIfAll(nil, refuse)(nil, nil, nil) {
		t.Error("the rule after nil is not asked")
	}
}

func TestNegativeLimitOfAnOwnerIsNone(t *testing.T) {
	victims := []*preemption.Victim{preemption.NewPodVictim(&preemption.Pod{Owner: preemption.Owner{Kind: "Job", Name: "j"}}, nil)}
	for limit, want := range map[int]bool{-1: true, 0: false, 1: true} {
		accept := preemption.VictimsPerOwner(func(string, preemption.Owner) int { return limit })
		if got := accept(nil, nil, victims); got.Fits() != want {
			t.Errorf("a limit of %d gives %v, want a fit: %t", limit, got, want)
		}
	}
}

// A simulation's clock may begin at the zero time.
func TestMinRunTimeDoesNotSpareAPodThatHasNotStarted(t *testing.T) {
	if !preemption.MinRunTime(time.Time{}.Add(time.Second), time.Minute)(nil, preemption.NewPodVictim(&preemption.Pod{}, nil), nil) {
		t.Error("the pod is spared")
	}
}
