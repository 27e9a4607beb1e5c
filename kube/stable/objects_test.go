package stable_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

func readyReplica(node, app string, i int, priority int32) *v1.Pod {
	p := podOn(node, fmt.Sprint(app, "-", i), priority, "cpu", "4")
	p.Labels = map[string]string{"app": app}
	p.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: app, UID: types.UID(app), Controller: new(true)}}
	p.Status = v1.PodStatus{Phase: v1.PodRunning, Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}
	return p
}

func announceEviction(p *v1.Pod) {
	p.Status.Conditions = append(p.Status.Conditions, v1.PodCondition{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler})
}

// allowingOne returns a PDB whose status has seen all replicas healthy.
func allowingOne(app string, replicas int32) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{
		Namespace: "default", Name: app,
		Spec:   policyv1.PodDisruptionBudgetSpec{MaxUnavailable: new(intstr.FromInt32(1)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}},
		Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 1, CurrentHealthy: replicas, DesiredHealthy: replicas - 1, ExpectedPods: replicas},
	}
}

func stateOf(t testing.TB, o *stable.Objects) preemption.ClusterState {
	state, err := o.State(preemption.Release134)
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// The last cycle has evicted web-0 for the pod first, and the PDB's status does not show that yet.
func TestASnapshotDoesNotSpendAnAllowanceTwice(t *testing.T) {
	first := podOn("", "first", 100, "cpu", "4")
	first.Status.NominatedNodeName = "a"
	o := &stable.Objects{
		Pods: []*v1.Pod{
			readyReplica("a", "web", 0, 0), readyReplica("b", "web", 1, 0), readyReplica("c", "web", 2, 0),
			podOn("d", "batch", 10, "cpu", "4"), first, podOn("", "second", 100, "cpu", "4"),
		},
		PodDisruptionBudgets: []*policyv1.PodDisruptionBudget{allowingOne("web", 3)},
	}
	for _, name := range []string{"a", "b", "c", "d"} {
		o.Nodes = append(o.Nodes, nodeWith(name, "cpu", "4", "pods", "9"))
	}
	announceEviction(o.Pods[0])
	o.Pods[0].DeletionTimestamp = new(metav1.Now())
	evicts := func(state preemption.ClusterState, policy preemption.BudgetPolicy, app string) {
		t.Helper()
		c, err := preemption.NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		r, err := (&preemption.Evaluator{Budgets: policy}).Preempt(t.Context(), c, c.Pod("default", "second"))
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Delete) != 1 || r.Delete[0].Labels["app"] != app {
			t.Errorf("%v: the victims are %v, want one with the label app=%s", policy, r.Delete, app)
		}
	}
	evicts(stateOf(t, o), preemption.BudgetsAsUpstream, "")
	evicts(stateOf(t, o), preemption.BudgetsRespected, "")

	// kube-scheduler does spend it twice.
	state := stateOf(t, o)
	state.AsKubeScheduler = true
	for i, b := range o.PodDisruptionBudgets {
		state.DisruptionBudgets[i] = stable.DisruptionBudget(b)
	}
	evicts(state, preemption.BudgetsAsUpstream, "web")
}

func TestASnapshotCountsPDBsAsATrackerDoes(t *testing.T) {
	corrected := 0
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		o := drawLaggingObjects(r)
		tracker, err := stable.NewTracker(preemption.Release134)
		if err != nil {
			t.Fatal(err)
		}
		events := []any{o.Nodes[0]}
		for _, p := range o.Pods {
			events = append(events, p.DeepCopy())
		}
		for _, b := range o.PodDisruptionBudgets {
			events = append(events, b.DeepCopy())
		}
		for _, i := range r.Perm(len(events)) {
			tracker.OnAdd(events[i], true)
		}
		tracked := map[string]*preemption.PodDisruptionBudget{}
		tracker.Do(func(c *preemption.Cluster) {
			for _, b := range c.DisruptionBudgets() {
				tracked[b.String()] = b
			}
		})
		got := stateOf(t, o).DisruptionBudgets
		for i, object := range o.PodDisruptionBudgets {
			reported := stable.DisruptionBudget(object)
			want := tracked[reported.String()]
			if !reflect.DeepEqual(got[i], want) {
				t.Fatalf("seed %d: the snapshot has %+v, and the tracker %+v", seed, *got[i], *want)
			}
			if want.Allowed < reported.Allowed {
				corrected++
			}
		}
	}
	if corrected < 200 {
		t.Errorf("only %d statuses allowed too much", corrected)
	}
}

