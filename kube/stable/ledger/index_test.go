package ledger

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// A catalog is a source of many PDBs, which counts the pods that it hands out.
type catalog struct {
	pdbs  []*policyv1.PodDisruptionBudget
	pods  []*v1.Pod
	byKey map[string][]*v1.Pod
	read  int
}

func (c *catalog) PDBs() []*policyv1.PodDisruptionBudget { return c.pdbs }
func (c *catalog) Pod(string, string) *v1.Pod            { return nil }
func (c *catalog) Evicting(*v1.Pod) bool                 { return false }

func (c *catalog) Indexed(key string) []*v1.Pod {
	c.read += len(c.byKey[key])
	return c.byKey[key]
}

func (c *catalog) addPod(namespace string, labels map[string]string) {
	name := fmt.Sprint("pod-", len(c.pods))
	pod := &v1.Pod{Namespace: namespace, Name: name, UID: types.UID(name), Labels: labels,
		Status: v1.PodStatus{Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}}
	c.pods = append(c.pods, pod)
	for _, key := range IndexKeys(pod) {
		c.byKey[key] = append(c.byKey[key], pod)
	}
}

// allowingAll returns a PDB that allows as many evictions as the ledger finds pods for it.
func allowingAll(namespace, name string, selector *metav1.LabelSelector) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{Namespace: namespace, Name: name,
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: selector}, Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 1e6}}
}

func TestSharedLabelDoesNotPairEachPDBWithEveryPod(t *testing.T) {
	c := &catalog{byKey: map[string][]*v1.Pod{}}
	for i := range 2500 {
		release := fmt.Sprint("release-", i)
		labels := map[string]string{"chart": "redis", "instance": release}
		selector := &metav1.LabelSelector{MatchLabels: labels}
		if i%2 == 0 {
			selector = &metav1.LabelSelector{MatchLabels: map[string]string{"chart": "redis"}, MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: "instance", Operator: metav1.LabelSelectorOpIn, Values: []string{release, release + "-canary"}}}}
		}
		c.addPod("ns", labels)
		c.pdbs = append(c.pdbs, allowingAll("ns", release, selector))
	}
	budgets := New(c, time.Now).Budgets()
	if c.read != len(c.pods) {
		t.Errorf("the ledger has read %d pods, want each of the %d once", c.read, len(c.pods))
	}
	for _, pod := range c.pods {
		if tried := len(budgets.index.candidates(pod)); tried != 1 {
			t.Fatalf("%d PDBs are tried for %s, want only its own", tried, pod.Name)
		}
	}
}

func randomLabels(r *rand.Rand) map[string]string {
	labels := map[string]string{}
	for range r.IntN(3) {
		labels[fmt.Sprint("key", r.IntN(3))] = randomValue(r)
	}
	return labels
}

func randomValue(r *rand.Rand) string { return []string{"", "a", "b"}[r.IntN(3)] }

// randomSelector also returns nil, empty and invalid selectors.
func randomSelector(r *rand.Rand) *metav1.LabelSelector {
	if r.IntN(10) == 0 {
		return nil
	}
	operators := []metav1.LabelSelectorOperator{"In", "In", "NotIn", "Exists", "DoesNotExist"}
	selector := &metav1.LabelSelector{MatchLabels: randomLabels(r)}
	for range r.IntN(3) {
		expression := metav1.LabelSelectorRequirement{Key: fmt.Sprint("key", r.IntN(3)), Operator: operators[r.IntN(len(operators))]}
		for range r.IntN(3) {
			expression.Values = append(expression.Values, randomValue(r))
		}
		selector.MatchExpressions = append(selector.MatchExpressions, expression)
	}
	return selector
}

// PDBs come, go and change their selectors, up to three of them between two readings.
func TestIndexAgreesWithTheSelectors(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	c := &catalog{byKey: map[string][]*v1.Pod{}}
	for i := range 40 {
		c.addPod(fmt.Sprint("ns", i%2), randomLabels(r))
	}
	l := New(c, time.Now)
	for range 500 {
		for range 1 + r.IntN(3) {
			pdb := allowingAll(fmt.Sprint("ns", r.IntN(2)), fmt.Sprint("pdb", r.IntN(6)), randomSelector(r))
			c.pdbs = slices.DeleteFunc(c.pdbs, func(old *policyv1.PodDisruptionBudget) bool { return nameOf(old) == nameOf(pdb) })
			if r.IntN(3) > 0 {
				c.pdbs = append(c.pdbs, pdb)
			}
		}
		if last := len(c.pdbs) - 1; last >= 0 {
			c.pdbs[last] = c.pdbs[last].DeepCopy() // An update need not change the selector.
		}
		c.checkMatches(t, l.Budgets())
	}
}

func (c *catalog) checkMatches(t *testing.T, budgets *Budgets) {
	want := map[*v1.Pod][]string{}
	for _, pdb := range c.pdbs {
		var pods int32
		b := newBudget(pdb)
		for _, pod := range c.pods {
			if b.selects(pod) {
				want[pod] = append(want[pod], pdb.Name)
				pods++
			}
		}
		if got := budgets.Get(b.Name()).PDB.Status.DisruptionsAllowed; got != pods {
			t.Fatalf("%v: %d pods are counted, want %d", pdb.Spec.Selector, got, pods)
		}
	}
	for _, pod := range c.pods {
		var got []string
		for b := range budgets.Matching(pod) {
			got = append(got, b.PDB.Name)
		}
		slices.Sort(want[pod])
		if !slices.Equal(got, want[pod]) {
			t.Fatalf("%v matches %v, want %v", pod.Labels, got, want[pod])
		}
		for range budgets.Matching(pod) {
			break // The loop panics if the iterator goes on.
		}
		tally := budgets.Tally()
		tally.Try([]*v1.Pod{pod})
		if charged := slices.Collect(tally.Budgets()); len(charged) != len(got) {
			t.Fatalf("%v is charged to %d PDBs, want %v", pod.Labels, len(charged), got)
		}
	}
}
