package plugin

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clienttesting "k8s.io/client-go/testing"

	"example.com/preemption/scheduler/internal/decide"
)

// These tests are about rounds of evictions that stop halfway.

// preempted makes a pod a victim that terminates.
func preempted(p *v1.Pod) *v1.Pod {
	p.DeletionTimestamp = new(metav1.Now())
	p.Status.Conditions = append(p.Status.Conditions,
		v1.PodCondition{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler})
	return p
}

// nominatedTo returns a copy, because the plugin may be reading the pod in the informer's store.
func nominatedTo(node string, p *v1.Pod) *v1.Pod {
	p = p.DeepCopy()
	p.Status.NominatedNodeName = node
	return p
}

// failEvery makes each nth request to remove a pod fail, and returns the pods that were removed.
func (b *policyBench) failEvery(n int, err error) *[]string {
	var evicted []string
	requests := 0
	b.onRemoval(func(pod string) error {
		requests++
		if requests%n == 0 {
			return err
		}
		evicted = append(evicted, pod)
		return nil
	})
	return &evicted
}

// Every second request fails, so each round evicts one of the four victims. None of them ever stops.
func TestStoppedRoundIsResumedAfterTheShortestBackoff(t *testing.T) {
	eachPreemptor(t, fourOfWeb, func(t *testing.T, s setup, path string) {
		b, a := newPolicyBench(t, s), urgent("a")
		evicted := b.failEvery(2, errors.New("injected"))
		status := b.attempt(path, a)
		b.nominated["n1"] = []*v1.Pod{a}
		for range 3 {
			if !strings.Contains(status.Message(), "backing off for 1s") {
				t.Fatalf("after %v: %v, want the first delay", *evicted, status)
			}
			status = b.afterBackoff(path, a)
		}
		slices.Sort(*evicted)
		if want := []string{"web-0", "web-1", "web-2", "web-3"}; !status.IsSuccess() || !slices.Equal(*evicted, want) {
			t.Errorf("%v, evicted %v, want %v", status, *evicted, want)
		}
	})
}

// halfCleared is a cluster as a new leader finds it: one of the two victims on n1 terminates. For a new
// preemptor n2 would be the better node, since it has only one victim.
func halfCleared() setup {
	return setup{
		args:  Args{Budgets: BudgetsRespected, NeverEvict: selecting("kept")},
		nodes: []*v1.Node{node("n1", 2000), node("n2", 2000)},
		pods: []*v1.Pod{preempted(pod("first", "n1", 10, 1000, 1)), ready(pod("web-1", "n1", 10, 1000, 2), "web"),
			pod("other", "n2", 10, 2000, 3)},
		budgets: []*policyv1.PodDisruptionBudget{pdb("web", 1, 1)},
	}
}

func TestNewLeaderContinuesOnTheNominatedNode(t *testing.T) {
	eachPreemptor(t, halfCleared, func(t *testing.T, s setup, path string) {
		b := newPolicyBench(t, s)
		if status := b.attempt(path, nominatedTo("n1", urgent("a"))); b.requests() != "create web-1" {
			t.Errorf("%v, requests %q; want the second victim evicted", status, b.requests())
		}

		// This pod needs only the room of the first victim.
		b = newPolicyBench(t, s)
		status := b.attempt(path, nominatedTo("n1", pod("a", "", 100, 1000, 0)))
		if !strings.Contains(status.Message(), "terminat") || b.requests() != "" {
			t.Errorf("%v, requests %q; want it to wait", status, b.requests())
		}

		s.pods[1].Labels["app"] = "kept"
		b = newPolicyBench(t, s)
		if status := b.attempt(path, nominatedTo("n1", urgent("a"))); b.requests() != "delete other" {
			t.Errorf("%v, requests %q; want it to leave the protected pod's node", status, b.requests())
		}
	})
}

