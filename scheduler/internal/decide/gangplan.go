package decide

import (
	"context"
	"slices"
	"time"

	"example.com/preemption"
)

// longWait is how much later a gang may start in order to use the room of terminating pods.
const longWait = time.Minute

// A GangPlanner asks the library where a gang should go. The plugin and kubectl share it, so that both choose the same victims.
type GangPlanner struct {
	Evaluator preemption.Evaluator
	Cluster   *preemption.Cluster
	// TimeLeft says how long a terminating pod may take to stop.
	TimeLeft func(*preemption.Pod) time.Duration
	// Failing, if not nil, reports whether a pod's eviction keeps failing.
	Failing func(*preemption.Pod) bool
}

// Plan returns the best plan, unless that would come to nothing or take too long. If the context ends, it returns the best so far.
func (p GangPlanner) Plan(ctx context.Context, gang *preemption.Gang) (*preemption.GangResult, error) {
	plan, err := p.Evaluator.PreemptGroup(ctx, p.Cluster, gang, preemption.BestPlacement{})
	if err != nil {
		return nil, err
	}
	// avoid takes a plan without some pods if that is better. The later searches then leave those pods out too.
	avoid := func(unwanted func(*preemption.Pod) bool, isBetter func(other *preemption.GangResult) bool) {
		e := p.Evaluator
		restrict(&e, func(v *preemption.Victim) bool { return !slices.ContainsFunc(v.Pods, unwanted) })
		other, err := e.PreemptGroup(ctx, p.Cluster, gang, preemption.BestPlacement{})
		if err == nil && other.Outcome == preemption.OutcomePreempt && countPlaced(other) >= countPlaced(plan) && isBetter(other) {
			plan, p.Evaluator = other, e
		}
	}
	keepsPDBs := func(other *preemption.GangResult) bool { return other.Violations <= plan.Violations }

	if p.Failing != nil && slices.ContainsFunc(plan.Delete, p.Failing) { // the best plan is the same at each attempt
		avoid(p.Failing, keepsPDBs)
	}
	if job := p.jobThatPreemptsInTurn(plan); job != nil {
		avoid(func(pod *preemption.Pod) bool { return pod.Priority >= job.Priority }, func(other *preemption.GangResult) bool {
			return p.replacementViolatesPDBs(ctx, job)
		})
	}
	isSlow := func(pod *preemption.Pod) bool {
		return pod.Termination != preemption.NotTerminating && p.TimeLeft(pod) > longWait
	}
	if slices.ContainsFunc(plan.Terminating, isSlow) { // waiting costs the library nothing, however long it takes
		avoid(isSlow, func(other *preemption.GangResult) bool {
			return keepsPDBs(other) && p.timeToClear(other)+longWait < p.timeToClear(plan)
		})
	}
	return plan, nil
}

// jobThatPreemptsInTurn returns the most important victim if that is a job which may have been chosen for the sake of a PDB.
func (p GangPlanner) jobThatPreemptsInTurn(plan *preemption.GangResult) *preemption.Victim {
	if len(plan.Delete) == 0 || p.Evaluator.Budgets == preemption.BudgetsRespected || len(p.Cluster.DisruptionBudgets()) == 0 {
		return nil
	}
	job := plan.Victims[0]
	first := job.Pods[0]
	if job.Kind == preemption.KindPod || first.PreemptionPolicy == preemption.PreemptNever || !slices.Contains(plan.Delete, first) {
		return nil
	}
	return job
}

// replacementViolatesPDBs reports whether evicting a job would keep no PDB, because the job's replacement needs as much room again.
func (p GangPlanner) replacementViolatesPDBs(ctx context.Context, job *preemption.Victim) bool {
	next := &preemption.Gang{Namespace: job.Pods[0].Namespace, Name: job.Group, Priority: job.Priority}
	for _, pod := range job.Pods {
		member := *pod
		member.Name, member.UID, member.NodeName, member.Group = pod.Name+"@next", "", "", ""
		member.Termination, member.TerminatesAt = preemption.NotTerminating, time.Time{}
		next.Members = append(next.Members, &member)
	}
	plan, err := p.Evaluator.PreemptGroup(ctx, p.Cluster, next, preemption.BestPlacement{})
	return err == nil && plan.Violations > 0
}

func (p GangPlanner) timeToClear(plan *preemption.GangResult) (longest time.Duration) {
	for _, pod := range plan.Delete {
		longest = max(longest, pod.GracePeriod)
	}
	for _, pod := range plan.Terminating {
		longest = max(longest, p.TimeLeft(pod))
	}
	return longest
}

func countPlaced(plan *preemption.GangResult) (n int) {
	for _, a := range plan.Assignments {
		if a.Node != nil {
			n++
		}
	}
	return n
}
