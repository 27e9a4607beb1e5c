package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// A world has five ready pods under a PDB that wants three. It is its ledger's source.
type world struct {
	*Ledger
	t    *testing.T
	pod  []*v1.Pod
	pdb  *policyv1.PodDisruptionBudget
	time time.Time
}

func (w *world) PDBs() []*policyv1.PodDisruptionBudget { return []*policyv1.PodDisruptionBudget{w.pdb} }
func (w *world) Evicting(*v1.Pod) bool                 { return false }

func (w *world) Pod(_, name string) *v1.Pod {
	return w.pod[slices.IndexFunc(w.pod, func(p *v1.Pod) bool { return p.Name == name })]
}

func (w *world) Indexed(key string) []*v1.Pod {
	return slices.DeleteFunc(slices.Clone(w.pod), func(p *v1.Pod) bool { return !slices.Contains(IndexKeys(p), key) })
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, time: time.Unix(1, 0)}
	w.Ledger = New(w, func() time.Time { return w.time })
	labels := map[string]string{"app": "web"}
	for i := range 5 {
		name := fmt.Sprint("web-", i)
		p := &v1.Pod{Namespace: "ns", Name: name, UID: types.UID(name), Labels: labels,
			Status: v1.PodStatus{Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}}
		w.pod = append(w.pod, p)
	}
	w.pdb = &policyv1.PodDisruptionBudget{Namespace: "ns", Name: "web",
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}}}
	w.status(5)
	return w
}

func (w *world) changePDB(change func(*policyv1.PodDisruptionBudget)) {
	w.pdb = w.pdb.DeepCopy()
	change(w.pdb)
}

// status is the disruption controller's update.
func (w *world) status(healthy int32) {
	w.changePDB(func(b *policyv1.PodDisruptionBudget) {
		b.Status = policyv1.PodDisruptionBudgetStatus{ExpectedPods: 5, DesiredHealthy: 3, CurrentHealthy: healthy, DisruptionsAllowed: max(0, healthy-3)}
		b.Status.Conditions = []metav1.Condition{{Type: policyv1.DisruptionAllowedCondition}}
	})
}

func (w *world) changePod(i int, change func(*v1.Pod)) {
	old := w.pod[i]
	w.pod[i] = old.DeepCopy()
	change(w.pod[i])
	w.PodChanged(old, w.pod[i])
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

func (w *world) evict(r *Reservation, i int, outcome Outcome) {
	w.t.Helper()
	if start, err := r.Start(w.pod[i]); !start {
		w.t.Fatalf("the eviction of pod %d does not start: %v", i, err)
	}
	r.Finish(w.pod[i], outcome)
}

// Whichever informer hears of it first, an eviction counts exactly once.
func TestCountsOnce(t *testing.T) {
	for _, statusFirst := range []bool{false, true} {
		w := newWorld(t)
		w.want("at first", 2)
		r := w.reserve(w.pod[0])
		w.want("decided", 1)
		w.evict(r, 0, Evicted)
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
		if len(w.evictions)+len(w.stale) > 0 {
			t.Errorf("left over: %v, %v", w.evictions, w.stale)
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
	w.evict(r, 0, Stayed)
	r.Cancel()
	if _, err := r.Start(w.pod[1]); err == nil || !r.Settled() {
		t.Fatal("Cancel does not end the reservation")
	}
	w.want("failed, with the condition left on the pod", 2)

	w.evict(w.reserve(w.pod[2]), 2, Unknown)
	w.want("outcome unknown", 1)
	w.time = w.time.Add(Doubt)
	w.want("the pod has stayed", 2)
}

func TestVictimThatIsReplaced(t *testing.T) {
	w := newWorld(t)
	old := w.pod[1]
	r := w.reserve(old)
	w.want("reserved", 1)
	w.changePod(1, replace)
	if start, err := r.Start(old); start || err != nil {
		t.Errorf("Start = %v, %v for a pod that is gone", start, err)
	}
	w.want("another pod has its name", 2)
}

func TestEarlierLeader(t *testing.T) {
	w := newWorld(t)
	w.changePod(0, terminate)
	w.changePod(1, mark)
	w.want("one deleted, one perhaps", 0)
	w.time = w.time.Add(Doubt)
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
		"the status lists a pod that it still counts": {func(b *policyv1.PodDisruptionBudget) { b.Status.DisruptedPods = map[string]metav1.Time{"web-0": {}} }, 1},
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
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Generation++ })
	violations("the status is outdated", 1)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Generation, b.Status.ExpectedPods = 0, 0 })
	violations("the status expects no pod", 1)
	w.status(5)
	w.changePod(2, unready)
	violations("it is not met", 1)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) {
		b.Spec.UnhealthyPodEvictionPolicy = new(policyv1.IfHealthyBudget)
	})
	violations("IfHealthyBudget", 1)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Spec.UnhealthyPodEvictionPolicy = new(policyv1.AlwaysAllow) })
	violations("AlwaysAllow", 0)
}

