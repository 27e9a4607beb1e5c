// Package ledger tracks what PodDisruptionBudgets allow while their statuses lag behind
// evictions.
//
// It does not subtract evictions from a status, because nothing says which of them a status
// already shows. It counts the healthy pods itself, leaves out those that are being evicted,
// and takes the smaller of that margin and the status. So an eviction counts exactly once, and
// a new process finds all it needs in the pods.
//
// The tracker of package stable and the scheduler plugin share it. Most programs need only
// that tracker.
package ledger

import (
	"maps"
	"reflect"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Doubt is how long an eviction of unknown outcome counts: one that an earlier leader began,
// or one whose result could not be read back.
const Doubt = 10 * time.Second

// A Source has the latest pods and PDBs. It must not call the ledger.
type Source interface {
	PDBs() []*policyv1.PodDisruptionBudget
	// Pod returns the pod of that name, or nil.
	Pod(namespace, name string) *v1.Pod
	// Indexed returns the pods that have the key among their [IndexKeys].
	Indexed(key string) []*v1.Pod
	// Evicting reports a pod whose eviction is decided, for callers that make no [Reservation].
	Evicting(*v1.Pod) bool
}

// A ShrinkingSource is a Source that knows StatefulSets too. Without that, the pods that a shrinking
// StatefulSet has yet to remove count as replicas that its PDB needs.
type ShrinkingSource interface {
	Source
	// ShrinkingTo returns the replicas of a StatefulSet that is being scaled down, or else false.
	// Call [Ledger.RecountNamespace] when the answer changes.
	ShrinkingTo(namespace string, set *metav1.OwnerReference) (replicas int32, shrinking bool)
}

// A Ledger corrects the PDBs of a source. It is safe for concurrent use.
type Ledger struct {
	source Source
	now    func() time.Time

	mu        sync.Mutex
	evictions map[types.UID]*eviction
	scales    map[types.NamespacedName]scale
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

// New returns a ledger that reads the time from now. Tell it of every change of a pod.
func New(source Source, now func() time.Time) *Ledger {
	return &Ledger{
		source: source, now: now, budgets: &Budgets{},
		evictions: map[types.UID]*eviction{}, scales: map[types.NamespacedName]scale{}, stale: map[*Budget]bool{},
	}
}

// PodChanged takes note of a change in the source. Old is nil for a new pod, and pod for a deleted
// one.
func (l *Ledger) PodChanged(old, pod *v1.Pod) {
	if old != nil && pod != nil && countsAlike(old, pod) {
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
	for b := range l.budgets.Matching(pod) {
		l.stale[b] = true
	}
}

// Recount takes note that [Source.Evicting] has changed for the pod.
func (l *Ledger) Recount(pod *v1.Pod) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.invalidate(pod)
}

// RecountNamespace takes note that [ShrinkingSource.ShrinkingTo] has changed for a StatefulSet.
func (l *Ledger) RecountNamespace(namespace string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, b := range l.budgets.byName {
		if name.Namespace == namespace {
			l.stale[b] = true
		}
	}
}

func countsAlike(a, b *v1.Pod) bool {
	return a.UID == b.UID && maps.Equal(a.Labels, b.Labels) && a.Status.Phase == b.Status.Phase && ready(a) == ready(b) &&
		Preempted(a) == Preempted(b) && a.DeletionTimestamp.Equal(b.DeletionTimestamp) && len(a.OwnerReferences) == len(b.OwnerReferences)
}

// Preempted reports whether a scheduler has announced the pod's eviction with its condition.
func Preempted(pod *v1.Pod) bool {
	for _, c := range pod.Status.Conditions {
		if c.Type == v1.DisruptionTarget && c.Status == v1.ConditionTrue && c.Reason == v1.PodReasonPreemptionByScheduler {
			return true
		}
	}
	return false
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
	for name, s := range l.scales {
		if !s.until.IsZero() && !now.Before(s.until) {
			delete(l.scales, name)
			l.stale[l.budgets.Get(name)] = true
		}
	}
	l.recount(l.source.PDBs())
	return l.budgets
}

// recount replaces the budgets that have changed. The index is kept while all selectors stay the same.
func (l *Ledger) recount(pdbs []*policyv1.PodDisruptionBudget) {
	before := l.budgets
	var due []*policyv1.PodDisruptionBudget
	reindex := len(pdbs) != len(before.byName)
	for _, pdb := range pdbs {
		if old := before.Get(nameOf(pdb)); old == nil || old.source != pdb || l.stale[old] {
			due = append(due, pdb)
			reindex = reindex || old == nil || !reflect.DeepEqual(old.source.Spec.Selector, pdb.Spec.Selector)
		}
	}
	clear(l.stale)
	if reindex {
		l.budgets = before.reindexed(pdbs)
	}
	for _, pdb := range due {
		b := l.count(pdb, nil)
		if old := before.Get(b.Name()); old != nil && old.equal(b) {
			continue
		}
		if l.budgets == before { // callers may still be reading it
			l.budgets = &Budgets{byName: maps.Clone(before.byName), index: before.index}
		}
		l.budgets.byName[b.Name()] = b
	}
	if l.budgets != before {
		maps.DeleteFunc(l.scales, func(name types.NamespacedName, _ scale) bool { return l.budgets.Get(name) == nil })
	}
}

// evicting reports whether a pod that is not terminating yet is about to be, apart from so many
// reservations.
func (l *Ledger) evicting(pod *v1.Pod, apartFrom int) bool {
	e := l.evictions[pod.UID]
	if e == nil && Preempted(pod) {
		// A scheduler marks a pod before it deletes it: the deletion may be on its way.
		e = &eviction{pod: pod, until: l.now().Add(Doubt)}
		l.evictions[pod.UID] = e
	}
	return e != nil && (e.reservations > apartFrom || !e.until.IsZero()) || l.source.Evicting(pod)
}

// exists reports whether the source has this very pod, not another of its name.
func (l *Ledger) exists(pod *v1.Pod) bool {
	latest := l.source.Pod(pod.Namespace, pod.Name)
	return latest != nil && latest.UID == pod.UID
}
