package kube_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// The urgent pod leaves the cluster after the tracker has listed it, and before the decision.
func TestACommitBringsNoDeletedPodBack(t *testing.T) {
	for how, leave := range map[string]func(*lab, *v1.Pod){
		"deleted":           func(l *lab, p *v1.Pod) { l.tracker.OnDelete(p) },
		"finished":          func(l *lab, p *v1.Pod) { l.change(p.Name, func(p *v1.Pod) { p.Status.Phase = v1.PodFailed }) },
		"on a missing node": func(l *lab, p *v1.Pod) { l.start(p, "missing", time.Now()) },
	} {
		for _, imitates := range []bool{false, true} {
			inLab(t, fmt.Sprint(how, ", imitating ", imitates), func(l *lab) {
				if l.tracker == nil { // a snapshot cannot tell a deleted pod from a new one
					return
				}
				listed := l.listUrgent(imitates)
				leave(l, stable.PodOf(listed))
				for _, commit := range l.commitsFor(listed) {
					l.withCluster(func(c *preemption.Cluster) {
						l.check(commit(c.Clone())) // a clone may try a pod that does not exist
						if err := commit(c); !errors.Is(err, preemption.ErrStale) {
							l.t.Errorf("the error is %v", err)
						}
					})
					if ghost, victim := l.podInCluster(listed.Name), l.podInCluster("web-00"); ghost != nil || victim.Termination != preemption.NotTerminating {
						l.t.Errorf("the cluster has %v, and its victim is %v", ghost, victim.Termination)
					}
				}
			})
		}
	}
}

func TestACommitIsStaleIfItsPodIsDeletedAfterTheDecision(t *testing.T) {
	inLab(t, "deleted", func(l *lab) {
		if l.tracker == nil {
			return
		}
		listed := l.listUrgent(false)
		commits := l.commitsFor(listed)
		l.tracker.OnDelete(stable.PodOf(listed))
		for _, commit := range commits {
			l.withCluster(func(c *preemption.Cluster) {
				if err := commit(c); !errors.Is(err, preemption.ErrStale) || len(c.NominatedTo("n0")) > 0 {
					l.t.Errorf("the error is %v, and the nominees are %v", err, c.NominatedTo("n0"))
				}
			})
		}
	})
}

func TestATrackerKeepsTheCallersOwnNominee(t *testing.T) {
	inLab(t, "a placeholder", func(l *lab) {
		l.webs(1)
		l.withCluster(func(c *preemption.Cluster) {
			spare := &preemption.Pod{Namespace: "default", Name: "spare"}
			l.check(c.Commit(&preemption.Result{Preemptor: spare, Node: c.Node("n0"), Nomination: preemption.SetNomination}))
		})
		if l.tracker != nil && l.podInCluster("spare") == nil {
			l.t.Error("the placeholder is gone")
		}
	})
}

// listUrgent returns a pending pod that needs the room of web-00.
func (l *lab) listUrgent(imitates bool) *preemption.Pod {
	if imitates {
		l.imitateKubeScheduler()
	}
	l.webs(1)
	l.arrive(1, 0)
	return l.tracker.Pending("default-scheduler")[0]
}

// commitsFor decides about a pod, alone and as a gang.
func (l *lab) commitsFor(p *preemption.Pod) (commits [2]func(*preemption.Cluster) error) {
	l.withCluster(func(c *preemption.Cluster) {
		var e preemption.Evaluator
		r, err := e.Preempt(l.t.Context(), c, p)
		l.check(err)
		ofGang, err := e.PreemptGroup(l.t.Context(), c, &preemption.Gang{Priority: p.Priority, Members: []*preemption.Pod{p}}, nil)
		l.check(err)
		if len(r.Delete) != 1 || len(ofGang.Delete) != 1 {
			l.t.Fatalf("the pod evicts %v, and the gang %v", r.Delete, ofGang.Delete)
		}
		commits[0] = func(c *preemption.Cluster) error { return c.Commit(r) }
		commits[1] = func(c *preemption.Cluster) error { return c.CommitGroup(ofGang) }
	})
	return commits
}

func (l *lab) podInCluster(name string) (p *preemption.Pod) {
	l.withCluster(func(c *preemption.Cluster) { p = c.Pod("default", name) })
	return p
}
