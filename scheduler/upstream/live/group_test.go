//go:build live

package live

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
)

// A gang needs ten whole nodes, whose pods are young and under a PDB. It keeps the room that frees
// up while it waits, and other pods are scheduled while its evictions hang.
func TestGroupUnderAPolicy(t *testing.T) {
	const nodes, perNode = 10, 4
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	c := newCluster(t)
	c.class("low", 100)
	c.class("urgent", 1000)
	for i := range nodes {
		c.node(fmt.Sprint("node-", i), fmt.Sprint(perNode))
	}
	c.startSchedulerWith(strings.NewReplacer("# budgets", "budgets", "# minRunTime", "minRunTime"), "--feature-gates=GenericWorkload=true")
	c.pod("first", "", "low", "other", "0", time.Time{})
	c.awaitPods("first", 1, bound)

	started := time.Now().Add(30*time.Second - 10*time.Minute)
	const victims = nodes*perNode - 1 // one CPU is free
	for i := range victims {
		c.pod(fmt.Sprint("web-", i), fmt.Sprint("node-", i%nodes), "low", "web", "1", started)
	}
	c.allowAll("web", victims)
	c.gang("gang", "urgent", nodes, fmt.Sprint(perNode))
	c.awaitPods("gang", nodes, func(p *v1.Pod) bool { return p.Status.NominatedNodeName != "" })
	c.eventually("the reason in the group's condition", func() (bool, error) {
		group, err := c.SchedulingV1beta1().PodGroups("default").Get(t.Context(), "gang", metav1.GetOptions{})
		return err == nil && strings.Contains(fmt.Sprint(group.Status.Conditions), "Victims are protected by minRunTime"), err
	})
	c.pod("overtaker", "", "low", "other", "1", time.Time{})
	c.awaitPods("overtaker", 1, func(p *v1.Pod) bool { return !bound(p) && len(p.Status.Conditions) > 0 })

	c.eventually("the first eviction", func() (bool, error) { return isClosed(c.gate.held), nil })
	if age := time.Since(started); age < 10*time.Minute-time.Second { // start times have whole seconds
		t.Errorf("a pod is evicted after %v", age)
	}
	c.pod("meanwhile", "", "low", "other", "0", time.Time{})
	c.awaitPods("meanwhile", 1, bound)

	c.gate.open()
	c.awaitPods("web", victims, func(p *v1.Pod) bool { return p.DeletionTimestamp != nil && targeted(p) })
	c.finishTerminating()
	c.awaitPods("gang", nodes, bound)
	if deleted := c.gate.deletions(); len(deleted) > 0 {
		t.Errorf("deleted instead of evicted: %v", deleted)
	}
}

// Four workers fit on one node. kube-scheduler would spread them, and evict a pod on each of four.
func TestGroupGetsTheLibrarysPlan(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	c := newCluster(t)
	c.class("low", 100)
	c.class("urgent", 1000)
	for i := range 4 {
		c.node(fmt.Sprint("node-", i), "4")
		c.pod(fmt.Sprint("batch-", i), fmt.Sprint("node-", i), "low", "batch", "4", time.Now().Add(-time.Hour))
	}
	c.startSchedulerWith(strings.NewReplacer(), "--feature-gates=GenericWorkload=true")
	c.gate.open()
	c.gang("gang", "urgent", 4, "1")
	c.awaitPods("gang", 4, func(p *v1.Pod) bool { return p.Status.NominatedNodeName != "" })
	c.awaitPods("batch", 1, func(p *v1.Pod) bool { return p.DeletionTimestamp != nil && targeted(p) })
	c.finishTerminating()
	c.awaitPods("gang", 4, bound)
	c.awaitPods("batch", 3, func(p *v1.Pod) bool { return p.DeletionTimestamp == nil })
}

func TestGroupGivesUpTheRoomThatItKept(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	c := newCluster(t)
	c.class("low", 100)
	c.class("urgent", 1000)
	for i := range 2 {
		c.node(fmt.Sprint("node-", i), "2")
		c.pod(fmt.Sprint("young-", i), fmt.Sprint("node-", i), "low", "young", "1", time.Now())
	}
	c.startSchedulerWith(strings.NewReplacer("# neverEvict", "neverEvict", "# minRunTime", "minRunTime"), "--feature-gates=GenericWorkload=true")
	c.gang("gang", "urgent", 2, "2")
	c.awaitPods("gang", 2, func(p *v1.Pod) bool { return p.Status.NominatedNodeName != "" })

	_, err := c.CoreV1().Pods("default").Patch(t.Context(), "young-0", types.MergePatchType,
		[]byte(`{"metadata": {"labels": {"example.com/never-evict": "true"}}}`), metav1.PatchOptions{})
	c.fatal(err)
	c.awaitPods("gang", 2, func(p *v1.Pod) bool { return p.Status.NominatedNodeName == "" })
	c.pod("small", "", "low", "other", "1", time.Time{})
	c.awaitPods("small", 1, bound)
}

