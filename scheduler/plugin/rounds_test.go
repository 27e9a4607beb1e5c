package plugin

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/scheduler/internal/decide"
)

// eachPreemptor runs a test for the library's decision, for kube-scheduler's search and for a group.
func eachPreemptor(t *testing.T, newSetup func() setup, test func(t *testing.T, s setup, path string)) {
	for _, path := range []string{"library", "extender", "group"} {
		t.Run(path, func(t *testing.T) {
			s := newSetup()
			if path == "group" {
				s.features.EnableGenericWorkload = true
			} else {
				paths[path](&s)
			}
			test(t, s, path)
		})
	}
}

// onRemoval calls answer for each deletion or eviction, which fails if it returns an error.
func (b *policyBench) onRemoval(answer func(pod string) error) {
	b.client.PrependReactor("*", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		if removed(action) == "" {
			return false, nil, nil
		}
		err := answer(removed(action))
		return err != nil, nil, err
	})
}

// admit answers dry runs and real requests alike, as most webhooks do.
func (b *policyBench) admit(answer func(pod string) error) {
	b.onRemoval(answer)
	b.answerDryRuns(answer)
}

func (b *policyBench) wantNotActivated() {
	b.t.Helper()
	select {
	case name := <-b.activated:
		b.t.Fatalf("%s is activated", name)
	case <-time.After(1100 * time.Millisecond):
	}
}

// replacePods makes these the pods of the snapshot.
func (b *policyBench) replacePods(nodes []*v1.Node, pods ...*v1.Pod) {
	for _, p := range pods {
		b.fatal(b.pods.Add(p))
		if err := b.client.Tracker().Add(p); !apierrors.IsAlreadyExists(err) {
			b.fatal(err)
		}
	}
	*b.snapshot = *snapshotOf(pods, nodes)
}

// afterBackoff schedules a pod once it has been activated.
func (b *policyBench) afterBackoff(path string, p *v1.Pod) *fwk.Status {
	b.t.Helper()
	b.wantActivated(p.Name)
	return b.attempt(path, p)
}

func TestListedPodHasNoPermit(t *testing.T) {
	listing := func(allowed int32) *policyv1.PodDisruptionBudget {
		b := pdb("web", 1, allowed)
		b.Status.DisruptedPods = map[string]metav1.Time{"web-1": metav1.Now()}
		return b
	}
	eachPath(t, func(t *testing.T, s setup) {
		s.budgets[0], s.pods[2] = listing(0), pod("batch", "n3", 500, 2000, 3)
		b := newPolicyBench(t, s)
		b.wantHeld(urgent("a"), decide.RuleBudgets, "2 "+byWeb)
		b.fatal(b.pdbs.Update(listing(1)))
		if _, status := b.schedule(urgent("a")); b.requests() != "create web-1" {
			t.Errorf("%v, requests %q; want web-1 to go through the Eviction API", status, b.requests())
		}
	})
}

// The Eviction API charges the PDB before it finds that the pod has changed.
func TestOnlyTheRoundsOwnChargeSkipsTheAPI(t *testing.T) {
	for why, want := range map[string]string{
		"the object has been modified":             "create web-1, delete web-1, delete batch",
		`admission webhook "w" denied the request`: "create web-1",
	} {
		b := newPolicyBench(t, crowded())
		charged := pdb("web", 1, 1)
		charged.Status.DisruptionsAllowed, charged.Status.DisruptedPods = 0, map[string]metav1.Time{"web-1": {}}
		b.client.PrependReactor("create", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
			conflict := apierrors.NewConflict(v1.Resource("pods"), "web-1", errors.New(why))
			return true, nil, errors.Join(b.pdbs.Update(charged), conflict)
		})
		if _, status := b.schedule(urgent("a")); b.requests() != want {
			t.Errorf("%s: %v, requests %q, want %q", why, status, b.requests(), want)
		}
	}
}

// fourOfWeb has one node with four pods, which are evicted one by one because of their PDB.
func fourOfWeb() setup {
	s := setup{args: Args{Budgets: BudgetsRespected, NeverEvict: selecting("kept")},
		nodes: []*v1.Node{node("n1", 2000)}, budgets: []*policyv1.PodDisruptionBudget{pdb("web", 4, 4)}}
	for i := range 4 {
		s.pods = append(s.pods, ready(pod(fmt.Sprint("web-", i), "n1", 10, 500, int64(i)), "web"))
	}
	return s
}

