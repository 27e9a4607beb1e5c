package decide

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/scheduler/internal/statustext"
)

// A cause is a reason to wait. Its delay doubles each time, up to the longest.
type cause struct{ first, longest time.Duration }

func (c cause) next(last time.Duration) time.Duration { return min(max(2*last, c.first), c.longest) }

var (
	// afterFailure gives informers the time to catch up. The delays are the scheduling queue's.
	afterFailure = cause{time.Second, 10 * time.Second}
	// afterRoomTaken is long, because each attempt costs evictions and is likely to end the same way.
	afterRoomTaken = cause{10 * time.Second, 5 * time.Minute}
	// afterRefill counts from the decision whose evictions were wasted. The preemptor has been through
	// failures or denials since, so a shorter delay would be over already.
	afterRefill = cause{30 * time.Second, 5 * time.Minute}
	// afterChange does not grow, because the next attempt decides on other facts.
	afterChange = cause{time.Second, time.Second}
)

// longestWithRoom is the longest back-off during which a preemptor stays nominated. A nomination
// keeps lower pods from the node, and autoscalers from adding one.
const longestWithRoom = 4 * time.Second

// afterThrottling is the delay that a busy API server has asked for. It does not grow, and it is short
// enough to keep the nomination: any other node would meet the same API server.
func afterThrottling(err error) cause {
	seconds, _ := apierrors.SuggestsClientDelay(err)
	delay := min(max(time.Duration(seconds)*time.Second, afterFailure.first), longestWithRoom)
	return cause{delay, delay}
}

// A backoff keeps a preemptor from evicting again too soon.
type backoff struct {
	delays    map[cause]time.Duration // the last of each
	status    *fwk.Status
	keepsRoom bool
}

// backOff starts a back-off whose delay counts from since. The reason is for the pods' events.
func (p *preemptor) backOff(c cause, since time.Time, reason string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	b := &p.backoff
	if b.delays == nil {
		b.delays = map[cause]time.Duration{}
	}
	delay := c.next(b.delays[c])
	b.delays[c], b.keepsRoom = delay, delay <= longestWithRoom
	until := since.Add(delay)
	b.status = fwk.NewStatus(fwk.Unschedulable, statustext.BackingOff(time.Until(until), reason))
	var h hold
	h.add(RuleBackoff, until)
	p.enter(phaseBackingOff, h)
}

// startOver makes the next back-off of that cause the first.
func (p *preemptor) startOver(c cause) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.backoff.delays, c)
}

// backingOff returns the status of a back-off that is not over, or else nil.
func (p *preemptor) backingOff() (status *fwk.Status, keepsRoom bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.phase != phaseBackingOff || !time.Now().Before(p.hold.until) {
		return nil, false
	}
	return p.backoff.status, p.backoff.keepsRoom
}