func TestStable(t *testing.T) {
	w := newWorld(t)
	before := w.Budgets()
	w.reserve(w.pod[0]).Cancel()
	if w.Budgets() != before {
		t.Error("the budgets are new although nothing has changed")
	}
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.ResourceVersion = "2" })
	latest := w.Budgets().Get(nameOf(w.pdb)).PDB
	if old := before.Get(nameOf(w.pdb)).PDB; old.ResourceVersion != "" || latest.ResourceVersion != "2" || latest.Spec != w.pdb.Spec {
		t.Errorf("after an update the earlier budgets have %v, and the latest have %v", old, latest)
	}
}

// The expected values are the Eviction API's rules.
func TestFreePods(t *testing.T) {
	w := newWorld(t)
	w.status(2)
	w.changePod(0, func(p *v1.Pod) { p.Status = v1.PodStatus{Phase: v1.PodPending} })
	w.changePod(1, unready)
	if pending, running := w.Budgets().Violations(w.pod[:1]), w.Budgets().Violations(w.pod[1:2]); pending != 0 || running != 1 {
		t.Errorf("under an unmet PDB a Pending pod makes %d violations and an unready one %d, want 0 and 1", pending, running)
	}
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Status.DesiredHealthy = 0 })
	if w.Budgets().Violations(w.pod[1:2]) != 1 {
		t.Error("an unready pod is free under a PDB that needs no pod and allows nothing")
	}
}

func ownedBy(replicaSet, hash string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Labels["pod-template-hash"] = hash
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: replicaSet + "-" + hash, UID: types.UID(hash), Controller: new(true)}}
	}
}

// The status is that of four replicas, of which one may be unavailable.
func TestStatusBehindThePods(t *testing.T) {
	for name, spec := range map[string]policyv1.PodDisruptionBudgetSpec{
		"maxUnavailable": {MaxUnavailable: new(intstr.FromInt32(1))},
		"percentage":     {MinAvailable: new(intstr.FromString("75%"))},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.changePDB(func(b *policyv1.PodDisruptionBudget) {
				spec.Selector = b.Spec.Selector
				b.Spec, b.Status = spec, policyv1.PodDisruptionBudgetStatus{ExpectedPods: 4, DesiredHealthy: 3, CurrentHealthy: 4, DisruptionsAllowed: 1}
			})
			for i := range 4 {
				w.changePod(i, ownedBy("web", "old"))
			}
			w.changePod(4, ownedBy("web", "new"))
			w.changePod(4, unready)
			w.want("the fifth pod is a rollout's surge", 1)

			w.changePod(4, ownedBy("web", "old"))
			w.want("the fifth is an unready replica", 0)
			w.changePod(4, func(p *v1.Pod) { p.Status.Conditions[0].Status = v1.ConditionTrue })
			w.want("five are ready", 1)
			w.changePod(0, terminate)
			w.want("one is evicted and not replaced yet", 0)
			w.time = w.time.Add(Doubt)
			w.want("it was a scale-down to four", 1)
		})
	}
}

func TestAllowsMore(t *testing.T) {
	name := types.NamespacedName{Namespace: "ns", Name: "web"}
	for what, c := range map[string]struct {
		change func(*world)
		want   bool
	}{
		"a pod flaps":        {func(w *world) { w.changePod(0, unready); w.status(1) }, false},
		"the status is met":  {func(w *world) { w.status(3) }, false},
		"the status allows":  {func(w *world) { w.status(4) }, true},
		"a pod terminates":   {func(w *world) { w.changePod(0, terminate) }, true},
		"a label is removed": {func(w *world) { w.changePod(0, func(p *v1.Pod) { p.Labels = nil }) }, true},
		"the PDB is deleted": {func(w *world) { w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Name = "other" }) }, true},
	} {
		w := newWorld(t)
		w.status(2)
		old := w.Budgets().Get(name)
		c.change(w)
		if got := w.Budgets().Get(name).AllowsMore(old); got != c.want {
			t.Errorf("%s: AllowsMore = %v", what, got)
		}
	}
}