func TestHalfClearedNodeIsKeptWhileAPDBIsExhausted(t *testing.T) {
	eachPreemptor(t, halfCleared, func(t *testing.T, s setup, path string) {
		s.nodes, s.pods, s.budgets[0] = s.nodes[:1], s.pods[:2], pdb("web", 1, 0)
		b, a := newPolicyBench(t, s), nominatedTo("n1", urgent("a"))
		status := b.attempt(path, a)
		kept := len(b.nominated["n1"]) > 0 || b.result != nil && b.result.NominatedNodeName == "n1"
		if !kept || !strings.Contains(status.Message(), byWeb) || b.requests() != "" {
			t.Fatalf("%v, requests %q; want it to keep n1", status, b.requests())
		}
		b.fatal(b.pdbs.Update(pdb("web", 1, 1)))
		if status := b.afterBackoff(path, a); b.requests() != "create web-1" {
			t.Errorf("%v, requests %q; want web-1 evicted", status, b.requests())
		}
	})
}

func TestThrottlingIsNoFailure(t *testing.T) {
	t.Parallel()
	shuttingDown := apierrors.NewServiceUnavailable("the server is shutting down")
	shuttingDown.ErrStatus.Details = &metav1.StatusDetails{RetryAfterSeconds: 1}
	for name, err := range map[string]error{"429": apierrors.NewTooManyRequests("too many requests", 1), "503": shuttingDown} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := failThrice(t, twoWays(), "library", err)
			status := b.afterBackoff("library", urgent("a"))
			if !strings.Contains(status.Message(), "backing off for 1s because the API server is busy") || b.result != nil {
				t.Errorf("%v, %v; want the first delay, and the nomination left alone", status, b.result)
			}
		})
	}
}

// Three preemptors that need the same victim meet its denial in the same instant.
func TestSimultaneousDenialsCountOnce(t *testing.T) {
	b := newPolicyBench(t, twoWays())
	b.onRemoval(func(pod string) error { return map[string]error{"web-1": errDenied}[pod] })
	for _, name := range []string{"a", "b", "c", "d"} {
		b.attempt("library", urgent(name))
	}
	if got := b.deleted(); slices.Contains(got, "batch") {
		t.Errorf("requests for %v, want none for the more important pod", got)
	}
}

func TestLowerNomineeLosesItsNodeOnlyToAnEviction(t *testing.T) {
	for _, terminating := range []bool{false, true} {
		s := twoWays()
		s.nodes, s.pods = s.nodes[:1], s.pods[:1]
		if terminating {
			s.pods[0].DeletionTimestamp = new(metav1.Now())
		}
		b := newPolicyBench(t, s)
		b.nominated["n1"] = []*v1.Pod{nominatedTo("n1", pod("lower", "", 50, 500, 0))}
		b.attempt("library", urgent("a"))
		cleared := slices.ContainsFunc(b.client.Actions(), func(action clienttesting.Action) bool {
			patch, ok := action.(clienttesting.PatchAction)
			return ok && patch.GetName() == "lower"
		})
		if cleared == terminating {
			t.Errorf("with a victim whose terminating is %t, cleared is %t", terminating, cleared)
		}
	}
}

// Four small pods need the same victim, and are decided while its eviction waits for the API server.
func TestSharedVictimIsEvictedOnce(t *testing.T) {
	s := twoWays()
	s.nodes, s.pods, s.features.EnableAsyncPreemption = s.nodes[:1], s.pods[:1], true
	b, decided := newPolicyBench(t, s), make(chan struct{})
	var requests atomic.Int32
	b.onRemoval(func(string) error {
		requests.Add(1)
		<-decided
		return nil
	})
	for i := range 4 {
		if node, status := b.schedule(pod(fmt.Sprint("a", i), "", 100, 500, 0)); node != "n1" {
			t.Errorf("preemptor %d: %v", i, status)
		}
	}
	close(decided)
	for range 4 {
		<-b.activated // its round has ended
	}
	if n := requests.Load(); n != 1 {
		t.Errorf("%d requests, want one", n)
	}
}

