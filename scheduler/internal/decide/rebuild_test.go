package decide

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
)

func (w *world) follow() {
	w.fatal(w.cache.UpdateSnapshot(logger, w.snapshot))
	w.fatal(w.state.follow(""))
}

func extraBudget(i, app int) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{Namespace: "default", Name: fmt.Sprintf("a-%04d", i),
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": fmt.Sprint("a", app)}}}}
}

func (w *world) setBudget(b *policyv1.PodDisruptionBudget) {
	w.fatal(w.factory.Policy().V1().PodDisruptionBudgets().Informer().GetStore().Add(b))
	w.noteBudget(b)
}

func extraNode(i int) *v1.Node {
	return &v1.Node{Name: fmt.Sprint("extra-", i)}
}

// orderAndAnswers returns what depends on the order of the cluster's objects.
func (w *world) orderAndAnswers() (lines []string) {
	c := w.state.cluster
	for _, b := range w.state.objects.charged {
		lines = append(lines, b.Name)
	}
	for _, n := range c.Nodes() {
		lines = append(lines, fmt.Sprint(n.Name, c.PodsOn(n)))
	}
	for cpu := int64(1000); cpu <= 5000; cpu += 500 {
		p := &preemption.Pod{Name: "urgent", Priority: 3, Requests: preemption.Resources{preemption.CPU: cpu}}
		r, err := new(preemption.Evaluator).Preempt(w.t.Context(), c, p)
		w.fatal(err)
		lines = append(lines, fmt.Sprint(r.Outcome, r.Delete, r.Violations, r.ClearNominations))
	}
	return lines
}

// One state follows each change by itself, and another all at once. Both then follow further random events.
func TestManyChangesAtOnceLeadToTheSameCluster(t *testing.T) {
	const changes = 2 * fewChanges
	for name, c := range map[string]struct {
		change   func(w *world, i int)
		rebuilds bool
	}{
		"nodes go":         {func(w *world, i int) { w.fatal(w.cache.RemoveNode(logger, extraNode(i))) }, true},
		"PDBs come":        {func(w *world, i int) { w.setBudget(extraBudget(changes+i, i)) }, true},
		"selectors change": {func(w *world, i int) { w.setBudget(extraBudget(i, i+2)) }, true},
		"PDBs go": {func(w *world, i int) {
			w.fatal(w.factory.Policy().V1().PodDisruptionBudgets().Informer().GetStore().Delete(extraBudget(i, i)))
			w.noteBudget(extraBudget(i, i))
		}, true},
		"statuses change": {func(w *world, i int) {
			b := extraBudget(i, i)
			b.Status.DisruptionsAllowed = 1
			w.setBudget(b)
		}, false},
		"PDBs come to many namespaces": {func(w *world, i int) {
			b := extraBudget(i, i)
			b.Namespace = b.Name
			w.setBudget(b)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			oneByOne, atOnce := newWorld(t, 3), newWorld(t, 3)
			both := func(times int, do func(w *world, i int)) {
				for i := range times {
					for _, w := range []*world{oneByOne, atOnce} {
						do(w, i)
						w.follow()
					}
				}
			}
			both(500, func(w *world, _ int) { w.step() })
			both(changes, func(w *world, i int) {
				w.cache.AddNode(logger, extraNode(i))
				w.setBudget(extraBudget(i, i))
			})
			before := atOnce.state.cluster
			for i := range changes {
				c.change(atOnce, i)
				c.change(oneByOne, i)
				oneByOne.follow()
			}
			atOnce.follow()
			if rebuilt := atOnce.state.cluster != before; rebuilt != c.rebuilds {
				t.Errorf("the cluster is rebuilt: %t, want %t", rebuilt, c.rebuilds)
			}
			for range 20 {
				diff := cmp.Diff(pictureOf(oneByOne.state.cluster), pictureOf(atOnce.state.cluster)) +
					cmp.Diff(oneByOne.orderAndAnswers(), atOnce.orderAndAnswers())
				if diff != "" {
					t.Fatalf("(- one by one, + at once):\n%s", diff)
				}
				both(10, func(w *world, _ int) { w.step() })
			}
		})
	}
}
