package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// A victim that is cheaper than all others is chosen at every attempt, whatever the sample. So a choice that
// has come to nothing is passed over, if another violates no more PDBs.

// A futility says which choices have come to nothing lately.
type futility struct {
	failing  sets.Set[types.UID] // the victims whose eviction keeps failing
	hanging  map[string]*v1.Pod  // the nodes with a stuck victim, where only a critical pod may still evict
	refilled sets.Set[string]
	doubtful sets.Set[string] // the nodes that have rejected a preemptor of another workload
}

func (a *attempt) futility() futility {
	refilled, doubtful := a.nodesToAvoid(a.pod)
	f := futility{failing: a.guard.failing, hanging: a.guard.stuckVictimsByNode(), refilled: sets.New(refilled...), doubtful: sets.New(doubtful...)}
	if a.soFar.resumes { // a move would waste the evictions so far
		f.failing = a.failures.lasting(time.Now(), longOutage)
		f.refilled.Delete(a.soFar.nodes...)
		f.doubtful.Delete(a.soFar.nodes...)
	}
	return f
}

// covers reports whether it is futile to choose the pod for room on a node.
func (f futility) covers(pod *v1.Pod, node string) bool {
	return f.refilled.Has(node) || f.doubtful.Has(node) || running(pod) && (f.failing.Has(pod.UID) || f.hanging[node] != nil)
}

func (f futility) coversAny(pods []*preemption.Pod, n *preemption.Node) bool {
	return slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return f.covers(kube.PodOf(p), n.Name) })
}

// A choice is the library's answer after futile ones have been passed over.
type choice struct {
	*preemption.Result
	futile bool // the answer has come to nothing before, but no other will do
}

// preemptor returns nil if the library has not decided.
func (c choice) preemptor() *preemption.Pod {
	if c.Result == nil {
		return nil
	}
	return c.Preemptor
}

// passOver replaces the best answer if that is futile and another will do.
func (a *attempt) passOver(e preemption.Evaluator, best *preemption.Result) (choice, error) {
	if a.guard == nil || a.policy.Shadow || isWait(best) || best.Outcome != preemption.OutcomePreempt {
		return choice{Result: best}, nil
	}
	f := a.futility()
	c, err := a.avoid(f, e, best)
	if err != nil || len(f.doubtful) == 0 || !c.futile && highestVictim(c.Result) <= highestVictim(best) {
		return c, err
	}
	// Every kubelet may reject that other workload, so its rejection is not worth victims of a higher priority.
	f.doubtful = nil
	return a.avoid(f, e, best)
}

func highestVictim(r *preemption.Result) int32 { return costOf(objectsOf(r.Delete), 0).priority }

// avoid returns an answer that is not futile if one will do, or else the best.
func (a *attempt) avoid(f futility, e preemption.Evaluator, best *preemption.Result) (choice, error) {
	kept := choice{Result: best, futile: f.coversAny(slices.Concat(best.Delete, best.Terminating), best.Node)}
	if !kept.futile {
		return kept, nil
	}

	restrict(&e, func(v *preemption.Victim) bool {
		return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return f.covers(kube.PodOf(p), p.NodeName) })
	})
	other, err := a.draw(e, best.Preemptor)
	if err != nil {
		return choice{}, err
	}
	// kube-scheduler counts a violation for a terminating pod too, but waiting for one does no harm.
	if other.Outcome != preemption.OutcomePreempt || other.Violations > min(best.Violations, len(best.Delete)) {
		return kept, nil
	}
	if len(f.refilled) > fewRefills && f.refilled.Has(best.Node.Name) && a.countForeign(other.Delete) > len(best.Delete) {
		return kept, nil
	}
	return choice{Result: other}, nil
}

// Beyond fewRefills nodes, the other scheduler is likely to refill the next one too. A move is then not worth
// more of its pods than staying would evict.
const fewRefills = 1

func (a *attempt) countForeign(pods []*preemption.Pod) (n int) {
	for _, pod := range objectsOf(pods) {
		if a.foreign(pod, a.pod) {
			n++
		}
	}
	return n
}
