package combinations

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// Building blocks of the cases.

// padded adds idle pods, so that the cluster is too large to be searched to the end.
func padded(queue string, s state) state {
	s.Nodes = append(s.Nodes, node("aside", size(0, 0)))
	s.Pods = append(s.Pods, pods(15, "pad", queue, "aside", 99, nil)...)
	return s
}

func selecting(p *preemption.Pod) *preemption.Selector {
	return &preemption.Selector{MatchLabels: p.Labels}
}

func wantNoPlan(t *testing.T, answers []answer) {
	t.Helper()
	for _, a := range answers {
		if a.outcome != preemption.OutcomeUnhelpful {
			t.Errorf("%s: %v, deleting %v; want no plan", a.by, a.outcome, a.deleted)
		}
	}
}

const gpu = "example.com/gpu"

type (
	resources = preemption.Resources
	state     = preemption.ClusterState
)

// size is so many GPUs and cores. A zero is left out, so that a guarantee does not name it.
func size(gpus, cores int64) resources {
	r := resources{}
	if gpus > 0 {
		r[gpu] = gpus
	}
	if cores > 0 {
		r[preemption.CPU] = cores * 1000
	}
	return r
}

func gpus(n int64) resources { return size(n, 0) }

func list[T any](items ...T) []T { return items }

func node(name string, r resources) *preemption.Node {
	r = maps.Clone(r)
	r[preemption.PodCount] = 110
	return &preemption.Node{Name: name, Allocatable: r}
}

func queue(name string, guarantee resources) *preemption.Queue {
	return &preemption.Queue{Name: name, Guarantee: guarantee}
}

// pod returns a pod that its owner replaces. It is pending if on is "".
func pod(name, queue, on string, priority int32, r resources) *preemption.Pod {
	return &preemption.Pod{
		Namespace: "ns", Name: name, UID: name, Queue: queue, NodeName: on, Priority: priority, Requests: r,
		Owner: preemption.Owner{Kind: "Job", Name: name}, GracePeriod: 30 * time.Second,
	}
}

func pods(n int, name, queue, on string, priority int32, r resources) (all []*preemption.Pod) {
	for i := range n {
		all = append(all, pod(fmt.Sprint(name, i), queue, on, priority, r))
	}
	return all
}

func inGroup(name string, members ...*preemption.Pod) []*preemption.Pod {
	for _, p := range members {
		p.Group = name
	}
	return members
}

// group is evicted whole, or shrinks to minCount if that is not zero.
func group(name string, minCount int) *preemption.PodGroup {
	return &preemption.PodGroup{Namespace: "ns", Name: name, DisruptionMode: preemption.DisruptAll, MinCount: minCount}
}

func gang(name string, priority int32, members ...*preemption.Pod) *preemption.Gang {
	return &preemption.Gang{Namespace: "ns", Name: name, Priority: priority, Members: inGroup(name, members...)}
}

func cluster(t *testing.T, s state) *preemption.Cluster {
	t.Helper()
	return fixture.NewCluster(t, s)
}

func names(all []*preemption.Pod) (list []string) {
	for _, p := range all {
		list = append(list, p.Name)
	}
	slices.Sort(list)
	return list
}

// An answer is an outcome and the names of the pods to delete.
type answer struct {
	by      string
	outcome preemption.Outcome
	deleted []string
}

// decide asks about a pod under both policies for victims.
func decide(t *testing.T, c *preemption.Cluster, p *preemption.Pod) (answers []answer) {
	t.Helper()
	for _, policy := range list(preemption.VictimsReprieve, preemption.VictimsBest) {
		r, err := (&preemption.Evaluator{Victims: policy}).Preempt(fixture.Strict(t), c, p)
		if err != nil {
			t.Fatal(err)
		}
		answers = append(answers, answer{policy.String(), r.Outcome, names(r.Delete)})
	}
	return answers
}

// decideGang asks both planners about a gang.
func decideGang(t *testing.T, c *preemption.Cluster, g *preemption.Gang) (answers []answer) {
	t.Helper()
	for _, planner := range list[preemption.Planner](preemption.GivenPlacement{}, preemption.BestPlacement{}) {
		r, err := new(preemption.Evaluator).PreemptGroup(fixture.Strict(t), c, g, planner)
		if err != nil {
			t.Fatal(err)
		}
		answers = append(answers, answer{fmt.Sprintf("%T", planner), r.Outcome, names(r.Delete)})
	}
	return answers
}

// wantDeleted wants a way to run that deletes one pod for each prefix, in the order of names.
func wantDeleted(t *testing.T, answers []answer, prefixes ...string) {
	t.Helper()
	for _, a := range answers {
		if a.outcome == preemption.OutcomeUnhelpful || !slices.EqualFunc(a.deleted, prefixes, strings.HasPrefix) {
			t.Errorf("%s: %v, deleting %v; want a place by deleting %v", a.by, a.outcome, a.deleted, prefixes)
		}
	}
}

// commit decides for a pod that has to preempt, and commits that.
func commit(t *testing.T, c *preemption.Cluster, p *preemption.Pod) {
	t.Helper()
	r, err := new(preemption.Evaluator).Preempt(fixture.Strict(t), c, p)
	if err != nil || r.Outcome != preemption.OutcomePreempt {
		t.Fatalf("%s: %v, %v; want a preemption", p, r, err)
	}
	if err := c.Commit(r); err != nil {
		t.Fatal(err)
	}
}

// settle plays a world that has to come to rest.
func settle(t *testing.T, w simulate.World) *simulate.Report {
	t.Helper()
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if r.End != simulate.Settled {
		t.Fatal(r.Ending())
	}
	return r
}

// stuck is the condition of a world in which one pod never finishes terminating.
func stuck(name string) func(*preemption.Pod) simulate.Condition {
	return func(p *preemption.Pod) simulate.Condition {
		if p.Name == name {
			return simulate.Stuck
		}
		return 0
	}
}

func wantReasons(t *testing.T, r *simulate.Report) {
	t.Helper()
	for _, p := range r.Pods {
		if p.Pod.Name == "train" && !strings.Contains(p.Reason, "is stuck in termination") {
			t.Errorf("%s stays pending for the reason %q, want a stuck victim", p.Pod, p.Reason)
		}
	}
}
