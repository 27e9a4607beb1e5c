package schedule_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/searches"
)

const gpu = "gpu"

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// A scene has the nodes n0, n1 and so on, each with one GPU.
type scene struct {
	*testing.T
	*preemption.Cluster
	now    time.Time
	adjust func(*preemption.Decision, *preemption.Evaluator)

	searched []string // the first pod of each decision that has cost a search in the last cycle
}

func newScene(t *testing.T, nodes int, pods ...*preemption.Pod) *scene {
	s := &scene{T: t, Cluster: new(preemption.Cluster), now: noon}
	for i := range nodes {
		labels := map[string]string{"rack": fmt.Sprint(i / 2)}
		s.must(s.AddNode(&preemption.Node{Name: fmt.Sprint("n", i), Labels: labels, Allocatable: preemption.Resources{gpu: 1, preemption.PodCount: 9}}))
	}
	s.add(pods...)
	return s
}

func (s *scene) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *scene) add(pods ...*preemption.Pod) {
	s.Helper()
	for _, p := range pods {
		s.must(s.AddPod(p))
	}
}

// gang adds an atomic group with so many pending pods.
func (s *scene) gang(g preemption.PodGroup, size int, priority int32) {
	s.Helper()
	g.DisruptionMode = preemption.DisruptAll
	s.must(s.SetPodGroup(&g))
	for i := range size {
		p := pod(fmt.Sprint(g.Name, i), priority, "")
		p.Namespace, p.Group = g.Namespace, g.Name
		s.add(p)
	}
}

// pod is the only pod of a Job.
func pod(name string, priority int32, node string) *preemption.Pod {
	return &preemption.Pod{
		Name: name, UID: name, Priority: priority, NodeName: node, Requests: preemption.Resources{gpu: 1},
		Owner: preemption.Owner{Kind: "Job", Name: name}, GracePeriod: 30 * time.Second,
	}
}

func deleted(p *preemption.Pod, due time.Time) *preemption.Pod {
	p.Termination, p.TerminatesAt = preemption.TerminatingOther, due
	return p
}

func describe(d *preemption.Decision) (steps []string) {
	for _, p := range d.Stop {
		steps = append(steps, "stop "+p.Name)
	}
	slices.Sort(steps)
	for _, p := range d.Start {
		steps = append(steps, p.Name+" on "+p.NodeName)
	}
	return steps
}

// expect runs a cycle, and calls each function for each decision.
func (s *scene) expect(want string, inLoop ...func(*preemption.Decision)) {
	s.Helper()
	var steps []string
	watch := &searches.Watch{Context: s.Context()}
	s.searched = nil
	for d, err := range s.Schedule(watch, s.now, s.adjust) {
		if s.must(err); watch.HasSearched() {
			s.searched = append(s.searched, d.Pods[0].Name)
		}
		steps = append(steps, describe(d)...)
		for _, f := range inLoop {
			f(d)
		}
	}
	if got := strings.Join(steps, ", "); got != want {
		s.Fatalf("after %v the cycle decides %q, want %q", s.now.Sub(noon), got, want)
	}
}

func (s *scene) after(d time.Duration) *scene {
	s.now = noon.Add(d)
	return s
}

// withAndWithoutTenants runs a test twice. An elastic group switches on the rules of tenants, even if it has no pods.
func withAndWithoutTenants(t *testing.T, test func(t *testing.T, prepare func(*scene) *scene)) {
	t.Run("plain", func(t *testing.T) { test(t, func(s *scene) *scene { return s }) })
	t.Run("tenants", func(t *testing.T) {
		test(t, func(s *scene) *scene {
			s.gang(preemption.PodGroup{Name: "elastic", MinCount: 1}, 0, 0)
			return s
		})
	})
}

func TestTheOrderIsPriorityThenArrivalThenName(t *testing.T) {
	old := pod("old", 1, "")
	old.Arrived = noon.Add(-time.Second)
	s := newScene(t, 4, pod("b", 1, ""), pod("a", 1, ""), old, pod("high", 2, ""))
	s.expect("high on n0, old on n1, a on n2, b on n3")
}

func TestAPodArrivesWhenItIsFirstSeen(t *testing.T) {
	s := newScene(t, 1, pod("db", 9, "n0"), pod("z", 1, ""))
	s.expect("", func(d *preemption.Decision) {
		if !d.Pods[0].Arrived.Equal(noon) || d.Refusal == "" {
			t.Errorf("it arrived at %v, with the refusal %q", d.Pods[0].Arrived, d.Refusal)
		}
	})
	s.must(s.UpdatePod(pod("z", 1, "")))
	s.add(pod("a", 1, ""))
	s.must(s.RemovePod("", "db"))
	s.after(time.Second).expect("z on n0")
}

