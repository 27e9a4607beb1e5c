package judge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption/internal/testkit/conformance"
	"example.com/preemption/internal/testkit/generate"
	"example.com/preemption/internal/testkit/golden"
	"example.com/preemption/internal/testkit/replay"
)

// The scheduler runs PreFilter for a gang's members once, with all victims gone, and only adjusts that state as it
// puts them back. So it counts terminating pods, can lose a spread's minimum, and may skip a victim's anti-affinity.
// The library must give the answer that the scheduler gives if it runs PreFilter before each test.
func TestConstrainedGangs(t *testing.T) {
	outcomes, deviations := map[string]int{}, 0
	for seed := range uint64(*gangs) {
		c := generate.ConstrainedGang(seed)
		outcome, diff := compareGang(t, judgeAfresh, c)
		if diff != "" && overlooksNominee(t, c) {
			outcome = "a nominee is overlooked"
		} else if diff != "" {
			t.Error(mismatch(t, c))
		}
		outcomes[outcome]++
		if _, diff := compareGang(t, Judge, c); diff != "" {
			deviations++
		}
	}
	t.Logf("%d cases: %v; with its adjusted state the scheduler differs in %d", *gangs, outcomes, deviations)
	if enough := *gangs / 10; outcomes[golden.Preempt] < enough || outcomes[golden.Unhelpful] < enough || outcomes[golden.Fits] == 0 {
		t.Errorf("outcomes are %v, want more of each", outcomes)
	}
}

// compareGang returns the library's outcome, and how its answer differs from a judge's.
func compareGang(t *testing.T, judge conformance.Judge, c golden.Case) (outcome, diff string) {
	t.Helper()
	got, err := replay.Gang(&c, replay.Releases[Release])
	if err != nil {
		t.Fatalf("%s: %v", c.Name, err)
	}
	want, err := judge(c)
	if errors.Is(err, errNoneDeleted) {
		deleted := func(p golden.Pod) bool { return p.Terminating == "" && slices.Contains(got.Victims, p.Key()) }
		if got.Outcome != golden.Preempt || slices.ContainsFunc(c.Pods, deleted) {
			diff = "only the scheduler preempts without deleting a pod"
		}
		return got.Outcome, diff
	}
	if err != nil {
		t.Fatalf("%s: the judge: %v", c.Name, err)
	}
	return got.Outcome, c.Diff(got, want)
}

// overlooksNominee reports whether the answers differ only because PreFilter skips InterPodAffinity once the victims
// are gone, so that a nominated pod's anti-affinity stops counting. A term that selects nothing prevents the skip.
func overlooksNominee(t *testing.T, c golden.Case) bool {
	t.Helper()
	if !slices.ContainsFunc(c.Pods, func(p golden.Pod) bool { return p.Node == "" && p.Affinity != nil }) {
		return false
	}
	c.Gang = slices.Clone(c.Gang)
	for i := range c.Gang {
		if m := &c.Gang[i]; m.Affinity.Pod == nil && m.Affinity.AntiPod == nil {
			m.Affinity = &golden.Affinity{AntiPod: &golden.PodAffinity{Required: []golden.PodTerm{{TopologyKey: "zone"}}}}
		}
	}
	_, diff := compareGang(t, judgeAfresh, c)
	return diff == ""
}

// mismatch shrinks a failing case, and prints it with the difference.
func mismatch(t *testing.T, c golden.Case) string {
	t.Helper()
	small := generate.Shrink(c, func(c golden.Case) bool {
		_, diff := compareGang(t, judgeAfresh, c)
		return diff != "" && !overlooksNominee(t, c) && conformance.Unspecified(&c, Release) == ""
	})
	var line strings.Builder
	if err := golden.Write(&line, []golden.Case{small}); err != nil {
		t.Fatal(err)
	}
	_, diff := compareGang(t, judgeAfresh, small)
	return diff + "\n" + line.String()
}

