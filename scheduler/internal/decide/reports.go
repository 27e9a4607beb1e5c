package decide

import "time"

// Reports are told what happens after [Decider.Enforce], for metrics. Each may be nil, and may be called
// concurrently.
type Reports struct {
	// OldestHeldBack is told twice a second for how long the oldest held-back pod has been; zero if
	// there is none.
	OldestHeldBack func(time.Duration)
	// Eviction is told of each evicted victim, and of the refusal or failure that ends the evictions
	// of a decision.
	Eviction func(EvictionResult)
	// RoomTaken is told when another scheduler's pod has taken the room made for a preemptor.
	RoomTaken func()
	// Shadow is told of each preemption in shadow mode, after its evictions, unless all have failed.
	Shadow func(ShadowReport)
}

// An EvictionResult is how an eviction ended.
type EvictionResult string

// The results.
const (
	EvictionDone    EvictionResult = "evicted"
	EvictionRefused EvictionResult = "refused" // the victim has become protected since the decision
	EvictionFailed  EvictionResult = "failed"  // a request failed
	// EvictionThrottled says that the API server was busy and asked for the request to be repeated later.
	EvictionThrottled EvictionResult = "throttled"
)

func (r Reports) oldestHeldBack(age time.Duration) {
	if r.OldestHeldBack != nil {
		r.OldestHeldBack(age)
	}
}

func (r Reports) eviction(result EvictionResult) {
	if r.Eviction != nil {
		r.Eviction(result)
	}
}

func (r Reports) roomTaken() {
	if r.RoomTaken != nil {
		r.RoomTaken()
	}
}

func (r Reports) shadow(report ShadowReport) {
	if r.Shadow != nil {
		r.Shadow(report)
	}
}