func TestAPDBIsAPreferenceUnlessTheCallerSaysOtherwise(t *testing.T) {
	db := pod("db", 1, "n0")
	db.Labels = map[string]string{"app": "db"}
	s := newScene(t, 1, db, pod("api", 9, ""))
	s.must(s.SetBudget(&preemption.PodDisruptionBudget{Name: "db", Selector: &preemption.Selector{MatchLabels: db.Labels}}))
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Budgets = preemption.BudgetsRespected }
	s.expect("")
	s.adjust = nil
	s.expect("stop db")
}

func TestAHangingVictimIsGivenUpInAQuietCluster(t *testing.T) {
	for _, asKubeScheduler := range []bool{false, true} {
		s := newScene(t, 2, pod("a", 1, "n0"), pod("b", 2, "n1"), pod("api", 9, ""))
		state := s.State()
		state.AsKubeScheduler = asKubeScheduler
		var err error
		s.Cluster, err = preemption.NewCluster(state)
		s.must(err)
		s.expect("stop a")
		s.after(150 * time.Second).expect("")
		s.after(151 * time.Second).expect("stop b")
	}
}

func TestADeletionWithoutADateIsDatedWhenItIsFirstSeen(t *testing.T) {
	s := newScene(t, 2, deleted(pod("old", 9, "n0"), time.Time{}), pod("batch", 1, "n1"), pod("new", 9, ""))
	s.expect("")
	s.after(40 * time.Second).expect("")
	s.after(41 * time.Second).expect("stop batch")
}

// Each old pod would be gone in 20 seconds, but then the next one takes its place.
func TestAWaitEndsAfterSeventySeconds(t *testing.T) {
	for _, size := range []int{0, 1} {
		withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
			s := prepare(newScene(t, 2, deleted(pod("old", 9, "n0"), noon), pod("batch", 1, "n1")))
			if s.gang(preemption.PodGroup{Name: "new"}, size, 9); size == 0 {
				s.add(pod("new", 9, ""))
			}
			for second := time.Duration(0); second <= 70*time.Second; second += 10 * time.Second {
				s.must(s.UpdatePod(deleted(pod("old", 9, "n0"), noon.Add(second+20*time.Second))))
				s.after(second).expect("")
			}
			s.after(71 * time.Second).expect("stop batch")
		})
	}
}

func TestTheWaitingCanBeTurnedOff(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		s := prepare(newScene(t, 2, deleted(pod("old", 9, "n0"), noon.Add(time.Second)), pod("batch", 1, "n1"), pod("new", 9, "")))
		strict := func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.Budgets, e.WaitFor = preemption.BudgetsRespected, nil
		}
		s.adjust = strict
		s.expect("stop batch")
	})
}

// The room is safe, because the replacement of a lower pod cannot take it. So even an old pod does not evict.
func TestALowerPodThatEndsSoonIsAwaitedAfterTheLimit(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		for due, want := range map[time.Duration]string{time.Minute: "", 2 * time.Minute: "stop batch"} {
			api := pod("api", 9, "")
			api.Arrived = noon.Add(-time.Hour)
			prepare(newScene(t, 2, deleted(pod("old", 1, "n0"), noon.Add(due)), pod("batch", 2, "n1"), api)).expect(want)
		}
	})
}

// The job keeps its group. With three workers it needs one more node than its old pods leave.
func TestARestartedJobEvictsOnlyForItsGrowth(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		for workers, want := range map[int]string{2: "", 3: "stop a"} {
			s := prepare(newScene(t, 5, pod("a", 1, "n2"), pod("b", 2, "n3"), pod("c", 3, "n4")))
			s.gang(preemption.PodGroup{Name: "train"}, workers, 9)
			for i := range 2 {
				old := deleted(pod(fmt.Sprint("old", i), 9, fmt.Sprint("n", i)), noon.Add(30*time.Second))
				old.Group = "train"
				s.add(old)
			}
			s.expect(want)
			s.after(20 * time.Second).expect("")
		}
	})
}