func TestLive(t *testing.T) {
	w := newWorld(t)
	victims := w.pod[:2]
	r := w.reserve(victims...)
	violations := func(when string, allowed int32, want int) {
		t.Helper()
		live := w.pdb.DeepCopy()
		live.Status.DisruptionsAllowed = allowed
		if got := r.Live([]*policyv1.PodDisruptionBudget{live}, victims).Violations(victims); got != want {
			t.Errorf("%s: %d violations, want %d", when, got, want)
		}
	}
	violations("as decided", 2, 0)
	_, _ = r.Start(victims[1])
	violations("a drain has taken one", 1, 1)
	w.evict(r, 0, Evicted)
	violations("the status shows the first eviction", 1, 0)
	w.Reserve(w.pod[2:3], false)
	violations("another decision has taken one", 2, 1)
}

// list is the Eviction API's charge for a pod that then stays, or whose successor has its name.
func (w *world) list(i int, healthy int32) {
	w.status(healthy)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) {
		b.Status.DisruptedPods = map[string]metav1.Time{w.pod[i].Name: {Time: w.time}}
	})
}

func TestListedPodHasNoPermit(t *testing.T) {
	w := newWorld(t)
	w.list(0, 4)
	w.want("listed", 1)
	if one, two := w.Budgets().Violations(w.pod[:1]), w.Budgets().Violations(w.pod[:2]); one != 0 || two != 1 {
		t.Errorf("%d violations for the listed pod and %d with another, want 0 and 1", one, two)
	}
	w.changePod(1, unready)
	w.changePod(2, unready)
	w.list(0, 2)
	if r, _ := w.Reserve(w.pod[:1], true); r != nil {
		t.Error("the listed pod is reserved, although it is one of the three ready pods that the PDB needs")
	}
	w.changePod(0, terminate)
	if w.Budgets().Violations(w.pod[:1]) != 0 {
		t.Error("a listed pod that terminates costs a disruption")
	}
}

// The PDB needs three of its five pods. It lists web-0, and another pod has turned unready.
func TestPodThatThePDBWasChargedForCostsNoMore(t *testing.T) {
	created := time.Unix(100, 0)
	for charged, want := range map[time.Time]int{created: 1, created.Add(time.Second): 0} {
		w := newWorld(t)
		w.changePod(0, func(p *v1.Pod) { p.CreationTimestamp = metav1.NewTime(created) })
		violations := func(unreadyPod int, healthy int32) int {
			w.changePod(unreadyPod, unready)
			w.status(healthy)
			w.changePDB(func(b *policyv1.PodDisruptionBudget) {
				b.Status.DisruptedPods = map[string]metav1.Time{"web-0": metav1.NewTime(charged)}
			})
			return w.Budgets().Violations(w.pod[:1])
		}
		if got := violations(1, 3); got != want {
			t.Errorf("charged %v after its creation: %d violations, want %d", charged.Sub(created), got, want)
		}
		if got := violations(2, 2); got != 1 {
			t.Errorf("charged %v after its creation: %d violations of a PDB that needs it", charged.Sub(created), got)
		}
	}
}

func TestAdmittedVictimIsNotChargedTwice(t *testing.T) {
	w := newWorld(t)
	w.changePod(4, unready)
	w.status(4)
	r := w.reserve(w.pod[0])
	violations := func(when string, want int) {
		t.Helper()
		if got := r.Live(w.PDBs(), w.pod[:1]).Violations(w.pod[:1]); got != want {
			t.Errorf("%s: %d violations, want %d", when, got, want)
		}
	}
	w.list(0, 3)
	violations("somebody else's entry", 1)
	r.Admit(w.pod[0])
	violations("the reservation's own", 0)
	w.status(3)
	violations("the entry has expired", 1)
	w.list(0, 3)
	w.changePod(3, unready)
	violations("the PDB needs the pod by now", 1)
}

// shrinker is a world whose StatefulSet is being scaled down, unless to is zero.
type shrinker struct {
	*world
	to int32
}

func (s *shrinker) ShrinkingTo(string, *metav1.OwnerReference) (int32, bool) { return s.to, s.to > 0 }

// The status is that of two replicas, of which one may be unavailable, and the fifth pod terminates.
func TestShrinkingStatefulSet(t *testing.T) {
	w := newWorld(t)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) {
		b.Spec.MaxUnavailable = new(intstr.FromInt32(1))
		b.Status = policyv1.PodDisruptionBudgetStatus{
			ExpectedPods: 2, DesiredHealthy: 1, CurrentHealthy: 4, DisruptionsAllowed: 3,
		}
	})
	for _, pod := range w.pod {
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: "StatefulSet", Name: "web", UID: "web", Controller: new(true)}}
	}
	w.changePod(4, terminate)
	w.want("without StatefulSets the status may be behind a scale-up", 0)

	source := &shrinker{w, 2}
	w.Ledger = New(source, w.now)
	w.want("it shrinks", 3)
	source.to = 4
	w.RecountNamespace("ns")
	w.want("it shrinks less than the status says", 1)
	source.to = 0
	w.RecountNamespace("ns")
	w.want("it is scaled up again, which the status does not show", 0)
}

