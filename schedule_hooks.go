package preemption

import (
	"slices"
	"sync"
)

// Each decision of [Cluster.Schedule] may have its own Eligible and WaitFor, and functions cannot be compared. So a refusal
// keeps what they have answered. It holds for another applicant only if that one's hooks give the same answers.

type hookAnswers struct {
	mu       sync.Mutex // hooks are called concurrently with Parallelism
	eligible []eligibleAnswer
	waitFor  []waitForAnswer
}

type eligibleAnswer struct {
	victim   Victim
	first    *Pod // the lists of a victim of one pod are scratch space of the search
	node     *Node
	accepted bool
}

type waitForAnswer struct {
	terminating *Pod
	victims     []*Pod
	accepted    bool
}

// listeningTo returns the settings with hooks that note their rulings.
func (m *refusals) listeningTo(e Evaluator) Evaluator {
	h := &m.heard
	h.eligible, h.waitFor = h.eligible[:0], h.waitFor[:0]
	if eligible := e.Eligible; eligible != nil {
		e.Eligible = func(preemptor *Pod, v *Victim, n *Node) bool {
			accepted := eligible(preemptor, v, n)
			h.mu.Lock()
			defer h.mu.Unlock()
			h.eligible = append(h.eligible, eligibleAnswer{*v, v.Pods[0], n, accepted})
			return accepted
		}
	}
	if waitFor := e.WaitFor; waitFor != nil {
		e.WaitFor = func(terminating *Pod, victims []*Pod) bool {
			accepted := waitFor(terminating, victims)
			h.mu.Lock()
			defer h.mu.Unlock()
			h.waitFor = append(h.waitFor, waitForAnswer{terminating, victims, accepted})
			return accepted
		}
	}
	return e
}

// eligibleAnswers returns the answers that a refusal rests on. Mostly it also holds if further running pods are spared.
// That is not so if its search was cut short, or among tenants, where a spared teammate changes the ranks.
func (h *hookAnswers) eligibleAnswers(holdsForFewer bool) (answers []eligibleAnswer) {
	for _, a := range h.eligible {
		if holdsForFewer && a.accepted && a.first.Termination == NotTerminating {
			continue
		}
		if len(a.victim.Pods) == 1 {
			a.victim.Pods, a.victim.Nodes = []*Pod{a.first}, []*Node{a.node}
		}
		answers = append(answers, a)
	}
	return answers
}

func (r *knownRefusal) hooksAgree(a *applicant, e *Evaluator) bool {
	preemptor := a.pods[0]
	if a.gang != nil && len(r.eligible) > 0 {
		preemptor = a.gang.preemptor()
	}
	for i := range r.eligible {
		if was := &r.eligible[i]; e.Eligible(preemptor, &was.victim, was.node) != was.accepted {
			return false
		}
	}
	return !slices.ContainsFunc(r.waitFor, func(was waitForAnswer) bool { return e.WaitFor(was.terminating, was.victims) != was.accepted })
}
