package schedule_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// inTurnOf calls a function in the loop, after the decision for one pod.
func inTurnOf(name string, f func()) func(*preemption.Decision) {
	return func(d *preemption.Decision) {
		if d.Pods[0].Name == name {
			f()
		}
	}
}

func inQueue(queue string, p *preemption.Pod) *preemption.Pod {
	p.Queue = queue
	return p
}

func (s *scene) guarantee(queue string, r preemption.Resources) {
	s.Helper()
	s.must(s.SetQueue(&preemption.Queue{Name: queue, Guarantee: r}))
}

func TestTheNamespaceOrdersEqualPodsBeforeTheName(t *testing.T) {
	first, second := pod("z", 1, ""), pod("a", 1, "")
	first.Namespace, second.Namespace = "ads", "shop"
	newScene(t, 1, second, first).expect("z on n0")
}

func TestGroupsOfOneNameInTwoNamespacesAreTwoGangs(t *testing.T) {
	s := newScene(t, 2)
	s.gang(preemption.PodGroup{Namespace: "ads", Name: "g"}, 3, 1)
	s.gang(preemption.PodGroup{Namespace: "shop", Name: "g"}, 1, 1)
	s.expect("g0 on n0")
}

func TestTheRestOfAnElasticJobHasTheNextTurn(t *testing.T) {
	s, younger := newScene(t, 2, pod("lower", 1, "")), pod("younger", 5, "")
	s.gang(preemption.PodGroup{Name: "w", MinCount: 1}, 3, 5)
	younger.Arrived = noon.Add(time.Second)
	s.add(younger)
	var turns []string
	s.expect("w0 on n0, w1 on n1", func(d *preemption.Decision) { turns = append(turns, fmt.Sprint(len(d.Pods), d.Pods[0].Name)) })
	if want := []string{"3w0", "1w2", "1younger", "1lower"}; !slices.Equal(turns, want) {
		t.Errorf("the turns are %q, want %q", turns, want)
	}
}

func TestAnElasticGroupBelowAnAtomicParentNeedsAllItsPods(t *testing.T) {
	s := newScene(t, 1)
	s.must(s.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "job", DisruptionMode: preemption.DisruptAll}))
	s.gang(preemption.PodGroup{Name: "w", Parent: "job", MinCount: 1}, 2, 5)
	s.expect("")
}

func TestAGangThatLacksPodsHoldsNoRoom(t *testing.T) {
	s := newScene(t, 1, pod("batch", 1, ""))
	s.gang(preemption.PodGroup{Name: "w", MinCount: 2}, 1, 5)
	s.change("w0", func(p *preemption.Pod) { p.NominatedNode = "n0" })
	s.expect("batch on n0")
}

// The pod a has its turn first, and then the loop changes the pod b or the gang g.
func TestAChangeInsideTheLoopCountsAtTheNextTurn(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*scene)
		want   string
	}{
		"nothing changes": {func(*scene) {}, "a on n0, g0 on n1, g1 on n2, b on n3"},
		"b is deleted":    {func(s *scene) { s.change("b", func(p *preemption.Pod) { deleted(p, noon) }) }, "a on n0, g0 on n1, g1 on n2"},
		"b is made anew":  {func(s *scene) { s.change("b", func(p *preemption.Pod) { p.UID = "new" }) }, "a on n0, g0 on n1, g1 on n2"},
		"b joins the gang": {
			func(s *scene) { s.change("b", func(p *preemption.Pod) { p.Group = "g" }) }, "a on n0, g0 on n1, g1 on n2",
		},
		"the gang needs a rack": {
			func(s *scene) { s.gang(preemption.PodGroup{Name: "g", Within: "rack"}, 0, 0) }, "a on n0, g0 on n2, g1 on n3, b on n1",
		},
		"its first member is lowered":  {func(s *scene) { s.change("g0", func(p *preemption.Pod) { p.Priority = 0 }) }, "a on n0, b on n1"},
		"its second member is lowered": {func(s *scene) { s.change("g1", func(p *preemption.Pod) { p.Priority = 0 }) }, "a on n0, b on n1"},
		"its first member is raised": {
			func(s *scene) { s.change("g0", func(p *preemption.Pod) { p.Priority = 7 }) }, "a on n0, g0 on n1, g1 on n2, b on n3",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 4, pod("a", 9, ""), pod("b", 1, ""))
			s.gang(preemption.PodGroup{Name: "g"}, 2, 5)
			s.expect(tt.want, inTurnOf("a", func() { tt.change(s) }))
		})
	}
}