// The platform replaces each victim as it ends. A victim that hangs holds the others up only until it is stuck.
func TestTheReplacementsOfAnEvictedJobStartTogether(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		for _, hangs := range []bool{false, true} {
			s := prepare(newScene(t, 2))
			s.gang(preemption.PodGroup{Name: "g"}, 2, 1)
			s.expect("g0 on n0, g1 on n1")
			s.add(pod("api", 9, ""))
			s.expect("stop g0, stop g1")
			s.must(s.RemovePod("", "api"))
			replace := func(name string) {
				p := pod(name+"-new", 1, "")
				p.Group = "g"
				s.must(s.RemovePod("", name))
				s.add(p)
			}
			replace("g0")
			s.after(150 * time.Second).expect("")
			if hangs {
				s.after(151 * time.Second).expect("g0-new on n0")
				continue
			}
			replace("g1")
			s.expect("g0-new on n0, g1-new on n1")
		}
	})
}

// Both jobs are restarted. The first has a place on n0 already, so it leaves n1 to the second.
func TestAWaitingJobLeavesAnotherItsOldRoom(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		s := prepare(newScene(t, 3, deleted(pod("old-a", 9, "n0"), noon.Add(time.Minute)), pod("old-b", 5, "n1"), pod("batch", 1, "n2")))
		s.gang(preemption.PodGroup{Name: "a"}, 1, 9)
		s.expect("")
		s.must(s.UpdatePod(deleted(pod("old-b", 5, "n1"), noon.Add(30*time.Second))))
		s.add(pod("b", 5, ""))
		s.after(5 * time.Second).expect("")
		if nominees := s.NominatedTo("n0"); len(nominees) != 1 || nominees[0].Name != "a0" {
			t.Errorf("the nominees of n0 are %v", nominees)
		}
	})
}

func TestAGangStartsWholeInOneDomain(t *testing.T) {
	s := newScene(t, 4, pod("db", 9, "n0"))
	s.gang(preemption.PodGroup{Name: "large", Within: "rack"}, 3, 5)
	s.gang(preemption.PodGroup{Name: "small", Within: "rack"}, 2, 1)
	s.expect("small0 on n2, small1 on n3")
}

func TestTheGroupsBelowAnAtomicParentAreOneGang(t *testing.T) {
	for nodes, want := range map[int]string{2: "", 3: "head0 on n0, worker0 on n1, worker1 on n2"} {
		s := newScene(t, nodes)
		s.must(s.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "job", DisruptionMode: preemption.DisruptAll}))
		s.gang(preemption.PodGroup{Name: "head", Parent: "job"}, 1, 5)
		s.gang(preemption.PodGroup{Name: "worker", Parent: "job"}, 2, 5)
		s.expect(want)
	}
}

// Its minimum starts at once. The third worker follows when its victim is gone, and the fourth finds no room.
func TestAnElasticJobStartsWithItsMinimum(t *testing.T) {
	s := newScene(t, 3, pod("batch", 1, "n2"))
	s.gang(preemption.PodGroup{Name: "w", MinCount: 2}, 4, 5)
	s.expect("stop batch, w0 on n0, w1 on n1")
	s.must(s.RemovePod("", "batch"))
	s.expect("w2 on n2")
}

func TestAnElasticJobThatLacksPodsEvictsNobody(t *testing.T) {
	s := newScene(t, 3, pod("batch", 1, "n2"))
	s.gang(preemption.PodGroup{Name: "w", MinCount: 3}, 2, 5)
	s.expect("", func(d *preemption.Decision) {
		if !strings.Contains(d.Refusal, "fewer pods than its MinCount") || d.Cause != preemption.RefusalOther {
			t.Errorf("the refusal is %q, with the cause %q", d.Refusal, d.Cause)
		}
	})
}

func TestABorrowerGoesLast(t *testing.T) {
	s, borrower, owner := newScene(t, 1), pod("borrower", 9, ""), pod("owner", 1, "")
	s.must(s.SetQueue(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{gpu: 1}}))
	s.must(s.SetQueue(&preemption.Queue{Name: "lab"}))
	borrower.Queue, owner.Queue = "lab", "ads"
	s.add(borrower, owner)
	s.expect("owner on n0", func(d *preemption.Decision) {
		if d.Borrows != (d.Pods[0].Name == "borrower") {
			t.Errorf("Borrows is %t for %s", d.Borrows, d.Pods[0])
		}
	})
}

