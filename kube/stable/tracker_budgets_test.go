package stable_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// A burst has full nodes with one ready pod each, under a PDB, and a preemptor for each node. Its
// informers lag: changes wait in queues, one for pods and one for the PDB.
type burst struct {
	t       testing.TB
	tracker *stable.Tracker
	desired int32
	pods    []*v1.Pod // as the API server has them
	pdb     *policyv1.PodDisruptionBudget
	queues  [2][]metav1.Object
	evicted int
}

func newBurst(t testing.TB, nodes, allowed int) *burst {
	b := &burst{t: t, desired: int32(nodes - allowed)}
	for i := range nodes {
		p := podOn(fmt.Sprint("n", i), fmt.Sprint("web-", i), 0, "cpu", "4")
		p.Status.Conditions = []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}
		b.pods = append(b.pods, p)
	}
	b.syncStatus(nodes)
	b.restart()
	return b
}

// syncStatus is the disruption controller. The PDB's selector is empty and the pods have no labels,
// both of which kube-scheduler 1.34 overlooks.
func (b *burst) syncStatus(healthy int) {
	b.pdb = &policyv1.PodDisruptionBudget{
		Namespace: "default", Name: "web",
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
		Status: policyv1.PodDisruptionBudgetStatus{ExpectedPods: int32(len(b.pods)), DesiredHealthy: b.desired,
			CurrentHealthy: int32(healthy), DisruptionsAllowed: max(0, int32(healthy)-b.desired)},
	}
	b.queues[1] = append(b.queues[1], b.pdb)
}

func (b *burst) restart() {
	var err error
	if b.tracker, err = stable.NewTracker(preemption.Release134); err != nil {
		b.t.Fatal(err)
	}
	b.tracker.OnAdd(b.pdb, true)
	for _, p := range b.pods {
		b.tracker.OnAdd(p, true)
		b.tracker.OnAdd(nodeWith(p.Spec.NodeName, "cpu", "4", "pods", "9"), true)
	}
	b.queues = [2][]metav1.Object{}
}

func (b *burst) change(i int, change func(*v1.Pod)) {
	b.pods[i] = b.pods[i].DeepCopy()
	change(b.pods[i])
	b.queues[0] = append(b.queues[0], b.pods[i])
}

func (b *burst) deliver(queue int) {
	if q := b.queues[queue]; len(q) > 0 {
		b.tracker.OnUpdate(nil, q[0])
		b.queues[queue] = q[1:]
	}
}

// decide commits a decision for a new preemptor, and returns the pods to delete.
func (b *burst) decide(name string) (victims []*preemption.Pod) {
	b.tracker.OnAdd(podOn("", name, 9, "cpu", "4"), false)
	b.tracker.Do(func(c *preemption.Cluster) {
		r, err := (&preemption.Evaluator{Budgets: preemption.BudgetsRespected}).Preempt(b.t.Context(), c, c.Pod("default", name))
		if err == nil {
			err = c.Commit(r)
		}
		if err != nil {
			b.t.Fatal(err)
		}
		victims = r.Delete
	})
	return victims
}

func (b *burst) preempt(name string) {
	for _, victim := range b.decide(name) {
		i := slices.IndexFunc(b.pods, func(p *v1.Pod) bool { return p.Name == victim.Name })
		if b.pods[i].DeletionTimestamp != nil {
			b.t.Fatalf("%s is evicted twice", victim)
		}
		b.change(i, func(p *v1.Pod) { p.Status.Message = "an update from before the eviction" })
		b.change(i, func(p *v1.Pod) {
			p.Status.Conditions = append(p.Status.Conditions, v1.PodCondition{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler})
		})
		b.change(i, func(p *v1.Pod) { p.DeletionTimestamp = &metav1.Time{} })
		b.evicted++
	}
}

