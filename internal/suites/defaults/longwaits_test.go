package defaults

import (
	"testing"
	"time"

	"example.com/preemption"
)

func taking(grace time.Duration) func(*preemption.Pod) {
	return func(p *preemption.Pod) { p.GracePeriod = grace }
}

// deletedNow gives a pod a grace period that begins at noon.
func deletedNow(grace time.Duration) func(*preemption.Pod) {
	return func(p *preemption.Pod) { taking(grace)(p); ending(preemption.TerminatingOther, grace)(p) }
}

// The pods on node a are terminating, and a borrower runs on b. The preemptor belongs to the Job train and its group.
func TestATenantEvictsRatherThanWaitsOnlyIfThatIsMuchSooner(t *testing.T) {
	const hours = 6 * time.Hour
	old := func(name string, changes ...func(*preemption.Pod)) *preemption.Pod {
		return pod(name, "a", 0, 1, 60, changes...)
	}
	elsewhere := func(p *preemption.Pod) { p.Namespace = "other" }
	for name, tt := range map[string]struct {
		old       []*preemption.Pod
		borrowers time.Duration // the borrower's grace period
		evicts    bool
	}{
		"another job takes hours":        {old: list(old("old", deletedNow(hours), in("other"))), evicts: true},
		"the borrower takes hours too":   {old: list(old("old", deletedNow(hours))), borrowers: hours},
		"only its grace period is known": {old: list(old("old", taking(hours), func(p *preemption.Pod) { p.Termination = preemption.TerminatingOther })), evicts: true},
		"only its end is known":          {old: list(old("old", ending(preemption.TerminatingOther, hours))), evicts: true},
		"its own group takes hours":      {old: list(old("old", deletedNow(hours), in("train")))},
		"a namesake of its Job does":     {old: list(old("old", deletedNow(hours), owned("Job", "train"), elsewhere)), evicts: true},
		"another job takes five minutes longer than its own": {
			old: list(old("own", deletedNow(hours), owned("Job", "train")), old("other", deletedNow(hours+5*time.Minute))),
		},
		"another job takes six minutes longer than its own": {
			old: list(old("own", deletedNow(hours), owned("Job", "train")), old("other", deletedNow(hours+6*time.Minute))), evicts: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cpus := int64(len(tt.old))
			s := full(append(tt.old, pod("borrower", "b", 0, cpus, 60, taking(tt.borrowers)))...)
			s.Now, s.Queues = noon, list(&preemption.Queue{Name: "ml", Guarantee: preemption.Resources{preemption.CPU: cpus}})
			s.PodGroups = list(&preemption.PodGroup{Namespace: "ns", Name: "train"}, &preemption.PodGroup{Namespace: "ns", Name: "other"})
			preemptor := pod("new", "", 10, cpus, 0, owned("Job", "train"), in("train"))
			preemptor.Queue = "ml"
			if r := decide(t, build(t, s), preemptor); r.Outcome != preemption.OutcomePreempt || (len(r.Delete) > 0) != tt.evicts {
				t.Errorf("the outcome is %v, and it evicts %v", r.Outcome, r.Delete)
			}
		})
	}
}
