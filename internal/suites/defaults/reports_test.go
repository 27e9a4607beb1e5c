package defaults

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// The situations are public reports, rebuilt with invented values. Each wants what its reporter wanted, and not what
// kube-scheduler does. The expected victims are model-labelled, and were worked out without the library.

// A lab has nodes of 8 GPUs, and one pod or gang of priority 100 that wants room.
type lab struct {
	state  preemption.ClusterState
	wanted []*preemption.Pod
	gang   *preemption.Gang
}

func gpuPod(name string, priority int32, gpus int64) *preemption.Pod {
	app, _, _ := strings.Cut(name, "-")
	return &preemption.Pod{
		Name: name, UID: name, Priority: priority, Labels: map[string]string{"app": app}, GracePeriod: 30 * time.Second,
		Requests: preemption.Resources{"gpu": gpus, preemption.CPU: 1000 * gpus}, Owner: preemption.Owner{Kind: "ReplicaSet", Name: app},
	}
}

// old returns a pod of priority 10 that has run for some hours. The part of its name before a dash is its workload.
func old(name string, gpus int64, hours int) *preemption.Pod {
	p := gpuPod(name, 10, gpus)
	p.Start = noon.Add(-time.Duration(hours) * time.Hour)
	return p
}

func (l *lab) node(pods ...*preemption.Pod) *preemption.Node {
	n := &preemption.Node{
		Name: fmt.Sprint("n", len(l.state.Nodes)), Labels: map[string]string{},
		Allocatable: preemption.Resources{"gpu": 8, preemption.CPU: 16000, preemption.PodCount: 50},
	}
	for _, p := range pods {
		p.NodeName = n.Name
	}
	l.state.Nodes, l.state.Pods = append(l.state.Nodes, n), append(l.state.Pods, pods...)
	return n
}

// atomic turns each workload into a group that is evicted whole.
func (l *lab) atomic() {
	for _, p := range l.state.Pods {
		p.Group = p.Owner.Name
		if !slices.ContainsFunc(l.state.PodGroups, func(g *preemption.PodGroup) bool { return g.Name == p.Group }) {
			l.state.PodGroups = append(l.state.PodGroups, &preemption.PodGroup{Name: p.Group, Priority: 10, DisruptionMode: preemption.DisruptAll})
		}
	}
}

func (l *lab) wantPod(gpus int64) { l.wanted = []*preemption.Pod{gpuPod("urgent", 100, gpus)} }

func (l *lab) wantGang(members int, gpus int64) {
	for i := range members {
		p := gpuPod(fmt.Sprint("urgent-", i), 100, gpus)
		p.Group = "urgent"
		l.wanted = append(l.wanted, p)
	}
	l.gang = &preemption.Gang{Name: "urgent", Priority: 100, Members: l.wanted}
	l.state.PodGroups = append(l.state.PodGroups, &preemption.PodGroup{Name: "urgent", Priority: 100})
}

func (l *lab) budget(app string, allowed int32) {
	selector := &preemption.Selector{MatchLabels: map[string]string{"app": app}}
	l.state.DisruptionBudgets = append(l.state.DisruptionBudgets, &preemption.PodDisruptionBudget{Name: app, Selector: selector, Allowed: allowed})
}

type situation struct {
	name    string
	build   func(l *lab)
	victims string // in alphabetical order
}

func (s situation) check(t *testing.T) {
	var e preemption.Evaluator
	l := &lab{}
	s.build(l)
	var outcome preemption.Outcome
	var evicted []*preemption.Pod
	if l.gang != nil {
		r, err := e.PreemptGroup(t.Context(), build(t, l.state), l.gang, nil)
		if err != nil {
			t.Fatal(err)
		}
		outcome, evicted = r.Outcome, r.Delete
	} else {
		r, err := e.Preempt(t.Context(), build(t, l.state), l.wanted[0])
		if err != nil {
			t.Fatal(err)
		}
		outcome, evicted = r.Outcome, r.Delete
	}
	if got := strings.Join(names(evicted), " "); outcome != preemption.OutcomePreempt || got != s.victims {
		t.Errorf("%v with the victims [%s]; want [%s]", outcome, got, s.victims)
	}
}

func TestByDefault(t *testing.T) {
	for _, s := range situations {
		t.Run(s.name, s.check)
	}
}

var situations = []situation{
	{name: "OneJobOfTheRightSize", victims: "large-0 large-1 large-2 large-3", build: func(l *lab) {
		for _, name := range []string{"small-0", "medium-0", "medium-1", "large-0", "large-1", "large-2", "large-3"} {
			l.node(old(name, 8, 5))
		}
		l.atomic()
		l.wantGang(4, 8)
	}},
	{name: "InterleavedJobs", victims: "pair-0 pair-1", build: func(l *lab) {
		l.node(old("wide-0", 4, 5), old("long-0", 4, 9))
		l.node(old("wide-1", 4, 5), old("long-1", 4, 9))
		l.node(old("wide-2", 4, 5), old("pair-0", 4, 5))
		l.node(old("long-2", 4, 9), old("pair-1", 4, 5))
		l.atomic()
		l.wantGang(2, 4)
	}},
	{name: "TheYoungestJobs", victims: "hour morning", build: func(l *lab) {
		l.node(old("week", 8, 170))
		l.node(old("morning", 8, 4))
		l.node(old("month", 8, 700))
		l.node(old("hour", 8, 1))
		l.wantGang(2, 8)
	}},
	{name: "HealthChecksUnder137", victims: "check-0 check-1", build: func(l *lab) {
		l.state.Release = preemption.Release137
		l.node(old("train", 8, 50))
		for _, name := range []string{"check-0", "check-1"} {
			p := old(name, 8, 1)
			p.Priority = -1
			l.node(p)
		}
		l.wantGang(2, 8)
	}},
	{name: "ADriver", victims: "executor-1", build: func(l *lab) {
		driver := old("driver", 8, 1)
		driver.Unique = true
		l.node(driver)
		l.node(old("executor-0", 8, 3))
		l.node(old("executor-1", 8, 2))
		l.wantPod(8)
	}},
	{name: "APDBThatCanBeKept", victims: "web-large", build: func(l *lab) {
		l.node(old("web-first", 2, 9), old("web-large", 4, 5), old("web-last", 2, 1))
		l.budget("web", 1)
		l.wantPod(4)
	}},
}
