// Package searches tells a test which decisions of a cycle have cost a search. Any hook that could count them would itself
// keep Schedule from skipping, so it counts how often the context is asked.
package searches

import (
	"context"
	"sync/atomic"
)

// A Watch is the context for one call of Schedule.
type Watch struct {
	context.Context
	questions atomic.Int64
}

// Err counts the question.
func (w *Watch) Err() error {
	w.questions.Add(1)
	return w.Context.Err()
}

// HasSearched has to be called once after each decision. A decision asks once before it begins, and each search asks again.
func (w *Watch) HasSearched() bool { return w.questions.Swap(0) > 1 }
