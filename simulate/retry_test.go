package simulate_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// The results in this file are model-labelled.

// stuckWorld has the nodes n1, n2 and so on, of 4 CPUs each. The pods whose names are listed never finish terminating.
func stuckWorld(t *testing.T, nodes int, pods []*preemption.Pod, stuck ...string) simulate.World {
	state := preemption.ClusterState{Release: preemption.Release137, AsKubeScheduler: true, Pods: pods}
	for i := range nodes {
		name, room := fmt.Sprint("n", i+1), preemption.Resources{preemption.CPU: 4, preemption.PodCount: 9}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Labels: map[string]string{"name": name, "zone": "z"}, Allocatable: room})
	}
	return simulate.World{Cluster: fixture.NewCluster(t, state), Condition: func(p *preemption.Pod) simulate.Condition {
		if slices.Contains(stuck, p.Name) {
			return simulate.Stuck
		}
		return 0
	}}
}

func deleted(p *preemption.Pod) *preemption.Pod {
	p.Termination = preemption.TerminatingOther
	return p
}

func onlyOn(node string, p *preemption.Pod) *preemption.Pod {
	p.NodeSelector = map[string]string{"name": node}
	return p
}

// enter lets pods arrive at the start, as one gang or each by itself.
func enter(w *simulate.World, asGang bool, pods ...*preemption.Pod) {
	if !asGang {
		w.Pending = append(w.Pending, pods...)
		return
	}
	for _, p := range pods {
		p.Group = "gang"
	}
	w.Gangs = append(w.Gangs, &preemption.Gang{Name: "gang", Priority: pods[0].Priority, Members: pods})
}

func mustRun(t *testing.T, w simulate.World) *simulate.Report {
	t.Helper()
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// story lists the events of some kinds.
func story(r *simulate.Report, kinds ...simulate.Kind) (lines []string) {
	for i, text := range r.Descriptions() {
		if e := &r.Events[i]; slices.Contains(kinds, e.Kind) {
			lines = append(lines, fmt.Sprintf("%v %s %s", e.At, e.Pod.Name, text))
		}
	}
	return lines
}

// report waits for old, which is stuck on n1. Then urgent claims n1, and no event wakes report.
func TestADisplacedNomineeIsTriedAgain(t *testing.T) {
	for _, test := range []struct {
		name   string
		onN2   *preemption.Pod
		urgent time.Duration
		want   []string
		end    time.Duration
	}{
		{"it evicts elsewhere", sized("batch", "n2", 2, 4), time.Minute, []string{
			"5m0s batch is evicted from n2 for report, with 30s to go", "5m30s report is placed on n2",
		}, 330 * time.Second},
		{"it is tried every five minutes", sized("batch", "n2", 2, 4), 11 * time.Minute, []string{
			"15m0s batch is evicted from n2 for report, with 30s to go", "15m30s report is placed on n2",
		}, 930 * time.Second},
		{"it has no other node", sized("db", "n2", 1000, 4), time.Minute, []string{"5m0s report loses its claim on n1"}, 302 * time.Second},
	} {
		for _, asGang := range []bool{false, true} {
			t.Run(fmt.Sprint(test.name, "/gang=", asGang), func(t *testing.T) {
				w := stuckWorld(t, 2, []*preemption.Pod{deleted(sized("old", "n1", 1, 4)), test.onN2}, "old")
				enter(&w, asGang, sized("report", "", 10, 4))
				w.Arrivals = []simulate.Arrival{{At: test.urgent, Pod: onlyOn("n1", sized("urgent", "", 100, 4))}}
				r := mustRun(t, w)
				if got := story(r, simulate.Evicted, simulate.Placed, simulate.Disclaims); !slices.Equal(got, test.want) {
					t.Errorf("%q, want %q", got, test.want)
				}
				if r.End != simulate.Settled || r.At != test.end {
					t.Errorf("%s, want it to settle after %v", r.Ending(), test.end)
				}
			})
		}
	}
}

// The five minutes count from a pod's last cycle.
func TestARetryFollowsTheLastCycle(t *testing.T) {
	w := stuckWorld(t, 2, []*preemption.Pod{deleted(sized("old", "n1", 1, 4)), sized("batch", "n2", 2, 4)}, "old")
	w.Arrivals = []simulate.Arrival{{At: time.Minute, Pod: sized("report", "", 10, 4)}, {At: 3 * time.Minute, Pod: sized("urgent", "", 100, 4)}}
	want := []string{"6m0s batch is evicted from n2 for report, with 30s to go"}
	if got := story(mustRun(t, w), simulate.Evicted); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// web-new evicts web-old only for its spread, which does not count terminating pods. So it fits although web-old is stuck.
func TestARetryBindsANomineeThatFits(t *testing.T) {
	for _, kind := range []string{"a pod", "a gang", "a gang whose other member waits"} {
		web := map[string]string{"app": "web"}
		old, pod := sized("web-old", "n1", 1, 1), onlyOn("n1", sized("web-new", "", 10, 1))
		old.Labels, pod.Labels = web, web
		pod.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{
			{TopologyKey: "name", MaxSkew: 1, MinDomains: 2, Selector: &preemption.Selector{MatchLabels: web}},
		}}
		w := stuckWorld(t, 2, []*preemption.Pod{old, sized("batch", "n2", 1, 4)}, "web-old", "batch")
		if kind == "a gang whose other member waits" {
			enter(&w, true, pod, onlyOn("n2", sized("worker", "", 10, 4)))
			w.Gangs[0].MinCount = 1
		} else {
			enter(&w, kind == "a gang", pod)
		}
		if got, want := story(mustRun(t, w), simulate.Placed), []string{"5m0s web-new is placed on n1"}; !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", kind, got, want)
		}
	}
}

