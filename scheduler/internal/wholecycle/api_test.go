package wholecycle

import (
	"fmt"
	"sync"
	"testing"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"example.com/preemption/internal/testkit/groupcycle"
)

var (
	podResource  = v1.SchemeGroupVersion.WithResource("pods")
	nodeResource = v1.SchemeGroupVersion.WithResource("nodes")
	pdbResource  = policyv1.SchemeGroupVersion.WithResource("poddisruptionbudgets")
)

// An apiServer is a fake clientset that passes on the requests which that cannot serve: bindings and graceful deletions.
type apiServer struct {
	t      *testing.T
	client *fake.Clientset

	mu    sync.Mutex // held during each request for a pod
	store *versionedStore
	kubelets
}

// kubelets stand in for the nodes.
type kubelets interface {
	bind(pod, node string) error
	evict(pod string) error
}

func newAPIServer(t *testing.T, k kubelets) *apiServer {
	client := fake.NewSimpleClientset()
	a := &apiServer{t: t, client: client, store: &versionedStore{ObjectTracker: client.Tracker()}, kubelets: k}
	client.PrependReactor("*", "pods", a.servePods)
	return a
}

func (a *apiServer) check(err error) {
	if err != nil {
		a.t.Helper()
		a.t.Fatal(err)
	}
}

func (a *apiServer) create(objects ...runtime.Object) {
	for _, o := range objects {
		a.check(a.store.Add(o))
	}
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

func (a *apiServer) nominationOf(name string) string {
	pod, err := a.pod(name)
	a.check(err)
	return pod.Status.NominatedNodeName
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