// TiesOnly and SpareStuck need these two times to tell that a victim hangs.
func TestCommittedVictimGetsItsTimes(t *testing.T) {
	started, due := metav1.Unix(100, 0), metav1.Unix(200, 0)
	b := newBurst(t, 1, 1)
	b.decide("api")
	b.change(0, func(p *v1.Pod) { p.Status.StartTime, p.DeletionTimestamp = &started, &due })
	b.deliver(0)
	b.tracker.Do(func(c *preemption.Cluster) {
		p := c.Pod("default", "web-0")
		if p.Termination == preemption.NotTerminating || !p.Start.Equal(started.Time) || !p.TerminatesAt.Equal(due.Time) {
			t.Errorf("the victim has the termination %v, started at %v, and is due at %v", p.Termination, p.Start, p.TerminatesAt)
		}
	})
}

// However informers and the controller lag, and across restarts, a burst takes what the PDB allows.
func TestTrackerKeepsBudgets(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 1))
		nodes, allowed := 12+r.IntN(12), 1+r.IntN(10)
		b := newBurst(t, nodes, allowed)
		seen := 0 // the evictions that the controller knows of
		for i := range 2 * nodes {
			b.preempt(fmt.Sprint("api-", i))
			for range r.IntN(5) {
				b.deliver(r.IntN(2))
			}
			if r.IntN(2) == 0 {
				seen += r.IntN(b.evicted - seen + 1)
				b.syncStatus(nodes - seen)
			}
			if i < nodes/2 && r.IntN(8) == 0 {
				b.restart()
			}
		}
		if b.evicted != allowed || b.tracker.Err() != nil {
			t.Fatalf("seed %d: %d of %d pods are evicted, want %d; %v", seed, b.evicted, nodes, allowed, b.tracker.Err())
		}
	}
}

func TestKeptBudgetAfterForget(t *testing.T) {
	b := newBurst(t, 3, 1)
	victims := b.decide("first")
	if more := b.decide("second"); len(victims) != 1 || len(more) != 0 {
		t.Fatalf("victims %v and then %v, want one and none", victims, more)
	}
	b.tracker.Forget(victims...)
	if again := b.decide("third"); len(again) != 1 {
		t.Errorf("after the eviction has failed the victims are %v, want one", again)
	}
}

// Unlike Commit, Schedule gives a victim its TerminatesAt.
func TestForgetTakesBackADatedEviction(t *testing.T) {
	for _, isDeleted := range []bool{false, true} { // a request that has failed may have taken effect
		b := newBurst(t, 1, 1)
		b.tracker.OnAdd(podOn("", "api", 9, "cpu", "4"), false)
		var victims []*preemption.Pod
		b.tracker.Do(func(c *preemption.Cluster) {
			for d, err := range c.Schedule(t.Context(), time.Now(), nil) {
				if victims = d.Stop; err != nil || len(victims) != 1 {
					t.Fatalf("victims %v, %v; want one", victims, err)
				}
			}
		})
		want, allowed := preemption.NotTerminating, int32(1)
		if isDeleted {
			b.change(0, func(p *v1.Pod) { p.DeletionTimestamp = new(metav1.Now()) })
			b.deliver(0)
			want, allowed = preemption.TerminatingByPreemption, 0
		}
		b.tracker.Forget(victims...)
		b.tracker.Do(func(c *preemption.Cluster) {
			if got, pdb := c.Pod("default", "web-0").Termination, c.DisruptionBudgets()[0]; got != want || pdb.Allowed != allowed {
				t.Errorf("deleted %t: the termination is %v and the PDB allows %d, want %v and %d", isDeleted, got, pdb.Allowed, want, allowed)
			}
		})
	}
}