// The first borrower has its turn only after the guaranteed pod. The loop then gives the last one a guarantee.
func TestAPodThatStopsBorrowingInsideTheLoopGoesBeforeTheBorrowers(t *testing.T) {
	s := newScene(t, 3)
	s.guarantee("ads", preemption.Resources{gpu: 1})
	s.guarantee("lab", nil)
	s.guarantee("web", nil)
	s.add(inQueue("lab", pod("first", 9, "")), inQueue("lab", pod("second", 8, "")), inQueue("web", pod("last", 7, "")), inQueue("ads", pod("owner", 1, "")))
	s.expect("owner on n0, first on n1, last on n2", inTurnOf("first", func() { s.guarantee("web", preemption.Resources{gpu: 1}) }))
}

func TestAPodBorrowsIfAnyOfItsResourcesIsOverTheGuarantee(t *testing.T) {
	for larger, want := range map[string]bool{"": false, preemption.CPU: true, gpu: true} {
		s, p := newScene(t, 1), inQueue("web", pod("p", 1, ""))
		s.guarantee("ads", preemption.Resources{gpu: 5, preemption.CPU: 5})
		s.guarantee("web", preemption.Resources{gpu: 1, preemption.CPU: 1})
		if p.Requests[preemption.CPU] = 1; larger != "" {
			p.Requests[larger] = 2
		}
		s.add(p)
		for d := range s.Schedule(t.Context(), noon, nil) {
			if d.Borrows != want {
				t.Errorf("for the requests %v, Borrows is %t", p.Requests, d.Borrows)
			}
		}
	}
}

// The gang waits for its two victims, and an urgent gang takes their room. With removed, the loop has deleted a member by then.
func TestEachMemberOfADisplacedGangIsListedOnce(t *testing.T) {
	for removed, want := range map[string][]string{"": {"/g0", "/g1"}, "g1": {"/g0"}} {
		s := newScene(t, 2, pod("x", 0, "n0"), pod("y", 0, "n1"))
		s.gang(preemption.PodGroup{Name: "elastic", MinCount: 1}, 0, 0)
		s.gang(preemption.PodGroup{Name: "g"}, 2, 1)
		s.expect("stop x, stop y")
		s.gang(preemption.PodGroup{Name: "urgent"}, 2, 5)
		huge := pod("huge", 9, "")
		huge.Requests[gpu] = 9
		s.add(huge)
		var lost []string
		s.expect("", func(d *preemption.Decision) {
			if d.Pods[0].Name == "huge" && removed != "" {
				s.must(s.RemovePod("", removed))
			}
			for _, p := range d.Nominated {
				if p.NominatedNode == "" {
					lost = append(lost, p.String())
				}
			}
		})
		if !slices.Equal(lost, want) {
			t.Errorf("the pods that lose their nodes are %q, want %q", lost, want)
		}
	}
}

func TestAFailingFilterIsTheErrorOfItsDecision(t *testing.T) {
	s, decisions := newScene(t, 1, pod("api", 1, "")), 0
	for d, err := range s.Schedule(t.Context(), noon, func(_ *preemption.Decision, e *preemption.Evaluator) {
		e.Filters = []preemption.Filter{failingFilter{}}
	}) {
		if decisions++; !errors.Is(err, errFilter) || len(d.Start) > 0 {
			t.Errorf("got %v and %v", describe(d), err)
		}
	}
	if decisions != 1 {
		t.Errorf("got %d decisions", decisions)
	}
}

var errFilter = errors.New("the inventory cannot be reached")

type failingFilter struct{}

func (failingFilter) Name() string { return "Inventory" }

func (failingFilter) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	return nil, errFilter
}

// An update that leaves the arrival out keeps it only for the same pod in the same wait.
func TestWhichUpdatesKeepTheArrival(t *testing.T) {
	later := noon.Add(time.Minute)
	for name, tt := range map[string]struct {
		hasStarted bool
		change     func(*preemption.Pod)
		want       time.Time
	}{
		"the same pod":           {false, func(*preemption.Pod) {}, noon},
		"it states its arrival":  {false, func(p *preemption.Pod) { p.Arrived = later }, later},
		"a new pod of that name": {false, func(p *preemption.Pod) { p.UID = "new" }, time.Time{}},
		"it is queued again":     {true, func(*preemption.Pod) {}, time.Time{}},
	} {
		s, updated := newScene(t, 1, pod("p", 1, "")), pod("p", 1, "")
		if tt.hasStarted {
			s.expect("p on n0")
		} else {
			s.add(pod("db", 9, "n0"))
			s.expect("")
		}
		tt.change(updated)
		s.must(s.UpdatePod(updated))
		if got := s.Pod("", "p").Arrived; !got.Equal(tt.want) {
			t.Errorf("%s: it has arrived at %v, want %v", name, got, tt.want)
		}
	}
}

