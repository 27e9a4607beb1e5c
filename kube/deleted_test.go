package kube_test

import (
	"errors"
	"testing"

	"example.com/preemption"
)

// The urgent pod is deleted after the tracker has listed it.
func TestACommitBringsNoDeletedPodBack(t *testing.T) {
	inLab(t, "deleted", func(l *lab) {
		if l.tracker == nil { // a snapshot cannot tell a deleted pod from a new one
			return
		}
		l.webs(1)
		urgent := l.pod("ReplicaSet", "api-0", 4, 0)
		*urgent.Spec.Priority = 1000
		l.put(urgent)
		listed := l.tracker.Pending("default-scheduler")[0]
		l.tracker.OnDelete(urgent)
		l.withCluster(func(c *preemption.Cluster) {
			var e preemption.Evaluator
			r, err := e.Preempt(l.t.Context(), c, listed)
			l.check(err)
			ofGang, err := e.PreemptGroup(l.t.Context(), c, &preemption.Gang{Members: []*preemption.Pod{listed}}, nil)
			l.check(err)
			for _, err := range []error{c.Commit(r), c.CommitGroup(ofGang)} {
				if !errors.Is(err, preemption.ErrStale) || len(c.NominatedTo("n0")) > 0 {
					l.t.Errorf("the error is %v, and the nominees are %v", err, c.NominatedTo("n0"))
				}
			}
			l.check(c.Clone().Commit(r)) // a clone may try a pod that does not exist
		})
	})
}
