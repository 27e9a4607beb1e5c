package decide

import (
	"cmp"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
)

// An activation skips the scheduling queue's back-off. If a busy PDB had hundreds of held pods activated twice
// a second, no pod of a lower priority would ever be scheduled. So the preemptors that are due for a retry are
// activated in small batches, and their attempts get half of the scheduler's time.

const (
	// Retries get one of so many parts of the scheduler's time.
	retryParts = 2
	// batchTime is how long the attempts of a batch should take together.
	batchTime = retryPeriod / retryParts
	// shortestFiltering is the least time that a retry is expected to take before PostFilter.
	shortestFiltering = 10 * time.Millisecond
	// longestFiltering limits what counts of the time from an activation until PostFilter. A pod that takes
	// longer has most likely waited behind other pods.
	longestFiltering = time.Second
)

// A retry is a preemptor's way from being due to its next attempt.
type retry struct {
	due        time.Time     // since when it has waited for its activation, or zero
	activated  time.Time     // zero unless the attempt after an activation is still to come
	postFilter time.Duration // how long its last attempt has taken
}

func (r *retry) request(now time.Time) {
	if r.due.IsZero() {
		r.due = now
	}
}

func (p *preemptor) requestRetry() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retry.request(time.Now().Truncate(retryPeriod)) // of those that one event makes due, the highest come first
}

// activations are shared by all profiles, because those share one scheduling loop.
type activations struct {
	mu          sync.Mutex // taken before the lock of any preemptor
	ration      ration
	batches     int
	lastAttempt time.Time     // when it ended
	filtering   time.Duration // how long the last retry has taken before PostFilter
}

// A duePreemptor has what orders a preemptor, so that sorting needs no lock.
type duePreemptor struct {
	preemptor *preemptor
	priority  int32
	since     time.Time
}

func highestFirst(a, b duePreemptor) int {
	return cmp.Or(cmp.Compare(b.priority, a.priority), a.since.Compare(b.since))
}

func longestDueFirst(a, b duePreemptor) int {
	return cmp.Or(a.since.Compare(b.since), cmp.Compare(b.priority, a.priority))
}

// takeBatch returns the pods to activate now, by their UIDs.
func (s *siblings) takeBatch() map[string]*v1.Pod {
	a, now := &s.activations, time.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	due := s.duePreemptors()
	if len(due) == 0 || !a.ration.allows(now) {
		return nil
	}
	// The highest pods may be due again at every batch, so every second one serves those that have waited longest.
	if a.batches%2 == 0 {
		slices.SortFunc(due, highestFirst)
	} else {
		slices.SortFunc(due, longestDueFirst)
	}
	a.batches++

	batch := map[string]*v1.Pod{}
	var expected time.Duration
	for i := 0; i < len(due) && expected < batchTime; i++ {
		p := due[i].preemptor
		p.mu.Lock()
		p.retry.due, p.retry.activated = time.Time{}, now
		expected += max(a.filtering, shortestFiltering) + p.retry.postFilter
		for _, pod := range p.pods {
			batch[string(pod.UID)] = pod
		}
		p.mu.Unlock()
	}
	a.filtering /= 2 // pods that fit never reach PostFilter, so one slow retry would keep all their batches small
	return batch
}

func (s *siblings) duePreemptors() (due []duePreemptor) {
	s.each(func(_ types.UID, p *preemptor) {
		if !p.retry.due.IsZero() && len(p.pods) > 0 {
			due = append(due, duePreemptor{p, corev1helpers.PodPriority(p.pods[0]), p.retry.due})
		}
	})
	return due
}

// timeAttempt is told of each attempt at its end, and charges the ration if an activation has led to it.
func (s *siblings) timeAttempt(t turn) {
	if s == nil {
		return
	}
	a, p := &s.activations, t.preemptor
	a.mu.Lock()
	defer a.mu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	if activated := p.retry.activated; !activated.IsZero() && !activated.After(t.began) {
		// A PostFilter plugin is not told when the cycle began. This is the earliest that it can have.
		began := slices.MaxFunc([]time.Time{activated, a.lastAttempt, t.began.Add(-longestFiltering)}, time.Time.Compare)
		a.ration.charge(began, retryParts, retryPeriod)
		a.filtering = t.began.Sub(began)
		p.retry.activated = time.Time{}
	}
	p.retry.postFilter = time.Since(t.began)
	a.lastAttempt = time.Now()
}

// Rationed wraps a queueing hint, which may be nil. Any deallocation of a claim may help any pod that lacks devices, and a
// thousand of them would keep all lower pods waiting. So the hint only makes those of the crowd due for an activation.
func Rationed(handle fwk.Handle, hint fwk.QueueingHintFn) fwk.QueueingHintFn {
	return func(logger klog.Logger, pod *v1.Pod, before, after any) (answer fwk.QueueingHint, err error) {
		if answer = fwk.Queue; hint != nil {
			answer, err = hint(logger, pod, before, after)
		}
		if s, found := schedulers.Load(handle.SharedInformerFactory()); found && answer == fwk.Queue && pod.Status.NominatedNodeName == "" {
			if p := (*s.(*siblings).crowd.Load())[pod.UID]; p != nil {
				p.requestRetry() // the queue holds its lock, so nobody may call the queue with that of a preemptor
				return fwk.QueueSkip, err
			}
		}
		return answer, err
	}
}

// findCrowd finds the preemptors without a nomination that come after the highest batch of them.
func (d *Decider) findCrowd() {
	former, crowd, expected := *d.siblings.crowd.Load(), map[types.UID]*preemptor{}, time.Duration(0)
	isUnnominated := func(pod *v1.Pod) bool { return cmp.Or(d.latest(pod), pod).Status.NominatedNodeName == "" }
	var all []duePreemptor
	d.siblings.each(func(_ types.UID, p *preemptor) {
		if i := slices.IndexFunc(p.pods, isUnnominated); i >= 0 {
			all = append(all, duePreemptor{p, corev1helpers.PodPriority(p.pods[i]), p.pods[i].CreationTimestamp.Time})
		} else if len(p.pods) > 0 && former[p.pods[0].UID] != nil && !p.retry.due.IsZero() {
			p.retry.due = time.Unix(0, 0) // the hint has not seen its nomination yet, so it goes first
		}
	})
	slices.SortFunc(all, highestFirst)
	for _, x := range all {
		x.preemptor.mu.Lock()
		for i := 0; i < len(x.preemptor.pods) && expected >= batchTime; i++ {
			crowd[x.preemptor.pods[i].UID] = x.preemptor
		}
		expected += shortestFiltering + x.preemptor.retry.postFilter
		x.preemptor.mu.Unlock()
	}
	d.siblings.crowd.Store(&crowd)
}