// judgeAfresh is [Judge] for a gang of [freshMember]s.
func judgeAfresh(c golden.Case) (golden.Answer, error) {
	process.Lock()
	defer process.Unlock()

	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
	defer cancel()
	s, err := newScheduler(ctx, &c, false)
	if err != nil {
		return golden.Answer{}, err
	}
	gang, err := newGang(&c)
	if err != nil {
		return golden.Answer{}, err
	}
	var failure error
	preFilter := func(m fwk.ProposedAssignment) fwk.CycleState {
		state := framework.NewCycleState()
		_, status, _ := s.framework.RunPreFilterPlugins(ctx, state, m.GetPod())
		failure = errors.Join(failure, status.AsError())
		return state
	}
	answer, err := s.judgePlacement(ctx, gang, func(ctx context.Context, members []*member) (*fwk.PodGroupAssignments, *fwk.Status) {
		placed, status := s.place(ctx, members)
		if status.IsSuccess() {
			for i, m := range placed.ProposedAssignments {
				placed.ProposedAssignments[i] = freshMember{m, preFilter}
			}
		}
		return placed, status
	})
	if failure != nil {
		return golden.Answer{}, failure
	}
	return answer, err
}

// A freshMember runs PreFilter whenever the scheduler asks for its state.
type freshMember struct {
	fwk.ProposedAssignment
	preFilter func(fwk.ProposedAssignment) fwk.CycleState
}

func (m freshMember) GetCycleState() fwk.CycleState { return m.preFilter(m) }

// Each of 300 full nodes runs a low pod that the gang's spread counts, and a lower
// one that it does not. Three victims would do, but the scheduler's method evicts half of the counted pods.
func TestSpreadGangEvictsAsManyAsUpstream(t *testing.T) {
	c := generate.ConstrainedGang(1) // for the gang's group and priority
	model, train := c.Gang[0], map[string]string{"app": "train"}
	c.Nodes, c.Pods, c.PDBs, c.Gang = nil, nil, nil, nil
	pod := func(name, node string, priority int32, labels map[string]string) golden.Pod {
		return golden.Pod{
			Namespace: model.Namespace, Name: name, UID: name, Node: node, Priority: priority, Labels: labels,
			Requests: golden.Resources{"cpu": 1000}, Start: time.Unix(1e9+int64(len(c.Pods)), 0),
		}
	}
	for i := range 300 {
		n := golden.Node{Name: fmt.Sprintf("n%03d", i), Labels: map[string]string{"zone": fmt.Sprint(i % 3)}, Allocatable: golden.Resources{"cpu": 2000, "pods": 110}}
		c.Nodes = append(c.Nodes, n)
		c.Pods = append(c.Pods, pod("train-"+n.Name, n.Name, model.Priority-1, train), pod("filler-"+n.Name, n.Name, model.Priority-2, nil))
	}
	for i := range 3 {
		m := pod(fmt.Sprint("urgent-", i), "", model.Priority, train)
		m.Group = model.Group
		m.Spread = []golden.SpreadConstraint{{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: golden.DoNotSchedule, Selector: &golden.Selector{MatchLabels: train}}}
		c.Gang = append(c.Gang, golden.GangMember{Pod: m, Assigned: c.Nodes[i].Name})
	}
	ours, err := replay.Gang(&c, replay.Releases[Release])
	check(t, err)
	if _, diff := compareGang(t, judgeAfresh, c); diff != "" || len(ours.Victims) != 152 {
		t.Errorf("the library evicts %d pods, and the manual says 152\n%s", len(ours.Victims), diff)
	}

	// The scheduler tracks only the two emptiest zones, and breaks their tie by a map's order. That decides whether it
	// loses the spread's minimum, and so happens to evict few pods.
	const runs = 100
	for range runs {
		if _, diff := compareGang(t, Judge, c); diff == "" {
			return
		}
	}
	t.Errorf("in none of %d runs does the scheduler give the library's answer", runs)
}
