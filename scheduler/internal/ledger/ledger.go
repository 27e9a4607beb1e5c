// Package ledger tracks what PodDisruptionBudgets allow while their statuses lag behind
// evictions.
//
// It does not subtract evictions from a status, because nothing says which of them a status
// already shows. It counts the healthy pods itself, leaves out those that are being evicted,
// and takes the smaller of that margin and the status. So an eviction counts exactly once, and
// a new process finds all it needs in the pods.
package ledger

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corelisters "k8s.io/client-go/listers/core/v1"
	policylisters "k8s.io/client-go/listers/policy/v1"
	"k8s.io/client-go/tools/cache"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// doubt is how long an eviction of unknown outcome counts: one that an earlier leader began,
// or one whose result could not be read back.
const doubt = 10 * time.Second

// A Ledger is shared by all profiles of a scheduler. It is safe for concurrent use.
type Ledger struct {
	client kubernetes.Interface
	pods   cache.SharedIndexInformer
	lister corelisters.PodLister
	pdbs   policylisters.PodDisruptionBudgetLister
	now    func() time.Time

	mu        sync.Mutex
	enabled   bool
	evictions map[types.UID]*eviction
	budgets   *Budgets
	stale     map[*Budget]bool // their pods have changed
}

// An eviction is kept until its pod is gone. One that has failed stays too, so that the
// condition it left on the pod is not taken for another leader's eviction.
type eviction struct {
	pod          *v1.Pod
	reservations int
	until        time.Time // it counts until then without a reservation
}

var shared sync.Map // informers.SharedInformerFactory to *Ledger

// For returns the ledger of the scheduler that owns the informers.
func For(ctx context.Context, factory informers.SharedInformerFactory, client kubernetes.Interface) *Ledger {
	pods := factory.Core().V1().Pods()
	l, found := shared.LoadOrStore(factory, &Ledger{
		client: client, pods: pods.Informer(), lister: pods.Lister(), now: time.Now,
		pdbs:      factory.Policy().V1().PodDisruptionBudgets().Lister(),
		evictions: map[types.UID]*eviction{}, budgets: &Budgets{}, stale: map[*Budget]bool{},
	})
	if !found {
		context.AfterFunc(ctx, func() { shared.Delete(factory) })
	}
	return l.(*Ledger)
}

// Enable starts the tracking, which costs an index of pods by label.
func (l *Ledger) Enable() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.enabled {
		return nil
	}
	if err := l.pods.AddIndexers(cache.Indexers{byLabel: indexKeys}); err != nil {
		return fmt.Errorf("indexing pods: %w", err)
	}
	if _, err := l.pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(pod any) { l.podChanged(nil, podOf(pod)) },
		UpdateFunc: func(old, pod any) { l.podChanged(podOf(old), podOf(pod)) },
		DeleteFunc: func(old any) { l.podChanged(podOf(old), nil) },
	}); err != nil {
		return fmt.Errorf("watching pods: %w", err)
	}
	l.enabled = true
	return nil
}

// Enabled reports whether any profile has called Enable.
func (l *Ledger) Enabled() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.enabled
}

func podOf(object any) *v1.Pod {
	if tombstone, ok := object.(cache.DeletedFinalStateUnknown); ok {
		object = tombstone.Obj
	}
	pod, _ := object.(*v1.Pod)
	return pod
}

func (l *Ledger) podChanged(old, pod *v1.Pod) {
	if old != nil && pod != nil && old.UID == pod.UID && maps.Equal(old.Labels, pod.Labels) && marked(old) == marked(pod) &&
		podutil.IsPodReady(old) == podutil.IsPodReady(pod) && old.DeletionTimestamp.Equal(pod.DeletionTimestamp) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range []*v1.Pod{old, pod} {
		if p != nil {
			l.invalidate(p)
		}
	}
	if old != nil && (pod == nil || pod.UID != old.UID) {
		delete(l.evictions, old.UID)
	}
}

func (l *Ledger) invalidate(pod *v1.Pod) {
	for b := range l.budgets.matching(pod) {
		l.stale[b] = true
	}
}

// marked reports whether a scheduler has announced the pod's eviction.
func marked(pod *v1.Pod) bool {
	_, c := podutil.GetPodCondition(&pod.Status, v1.DisruptionTarget)
	return c != nil && c.Status == v1.ConditionTrue && c.Reason == v1.PodReasonPreemptionByScheduler
}

// Budgets returns the PDBs as they stand now. It returns the same pointer, and the same
// pointer for each budget, for as long as nothing changes.
func (l *Ledger) Budgets() *Budgets {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refresh()
}

