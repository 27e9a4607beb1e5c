package defaults

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/preemptiontest"
)

// Each of these scenes has two clocks: one dates the starts, and the other the deletions. The expected values are model-labelled.

var skews = []time.Duration{0, 5 * time.Minute, -5 * time.Minute, 6 * time.Hour, -6 * time.Hour}

// A skewedScene has forty full nodes with two replicas each. Two of the pods have just started.
type skewedScene struct {
	t *testing.T
	*preemption.Cluster
	deletions time.Duration // how far the clock that dates them is ahead
	told      bool          // the cluster knows the time by that clock
	members   []*preemption.Pod
	cleared   map[string]bool
}

func newSkewedScene(t *testing.T, starts, deletions time.Duration, told bool, members int) *skewedScene {
	var pods []*preemption.Pod
	for i := range 80 {
		p := pod(fmt.Sprint("web-", i), fmt.Sprint("n", i%40), 0, 1, max(i-1, 0), of("web"), withGrace(30*time.Second))
		p.Start = p.Start.Add(starts)
		pods = append(pods, p)
	}
	s := &skewedScene{t: t, Cluster: build(t, full(pods...)), deletions: deletions, told: told, cleared: map[string]bool{}}
	for i := range members {
		s.members = append(s.members, pod(fmt.Sprint("urgent-", i), "", 1000, 2, 0))
		check(t, s.AddPod(s.members[i]))
	}
	return s
}

// decideUntilRest decides after each change, so long after noon. No victim leaves.
func (s *skewedScene) decideUntilRest(after time.Duration) {
	if s.told {
		s.SetNow(noon.Add(after + s.deletions))
	}
	for victims := s.decide(); len(victims) > 0; victims = s.decide() {
		for _, victim := range victims {
			dated := victim.Clone()
			ending(preemption.TerminatingByPreemption, after+s.deletions+victim.GracePeriod)(dated)
			check(s.t, s.UpdatePod(dated))
			s.cleared[victim.NodeName] = true
		}
	}
}

func (s *skewedScene) decide() []*preemption.Pod {
	if len(s.members) > 1 {
		r := plan(s.t, s.Cluster, s.members...)
		check(s.t, s.CommitGroup(r))
		return r.Delete
	}
	r := decide(s.t, s.Cluster, s.members[0])
	check(s.t, s.Commit(r))
	return r.Delete
}

func forSkews(t *testing.T, test func(t *testing.T, starts, deletions time.Duration, members int)) {
	for _, starts := range skews {
		for _, deletions := range skews {
			for _, members := range []int{1, 3} {
				t.Run(fmt.Sprintf("starts %v, deletions %v, %d pods", starts, deletions, members), func(t *testing.T) {
					test(t, starts, deletions, members)
				})
			}
		}
	}
}

func TestAClusterThatKnowsTheTimeGivesUpOnlyOnVictimsThatHang(t *testing.T) {
	forSkews(t, func(t *testing.T, starts, deletions time.Duration, members int) {
		s := newSkewedScene(t, starts, deletions, true, members)
		for _, step := range []struct {
			after time.Duration
			nodes int
		}{{0, members}, {150 * time.Second, members}, {151 * time.Second, 2 * members}} {
			if s.decideUntilRest(step.after); len(s.cleared) != step.nodes {
				t.Errorf("after %v, %d nodes are cleared, want %d", step.after, len(s.cleared), step.nodes)
			}
		}
	})
}

// The first victim cannot be told from one that hangs.
func TestAWrongGuessOfTheTimeClearsAtMostOneNodeInVain(t *testing.T) {
	forSkews(t, func(t *testing.T, starts, deletions time.Duration, members int) {
		s, most := newSkewedScene(t, starts, deletions, false, members), members
		if starts > deletions && members == 1 {
			most++
		}
		if s.decideUntilRest(0); len(s.cleared) > most {
			t.Errorf("%d nodes are cleared, want at most %d", len(s.cleared), most)
		}
	})
}

