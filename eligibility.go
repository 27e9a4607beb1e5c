package preemption

import (
	"errors"
	"time"
)

// criticalPriority is the lowest priority of a system-critical pod, that of the PriorityClass
// system-cluster-critical.
const criticalPriority = 2_000_000_000

var errNoEligible = errors.New("AnyPriority without Eligible would let any pod evict any other: set Eligible")

// ceiling returns the priority that the victims of a preemptor have to be below.
func ceiling(priority int32, anyPriority bool) int32 {
	if anyPriority {
		return max(priority, criticalPriority)
	}
	return priority
}

// EligibleIfAll returns an Eligible that accepts a victim if all of these do.
func EligibleIfAll(accept ...func(preemptor *Pod, v *Victim, n *Node) bool) func(*Pod, *Victim, *Node) bool {
	return func(preemptor *Pod, v *Victim, n *Node) bool {
		for _, f := range accept {
			if !f(preemptor, v, n) {
				return false
			}
		}
		return true
	}
}

// MinRunTime returns an Eligible that spares victims with a pod that, at the time
// now, has run for less than so long, so that each gets some work done. Pods
// that have not started lose nothing and are not spared for it.
func MinRunTime(now time.Time, atLeast time.Duration) func(*Pod, *Victim, *Node) bool {
	return func(_ *Pod, v *Victim, _ *Node) bool {
		for _, p := range v.Pods {
			if !p.Start.IsZero() && now.Sub(p.Start) < atLeast {
				return false
			}
		}
		return true
	}
}

// PriorityGap returns an Eligible that spares victims whose effective priority is
// less than so much below the preemptor's.
func PriorityGap(atLeast int32) func(*Pod, *Victim, *Node) bool {
	return func(preemptor *Pod, v *Victim, _ *Node) bool {
		return int64(preemptor.Priority)-int64(v.Priority) >= int64(atLeast)
	}
}

// SpareSelected returns an Eligible that spares victims with a pod that the
// selector matches. A nil selector matches none. An invalid one spares every victim, since it is
// not known what it was meant to protect: check it with [Selector.Validate] first.
func SpareSelected(s *Selector) func(*Pod, *Victim, *Node) bool {
	invalid := s.Validate() != nil
	return func(_ *Pod, v *Victim, _ *Node) bool {
		for _, p := range v.Pods {
			if invalid || s.Matches(p.Labels) {
				return false
			}
		}
		return true
	}
}