// report needs n1 whole, and urgent takes half of it. The other half is free for small once report has left n1.
func TestARetryFreesTheRoomOfANomination(t *testing.T) {
	for name, onN2 := range map[string]*preemption.Pod{"it is cleared": sized("db", "n2", 1000, 4), "it moves": deleted(sized("older", "n2", 2, 4))} {
		for _, asGang := range []bool{false, true} {
			w := stuckWorld(t, 2, []*preemption.Pod{deleted(sized("old", "n1", 1, 1)), onN2}, "old", "older")
			enter(&w, asGang, sized("report", "", 10, 4))
			w.Arrivals = []simulate.Arrival{{At: time.Second, Pod: sized("small", "", 0, 1)}, {At: time.Minute, Pod: sized("urgent", "", 100, 2)}}
			want := []string{"1m0s urgent is placed on n1", "5m0s small is placed on n1"}
			if got := story(mustRun(t, w), simulate.Placed); !slices.Equal(got, want) {
				t.Errorf("%s, gang=%t: %q, want %q", name, asGang, got, want)
			}
			w.Policy.Evaluator.Sampling = randomSampling()
			if got := story(mustRun(t, w), simulate.Placed); !slices.Equal(got, want) {
				t.Errorf("%s, gang=%t, with a sample: %q, want %q", name, asGang, got, want)
			}
		}
	}
}

// jammedWorld has one deleted pod on each node, which fills it and is stuck.
func jammedWorld(t *testing.T, nodes int, sampling *preemption.Sampling) simulate.World {
	var pods []*preemption.Pod
	var names []string
	for i := range nodes {
		names = append(names, fmt.Sprint("old-", i+1))
		pods = append(pods, deleted(sized(names[i], fmt.Sprint("n", i+1), 1, 4)))
	}
	w := stuckWorld(t, nodes, pods, names...)
	w.Policy.Evaluator.Sampling = sampling
	return w
}

func randomSampling() *preemption.Sampling {
	return preemption.DefaultSampling(rand.New(rand.NewPCG(1, 1)).IntN)
}

// Each sample begins one node further, so each retry would move the nomination of report.
func TestANominationThatOnlyMovesIsNoCycle(t *testing.T) {
	draws := 0
	w := jammedWorld(t, 3, &preemption.Sampling{Min: 1, Offset: func(int) int {
		draws++
		return draws
	}})
	enter(&w, false, sized("report", "", 10, 4))
	if r := mustRun(t, w); r.End != simulate.Settled || r.At != 0 {
		t.Errorf("%s, want it to settle at once", r.Ending())
	}
}

