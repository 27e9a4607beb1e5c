package ledger

import (
	"errors"
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
)

// A world has five ready pods under a PDB that wants three. Its informers are moved by hand.
type world struct {
	*Ledger
	t       *testing.T
	factory informers.SharedInformerFactory
	api     *fake.Clientset
	store   cache.Store // of PDBs
	pod     []*v1.Pod
	pdb     *policyv1.PodDisruptionBudget
	time    time.Time
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, api: fake.NewSimpleClientset(), time: time.Unix(1, 0)}
	w.factory = informers.NewSharedInformerFactory(w.api, 0)
	w.Ledger = For(t.Context(), w.factory, w.api)
	w.now, w.store = func() time.Time { return w.time }, w.factory.Policy().V1().PodDisruptionBudgets().Informer().GetStore()
	w.check(w.Enable())
	labels := map[string]string{"app": "web"}
	for i := range 5 {
		name := fmt.Sprint("web-", i)
		p := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, UID: types.UID(name), Labels: labels},
			Status: v1.PodStatus{Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}}
		w.pod = append(w.pod, p)
		w.check(w.pods.GetStore().Add(p))
		w.check(w.api.Tracker().Add(p))
	}
	w.pdb = &policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "web"},
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}}}
	w.status(5)
	return w
}

func (w *world) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) changePDB(change func(*policyv1.PodDisruptionBudget)) {
	w.pdb = w.pdb.DeepCopy()
	change(w.pdb)
	w.check(w.store.Update(w.pdb))
}

// status is the disruption controller's update.
func (w *world) status(healthy int32) {
	w.changePDB(func(b *policyv1.PodDisruptionBudget) {
		b.Status = policyv1.PodDisruptionBudgetStatus{ExpectedPods: 5, DesiredHealthy: 3, CurrentHealthy: healthy, DisruptionsAllowed: max(0, healthy-3)}
	})
}

func (w *world) changePod(i int, change func(*v1.Pod)) {
	old := w.pod[i]
	w.pod[i] = old.DeepCopy()
	change(w.pod[i])
	w.check(w.pods.GetStore().Update(w.pod[i]))
	w.podChanged(old, w.pod[i])
}

func terminate(p *v1.Pod) { p.DeletionTimestamp = &metav1.Time{} }
func unready(p *v1.Pod)   { p.Status.Conditions[0].Status = v1.ConditionFalse }
func replace(p *v1.Pod)   { p.UID, p.DeletionTimestamp = p.UID+"'", nil }
func mark(p *v1.Pod) {
	p.Status.Conditions = append(p.Status.Conditions, v1.PodCondition{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler})
}

func (w *world) want(when string, allowed int32) {
	w.t.Helper()
	if got := w.Budgets().Get(types.NamespacedName{Namespace: "ns", Name: "web"}).PDB.Status.DisruptionsAllowed; got != allowed {
		w.t.Fatalf("%s: %d allowed, want %d", when, got, allowed)
	}
}

func (w *world) reserve(pods ...*v1.Pod) *Reservation {
	w.t.Helper()
	r, exceeded := w.Reserve(pods, true)
	if r == nil {
		w.t.Fatalf("refused by %s", exceeded[0].Name())
	}
	return r
}

func succeed() (bool, error) { return false, nil }
func fail() (bool, error)    { return false, errors.New("injected") }

func (w *world) evict(r *Reservation, i int, evict func() (bool, error)) error {
	_, err := r.Evict(w.t.Context(), w.pod[i], evict)
	return err
}

// Whichever informer hears of it first, an eviction counts exactly once.
func TestCountsOnce(t *testing.T) {
	for _, statusFirst := range []bool{false, true} {
		w := newWorld(t)
		w.want("at first", 2)
		r := w.reserve(w.pod[0])
		w.want("decided", 1)
		w.check(w.evict(r, 0, succeed))
		w.want("deleted", 1)
		if statusFirst {
			w.status(4)
			w.want("shown by the status alone", 1)
		}
		w.changePod(0, terminate)
		w.want("terminating", 1)
		w.status(4)
		w.want("shown by both", 1)
		w.changePod(0, replace)
		w.want("replaced, by the pods alone", 1)
		w.status(5)
		w.want("recovered", 2)
		if len(w.evictions) > 0 {
			t.Errorf("left over: %v", w.evictions)
		}
	}
}