func TestAMistakeConcernsOnlyItsOwnPods(t *testing.T) {
	for want, spoil := range map[string]func(*scene){
		"typo is unknown": func(*scene) {},
		"has Within, but is no gang": func(s *scene) {
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "typo", Within: "rack"}))
		},
		"without Eligible": func(s *scene) {
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "typo"}))
			s.adjust = func(d *preemption.Decision, e *preemption.Evaluator) { e.AnyPriority = d.Pods[0].Name == "bad" }
		},
	} {
		bad := pod("bad", 9, "")
		bad.Group = "typo"
		s := newScene(t, 2, bad, pod("good", 1, ""))
		spoil(s)
		var steps []string
		for d, err := range s.Schedule(t.Context(), noon, s.adjust) {
			if steps = append(steps, describe(d)...); (err != nil) != (d.Pods[0].Name == "bad") {
				t.Errorf("%s has the error %v", d.Pods[0], err)
			} else if err != nil && !(strings.Contains(err.Error(), want) && strings.Contains(err.Error(), "bad")) {
				t.Errorf("the error is %q; want the pod's name, and %q", err, want)
			}
		}
		if !slices.Equal(steps, []string{"good on n0"}) {
			t.Errorf("the cycle decides %v", steps)
		}
	}
}

func TestAZeroTimeIsAnError(t *testing.T) {
	s, errs := newScene(t, 1, pod("api", 1, "")), 0
	for d, err := range s.Schedule(t.Context(), time.Time{}, nil) {
		if errs++; err == nil || len(d.Start) > 0 {
			t.Errorf("got %v and %v", describe(d), err)
		}
	}
	if errs != 1 {
		t.Errorf("got %d errors", errs)
	}
}

func TestLeavingTheLoopDecidesNothingMore(t *testing.T) {
	s := newScene(t, 2, pod("a", 1, ""), pod("b", 1, ""))
	for range s.Schedule(t.Context(), noon, nil) {
		break
	}
	s.expect("b on n1")
}

// The context ends in the loop, or in the middle of a gang's search.
func TestACancelledContextEndsTheCycleWithOneError(t *testing.T) {
	for _, inSearch := range []bool{false, true} {
		s := newScene(t, 3, pod("a", 9, ""), pod("x", 1, "n1"), pod("y", 1, "n2"), pod("last", 2, ""))
		s.gang(preemption.PodGroup{Name: "g"}, 2, 5)
		ctx, cancel := context.WithCancel(t.Context())
		var errs []error
		for d, err := range s.Schedule(ctx, noon, func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.Accept = func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
				cancel()
				return preemption.Status{}
			}
		}) {
			if errs = append(errs, err); !inSearch {
				cancel()
			}
			if len(d.Stop) > 0 {
				t.Errorf("it evicts %v", d.Stop)
			}
		}
		if cancel(); len(errs) != 2 || errs[0] != nil || !errors.Is(errs[1], context.Canceled) {
			t.Errorf("the errors are %v; want none for the first pod, and then one", errs)
		}
		s.expect("stop x, stop y")
	}
}

func TestUpdatesInsideTheLoop(t *testing.T) {
	once := func(f func()) func(*preemption.Decision) {
		return func(d *preemption.Decision) {
			if d.Pods[0].Name == "a" {
				f()
			}
		}
	}
	t.Run("a new node is used by an equal pod", func(t *testing.T) {
		s := newScene(t, 1, pod("db", 9, "n0"), pod("a", 1, ""), pod("b", 1, ""))
		s.expect("b on new", once(func() { s.must(s.AddNode(&preemption.Node{Name: "new", Allocatable: preemption.Resources{gpu: 1}})) }))
	})
	t.Run("a removed pod does not start, and a new one waits for the next cycle", func(t *testing.T) {
		s := newScene(t, 3, pod("a", 1, ""), pod("b", 1, ""))
		s.expect("a on n0", once(func() { s.must(s.RemovePod("", "b")); s.add(pod("c", 1, "")) }))
		s.expect("c on n1")
	})
	t.Run("a gang whose member is replaced does not start in part", func(t *testing.T) {
		s, other := newScene(t, 3, pod("a", 9, "")), pod("other", 1, "")
		s.gang(preemption.PodGroup{Name: "g"}, 2, 1)
		other.Group = "g"
		s.expect("a on n0", once(func() { s.must(s.RemovePod("", "g1")); s.add(other) }))
		s.after(time.Second).expect("g0 on n1, other on n2")
	})
}

func TestAPendingPodThatIsBeingDeletedHoldsNoRoom(t *testing.T) {
	gone := deleted(pod("gone", 9, ""), noon)
	gone.NominatedNode = "n0"
	newScene(t, 1, gone, pod("api", 1, "")).expect("api on n0")
}