// The status always allows four evictions. The preemptor stays nominated to n0, so each victim is web-0.
func TestKeptBudgetFollowsThePods(t *testing.T) {
	b := newBurst(t, 5, 4)
	b.pods[0].ResourceVersion = "1" // Its successor will have the same version.
	b.tracker.Do(func(c *preemption.Cluster) { _ = c.SetBudget(&preemption.PodDisruptionBudget{Name: "custom"}) })
	want := func(when string, allowed int32) {
		t.Helper()
		b.tracker.Do(func(c *preemption.Cluster) {
			if got := c.DisruptionBudgets()[0].Allowed; got != allowed {
				t.Errorf("%s: the PDB allows %d, want %d", when, got, allowed)
			}
		})
	}
	victims := b.decide("api")
	want("a pod is being evicted", 3)
	b.tracker.Forget(victims...)
	want("its eviction has failed", 4)
	b.decide("api")
	b.change(0, func(p *v1.Pod) { p.UID = "successor" })
	b.deliver(0)
	want("the victim is replaced", 4)
	b.decide("api")
	b.tracker.OnDelete(b.pods[0])
	want("the victim is gone", 3)
	b.change(1, func(p *v1.Pod) { p.Status.Phase = v1.PodFailed })
	b.deliver(0)
	want("a pod has failed", 2)
	b.tracker.Forget(&preemption.Pod{Namespace: "default", Name: "web-1", UID: "uid-web-1"})
	want("the failed pod is forgotten", 2)
}

// The status lists web-0, which runs, and so does not count it.
func TestKeptBudgetGivesAListedPodNoPass(t *testing.T) {
	for allowed, want := range map[int]int{0: 0, 2: 1} {
		b := newBurst(t, 3, allowed)
		b.syncStatus(2)
		b.pdb.Status.DisruptedPods = map[string]metav1.Time{"web-0": {}}
		b.restart()
		if victims := b.decide("first"); len(victims) != want {
			t.Errorf("with %d pods to spare the victims are %v, want %d", allowed, victims, want)
		}
	}
}

// BenchmarkLargePDB reads the cluster after one of a PDB's 50,000 pods has become unready.
func BenchmarkLargePDB(b *testing.B) {
	x := newBurst(b, 50_000, 1000)
	x.tracker.Do(func(*preemption.Cluster) {})
	for i := 0; b.Loop(); i++ {
		x.change(i%len(x.pods), func(p *v1.Pod) { p.Status.Conditions = nil })
		x.deliver(0)
		x.tracker.Do(func(*preemption.Cluster) {})
	}
}

// The PDB allows one eviction. After the first decision comes a status that does not show that eviction yet.
func TestOnlyAnImitationOfKubeSchedulerTrustsALateStatus(t *testing.T) {
	for imitates, want := range map[bool]int{false: 0, true: 1} {
		b := newBurst(t, 2, 1)
		if imitates {
			if err := b.tracker.ImitateKubeScheduler(); err != nil {
				t.Fatal(err)
			}
		}
		if victims := b.decide("first"); len(victims) != 1 {
			t.Fatalf("the first pod evicts %v", victims)
		}
		late := b.pdb.DeepCopy()
		late.ResourceVersion = "late"
		b.tracker.OnUpdate(b.pdb, late)
		if victims := b.decide("second"); len(victims) != want {
			t.Errorf("imitates is %t, and the second pod evicts %v, want %d pods", imitates, victims, want)
		}
	}
}

func TestALateImitationRestoresThePDBs(t *testing.T) {
	b := newBurst(t, 2, 1)
	b.change(0, func(p *v1.Pod) { p.Status.Conditions = nil })
	b.deliver(0)
	allowed := func() (n int32) {
		b.tracker.Do(func(c *preemption.Cluster) { n = c.DisruptionBudgets()[0].Allowed })
		return n
	}
	kept := allowed()
	if err := b.tracker.ImitateKubeScheduler(); err != nil {
		t.Fatal(err)
	}
	if kept != 0 || allowed() != 1 {
		t.Errorf("the PDB allows %d and then %d, want none and then the one of its status", kept, allowed())
	}
}

func TestAKeptBudgetCoversAPodWithoutLabelsAndGivesItNone(t *testing.T) {
	b := newBurst(t, 1, 0)
	b.change(0, func(p *v1.Pod) { p.Labels = nil })
	b.deliver(0)
	if victims := b.decide("urgent"); len(victims) > 0 {
		t.Errorf("%v is evicted", victims)
	}
	b.tracker.Do(func(c *preemption.Cluster) {
		if labels, warnings := c.Pod("default", "web-0").Labels, c.Warnings(); len(labels)+len(warnings) > 0 {
			t.Errorf("the pod has the labels %v, and the warnings are %v", labels, warnings)
		}
	})
}