func inPhase(phase v1.PodPhase) func(*v1.Pod) { return func(p *v1.Pod) { p.Status.Phase = phase } }

// One replica may be unavailable. Each step changes the fifth pod, and the status if it expects other replicas.
func TestScaleOverTime(t *testing.T) {
	w := newWorld(t)
	w.Ledger = New(&shrinker{w, 2}, w.now) // The answer must not count for a ReplicaSet.
	w.pdb.Spec.MaxUnavailable = new(intstr.FromInt32(1))
	for i := range 4 {
		w.changePod(i, ownedBy("web", "a"))
	}
	for _, step := range []struct {
		when              string
		after             time.Duration
		change            func(*v1.Pod)
		expected, allowed int32
	}{
		{"it has no controller", 0, func(p *v1.Pod) { p.Labels["pod-template-hash"] = "a" }, 4, 2},
		{"it is adopted", 0, ownedBy("web", "a"), 4, 1},
		{"it has failed", 0, inPhase(v1.PodFailed), 4, 0},
		{"it runs again", Doubt / 2, inPhase(v1.PodRunning), 4, 1},
		{"it has succeeded", 0, inPhase(v1.PodSucceeded), 4, 0},
		{"its replacement may still come", Doubt / 2, inPhase(v1.PodFailed), 4, 0},
		{"no replacement has come", Doubt / 2, inPhase(v1.PodFailed), 4, 1},
		{"five run", 0, inPhase(v1.PodRunning), 4, 1},
		{"the status shows five", 0, func(p *v1.Pod) {
			p.Status.Conditions = slices.Insert(p.Status.Conditions, 0, v1.PodCondition{Type: v1.PodInitialized})
		}, 5, 1},
		{"it is marked as a victim", 0, mark, 5, 0},
		{"the status shows a scale-down", 0, terminate, 4, 1},
	} {
		w.time = w.time.Add(step.after)
		w.changePod(4, step.change)
		if step.expected != w.pdb.Status.ExpectedPods {
			status := policyv1.PodDisruptionBudgetStatus{ExpectedPods: step.expected, DesiredHealthy: step.expected - 1, DisruptionsAllowed: 5}
			w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Status = status })
		}
		w.want(step.when, step.allowed)
	}
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Spec.MaxUnavailable, b.Status.ExpectedPods = nil, 0 })
	w.want("a PDB without an amount has no scale", 1)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Spec.MinAvailable = new(intstr.FromString("half")) })
	w.want("an invalid amount needs all replicas", 0)
	w.changePDB(func(b *policyv1.PodDisruptionBudget) { b.Name, b.Spec.MinAvailable = "other", nil })
	if w.Budgets(); len(w.scales) > 0 {
		t.Errorf("the scale of a deleted PDB is kept: %v", w.scales)
	}
}

// The name of a case lists what happens to one victim, which the reservation names twice.
func TestProgressOfAReservation(t *testing.T) {
	type progress struct{ evicts, settled bool }
	for steps, want := range map[string]progress{
		"reserve":                     {true, false},
		"reserve cancel":              {false, true},
		"reserve start cancel":        {true, false},
		"reserve start succeed":       {true, true},
		"terminate reserve start":     {true, true},
		"replace reserve":             {true, true},
		"reserve replace start":       {true, true},
		"reserve start replace doubt": {false, true},
	} {
		t.Run(steps, func(t *testing.T) {
			w := newWorld(t)
			victim := w.pod[0]
			var r *Reservation
			for step := range strings.FieldsSeq(steps) {
				map[string]func(){
					"reserve":   func() { r = w.reserve(victim, victim) },
					"start":     func() { _, _ = r.Start(victim) },
					"cancel":    func() { r.Cancel() },
					"succeed":   func() { r.Finish(victim, Evicted) },
					"doubt":     func() { r.Finish(victim, Unknown) },
					"terminate": func() { terminate(victim) },
					"replace":   func() { w.changePod(0, replace) },
				}[step]()
			}
			if got := (progress{r.Evicts(victim.UID), r.Settled()}); got != want {
				t.Errorf("the reservation has %+v, want %+v", got, want)
			}
			if !want.evicts {
				w.want("released", 2)
			}
		})
	}
}
