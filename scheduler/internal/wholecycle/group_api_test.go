package wholecycle

import (
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"example.com/preemption/internal/testkit/groupcycle"
)

// A groupServer binds and evicts pods, keeps the status of PDBs, and counts what the scheduler has done.
type groupServer struct {
	*apiServer
	tally *groupcycle.Tally
}

func newGroupServer(t *testing.T, w *groupcycle.World) *groupServer {
	a := &groupServer{tally: w.NewTally()}
	a.apiServer = newAPIServer(t, a)
	return a
}

// objectsBesidesPods returns a world's nodes, groups and PDBs.
func objectsBesidesPods(w *groupcycle.World) (objects []runtime.Object) {
	for _, n := range w.Nodes {
		objects = append(objects, nodeOf(n))
	}
	objects = append(objects, podGroup(groupcycle.Job, groupcycle.Priority, w.MinCount))
	objects = append(objects, groupsOf(w.Groups)...)
	for app, allowed := range w.Budgets {
		objects = append(objects, pdbOf(allowed, app))
	}
	return objects
}

func pods(w *groupcycle.World) (objects []runtime.Object) {
	for _, p := range slices.Concat(w.Running, w.Pending, w.Nominees) {
		objects = append(objects, podOf(p))
	}
	return objects
}

func (a *groupServer) answer() groupcycle.Answer {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.tally.Answer(a.nominationOf)
}

// terminateVictims removes the next victims, and returns their number.
func (a *groupServer) terminateVictims() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	gone := a.tally.Terminate()
	for _, name := range gone {
		a.t.Logf("%s is gone", name)
		if err := a.store.Delete(podResource, groupcycle.Namespace, name); err != nil {
			a.t.Fatal(err)
		}
	}
	return len(gone)
}

func (a *groupServer) bind(name, node string) error {
	pod, err := a.pod(name)
	if err != nil {
		return err
	}
	a.t.Logf("%s, nominated to [%s], is bound to %s", name, pod.Status.NominatedNodeName, node)
	a.tally.Bind()
	pod.Spec.NodeName, pod.Status.NominatedNodeName, pod.Status.StartTime = node, "", new(metav1.NewTime(groupcycle.Epoch))
	return a.store.Update(podResource, pod, groupcycle.Namespace)
}

func (a *groupServer) evict(name string) error {
	pod, err := a.pod(name)
	if err != nil || pod.DeletionTimestamp != nil {
		return err
	}
	a.t.Logf("%s is evicted from %s", name, pod.Spec.NodeName)
	a.tally.Evict(name)
	if err := a.chargePDB(pod); err != nil {
		return err
	}
	pod.DeletionTimestamp = new(metav1.Now())
	return a.store.Update(podResource, pod, groupcycle.Namespace)
}

// chargePDB counts a victim against its PDB at once, as Cluster.CommitGroup does.
func (a *groupServer) chargePDB(victim *v1.Pod) error {
	o, err := a.store.Get(pdbResource, groupcycle.Namespace, victim.Labels[groupcycle.AppLabel])
	if apierrors.IsNotFound(err) {
		o, err = a.store.Get(pdbResource, groupcycle.Namespace, groupcycle.AnyApp)
	}
	if apierrors.IsNotFound(err) {
		return nil
	} else if err != nil {
		return err
	}
	pdb := o.(*policyv1.PodDisruptionBudget)
	pdb.Status.DisruptionsAllowed = max(0, pdb.Status.DisruptionsAllowed-1)
	if pdb.Status.DisruptedPods == nil {
		pdb.Status.DisruptedPods = map[string]metav1.Time{}
	}
	pdb.Status.DisruptedPods[victim.Name] = metav1.Now()
	return a.store.Update(pdbResource, pdb, groupcycle.Namespace)
}