func TestNoEvictionForAPreemptorThatIsGone(t *testing.T) {
	bound, terminating := urgent("a"), urgent("a")
	bound.Spec.NodeName, terminating.DeletionTimestamp = "elsewhere", new(metav1.Now())
	for name, c := range map[string]struct {
		change  func(*policyBench) error
		evicted int
	}{
		"pending":     {func(*policyBench) error { return nil }, 4},
		"deleted":     {func(b *policyBench) error { return b.pods.Delete(urgent("a")) }, 1},
		"terminating": {func(b *policyBench) error { return b.pods.Update(terminating) }, 1},
		"bound":       {func(b *policyBench) error { return b.pods.Update(bound) }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			eachPreemptor(t, fourOfWeb, func(t *testing.T, s setup, path string) {
				b := newPolicyBench(t, s)
				b.onRemoval(func(string) error { return c.change(b) })
				b.attempt(path, urgent("a"))
				if evicted := b.deleted(); len(evicted) != c.evicted {
					t.Fatalf("evicted %v, want %d", evicted, c.evicted)
				}
				// The spared pods count against their PDB no longer.
				clear(b.nominated)
				b.attempt(path, urgent("b"))
				if len(b.deleted()) < 4-c.evicted {
					t.Error("the next preemptor cannot evict the rest")
				}
			})
		})
	}
}

// web-0 and web-2 form the atomic group that is evicted first, and the others another.
func TestAtomicGroupIsFinished(t *testing.T) {
	grouped := func() setup {
		s := fourOfWeb()
		s.features.EnableGenericWorkload = true
		s.groups = []*schedulingv1beta1.PodGroup{podGroup("g0", 11), podGroup("g1", 10)}
		for i, p := range s.pods {
			p.Spec.SchedulingGroup = &v1.PodSchedulingGroup{PodGroupName: new(s.groups[i%2].Name)}
		}
		return s
	}
	// A case says what happens at each request, and returns its error.
	type change func(b *policyBench, s setup, request int) error
	for name, c := range map[string]struct {
		change  change
		evicted int
	}{
		"the preemptor is deleted": {func(b *policyBench, _ setup, _ int) error {
			return b.pods.Delete(urgent("a"))
		}, 2},
		"the second eviction fails once": {func(_ *policyBench, _ setup, request int) error {
			return map[int]error{2: errors.New("injected")}[request]
		}, 2},
		"the first fails": {func(_ *policyBench, _ setup, request int) error {
			return map[int]error{1: errors.New("injected")}[request]
		}, 0},
		"the rest becomes protected": {func(b *policyBench, s setup, _ int) error {
			keep := func(p *v1.Pod) error { return b.pods.Update(ready(p.DeepCopy(), "kept")) }
			return errors.Join(keep(s.pods[0]), keep(s.pods[2]))
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			eachPreemptor(t, grouped, func(t *testing.T, s setup, path string) {
				b := newPolicyBench(t, s)
				var evicted []string
				requests := 0
				b.onRemoval(func(pod string) error {
					requests++
					err := c.change(b, s, requests)
					if err == nil {
						evicted = append(evicted, pod)
					}
					return err
				})
				status := b.attempt(path, urgent("a"))
				outside := func(pod string) bool { return pod != "web-0" && pod != "web-2" }
				if len(evicted) != c.evicted || slices.ContainsFunc(evicted, outside) {
					t.Errorf("%v: evicted %v, want %d of the first group", status, evicted, c.evicted)
				}
			})
		})
	}
}

// The victims take long to stop. An attempt during the evictions only waits, so it may have missed a change.
func TestTriedAgainAfterItsEvictionsOnlyIfItHasWaitedForThem(t *testing.T) {
	for _, waited := range []bool{false, true} {
		s := crowded()
		s.args, s.features.EnableAsyncPreemption = Args{}, true
		b, answer := newPolicyBench(t, s), make(chan struct{})
		b.onRemoval(func(string) error {
			<-answer
			return nil
		})
		b.fatal(b.pods.Add(urgent("a")))
		b.postFilter(urgent("a")) // schedule's nomination would race with the executor's read of it
		if waited {
			b.postFilter(urgent("a"))
		}
		close(answer)
		if waited {
			b.wantActivated("a")
			b.nominated["n1"] = []*v1.Pod{urgent("a")}
			if _, status, _ := b.postFilter(urgent("a")); !strings.Contains(status.Message(), "terminating") {
				t.Errorf("%v, want it to wait", status)
			}
		}
		b.wantNotActivated()
	}
}