// An earlier leader was stopped after the Eviction API had charged the PDB for web-1.
func TestEvictionThatIsPaidForIsFinished(t *testing.T) {
	created := time.Now().Add(-time.Minute)
	exhausted := apierrors.NewTooManyRequests("no", 0)
	exhausted.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: policyv1.DisruptionBudgetCause}}
	for name, c := range map[string]struct {
		charged  time.Time
		needed   int32
		dryRun   error
		requests string
	}{
		"the PDB is met without it":   {created.Add(time.Second), 1, exhausted, "delete web-1"},
		"the PDB needs it":            {created.Add(time.Second), 2, exhausted, ""},
		"the entry is an older pod's": {created, 1, exhausted, ""},
		"admission denies it":         {created.Add(time.Second), 1, errDenied, ""},
	} {
		t.Run(name, func(t *testing.T) {
			eachPreemptor(t, guarded, func(t *testing.T, s setup, path string) {
				s.pods[0].CreationTimestamp, s.pods[2] = metav1.NewTime(created), pod("batch", "n3", 500, 2000, 3)
				status := &s.budgets[0].Status
				status.CurrentHealthy, status.DesiredHealthy = 1, c.needed
				status.DisruptedPods = map[string]metav1.Time{"web-1": metav1.NewTime(c.charged)}
				b := newPolicyBench(t, s)
				b.answerDryRuns(func(string) error { return c.dryRun })
				if status := b.attempt(path, urgent("a")); b.requests() != c.requests {
					t.Errorf("%v, requests %q, want %q", status, b.requests(), c.requests)
				}
			})
		})
	}
}

func TestNoEvictionOnANodeThatHasBeenClosed(t *testing.T) {
	taint := func(key string, effect v1.TaintEffect) v1.NodeSpec {
		return v1.NodeSpec{Taints: []v1.Taint{{Key: key, Effect: effect}}}
	}
	for name, c := range map[string]struct {
		spec    v1.NodeSpec
		evicted int
	}{
		"cordoned":          {v1.NodeSpec{Unschedulable: true}, 1},
		"tainted":           {taint("broken", v1.TaintEffectNoSchedule), 1},
		"a tolerated taint": {taint("tolerated", v1.TaintEffectNoSchedule), 4},
		"a preference":      {taint("broken", v1.TaintEffectPreferNoSchedule), 4},
	} {
		t.Run(name, func(t *testing.T) {
			eachPreemptor(t, fourOfWeb, func(t *testing.T, s setup, path string) {
				b, a, changed := newPolicyBench(t, s), urgent("a"), node("n1", 2000)
				changed.Spec = c.spec
				a.Spec.Tolerations = []v1.Toleration{{Key: "tolerated", Operator: v1.TolerationOpExists}}
				nodes := b.factory.Core().V1().Nodes().Informer().GetStore()
				b.onRemoval(func(string) error { return nodes.Add(changed) })
				status := b.attempt(path, a)
				if evicted := b.deleted(); len(evicted) != c.evicted {
					t.Errorf("%v: evicted %v, want %d", status, evicted, c.evicted)
				}
			})
		})
	}
}

// A pod that the queue keeps out would miss a node that is added during its evictions.
func TestPreemptorIsGatedOnlyInShadowMode(t *testing.T) {
	for _, args := range []Args{{}, {Budgets: BudgetsRespected}, {Shadow: true}} {
		s := crowded()
		s.args, s.features.EnableAsyncPreemption = args, true
		b, a, asked := newPolicyBench(t, s), urgent("a"), make(chan struct{})
		b.onRemoval(func(string) error {
			<-asked
			return nil
		})
		b.fatal(b.pods.Add(a))
		b.postFilter(a)
		if gated := !b.plugin.PreEnqueue(t.Context(), a).IsSuccess(); gated != args.Shadow {
			t.Errorf("%+v: gated is %t", args, gated)
		}
		close(asked)
	}
}