// Two replicas have started at noon. The preemptor is nominated to node a.
func TestWithoutTheTimeAVictimThatHangsIsGivenUp(t *testing.T) {
	evicted := func(name, node string, ago time.Duration) *preemption.Pod {
		return pod(name, node, 0, 1, 9999, ending(preemption.TerminatingByPreemption, -ago))
	}
	for name, x := range map[string]struct {
		others  []*preemption.Pod
		victims []string
	}{
		"alone":                            {nil, list("web-1")},
		"beside a far older one":           {list(evicted("forgotten", "b", 100*time.Hour)), list("web-1")},
		"two may be a wrong clock":         {list(evicted("too", "b", 10*time.Minute)), nil},
		"unless a later deletion confirms": {list(evicted("too", "b", 10*time.Minute), pod("db", "c", 2000, 1, 99, ending(preemption.TerminatingOther, 0))), list("web-1")},
	} {
		t.Run(name, func(t *testing.T) {
			urgent := pod("urgent", "", 1000, 1, 0, nominatedTo("a"))
			pods := append(x.others, evicted("hangs", "a", 10*time.Minute), pod("web-1", "x", 0, 1, 0, of("web")), pod("web-2", "y", 0, 1, 1, of("web")), urgent)
			want(t, judged(t, build(t, full(pods...)), urgent).Delete, x.victims...)
		})
	}
}

// besideStuckPod has a pod on node a that is an hour overdue, and no other pod that could go.
func besideStuckPod(changes ...func(*preemption.Pod)) preemption.ClusterState {
	state := full(pod("old", "a", 0, 1, 999, append(changes, ending(preemption.TerminatingOther, -time.Hour))...), pod("db", "b", 2000, 1, 999))
	state.Now = noon
	return state
}

func TestWhoseClockSaysThatAPodIsStuck(t *testing.T) {
	for name, x := range map[string]struct {
		change func(*preemption.ClusterState, *preemption.Evaluator)
		stuck  bool
	}{
		"the cluster's":    {func(*preemption.ClusterState, *preemption.Evaluator) {}, true},
		"nobody's":         {func(s *preemption.ClusterState, _ *preemption.Evaluator) { s.Now = time.Time{} }, false},
		"kube-scheduler's": {func(s *preemption.ClusterState, _ *preemption.Evaluator) { s.AsKubeScheduler = true }, false},
		"a patient caller's": {func(_ *preemption.ClusterState, e *preemption.Evaluator) {
			e.Eligible = preemption.SpareStuck(noon, 2*time.Hour)
		}, false},
		"only the caller's": {func(s *preemption.ClusterState, e *preemption.Evaluator) {
			s.Now, e.Eligible = time.Time{}, preemption.SpareStuck(noon, time.Minute)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			state, e, urgent := besideStuckPod(), preemption.Evaluator{}, pod("urgent", "", 1000, 1, 0)
			x.change(&state, &e)
			for way, decide := range map[string]decideFunc{"Preempt": e.Preempt, "FitsAfterTermination": e.FitsAfterTermination} {
				r, err := decide(t.Context(), build(t, state), urgent)
				check(t, err)
				if refused := r.Outcome == preemption.OutcomeUnhelpful; refused != x.stuck {
					t.Errorf("%s: the outcome is %v", way, r.Outcome)
				}
			}
		})
	}
}

func TestNobodyWaitsForAStuckMovedPodThatEligibleSpares(t *testing.T) {
	sparesProduction := func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return v.Pods[0].Namespace != "production"
	}
	state := besideStuckPod(func(p *preemption.Pod) { p.Namespace, p.AwaitedOn = "production", list("a") })
	urgent := pod("urgent", "", 1000, 1, 0, nominatedTo("a"))
	state.Pods = append(state.Pods, urgent)
	for now, want := range map[time.Time]preemption.Outcome{noon: preemption.OutcomeUnhelpful, noon.Add(-time.Hour): preemption.OutcomeWaiting} {
		for _, eligible := range list(nil, sparesProduction, preemption.EligibleIfAll(sparesProduction, preemption.SpareStuck(now, time.Minute))) {
			state.Now = now
			r, err := (&preemption.Evaluator{Eligible: eligible}).Preempt(t.Context(), build(t, state), urgent)
			check(t, err)
			if r.Outcome != want {
				t.Errorf("at %v the outcome is %v, want %v", now, r.Outcome, want)
			}
		}
	}
}