// twoWays has web-1, whose PDB allows its eviction, on n1, and a more important pod on n2.
func twoWays() setup {
	s := best()
	s.args, s.budgets = Args{Budgets: BudgetsRespected}, []*policyv1.PodDisruptionBudget{pdb("web", 1, 1)}
	s.pods = []*v1.Pod{ready(pod("web-1", "n1", 10, 2000, 1), "web"), pod("batch", "n2", 20, 2000, 2)}
	return s
}

// failThrice returns a bench on which three attempts of pod a have failed to evict web-1.
func failThrice(t *testing.T, s setup, path string, err error) *policyBench {
	b := newPolicyBench(t, s)
	b.admit(func(pod string) error { return map[string]error{"web-1": err}[pod] })
	b.attempt(path, urgent("a"))
	b.afterBackoff(path, urgent("a"))
	b.afterBackoff(path, urgent("a"))
	if got := b.deleted(); !slices.Equal(got, []string{"web-1", "web-1", "web-1"}) {
		t.Fatalf("requests for %v, want three for web-1", got)
	}
	return b
}

var errDenied = apierrors.NewTooManyRequests(`admission webhook "w" denied the request: migrating`, 0)

func TestDeniedVictimIsPassedOver(t *testing.T) {
	eachPreemptor(t, twoWays, func(t *testing.T, s setup, path string) {
		b := failThrice(t, s, path, errDenied)
		if status := b.afterBackoff(path, urgent("a")); b.requests() != "delete batch" {
			t.Errorf("%v, requests %q; want the other victim", status, b.requests())
		}
	})
}

func TestPreemptorWithOnlyADeniedVictimGivesUpItsRoom(t *testing.T) {
	t.Parallel()
	s, a := twoWays(), urgent("a")
	s.nodes, s.pods, a.Status.NominatedNodeName = s.nodes[:1], s.pods[:1], "n1"
	b := failThrice(t, s, "library", errDenied)
	b.wantActivated("a")
	b.wantHeld(a, decide.RuleBackoff, "1 Victims are passed over because admission denies their eviction")
	if b.result.NominatedNodeName != "" || b.last().Agreement != decide.Agreed {
		t.Errorf("nominated to %q, %s; want no node and no disagreement", b.result.NominatedNodeName, b.last().Agreement)
	}
}

// No more important pod is evicted for these, but the preemptor does not keep its room for long.
func TestOtherFailuresAreNoDenials(t *testing.T) {
	t.Parallel()
	outdated := apierrors.NewTooManyRequests("still being processed", 10)
	outdated.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: policyv1.DisruptionBudgetCause}}
	for name, err := range map[string]error{"an outdated status": outdated, "an outage": errors.New("injected")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := failThrice(t, twoWays(), "library", err)
			if b.result != nil {
				t.Errorf("%v: the nomination is changed after three failures", b.result.NominatingInfo)
			}
			status := b.afterBackoff("library", urgent("a"))
			if b.requests() != "create web-1" || b.result == nil || b.result.NominatedNodeName != "" {
				t.Errorf("%v, requests %q, %v; want web-1 again, and no nomination", status, b.requests(), b.result)
			}
		})
	}
}

// Otherwise each attempt would evict the pods that have taken the room since the last.
func TestVictimThatHasFailedGoesFirst(t *testing.T) {
	t.Parallel()
	s := fourOfWeb()
	b := newPolicyBench(t, s)
	b.onRemoval(func(pod string) error { return map[string]error{"web-2": errors.New("injected")}[pod] })
	b.attempt("library", urgent("a"))
	b.deleted()
	refill := ready(pod("refill", "n1", 20, 1000, 1), "web") // more important, so that it would go first
	b.replacePods(s.nodes, s.pods[2], s.pods[3], refill)
	b.nominated["n1"] = []*v1.Pod{urgent("a")} // or it would back off for the refill
	b.afterBackoff("library", urgent("a"))
	if got := b.requests(); got != "create web-2" {
		t.Errorf("requests %q, want only one for web-2", got)
	}
}