func TestAStartThatIsTakenBackKeepsItsRoom(t *testing.T) {
	s := newScene(t, 1, pod("api", 9, ""), pod("batch", 1, ""))
	s.expect("api on n0", func(d *preemption.Decision) {
		for _, p := range d.Start {
			s.must(d.Undo(p))
			if stored := s.Pod("", p.Name); stored.NominatedNode != "n0" {
				t.Errorf("the pod to store is nominated to %q, so a restart loses its room", stored.NominatedNode)
			}
			if err := d.Undo(p); !errors.Is(err, preemption.ErrStale) {
				t.Errorf("a second Undo returns %v", err)
			}
		}
		if err := d.Undo(d.Pods[0]); err == nil || !strings.Contains(err.Error(), "an element of Start or Stop") {
			t.Errorf("Undo of another pod returns %v", err)
		}
	})
	s.expect("api on n0")
}

// A gang evicts both pods of a PDB. The first is taken back, and then the second.
func TestAnEvictionThatIsTakenBackIsRefundedOnlyIfItWasCharged(t *testing.T) {
	for allowed, want := range map[int32][]int32{0: {0, 0}, 1: {0, 1}, 2: {1, 2}, 3: {2, 3}} {
		a, b := pod("a", 1, "n0"), pod("b", 1, "n1")
		a.Labels = map[string]string{"app": "web"}
		b.Labels = a.Labels
		s := newScene(t, 2, a, b)
		s.must(s.SetBudget(&preemption.PodDisruptionBudget{Name: "web", Selector: &preemption.Selector{MatchLabels: a.Labels}, Allowed: allowed}))
		s.gang(preemption.PodGroup{Name: "g"}, 2, 9)
		s.expect("stop a, stop b", func(d *preemption.Decision) {
			for i, p := range d.Stop {
				s.must(d.Undo(p))
				if pdb := s.DisruptionBudgets()[0]; pdb.Allowed != want[i] || len(pdb.Disrupted) != 1-i {
					t.Errorf("a PDB that allowed %d has %d and %v after Undo of %s, want %d", allowed, pdb.Allowed, pdb.Disrupted, p, want[i])
				}
			}
		})
		s.expect("stop a, stop b")
	}
}

// The first pod is refused. The second differs in one respect, and has to start or evict.
func TestARefusalRulesOutOnlyPodsThatNeedNoLess(t *testing.T) {
	for name, differ := range map[string]func(s *scene, first, second *preemption.Pod){
		"it is smaller":      func(_ *scene, first, _ *preemption.Pod) { first.Requests[gpu] = 2 },
		"it has no selector": func(_ *scene, first, _ *preemption.Pod) { first.NodeSelector = map[string]string{"rack": "x"} },
		"it may preempt":     func(_ *scene, first, _ *preemption.Pod) { first.PreemptionPolicy = preemption.PreemptNever },
		"its Eligible is kind": func(s *scene, _, _ *preemption.Pod) {
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
				e.Eligible = func(p *preemption.Pod, _ *preemption.Victim, _ *preemption.Node) bool { return p.Name == "b" }
			}
		},
		"its Accept is kind": func(s *scene, _, _ *preemption.Pod) {
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
				e.Accept = func(p *preemption.Pod, _ *preemption.Node, _ []*preemption.Victim) preemption.Status {
					return map[string]preemption.Status{"a": {Code: preemption.Unschedulable}}[p.Name]
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, first, second := newScene(t, 1, pod("batch", 1, "n0")), pod("a", 9, ""), pod("b", 9, "")
			differ(s, first, second)
			s.add(first, second)
			s.expect("stop batch")
		})
	}
}

// Nobody may evict db. Only the lower pod has its priority, and so waits for it as its predecessor.
func TestALowerPodMayWaitWhereAHigherOneIsRefused(t *testing.T) {
	s := newScene(t, 1, deleted(pod("db", 1, "n0"), noon), pod("high", 9, ""), pod("db-new", 1, ""))
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
		e.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return false }
	}
	s.expect("")
	if nominees := s.NominatedTo("n0"); len(nominees) != 1 || nominees[0].Name != "db-new" {
		t.Errorf("the nominees are %v", nominees)
	}
}

func TestTenThousandRefusedPodsCostOneSearchBesideAntiAffinity(t *testing.T) {
	db := pod("db", 9, "n0")
	others := &preemption.Selector{MatchLabels: map[string]string{"app": "db"}}
	db.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: others}}}
	s := newScene(t, 1, db)
	for i := range 10_000 {
		p := pod(fmt.Sprint("task", i), 1, "")
		p.Labels = map[string]string{"index": p.Name}
		s.add(p)
	}
	if s.expect(""); len(s.searched) != 1 {
		t.Errorf("the cycle takes %d searches", len(s.searched))
	}
}