// Ten pods wait on 500 nodes. If urgent displaces the first, its retry wakes the others. They must not go on to wake each other.
func TestSampledNomineesSettle(t *testing.T) {
	for _, displaces := range []bool{false, true} {
		w := jammedWorld(t, 500, randomSampling())
		w.Horizon = 20 * time.Minute
		for i := range 10 {
			enter(&w, false, sized(fmt.Sprint("report-", i), "", 10, 4))
		}
		r, end := mustRun(t, w), time.Duration(0)
		if displaces {
			first := r.Events[slices.IndexFunc(r.Events, func(e simulate.Event) bool { return e.Kind == simulate.Preempts })]
			w.Arrivals = []simulate.Arrival{{At: time.Minute, Pod: onlyOn(first.Node, sized("urgent", "", 100, 4))}}
			w.Policy.Evaluator.Sampling = randomSampling() // it draws the same samples again
			r, end = mustRun(t, w), 302*time.Second        // the move wakes the others, after their back-off
		}
		if r.End != simulate.Settled || r.At != end {
			t.Errorf("displaces=%t: %s, want it to settle after %v", displaces, r.Ending(), end)
		}
	}
}

// report waits for old on n1, where its nomination keeps small out. After a minute it may also use n2, which is cheaper.
func TestWhichRetriesMoveANomination(t *testing.T) {
	for name, test := range map[string]struct {
		sampling  *preemption.Sampling
		displaced bool
		want      string
	}{
		"without a sample":           {nil, false, "n2"},
		"with a fixed sample":        {preemption.DefaultSampling(nil), false, "n2"},
		"with a random sample":       {randomSampling(), false, "n1"},
		"with that, if it must move": {randomSampling(), true, "n2"},
	} {
		w := stuckWorld(t, 2, []*preemption.Pod{deleted(sized("old", "n1", 2, 1)), deleted(sized("older", "n2", 1, 4))}, "old", "older")
		w.Now, w.Policy.Evaluator.Sampling = noon, test.sampling
		w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
			e.Eligible = func(_ *preemption.Pod, _ *preemption.Victim, n *preemption.Node) bool {
				return n.Name == "n1" || now.Sub(noon) > time.Minute
			}
		}
		enter(&w, false, sized("report", "", 10, 4), sized("small", "", 0, 1))
		if test.displaced {
			w.Arrivals = []simulate.Arrival{{At: time.Minute, Pod: sized("urgent", "", 100, 2)}}
		}
		r := mustRun(t, w)
		if nominees := r.Cluster().NominatedTo(test.want); len(nominees) != 1 || len(story(r, simulate.Disclaims)) > 0 {
			t.Errorf("%s: %q, want report to wait on %s", name, story(r, simulate.Preempts, simulate.Disclaims), test.want)
		}
	}
}