// drawLaggingObjects returns pods in all states, and PDBs whose statuses are drawn without regard to them.
func drawLaggingObjects(r *rand.Rand) *stable.Objects {
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	o := &stable.Objects{Nodes: []*v1.Node{nodeWith("a", "cpu", "999", "pods", "99")}}
	for i := range 4 + r.IntN(16) {
		p := readyReplica(pick("a", "a", "a", "gone"), pick("web", "db"), i, 0)
		p.Namespace, p.CreationTimestamp = pick("default", "default", "other"), metav1.NewTime(noon)
		switch r.IntN(14) {
		case 0:
			announceEviction(p)
		case 1:
			announceEviction(p)
			fallthrough
		case 2:
			p.DeletionTimestamp = new(metav1.NewTime(noon))
		case 3:
			p.Status.Conditions = nil
		case 4:
			p.Spec.NodeName, p.Status = "", v1.PodStatus{Phase: v1.PodPending}
		case 5:
			p.Status.Phase = v1.PodSucceeded
		case 6:
			p.Labels = nil
		}
		o.Pods = append(o.Pods, p)
	}
	for i := range 1 + r.IntN(4) {
		b := allowingOne(pick("web", "db"), 1+r.Int32N(5))
		b.Namespace, b.Name, b.Status.DisruptionsAllowed = pick("default", "default", "other"), fmt.Sprint("pdb-", i), r.Int32N(4)
		both := []metav1.LabelSelectorRequirement{{Key: "app", Operator: metav1.LabelSelectorOpIn, Values: []string{"web", "db"}}}
		b.Spec.Selector = []*metav1.LabelSelector{b.Spec.Selector, b.Spec.Selector, {MatchExpressions: both}, {}, nil}[r.IntN(5)]
		switch r.IntN(8) {
		case 0:
			b.Generation = 1
		case 1:
			b.Spec.UnhealthyPodEvictionPolicy = new(policyv1.AlwaysAllow)
		case 2:
			b.Spec.MaxUnavailable, b.Spec.MinAvailable = nil, new(intstr.Parse(pick("2", "50%")))
		case 3, 4:
			b.Status.DisruptedPods = map[string]metav1.Time{o.Pods[r.IntN(len(o.Pods))].Name: {Time: noon.Add(time.Duration(r.IntN(2)) * time.Minute)}}
		}
		o.PodDisruptionBudgets = append(o.PodDisruptionBudgets, b)
	}
	return o
}

// The cluster has 5,000 nodes with 30 pods each. A pod has five labels, and a PDB covers 30 pods.
func BenchmarkSnapshot(b *testing.B) {
	const nodes = 5000
	var o stable.Objects
	for i := range nodes {
		o.Nodes = append(o.Nodes, nodeWith(fmt.Sprint("n", i), "cpu", "128", "pods", "110"))
		app := fmt.Sprint("app", i)
		for k := range 30 {
			p := readyReplica(fmt.Sprint("n", (i+k)%nodes), app, k, 0)
			p.Labels = map[string]string{"app": app, "chart": "service", "tier": "backend", "version": "1", "pod-template-hash": app}
			o.Pods = append(o.Pods, p)
		}
		o.PodDisruptionBudgets = append(o.PodDisruptionBudgets, allowingOne(app, 30))
	}
	for _, pdbs := range []int{0, 50, nodes} {
		some := o
		some.PodDisruptionBudgets = o.PodDisruptionBudgets[:pdbs]
		b.Run(fmt.Sprint(pdbs, " PDBs"), func(b *testing.B) {
			for b.Loop() {
				if _, err := preemption.NewCluster(stateOf(b, &some)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