func TestRefusesBeyondTheBudget(t *testing.T) {
	w := newWorld(t)
	if r, exceeded := w.Reserve(w.pod[:3], true); r != nil || len(exceeded) != 1 {
		t.Fatalf("three of five are reserved")
	}
	w.want("after the refusal", 2)
	first := w.reserve(w.pod[:2]...)
	w.reserve(w.pod[0]) // two preemptors may share a victim
	first.Cancel()
	w.want("one still wants web-0", 1)
}

func TestFailure(t *testing.T) {
	w := newWorld(t)
	r := w.reserve(w.pod[:2]...)
	w.changePod(0, mark)
	if w.evict(r, 0, fail) == nil || w.evict(r, 1, succeed) == nil || !r.Settled() {
		t.Fatal("a failure does not end the reservation")
	}
	w.want("failed, with the condition left on the pod", 2)

	w.check(w.api.CoreV1().Pods("ns").Delete(t.Context(), "web-1", metav1.DeleteOptions{}))
	_ = w.evict(w.reserve(w.pod[1]), 1, fail)
	w.want("failed, but carried out", 1)

	w.api.PrependReactor("get", "pods", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, errors.New("injected") })
	_ = w.evict(w.reserve(w.pod[2]), 2, fail)
	w.want("outcome unknown", 0)
	w.time = w.time.Add(doubt)
	w.want("the pod has stayed", 1)
}

func TestVictimThatIsNotDeleted(t *testing.T) {
	w := newWorld(t)
	w.check(w.evict(w.reserve(w.pod[0]), 0, func() (bool, error) { return true, nil }))
	w.want("only its binding was stopped", 2)

	old := w.pod[1]
	r := w.reserve(old)
	w.changePod(1, replace)
	_, err := r.Evict(t.Context(), old, fail)
	w.check(err)
	w.want("another pod has its name", 2)
}

func TestEarlierLeader(t *testing.T) {
	w := newWorld(t)
	w.changePod(0, terminate)
	w.changePod(1, mark)
	w.want("one deleted, one perhaps", 0)
	w.time = w.time.Add(doubt)
	w.want("the second deletion never came", 1)
}

func TestStatusLimits(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*policyv1.PodDisruptionBudget)
		allowed int32
	}{
		"the spec is newer": {func(b *policyv1.PodDisruptionBudget) { b.Generation++ }, 0},
		"the controller failed": {func(b *policyv1.PodDisruptionBudget) {
			b.Status.Conditions = []metav1.Condition{{Type: policyv1.DisruptionAllowedCondition, Reason: policyv1.SyncFailedReason}}
		}, 0},
		"the eviction API has granted one": {func(b *policyv1.PodDisruptionBudget) {
			b.Status.DisruptionsAllowed, b.Status.DisruptedPods = 1, map[string]metav1.Time{"web-0": {}}
		}, 1},
		"a selector of expressions": {func(b *policyv1.PodDisruptionBudget) {
			b.Spec.Selector = &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "app", Operator: metav1.LabelSelectorOpExists}}}
		}, 2},
	} {
		w := newWorld(t)
		w.changePDB(c.change)
		w.want(name, c.allowed)
	}
}

func TestUnreadyPods(t *testing.T) {
	w := newWorld(t)
	violations := func(when string, want int) {
		t.Helper()
		if got := w.Budgets().Violations(w.pod[:1]); got != want {
			t.Errorf("%s: %d violations, want %d", when, got, want)
		}
	}
	w.changePod(0, unready)
	w.changePod(1, unready)
	violations("the budget is just met", 0)
	w.changePod(2, unready)
	violations("it is not met", 1)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Spec.UnhealthyPodEvictionPolicy = new(policyv1.AlwaysAllow) })
	violations("AlwaysAllow", 0)
}

func TestSharedAndStable(t *testing.T) {
	w := newWorld(t)
	if For(t.Context(), w.factory, w.api) != w.Ledger || newWorld(t).Ledger == w.Ledger {
		t.Error("want one ledger for each scheduler")
	}
	before := w.Budgets()
	w.reserve(w.pod[0]).Cancel()
	if w.Budgets() != before {
		t.Error("the budgets are new although nothing has changed")
	}
}