func TestAPDBThatIsRemovedInsideTheLoopProtectsNobody(t *testing.T) {
	s := newScene(t, 1, webPod("", "n0"), pod("a", 9, ""), pod("b", 9, ""))
	s.must(s.SetBudget(webPDB("", 0)))
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Budgets = preemption.BudgetsRespected }
	s.expect("stop web", inTurnOf("a", func() { s.must(s.RemoveBudget("", "web")) }))
}

// A gang's members are pending in both its groups, and an evicted pod of the second is still stopping.
func TestAGangOfSeveralGroupsWaitsForTheEvictedPodsOfEach(t *testing.T) {
	old := pod("old", 5, "n0")
	old.Group, old.Termination, old.TerminatesAt = "worker", preemption.TerminatingByPreemption, noon
	s := newScene(t, 3, old)
	s.must(s.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "job", DisruptionMode: preemption.DisruptAll}))
	s.gang(preemption.PodGroup{Name: "head", Parent: "job"}, 1, 5)
	s.gang(preemption.PodGroup{Name: "worker", Parent: "job"}, 1, 5)
	s.expect("")
}

// An evicted pod of the job is still stopping, and the other node may be free.
func TestOnlyAGangThatCouldStartWaitsForItsEvictedPods(t *testing.T) {
	for name, tt := range map[string]struct {
		minCount, size int
		want           string
		cause          preemption.RefusalCause
	}{
		"a gang":                   {0, 1, "", ""},
		"an elastic job":           {1, 1, "g0 on n1", ""},
		"a gang that is too large": {0, 3, "", preemption.RefusalNeverFits},
	} {
		t.Run(name, func(t *testing.T) {
			old := inGroup("g", pod("old", 5, "n0"))
			old.Termination, old.TerminatesAt = preemption.TerminatingByPreemption, noon
			s := newScene(t, 2, old)
			s.gang(preemption.PodGroup{Name: "g", MinCount: tt.minCount}, tt.size, 5)
			s.expect(tt.want, func(d *preemption.Decision) {
				if d.Cause != tt.cause {
					t.Errorf("the cause is %q, want %q", d.Cause, tt.cause)
				}
			})
		})
	}
}

// Each worker of the elastic job waits on a node. One of those nodes is then taken by a pod that nobody may evict.
func TestAMemberThatLosesItsNodeIsListedOnce(t *testing.T) {
	s := newScene(t, 2, pod("x", 0, "n0"), pod("y", 0, "n1"))
	s.gang(preemption.PodGroup{Name: "g", MinCount: 1}, 2, 5)
	s.expect("stop x, stop y")
	s.must(errors.Join(s.RemovePod("", "x"), s.RemovePod("", "y"), s.AddPod(pod("db", 9, "n1"))))
	var lost []string
	s.expect("g0 on n0", func(d *preemption.Decision) {
		for _, p := range d.Nominated {
			lost = append(lost, p.Name+p.NominatedNode)
		}
	})
	if !slices.Equal(lost, []string{"g1"}) {
		t.Errorf("the changed nominations are %q", lost)
	}
}

// The scheduler has restarted, so only the groups say who belongs to a gang. An urgent pod takes the room of the first gang's head.
func TestAllGroupsOfADisplacedGangLoseTheirNodes(t *testing.T) {
	s := newScene(t, 3)
	s.guarantee("unused", nil) // among tenants, a pod that fits clears the nomination that it displaces
	for _, job := range []string{"a", "b"} {
		s.must(s.SetCompositePodGroup(&preemption.CompositePodGroup{Name: job, DisruptionMode: preemption.DisruptAll}))
	}
	for i, group := range []preemption.PodGroup{{Name: "head", Parent: "a"}, {Name: "worker", Parent: "a"}, {Name: "other", Parent: "b"}} {
		s.gang(group, 1, 1)
		s.change(group.Name+"0", func(p *preemption.Pod) { p.NominatedNode = fmt.Sprint("n", i) })
	}
	s.add(pod("urgent", 9, ""))
	for d, err := range s.Schedule(t.Context(), noon, nil) {
		s.must(err)
		if got, want := nominationsIn(d), map[string]string{"head0": "", "worker0": ""}; !maps.Equal(got, want) {
			t.Errorf("%v changes the nominations %v, want %v", describe(d), got, want)
		}
		break
	}
}
