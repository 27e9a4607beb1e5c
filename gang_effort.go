package preemption

import "errors"

// How long may the searches for one gang go on? The library has no clock, so they count their work in steps, and one
// call of PreemptGroup has a limit for all its attempts, domains, subsets and passes together.
//
// The limit never costs a gang its only plan. Once the steps are used up, a search that could only improve on a plan
// ends or is skipped. One that has no plan yet goes on in its quickest way. kube-scheduler's method and the
// final check are no searches, and take no steps.

// gangSteps is the limit for the default planner's searches. Those that only BestPlacement makes have as many
// again, so that they take nothing from the others. A step takes about ten nanoseconds.
const gangSteps = 100_000_000

// These weights make a step take about the same time whatever the work is.
const (
	stepsPerBranch    = 4   // a branch of internal/cover, or a member tried on a node by the exhaustive search
	stepsPerSetStep   = 4   // a step of internal/victimset
	stepsPerPodRead   = 10  // a pod that is read for a node's lower bound
	stepsPerEviction  = 60  // an eviction that a member's search has to take into account
	stepsPerTry       = 100 // a step of internal/reclaim
	stepsPerFilterRun = 100 // a dry run that begins from nothing
)

var errOutOfSteps = errors.New("the search ran out of steps")

// endsEarly reports whether an error only means that the steps or the context have ended, so that an earlier plan stands.
func (q *gangQuery) endsEarly(err error) bool {
	return errors.Is(err, errOutOfSteps) || err != nil && q.ctx.Err() != nil
}

// A gangEffort counts the steps of one call of PreemptGroup.
type gangEffort struct{ byDefault, forBest stepCount }

// A stepCount is the steps that some searches have taken.
type stepCount int64

func (s *stepCount) add(steps, weight int) { *s += stepCount(steps) * stepCount(weight) }

// left is negative once the limit is passed.
func (s *stepCount) left() int64 { return gangSteps - int64(*s) }

func (s *stepCount) usedUp() bool { return s.left() < 0 }