// A gang has evicted two batch pods on each of two nodes. While they terminate, a higher pod takes the free
// cpu of the first node, where only a database is left. That member moves, and the other stays.
func TestResumedGroupSparesAMoreImportantPod(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	c := newCluster(t)
	c.gate.open()
	for class, priority := range map[string]int32{"low": 100, "database": 500, "urgent": 1000, "higher": 2000} {
		c.class(class, priority)
	}
	old := time.Now().Add(-time.Hour)
	for i := range 2 {
		node := fmt.Sprint("node-", i)
		c.node(node, "4")
		c.pod(fmt.Sprint("db-", i), node, "database", "db", "1", old)
		c.pod(fmt.Sprint("batch-a", i), node, "low", "batch", "1", old)
		c.pod(fmt.Sprint("batch-b", i), node, "low", "batch", "1", old)
	}
	c.startSchedulerWith(strings.NewReplacer("# budgets", "budgets"), "--feature-gates=GenericWorkload=true")
	c.gang("gang", "urgent", 2, "3")
	terminating := func(p *v1.Pod) bool { return p.DeletionTimestamp != nil }
	c.awaitPods("batch", 4, terminating)

	c.pod("other", "node-2", "low", "batch", "4", old)
	c.node("node-2", "4")
	c.pod("agent", "node-0", "higher", "agent", "1", old)
	c.awaitPods("other", 1, terminating)
	c.finishTerminating()
	c.awaitPods("gang", 2, bound)
	c.awaitPods("db", 2, func(p *v1.Pod) bool { return !terminating(p) })
}

func bound(p *v1.Pod) bool { return p.Spec.NodeName != "" }

// awaitPods waits until so many pods of a name prefix pass a test.
func (c *cluster) awaitPods(prefix string, want int, test func(*v1.Pod) bool) {
	c.t.Helper()
	c.eventually(fmt.Sprint(want, " pods named ", prefix), func() (bool, error) {
		got := 0
		for name, p := range c.pods() {
			if strings.HasPrefix(name, prefix) && test(p) {
				got++
			}
		}
		return got == want, nil
	})
}

// allowAll creates a PDB that allows the eviction of all pods of an app. No controller runs here.
func (c *cluster) allowAll(app string, pods int32) {
	pdbs := c.PolicyV1().PodDisruptionBudgets("default")
	pdb, err := pdbs.Create(c.t.Context(), &policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Name: app},
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}}}, metav1.CreateOptions{})
	c.fatal(err)
	pdb.Status = policyv1.PodDisruptionBudgetStatus{ObservedGeneration: pdb.Generation, ExpectedPods: pods, CurrentHealthy: pods, DisruptionsAllowed: pods}
	_, err = pdbs.UpdateStatus(c.t.Context(), pdb, metav1.UpdateOptions{})
	c.fatal(err)
}

// gang creates a pod group and its pending members.
func (c *cluster) gang(name, class string, members int32, cpu string) {
	c.eventually("creating pod group "+name, func() (bool, error) { // admission learns of the class late
		_, err := c.SchedulingV1beta1().PodGroups("default").Create(c.t.Context(), &schedulingv1beta1.PodGroup{ObjectMeta: metav1.ObjectMeta{Name: name},
			Spec: schedulingv1beta1.PodGroupSpec{PriorityClassName: class,
				SchedulingPolicy: schedulingv1beta1.PodGroupSchedulingPolicy{Gang: &schedulingv1beta1.GangSchedulingPolicy{MinCount: members}}}}, metav1.CreateOptions{})
		return err == nil, err
	})
	for i := range members {
		_, err := c.CoreV1().Pods("default").Create(c.t.Context(), &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint(name, "-", i)},
			Spec: v1.PodSpec{SchedulerName: schedulerName, PriorityClassName: class, SchedulingGroup: &v1.PodSchedulingGroup{PodGroupName: &name},
				Containers: []v1.Container{{Name: "c", Image: "none", Resources: v1.ResourceRequirements{Requests: v1.ResourceList{v1.ResourceCPU: resource.MustParse(cpu)}}}}}}, metav1.CreateOptions{})
		c.fatal(err)
	}
}