// report waits for old, and no event wakes it. Its first sample has only n1, and each later one only n2.
func TestARetryDrawsANewSample(t *testing.T) {
	w := stuckWorld(t, 2, []*preemption.Pod{deleted(sized("old", "n1", 1, 4)), sized("batch", "n2", 2, 4)}, "old")
	enter(&w, false, sized("report", "", 10, 4))
	draws := 0
	w.Policy.Evaluator.Sampling = &preemption.Sampling{Min: 1, Offset: func(int) int {
		draws++
		return min(draws-1, 1)
	}}
	if got, want := story(mustRun(t, w), simulate.Placed), []string{"5m30s report is placed on n2"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// report waits for old on n1, and is woken when short is gone from n3. By then its sample has only n2.
func TestASampleMovesANominationBeforeTheLastRetry(t *testing.T) {
	pods := []*preemption.Pod{deleted(sized("old", "n1", 1, 4)), deleted(sized("older", "n2", 1, 4)), deleted(sized("short", "n3", 1, 1)), sized("db", "n3", 1000, 1)}
	w := stuckWorld(t, 3, pods, "old", "older")
	enter(&w, false, sized("report", "", 10, 4))
	draws := 0
	w.Policy.Evaluator.Sampling = &preemption.Sampling{Min: 1, Offset: func(int) int {
		draws++
		return min(draws-1, 1)
	}}
	want := []string{"0s report claims n1, where pods are terminating", "30s report claims n2, where pods are terminating"}
	if got := story(mustRun(t, w), simulate.Preempts); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// With two nodes and samples in turn, each question about the retry finds batch, and each retry itself finds old.
func TestRetriesThatNeverEvictComeToAnEnd(t *testing.T) {
	w := stuckWorld(t, 2, []*preemption.Pod{deleted(sized("old", "n1", 1, 4)), sized("batch", "n2", 2, 4)}, "old")
	enter(&w, false, sized("report", "", 10, 4))
	draws := 0
	w.Policy.Evaluator.Sampling = &preemption.Sampling{Min: 1, Offset: func(int) int {
		draws++
		return draws - 1
	}}
	if r := mustRun(t, w); r.End != simulate.Settled || r.At != time.Hour {
		t.Errorf("%s, want it to settle after twelve retries", r.Ending())
	}
}

// Twenty pods wait for old pods that are due five minutes apart. Each retry lets one more pod evict.
func TestRetriesThatEvictHaveNoLimit(t *testing.T) {
	const count = 20
	var pods, pending []*preemption.Pod
	var stuck []string
	for i := range count {
		old := deleted(sized(fmt.Sprint("old-", i), fmt.Sprint("n", i+1), int32(i), 4))
		old.TerminatesAt = noon.Add(time.Duration(i) * 5 * time.Minute)
		pods = append(pods, old, sized(fmt.Sprint("batch-", i), fmt.Sprint("n", count+i+1), 50, 4))
		pending, stuck = append(pending, sized(fmt.Sprint("report-", i), "", 100, 4)), append(stuck, old.Name)
	}
	w := stuckWorld(t, 2*count, pods, stuck...)
	w.Now, w.Pending, w.Hooks.Configure = noon, pending, sparingStuck
	if got := story(mustRun(t, w), simulate.Placed); len(got) != count {
		t.Errorf("%d pods start, want %d: %q", len(got), count, got)
	}
}

var noon = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

func sparingStuck(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
	e.Eligible = preemption.SpareStuck(now, 2*time.Minute)
}

// report waits for old, which is stuck. SpareStuck gives old up two minutes after it was due. At the first retry after
// that, report evicts batch. A woken report has had a second cycle, in which nothing changed.
func TestTheLastRetrySeesItsOwnTime(t *testing.T) {
	for _, test := range []struct {
		name  string
		due   time.Duration
		woken bool
		want  []string
		end   time.Duration
	}{
		{"overdue", 20 * time.Second, false, []string{"5m30s report is placed on n2"}, 330 * time.Second},
		{"overdue and woken", 20 * time.Second, true, []string{"6m0s report is placed on n2"}, 6 * time.Minute},
		{"overdue only at the second retry", 3 * time.Minute, false, []string{"10m30s report is placed on n2"}, 630 * time.Second},
	} {
		for _, asGang := range []bool{false, true} {
			t.Run(fmt.Sprint(test.name, "/gang=", asGang), func(t *testing.T) {
				old := deleted(sized("old", "n1", 1, 4))
				old.TerminatesAt = noon.Add(test.due)
				pods := []*preemption.Pod{old, sized("batch", "n2", 2, 4), sized("db", "n3", 1000, 1)}
				if test.woken {
					pods = append(pods, deleted(sized("short", "n3", 1, 1)))
				}
				w := stuckWorld(t, 3, pods, "old")
				w.Now, w.Hooks.Configure = noon, sparingStuck
				enter(&w, asGang, sized("report", "", 10, 4))
				r := mustRun(t, w)
				if got := story(r, simulate.Placed); !slices.Equal(got, test.want) || r.At != test.end {
					t.Errorf("%q, and %s; want %q after %v", got, r.Ending(), test.want, test.end)
				}
			})
		}
	}
}

// A retry that changes nothing costs one decision, which no hook but Configure sees.
func TestAnIdleRetryLeavesNoTrace(t *testing.T) {
	for _, test := range []struct {
		name      string
		victim    *preemption.Pod
		condition simulate.Condition
		further   int
	}{
		{"its victim is stuck", sized("old", "n1", 1, 4), simulate.Stuck, 1},
		{"a deleted pod is stuck", deleted(sized("old", "n1", 1, 4)), simulate.Stuck, 1},
		{"its victim is a static pod", sized("old", "n1", 1, 4), simulate.Static, 1},
		{"nothing has happened since it was refused", sized("old", "n1", 1000, 4), 0, 0},
	} {
		for _, asGang := range []bool{false, true} {
			w := stuckWorld(t, 1, []*preemption.Pod{test.victim})
			w.Condition = func(p *preemption.Pod) simulate.Condition {
				return map[string]simulate.Condition{"old": test.condition}[p.Name]
			}
			enter(&w, asGang, sized("report", "", 10, 4))
			w.Pending = append(w.Pending, sized("giant", "", 100, 5))
			asked, decided := 0, 0
			w.Hooks.Configure = func(*preemption.Evaluator, *preemption.Pod, time.Time) { asked++ }
			w.Hooks.Decided = func(simulate.Decision) error {
				decided++
				return nil
			}
			if r := mustRun(t, w); r.End != simulate.Settled || r.At != 0 || decided != 2 || asked != decided+test.further {
				t.Errorf("%s, gang=%t: %s, with %d cycles and %d decisions; want 0s, 2 and %d", test.name, asGang, r.Ending(), decided, asked, 2+test.further)
			}
		}
	}
}

// The first sample has only n1, which the extender refuses. Then small starts, which wakes nobody.
func TestAPodWhoseSampleAnExtenderRefusesIsTriedAgain(t *testing.T) {
	w := stuckWorld(t, 2, []*preemption.Pod{sized("kept", "n1", 1, 3), sized("batch", "n2", 1, 4)})
	w.Policy.Evaluator = preemption.Evaluator{Sampling: &preemption.Sampling{Min: 1}, Extenders: notOnN1}
	enter(&w, false, sized("report", "", 10, 4))
	w.Arrivals = []simulate.Arrival{{At: time.Minute, Pod: sized("small", "", 100, 1)}}
	want := []string{"5m0s batch is evicted from n2 for report, with 30s to go"}
	if got := story(mustRun(t, w), simulate.Evicted); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOtherRefusedPodsCostNoFurtherDecision(t *testing.T) {
	for name, test := range map[string]struct {
		evaluator   preemption.Evaluator
		constraints *preemption.Constraints
	}{
		"only CountNominees": {preemption.Evaluator{CountNominees: true}, nil},
		"only constraints":   {preemption.Evaluator{}, &preemption.Constraints{}},
		"only a sample":      {preemption.Evaluator{Sampling: randomSampling()}, nil},
		"only an extender":   {preemption.Evaluator{Extenders: notOnN1}, nil},
	} {
		w, giant := stuckWorld(t, 1, nil), sized("giant", "", 100, 5)
		w.Policy.Evaluator, giant.Constraints = test.evaluator, test.constraints
		enter(&w, false, giant, sized("small", "", 10, 1))
		asked := 0
		w.Hooks.Configure = func(*preemption.Evaluator, *preemption.Pod, time.Time) { asked++ }
		mustRun(t, w)
		if asked != 2 {
			t.Errorf("%s: %d decisions, want one for each pod", name, asked)
		}
	}
}

func TestAnErrorOfARetryEndsTheRun(t *testing.T) {
	for _, asGang := range []bool{false, true} {
		w := stuckWorld(t, 1, []*preemption.Pod{deleted(sized("old", "n1", 1, 4))}, "old")
		enter(&w, asGang, sized("report", "", 10, 4))
		asked := 0
		w.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, _ time.Time) {
			asked++
			if asked > 1 {
				e.Filters = []preemption.Filter{brokenFilter{}}
			}
		}
		if _, err := simulate.Run(t.Context(), w); !errors.Is(err, fixture.ErrHook) {
			t.Errorf("gang=%t: the error is %v, want %v", asGang, err, fixture.ErrHook)
		}
	}
}

// The third draw is for the decision on the node where report waits.
func TestAnErrorOnTheNominatedNodeEndsTheRun(t *testing.T) {
	draws := 0
	w := jammedWorld(t, 3, &preemption.Sampling{Min: 1, Offset: func(int) int {
		draws++
		return draws
	}})
	w.Policy.Evaluator.Extenders = []preemption.Extender{{
		Name: "broken",
		Process: func(_ context.Context, _ *preemption.Pod, all []*preemption.Candidate) ([]*preemption.Candidate, error) {
			if draws == 3 {
				return nil, fixture.ErrHook
			}
			return all, nil
		},
	}}
	enter(&w, false, sized("report", "", 10, 4))
	if _, err := simulate.Run(t.Context(), w); !errors.Is(err, fixture.ErrHook) {
		t.Errorf("the error is %v, want %v", err, fixture.ErrHook)
	}
}

type brokenFilter struct{}

func (brokenFilter) Name() string { return "Broken" }

func (brokenFilter) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	return nil, fixture.ErrHook
}
