package decide

import (
	"context"
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/kube/stable/ledger"
	informed "example.com/preemption/scheduler/internal/ledger"
)

type preemptPod = func(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, victim *v1.Pod, plugin string) (bool, error)

// evictions reports the work of a profile's executor to the ledger.
type evictions struct {
	executor *upstream.Executor
	evict    preemptPod       // the executor's own
	ledger   *informed.Shared // nil without Enforce
	client   kubernetes.Interface

	mu     sync.Mutex
	latest map[types.UID]*round // by preemptor
}

// A round is one decision to evict.
type round struct {
	pod         *v1.Pod // the preemptor, or a member of it
	node        string
	reservation *ledger.Reservation
	victims     *extenderv1.Victims // identifies the executor's candidate once that is known
}

func (e *evictions) attach(l *informed.Shared, client kubernetes.Interface) {
	e.ledger, e.client, e.latest = l, client, map[types.UID]*round{}
	e.evict, e.executor.PreemptPod = e.executor.PreemptPod, e.preemptPod
}

func (e *evictions) tracked() bool { return e.ledger != nil && e.ledger.Enabled() }

// reserve is the ledger's Reserve, if any profile tracks budgets.
func (e *evictions) reserve(victims []*v1.Pod, respect bool) (*ledger.Reservation, []*ledger.Budget) {
	if !e.tracked() {
		return nil, nil
	}
	return e.ledger.Reserve(victims, respect)
}

// begin records the reservation, which may be nil, for a pod's next evictions.
func (e *evictions) begin(pod *v1.Pod, node string, reservation *ledger.Reservation) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if reservation == nil {
		delete(e.latest, pod.UID)
		return
	}
	e.latest[pod.UID] = &round{pod: pod, node: node, reservation: reservation}
}

func (e *evictions) preemptPod(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, victim *v1.Pod, plugin string) (bool, error) {
	if !e.tracked() {
		return e.evict(ctx, c, preemptor, victim, plugin)
	}
	return e.under(e.reservationFor(c, preemptor))(ctx, c, preemptor, victim, plugin)
}

// under returns the executor's eviction, reported to a reservation unless that is nil.
func (e *evictions) under(reservation *ledger.Reservation) preemptPod {
	if reservation == nil {
		return e.evict
	}
	return func(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, victim *v1.Pod, plugin string) (bool, error) {
		if start, err := reservation.Start(victim); !start {
			return false, err
		}
		inMemory, err := e.evict(ctx, c, preemptor, victim, plugin)
		outcome := ledger.Evicted
		if err != nil {
			reservation.Cancel() // the executor skips the rest
			outcome = e.readBack(ctx, victim)
		} else if inMemory {
			outcome = ledger.Stayed
		}
		reservation.Finish(victim, outcome)
		return inMemory, err
	}
}

// readBack asks the API server what became of a pod, since a failed request may have been
// carried out.
func (e *evictions) readBack(ctx context.Context, pod *v1.Pod) ledger.Outcome {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ledger.Doubt)
	defer cancel()
	latest, err := e.client.CoreV1().Pods(pod.Namespace).Get(ctx, pod.Name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return ledger.Evicted
	case err != nil:
		return ledger.Unknown
	case latest.UID != pod.UID || latest.DeletionTimestamp != nil:
		return ledger.Evicted
	}
	return ledger.Stayed
}

// reservationFor returns the reservation of a candidate. Victims that kube-scheduler chose in a
// profile without a policy first become known here.
func (e *evictions) reservationFor(c upstream.Candidate, preemptor upstream.ExecutorPreemptor) *ledger.Reservation {
	e.mu.Lock()
	defer e.mu.Unlock()
	r := e.latest[preemptor.UID()]
	if r == nil || r.victims != nil && r.victims != c.Victims() {
		r = &round{pod: slices.Collect(maps.Values(preemptor.Pods()))[0], node: c.Name()}
		r.reservation, _ = e.ledger.Reserve(c.Victims().Pods, false)
		e.latest[preemptor.UID()] = r
	}
	r.victims = c.Victims()
	return r.reservation
}

// prune forgets the finished rounds of preemptors that are no longer pending.
func (e *evictions) prune(pending func(*v1.Pod) bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.latest, func(_ types.UID, r *round) bool { return !pending(r.pod) && r.reservation.Settled() })
}

// waitsOn returns the node on which a pod's own victims are still leaving, or "". kube-scheduler
// asks the same of the pod's status and the snapshot, both of which may not show it yet.
func (e *evictions) waitsOn(handle fwk.Handle, pod *v1.Pod, statuses fwk.NodeToStatusReader) string {
	e.mu.Lock()
	r := e.latest[pod.UID]
	e.mu.Unlock()
	if r == nil || statuses.Get(r.node).Code() != fwk.Unschedulable {
		return ""
	}
	node, err := handle.SnapshotSharedLister().NodeInfos().Get(r.node)
	if err != nil ||
		!slices.ContainsFunc(node.GetPods(), func(p fwk.PodInfo) bool { return r.reservation.Evicts(p.GetPod().UID) }) ||
		!slices.ContainsFunc(handle.NominatedPodsForNode(r.node), func(p fwk.PodInfo) bool { return p.GetPod().UID == pod.UID }) {
		return ""
	}
	return r.node
}
