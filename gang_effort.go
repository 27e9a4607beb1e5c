package preemption

import "errors"

// How long may the searches for one gang go on? The library has no clock, so they count their work in steps. One call
// of PreemptGroup has a limit for all its attempts, domains, subsets and passes together.
//
// Each kind of search has its own part of that limit, so that one which fails leaves the others their steps. Once its
// steps are used up, a search that could only improve on a plan ends. One that has no plan yet goes on in its quickest
// way. kube-scheduler's method and the final check are no searches, and take no steps.

// A gangEffort counts the steps of one call of PreemptGroup. The default planner's attempts are the first to use each
// count, so they find the same plan inside BestPlacement.
type gangEffort struct {
	exact   stepCount // the exact search, and the search through all plans
	sets    stepCount // the search over sets
	members stepCount // the attempts that place one member after another

	revising bool // a decision stands, and a further pass tries to spare pods
}

// endsImproving reports whether placing members one by one has to end if the gang has a plan without it. That is the
// slowest way to a plan and seldom the best, so it only gets what the search over sets has left.
func (e *gangEffort) endsImproving() bool { return e.sets+e.members > gangSteps }

// gangSteps is the limit for each kind of search. A step takes about ten nanoseconds.
const gangSteps = 100_000_000

// These weights make a step take about the same time whatever the work is.
const (
	stepsPerBranch    = 4   // a branch of internal/cover, or a member tried on a node by the exhaustive search
	stepsPerResident  = 10  // a potential victim that the exact search reads
	stepsPerSetStep   = 4   // a step of internal/victimset
	stepsPerLook      = 4   // a look at a pod for a node's lower bound
	stepsPerItem      = 40  // a potential victim that the bound then sorts
	stepsPerChange    = 20  // a pod that is added to a dry run, or removed from it
	stepsPerTry       = 100 // a step of internal/reclaim
	stepsPerFilterRun = 100 // a dry run that begins from nothing
)

// A stepCount is the steps that one kind of search has taken.
type stepCount int64

func (s *stepCount) add(steps, weight int) { *s += stepCount(steps) * stepCount(weight) }

func (s *stepCount) usedUp() bool { return *s > gangSteps }

// overdrawn reports whether the quickest way has taken half as many steps again. No further placement is begun then,
// and a member tries only a few nodes.
func (s *stepCount) overdrawn() bool { return *s > gangSteps+gangSteps/2 }

var errOutOfSteps = errors.New("the search ran out of steps")

// endsEarly reports whether an error only means that the steps or the context have ended, so that an earlier plan stands.
func (q *gangQuery) endsEarly(err error) bool {
	return errors.Is(err, errOutOfSteps) || err != nil && q.ctx.Err() != nil
}