func (l *Ledger) refresh() *Budgets {
	now := l.now()
	for _, e := range l.evictions {
		if !e.until.IsZero() && !now.Before(e.until) {
			e.until = time.Time{}
			l.invalidate(e.pod)
		}
	}
	pdbs, _ := l.pdbs.List(labels.Everything()) // listers of informers do not fail
	list := make([]*Budget, len(pdbs))
	changed := len(pdbs) != len(l.budgets.byName)
	for i, pdb := range pdbs {
		old := l.budgets.Get(types.NamespacedName{Namespace: pdb.Namespace, Name: pdb.Name})
		list[i] = old
		if old == nil || old.source != pdb || l.stale[old] {
			if b := l.count(pdb); old == nil || !old.equal(b) {
				list[i], changed = b, true
			}
		}
	}
	clear(l.stale)
	if changed {
		l.budgets = newBudgets(list)
	}
	return l.budgets
}

// count works out what a PDB allows, and which of its pods cost nothing to evict.
func (l *Ledger) count(pdb *policyv1.PodDisruptionBudget) *Budget {
	b := newBudget(pdb)
	status, free := &b.PDB.Status, map[string]metav1.Time{}
	var healthy int32
	var unhealthy []*v1.Pod
	for _, pod := range l.podsOf(b) {
		_, granted := pdb.Status.DisruptedPods[pod.Name]
		switch {
		case granted || pod.DeletionTimestamp != nil:
			free[pod.Name] = metav1.Time{}
		case l.evicting(pod) || !podutil.IsPodReady(pod):
			unhealthy = append(unhealthy, pod)
		default:
			healthy++
		}
	}
	status.DisruptionsAllowed = max(0, min(status.DisruptionsAllowed, healthy-status.DesiredHealthy))
	known := reliable(pdb)
	if !known {
		status.DisruptionsAllowed = 0
	}

	// As with the eviction API, a pod that adds nothing to the budget may go if the budget is met.
	met := known && status.ExpectedPods > 0 && min(healthy, status.CurrentHealthy) >= status.DesiredHealthy
	always := pdb.Spec.UnhealthyPodEvictionPolicy != nil && *pdb.Spec.UnhealthyPodEvictionPolicy == policyv1.AlwaysAllow
	for _, pod := range unhealthy {
		if met || always && !podutil.IsPodReady(pod) {
			free[pod.Name] = metav1.Time{}
		}
	}
	status.DisruptedPods = free
	return b
}

// reliable reports whether the disruption controller has computed the status for this spec.
func reliable(pdb *policyv1.PodDisruptionBudget) bool {
	c := meta.FindStatusCondition(pdb.Status.Conditions, policyv1.DisruptionAllowedCondition)
	return pdb.Status.ObservedGeneration >= pdb.Generation && (c == nil || c.Reason != policyv1.SyncFailedReason)
}

// evicting reports whether a pod that is not terminating yet is about to be.
func (l *Ledger) evicting(pod *v1.Pod) bool {
	e := l.evictions[pod.UID]
	if e == nil && marked(pod) {
		// The executor marks a pod before it deletes it: the deletion may be on its way.
		e = &eviction{pod: pod, until: l.now().Add(doubt)}
		l.evictions[pod.UID] = e
	}
	return e != nil && (e.reservations > 0 || !e.until.IsZero())
}

// exists reports whether the informer has this very pod, not another of its name.
func (l *Ledger) exists(pod *v1.Pod) bool {
	latest, err := l.lister.Pods(pod.Namespace).Get(pod.Name)
	return err == nil && latest.UID == pod.UID
}

const byLabel = "preemption-ledger"

func labelKey(namespace, key, value string) string { return namespace + " " + key + "=" + value }

func indexKeys(object any) ([]string, error) {
	pod := podOf(object)
	keys := append(make([]string, 0, 1+len(pod.Labels)), pod.Namespace)
	for key, value := range pod.Labels {
		keys = append(keys, labelKey(pod.Namespace, key, value))
	}
	return keys, nil
}

// podsOf returns the pods that a budget selects, starting from its rarest label.
func (l *Ledger) podsOf(b *Budget) []*v1.Pod {
	if b.source.Spec.Selector == nil {
		return nil
	}
	keys := []string{b.PDB.Namespace}
	if required := b.source.Spec.Selector.MatchLabels; len(required) > 0 {
		keys = keys[:0]
		for key, value := range required {
			keys = append(keys, labelKey(b.PDB.Namespace, key, value))
		}
	}
	var fewest []any
	for i, key := range keys {
		if objects, _ := l.pods.GetIndexer().ByIndex(byLabel, key); i == 0 || len(objects) < len(fewest) { // Enable added the index
			fewest = objects
		}
	}
	var pods []*v1.Pod
	for _, object := range fewest {
		if pod := podOf(object); b.selector.Matches(labels.Set(pod.Labels)) {
			pods = append(pods, pod)
		}
	}
	return pods
}
