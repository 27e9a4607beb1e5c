package waiting

import "time"

// A pod can lose each room that it waits for, as long as higher pods keep coming. So all its waits share one limit.
// docs/waiting.md says from which moment each scheduler counts it, and why.

// Limit returns the first instant at which a pod has waited for longer than its patience and [CleanUp].
func Limit(since time.Time, patience time.Duration) time.Time {
	return since.Add(patience).Add(CleanUp + time.Nanosecond)
}

// IsOver reports whether a limit is reached. A zero limit has not begun.
func IsOver(limit, now time.Time) bool { return !limit.IsZero() && !now.Before(limit) }

// Limited returns the WaitFor of a pod that has this limit.
func Limited[Pod comparable](waitFor func(terminating Pod, victims []Pod) bool, limit, now time.Time) func(Pod, []Pod) bool {
	if IsOver(limit, now) {
		return AfterLimit(waitFor)
	}
	return waitFor
}

// AfterLimit returns the WaitFor of a pod that has waited long enough. It spares nobody any more. But a pod without victims
// still waits, or it would lose its nomination, and only younger pods would get the room that comes free.
func AfterLimit[Pod comparable](waitFor func(terminating Pod, victims []Pod) bool) func(Pod, []Pod) bool {
	return func(p Pod, victims []Pod) bool { return len(victims) == 0 && waitFor(p, victims) }
}
