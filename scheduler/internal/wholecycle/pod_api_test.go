package wholecycle

import (
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"example.com/preemption/internal/testkit/groupcycle"
	"example.com/preemption/internal/testkit/podcycle"
)

// A podServer shows a platform to the scheduler. It only collects the scheduler's requests, which the platform carries out.
type podServer struct {
	*apiServer
	world *podcycle.World

	boundTo string
	evicted []string
}

func newPodServer(t *testing.T, w *podcycle.World) *podServer {
	a := &podServer{world: w}
	a.apiServer = newAPIServer(t, a)
	a.create(groupsOf(w.Groups)...)
	return a
}

func (a *podServer) bind(_, node string) error {
	a.boundTo = node
	return nil
}

func (a *podServer) evict(name string) error {
	a.evicted = append(a.evicted, name)
	return nil
}

// takeRequests returns what the scheduler has asked for since the last call.
func (a *podServer) takeRequests() (boundTo string, evicted []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	boundTo, evicted = a.boundTo, a.evicted
	a.boundTo, a.evicted = "", nil
	return boundTo, evicted
}

// catchUp lets the scheduler's goroutines finish their work. It takes a moment, so that no two pods enter the queue at the
// same instant.
func catchUp() {
	time.Sleep(time.Microsecond)
	synctest.Wait()
}

func (a *podServer) put(kind schema.GroupVersionResource, namespace string, o runtime.Object) {
	if err := a.store.Update(kind, o, namespace); err != nil {
		a.create(o)
	}
	catchUp()
}

func (a *podServer) NodeChanged(n *groupcycle.Node) { a.put(nodeResource, "", nodeOf(*n)) }

func (a *podServer) NodeGone(n *groupcycle.Node) {
	a.check(a.store.Delete(nodeResource, "", n.Name))
	catchUp()
}

func (a *podServer) PodChanged(p *podcycle.Pod) {
	pod := podOf(*p.Pod)
	if old, err := a.pod(p.Name); err == nil {
		pod.Status.Conditions = old.Status.Conditions // the scheduler marks its victims there
	}
	if p.Deleted {
		pod.DeletionTimestamp = new(metav1.Now())
	}
	a.put(podResource, groupcycle.Namespace, pod)
	a.updatePDBOf(p)
}

func (a *podServer) PodGone(p *podcycle.Pod) {
	a.check(a.store.Delete(podResource, groupcycle.Namespace, p.Name))
	catchUp()
	a.updatePDBOf(p)
}

// updatePDBOf lists no victim among the disrupted pods, because kube-scheduler does not use the Eviction API.
func (a *podServer) updatePDBOf(p *podcycle.Pod) {
	for _, b := range a.world.Budgets {
		if b.Covers(p) {
			a.put(pdbResource, groupcycle.Namespace, pdbOf(a.world.Allowed(b), b.Apps...))
		}
	}
}