// Only the start of checkout, the last replica, shows that the deleted pod is overdue. That makes no pod stuck.
func TestNoReplicaIsSparedForAPodThatIsLongOverdue(t *testing.T) {
	for overdue, victims := range map[time.Duration][]string{24 * time.Hour: {"checkout"}, time.Minute: nil} {
		state := full(pod("old", "a", 0, 1, 9999, of("old"), ending(preemption.TerminatingOther, -overdue)), pod("checkout", "b", 0, 1, 0, of("checkout")))
		want(t, decide(t, build(t, state), pod("urgent", "", 1000, 1, 0)).Delete, victims...)
	}
}

// One worker hangs, and the preemptor needs the node of the other.
func TestAStuckPodOfAJobCostsNoClone(t *testing.T) {
	allocations := func(nodes int, told bool) float64 {
		pods := list(pod("hangs", "a", 0, 1, 99, in("job"), ending(preemption.TerminatingOther, -time.Hour)), pod("runs", "b", 0, 1, 99, in("job")))
		for i := range nodes {
			pods = append(pods, pod(fmt.Sprint("db-", i), fmt.Sprint("n", i), 2000, 1, 0, in(fmt.Sprint("db-", i))))
		}
		state, urgent := full(pods...), pod("urgent", "", 1000, 1, 0)
		state.PodGroups = list(atomicGroup("job"))
		if told {
			state.Now = noon
		}
		c := build(t, state)
		want(t, decide(t, c, urgent).Delete, "runs")
		return testing.AllocsPerRun(10, func() {
			_, err := new(preemption.Evaluator).Preempt(t.Context(), c, urgent)
			check(t, err)
		})
	}
	for _, told := range []bool{false, true} {
		if few, many := allocations(2, told), allocations(1000, told); many > few+100 {
			t.Errorf("told the time: %t; a decision allocates %.0f times among 1,000 further nodes, and %.0f times among two", told, many, few)
		}
	}
}

// Members of atomic groups terminate and come back, while the time jumps, or is forgotten.
func TestStuckMembersFollowEveryUpdate(t *testing.T) {
	for seed := range uint64(size.Of(200, 2000)) {
		r := rand.New(rand.NewPCG(seed, 3))
		var pods []*preemption.Pod
		for i := range 8 {
			pods = append(pods, pod(fmt.Sprint("p", i), fmt.Sprint("n", i%5), 0, 1, r.IntN(10), in(fmt.Sprint("job-", r.IntN(3)))))
		}
		state, urgent := full(pods...), pod("urgent", "", 1000, 1, 0)
		state.PodGroups = list(atomicGroup("job-0"), atomicGroup("job-1"))
		c := build(t, state)
		for step := range 30 {
			p, minutes := pods[r.IntN(len(pods))].Clone(), -time.Duration(r.IntN(10))*time.Minute
			switch r.IntN(6) {
			case 0:
				c.SetNow(list(time.Time{}, noon.Add(minutes))[r.IntN(2)])
			case 1:
				check(t, c.RemovePod(p.Namespace, p.Name))
				p.Start = noon.Add(minutes)
				check(t, c.AddPod(p))
			case 2:
				check(t, c.Commit(decide(t, c, urgent)))
			default:
				ending(preemption.Termination(r.IntN(3)), minutes)(p)
				check(t, c.UpdatePod(p))
			}
			got, rebuilt := decide(t, c, urgent), build(t, c.State())
			if want := decide(t, rebuilt, urgent); fmt.Sprint(got.Outcome, got.Victims) != fmt.Sprint(want.Outcome, want.Victims) {
				t.Fatalf("seed %d, step %d: %v %v, but %v %v in a rebuilt cluster", seed, step, got.Outcome, got.Victims, want.Outcome, want.Victims)
			}
			settings := preemptiontest.Settings{Groups: preemption.NewGroups(state.PodGroups, nil), Most: 4}
			check(t, preemptiontest.CheckResult(rebuilt, nil, urgent, got, settings))
		}
	}
}

// The Job has lost a pod, so the burst would move to the deleted one.
func TestNoBurstIsSharedWithAPodThatIsLongOverdue(t *testing.T) {
	job := owned("Job", "job")
	for overdue, victims := range map[time.Duration][]string{24 * time.Hour: {"job-1"}, time.Minute: nil} {
		state := full(alone("old", 9999, ending(preemption.TerminatingOther, -overdue)), alone("job-1", 0, job), pending("job-2", job))
		want(t, decide(t, build(t, state), pod("urgent", "", 1000, 2, 0)).Delete, victims...)
	}
}
