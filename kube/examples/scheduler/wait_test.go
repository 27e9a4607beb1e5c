package main

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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

func endingIn(grace time.Duration, pod *v1.Pod) *v1.Pod {
	pod = pod.DeepCopy()
	pod.DeletionTimestamp = &metav1.Time{Time: time.Now().Add(grace)}
	return pod
}

func createdNow(pod *v1.Pod) *v1.Pod {
	pod.CreationTimestamp = metav1.Now()
	return pod
}

// newRollout has so many pods of web each wait for an old pod, which takes a minute to stop.
func newRollout(t *testing.T, waiters int) *store {
	s := newStore(t)
	s.patience = time.Minute
	for i, pod := range pendingReplicas("web", waiters, 9, "5") {
		node := fmt.Sprint("n", i)
		s.tracker.OnAdd(fixture.NodeWith(node, "cpu", "5", "pods", "9"), false)
		s.put(endingIn(time.Minute, fixture.PodOn(node, "old-"+node, 9, "cpu", "5")), createdNow(pod))
	}
	return s
}

// 100 pods wait for their old ones. Then one of their requests in 20 times out, and a low pod arrives that fits.
func TestWaitersStarveNobodyWhileSomeRequestsTimeOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRollout(t, 100)
		s.runFor(t, 10*time.Second)
		random := rand.New(rand.NewPCG(1, 1))
		s.status = func(_ action, pod string) int {
			if !strings.HasPrefix(pod, "web") || random.IntN(20) > 0 {
				return http.StatusOK
			}
			time.Sleep(2 * time.Second)
			return http.StatusGatewayTimeout
		}
		s.put(createdNow(fixture.PodOn("", "small", 1, "cpu", "1")))
		s.runFor(t, time.Second)
		if _, bound := s.boundAt["small"]; !bound {
			t.Errorf("the low pod is still pending after %d requests", s.requests)
		}
	})
}

func TestAWaitersNominationIsSentUntilItsStatusShowsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRollout(t, 1)
		s.status = func(action, string) int { return http.StatusServiceUnavailable }
		s.pass(t.Context())
		s.status = accept
		s.runFor(t, 30*time.Second)
		if node := s.pods["web-00000"].Status.NominatedNodeName; node != "n0" || s.requests != 2 {
			t.Errorf("the status shows %q after %d requests, want n0 after two", node, s.requests)
		}
	})
}

// The informer has not yet reported that the nomination was cleared.
func TestAClearedNominationIsSentAgainAlthoughTheStatusStillShowsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRollout(t, 1)
		s.pass(t.Context())
		s.tracker.Do(func(c *preemption.Cluster) {
			if _, err := giveUpNodes(c, []*preemption.Pod{c.Pod("default", "web-00000")}, ""); err != nil {
				t.Error(err)
			}
		})
		s.pass(t.Context())
		if s.requests != 2 {
			t.Errorf("%d requests, want two nominations", s.requests)
		}
	})
}

// An old replica has been refused for five minutes. A new one arrives while two pods are leaving, and these are gone one
// after the other. A low pod wants half of that room.
func TestAmongQueuesANewReplicaWaitsAlthoughAnOldOneMayNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queues, err := parseQueues("x=8,y=8")
		if err != nil {
			t.Fatal(err)
		}
		inQueue := func(pod *v1.Pod) *v1.Pod {
			pod.Labels = map[string]string{queueLabel: "x"}
			return pod
		}
		web := pendingReplicas("web", 2, 9, "4")
		first, second := inQueue(fixture.PodOn("a", "first", 9, "cpu", "2")), inQueue(fixture.PodOn("a", "second", 9, "cpu", "2"))
		db, low := fixture.PodOn("b", "db", 99, "cpu", "4"), inQueue(fixture.PodOn("", "low", 1, "cpu", "2"))
		s := offlineWith(t, options{queues: queues}, first, second, db, inQueue(web[0]), low)
		r := s.serveSlowly(accept)
		s.runFor(t, 5*time.Minute)
		s.addPods(endingIn(30*time.Second, first), endingIn(30*time.Second, second), inQueue(createdNow(web[1])))
		for _, old := range []*v1.Pod{first, second} {
			s.runFor(t, 10*time.Second)
			s.tracker.OnDelete(old)
		}
		s.runFor(t, 10*time.Second)
		if r.count(binds, "web") != 1 || len(r[deletes]) > 0 {
			t.Errorf("%d replicas are bound and %d pods evicted, want one and none", r.count(binds, "web"), len(r[deletes]))
		}
	})
}

// Half of the replicas are past the limit of their waits, which matters only among queues.
func TestOldAndNewReplicasShareARefusalExceptAmongQueues(t *testing.T) {
	for want, queues := range map[int][]*preemption.Queue{1: nil, 2: {{Name: unlabelled, ByPriority: true}}} {
		synctest.Test(t, func(t *testing.T) {
			pods := pendingReplicas("web", 20, 9, "5")
			for _, pod := range pods[:10] {
				pod.CreationTimestamp.Time = time.Now().Add(-time.Hour)
			}
			s, decisions := offlineWith(t, options{queues: queues}, pods...), 0
			s.serve(accept)
			s.pass(t.Context())
			onEachDecision(t, func() { decisions++ })
			s.pass(t.Context())
			if decisions != want {
				t.Errorf("with %d queues there are %d decisions, want %d", len(queues), decisions, want)
			}
		})
	}
}
