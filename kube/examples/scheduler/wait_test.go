package main

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
)

// summary has the outcome, the node and the victims.
func (p plan) summary() string {
	if len(p.assignments) == 0 || p.assignments[0].Node == nil {
		return p.outcome.String()
	}
	return fmt.Sprint(p.outcome, " ", p.assignments[0].Node.Name, " ", p.victims)
}

// An old pod ends on node b in 30 seconds. The cases differ in what is on node a.
func TestWhoWaitsForAnOldPod(t *testing.T) {
	batch, db := fixture.PodOn("a", "batch", 1, "cpu", "4"), fixture.PodOn("a", "db", 99, "cpu", "4")
	lower := nominee("a", fixture.PodOn("", "lower", 1, "cpu", "4"))
	minute, queues := options{patience: time.Minute}, []*preemption.Queue{{Name: unlabelled, ByPriority: true}}
	const waits, evicts, fits = "preempt b []", "preempt a [default/batch]", "fits a []"
	for _, tc := range []struct {
		name    string
		options options
		onA     *v1.Pod
		age     time.Duration
		want    string
	}{
		{"the default", options{}, batch, 0, evicts},
		{"a patience", minute, batch, 70 * time.Second, waits},
		{"too short a patience", options{patience: 20 * time.Second}, batch, 0, evicts},
		{"after the limit", minute, batch, 71 * time.Second, evicts},
		{"after the limit without victims", minute, db, time.Hour, waits},
		{"a nominee's room by default", options{}, lower, 0, fits},
		{"a nominee's room with a patience", minute, lower, 0, waits},
		{"a nominee's room after the limit", minute, lower, 71 * time.Second, fits},
		{"queues", options{queues: queues}, batch, 70 * time.Second, waits},
		{"queues after the limit", options{queues: queues}, batch, 71 * time.Second, evicts},
		{"queues with a longer limit", options{queues: queues, patience: time.Hour}, batch, time.Hour, waits},
	} {
		synctest.Test(t, func(t *testing.T) {
			alone := fixture.PodOn("", "urgent", 9, "cpu", "4")
			alone.CreationTimestamp.Time = time.Now().Add(-tc.age)
			for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
				if got := offlineWith(t, tc.options, tc.onA, oldPod("b", "4"), urgent).planFor(t, "urgent").summary(); got != tc.want {
					t.Errorf("%s, labels %v: %s, want %s", tc.name, urgent.Labels, got, tc.want)
				}
			}
		})
	}
}

// No patience is not a patience of zero, which would accept a pod that is due.
func TestNobodyWaitsByDefaultForAPodThatIsDue(t *testing.T) {
	old := oldPod("b", "4")
	old.DeletionTimestamp.Time = time.Now()
	s := offline(t, fixture.PodOn("a", "batch", 1, "cpu", "4"), old, fixture.PodOn("", "urgent", 9, "cpu", "4"))
	if got := s.planFor(t, "urgent").summary(); got != "preempt a [default/batch]" {
		t.Errorf("%s, want the batch pod evicted", got)
	}
}