// Each node has a bystander, which would go first, and a machine whose eviction admission denies.
func TestNoBystandersAfterADenial(t *testing.T) {
	t.Parallel()
	s := setup{args: Args{Budgets: BudgetsRespected}, budgets: []*policyv1.PodDisruptionBudget{pdb("web", 2, 2)}}
	for _, name := range []string{"n1", "n2"} {
		s.nodes = append(s.nodes, node(name, 2000))
		s.pods = append(s.pods, ready(pod("web-"+name, name, 10, 1000, 1), "web"), pod("vm-"+name, name, 10, 1000, 1))
	}
	b := newPolicyBench(t, s)
	denyMachines := func(pod string) error { return map[bool]error{true: errDenied}[strings.HasPrefix(pod, "vm")] }
	b.onRemoval(denyMachines)
	b.answerDryRuns(denyMachines)
	status := b.attempt("library", urgent("a"))
	for attempts := 0; !strings.Contains(status.Message(), "2 Victims are passed over"); attempts++ {
		if attempts == 6 { // three denials for each machine
			t.Fatalf("%v, want both machines passed over", status)
		}
		status = b.afterBackoff("library", urgent("a"))
	}
	if got := b.requests(); got != "create web-n1, delete vm-n1, delete vm-n1, delete vm-n1" {
		t.Errorf("requests %q, want none on the second node", got)
	}
}

// For an unready pod the Eviction API ignores the version in the request.
func TestUnreadyVictimIsDeletedByVersion(t *testing.T) {
	for name, c := range map[string]struct {
		neverEvict *metav1.LabelSelector
		dryRun     error
		requests   string
	}{
		"a label could protect it": {selecting("kept"), nil, "delete web-1"},
		"admission denies it":      {selecting("kept"), errDenied, ""},
		"no label could":           {nil, nil, "create web-1"},
	} {
		s := guarded()
		s.args.NeverEvict, s.pods[0].Status.Conditions, s.budgets[0] = c.neverEvict, nil, pdb("web", 1, 0)
		b := newPolicyBench(t, s)
		b.answerDryRuns(func(string) error { return c.dryRun })
		if _, status := b.schedule(urgent("a")); b.requests() != c.requests {
			t.Errorf("%s: %v, requests %q, want %q", name, status, b.requests(), c.requests)
		}
	}
}

func TestPreemptorThatWasCreatedAgainEvictsNobody(t *testing.T) {
	b, successor := newPolicyBench(t, crowded()), urgent("a")
	successor.UID = "successor"
	b.fatal(b.pods.Add(successor))
	if _, status, _ := b.postFilter(urgent("a")); status.IsSuccess() || b.requests() != "" {
		t.Errorf("%v, requests %q; want none for the pod that is gone", status, b.requests())
	}
}

// A rollout has deleted the worker, which may take an hour. The pod has evicted nobody.
func TestPodThatWaitsForARolloutNoticesARelaxedPDB(t *testing.T) {
	eachPreemptor(t, guarded, func(t *testing.T, s setup, path string) {
		s.pods[2].DeletionTimestamp = new(metav1.NewTime(time.Now().Add(time.Hour)))
		b, a := newPolicyBench(t, s), urgent("a")
		if status := b.attempt(path, a); len(b.nominated["n3"]) != 1 || b.requests() != "" {
			t.Fatalf("%v, requests %q; want it to wait on n3", status, b.requests())
		}
		if path != "group" && !slices.Equal(b.last().HeldBy, []decide.Rule{decide.RuleBudgets}) {
			t.Errorf("held by %v, want budgets", b.last().HeldBy)
		}
		b.fatal(b.pdbs.Update(pdb("web", 2, 1)))
		if status := b.afterBackoff(path, nominatedTo("n3", a)); b.requests() != "create web-1" {
			t.Errorf("%v, requests %q; want web-1 evicted", status, b.requests())
		}
	})
}
