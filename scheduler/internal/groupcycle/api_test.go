package groupcycle

import (
	"fmt"
	"sync"
	"testing"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"example.com/preemption/internal/testkit/groupcycle"
)

var (
	podResource = v1.SchemeGroupVersion.WithResource("pods")
	pdbResource = policyv1.SchemeGroupVersion.WithResource("poddisruptionbudgets")
)

// An apiServer adds to the fake clientset what that lacks: bindings, graceful deletion, and the status of PDBs.
type apiServer struct {
	t      *testing.T
	client *fake.Clientset

	mu    sync.Mutex
	store *versionedStore
	tally groupcycle.Tally
}

func newAPIServer(t *testing.T, w *groupcycle.World) *apiServer {
	client := fake.NewSimpleClientset()
	a := &apiServer{t: t, client: client, store: &versionedStore{ObjectTracker: client.Tracker()}}
	a.tally.OneByOne = w.OneByOne
	client.PrependReactor("*", "pods", a.servePods)
	return a
}

func (a *apiServer) create(objects []runtime.Object) {
	for _, o := range objects {
		if err := a.store.Add(o); err != nil {
			a.t.Fatal(err)
		}
	}
}

func (a *apiServer) answer() groupcycle.Answer {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.tally.Answer()
}

// terminateVictims removes the next victims, and returns their number.
func (a *apiServer) terminateVictims() int {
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

func (a *apiServer) servePods(action clienttesting.Action) (handled bool, result runtime.Object, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case action.GetSubresource() == "binding":
		binding := action.(clienttesting.CreateAction).GetObject().(*v1.Binding)
		return true, binding, a.bind(binding.Name, binding.Target.Name)
	case action.GetVerb() == "delete":
		return true, nil, a.evict(action.(clienttesting.DeleteAction).GetName())
	case action.GetVerb() == "patch":
		return clienttesting.ObjectReaction(a.store)(action)
	}
	return false, nil, nil
}

func (a *apiServer) pod(name string) (*v1.Pod, error) {
	o, err := a.store.Get(podResource, groupcycle.Namespace, name)
	if err != nil {
		return nil, err
	}
	return o.(*v1.Pod), nil
}

func (a *apiServer) bind(name, node string) error {
	pod, err := a.pod(name)
	if err != nil {
		return err
	}
	a.t.Logf("%s, nominated to [%s], is bound to %s", name, pod.Status.NominatedNodeName, node)
	a.tally.Bind()
	pod.Spec.NodeName, pod.Status.NominatedNodeName, pod.Status.StartTime = node, "", new(metav1.NewTime(groupcycle.Epoch))
	return a.store.Update(podResource, pod, groupcycle.Namespace)
}

func (a *apiServer) evict(name string) error {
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
func (a *apiServer) chargePDB(victim *v1.Pod) error {
	o, err := a.store.Get(pdbResource, groupcycle.Namespace, victim.Labels[groupcycle.AppLabel])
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

// A versionedStore gives each change a new resource version, without which the scheduler would ignore it.
type versionedStore struct {
	clienttesting.ObjectTracker
	version int
}

func (s *versionedStore) Update(kind schema.GroupVersionResource, o runtime.Object, namespace string, _ ...metav1.UpdateOptions) error {
	s.version++
	o.(metav1.Object).SetResourceVersion(fmt.Sprint(s.version))
	return s.ObjectTracker.Update(kind, o, namespace)
}

// Patch is given the object with the patch applied.
func (s *versionedStore) Patch(kind schema.GroupVersionResource, o runtime.Object, namespace string, _ ...metav1.PatchOptions) error {
	return s.Update(kind, o, namespace)
}
