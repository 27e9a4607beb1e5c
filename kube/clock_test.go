package kube_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// withWrongClocks runs a test on ten replicas of web, with each clock ahead and behind. Two pods have just started.
func withWrongClocks(t *testing.T, test func(*lab)) {
	for _, off := range []time.Duration{0, 5 * time.Minute, -5 * time.Minute, 6 * time.Hour, -6 * time.Hour} {
		for clock, wrong := range map[string]struct {
			set       func(*lab)
			corrected bool
		}{
			"the kubelets":               {set: func(l *lab) { l.kubelets = off }},
			"the kubelets until now":     {set: func(l *lab) { l.kubelets = off }, corrected: true},
			"the API server":             {set: func(l *lab) { l.schedulersServer, l.othersServer = off, off }},
			"the API server until now":   {set: func(l *lab) { l.schedulersServer, l.othersServer = off, off }, corrected: true},
			"the scheduler's API server": {set: func(l *lab) { l.schedulersServer = off }},
			"another API server":         {set: func(l *lab) { l.othersServer = off }},
		} {
			inLab(t, fmt.Sprint(clock, " ", off), func(l *lab) {
				wrong.set(l)
				l.webs(10)
				l.node(1, l.pod("Job", "cron-0", 1, 0))
				l.node(1, l.pod("Job", "cron-1", 1, 0))
				if wrong.corrected {
					l.schedulersServer, l.othersServer, l.kubelets = 0, 0, 0
				}
				test(l)
			})
		}
	}
}

func TestAWrongClockCostsNoVictim(t *testing.T) {
	withWrongClocks(t, func(l *lab) {
		l.arrive(1, time.Minute)
		l.want("web-09")
		l.arrive(2, time.Minute)
		l.want("web-09", "web-08", "web-07")
	})
}

// The victims are due after 30 seconds, and stuck two minutes later. No pod is created or started meanwhile.
func TestVictimsThatHangAreGivenUp(t *testing.T) {
	withWrongClocks(t, func(l *lab) {
		l.hangs["web-09"], l.hangs["web-08"] = true, true
		l.arrive(2, 150*time.Second)
		if len(l.evicted) != 2 {
			l.t.Errorf("the victims are %v before any is stuck", l.evicted)
		}
		if l.tracker == nil { // a snapshot shows no time passing until the other server's stamps have caught up with the victims'
			time.Sleep(max(l.schedulersServer-l.othersServer, 0))
		}
		l.play(time.Minute)
		l.want("web-09", "web-08", "web-07", "web-06")
	})
}

// The clock was six hours ahead for a day. The pods of that day keep changing while the victim terminates.
func TestOldStampsFromTheFutureDoNotCountAgain(t *testing.T) {
	inLab(t, "many", func(l *lab) {
		l.webs(10)
		for i := range 24 {
			l.node(1, l.pod("Job", fmt.Sprint("cron-", i), 1, time.Duration(i-6)*time.Hour))
		}
		l.arrive(1, labStep)
		for i := 1; i < 5; i++ {
			l.change(fmt.Sprint("cron-", i), func(p *v1.Pod) { p.Labels["step"] = "2" })
			l.play(labStep)
		}
		l.play(time.Minute)
		l.want("web-09")
	})
}

// Nothing in a snapshot shows that the other API server is ahead until the first victim terminates.
func TestAClockThatJumpsCostsOnlySnapshotsANode(t *testing.T) {
	for _, jump := range []time.Duration{5 * time.Minute, 6 * time.Hour} {
		inLab(t, jump.String(), func(l *lab) {
			l.webs(10)
			l.arrive(1, labStep)
			l.othersServer = jump
			l.play(2 * time.Minute)
			if l.tracker != nil {
				l.want("web-09")
			} else {
				l.want("web-09", "web-08")
			}
		})
	}
}

// The scheduler starts when a victim has hung for an hour.
func TestAnOldVictimDoesNotSetTheTime(t *testing.T) {
	inLab(t, "an hour", func(l *lab) {
		l.webs(1)
		l.hangs["web-00"] = true
		l.arrive(1, labStep)
		time.Sleep(time.Hour)
		l.heartbeat()
		if l.tracker != nil {
			l.tracker.OnDelete(l.objects.Pods[0])
			l.tracker.OnAdd(l.objects.Pods[0], true)
		}
		l.withCluster(func(c *preemption.Cluster) {
			if now := c.State().Now; !now.Equal(time.Now()) {
				l.t.Errorf("the time is %v, want %v", now, time.Now())
			}
		})
	})
}

// The scheduler restarts while its victim terminates, and its own clock is five minutes ahead.
func TestARestartWithAClockThatIsAheadCostsOnlyATrackerANode(t *testing.T) {
	inLab(t, "five minutes", func(l *lab) {
		l.schedulersServer, l.othersServer = -5*time.Minute, -5*time.Minute
		l.webs(10)
		l.arrive(1, labStep)
		want := []string{"web-09"}
		if l.tracker != nil {
			l.restartTracker()
			want = append(want, "web-08")
		}
		l.play(time.Minute)
		l.want(want...)
	})
}

// A victim hangs. An update a minute later does not move its date.
func TestATrackerCountsAGracePeriodOnce(t *testing.T) {
	inLab(t, "six hours ahead", func(l *lab) {
		if l.tracker == nil {
			return
		}
		l.schedulersServer, l.hangs["web-00"] = 6*time.Hour, true
		l.webs(1)
		deleted := time.Now()
		l.arrive(1, time.Minute)
		l.change("web-00", func(p *v1.Pod) { p.Labels["step"] = "2" })
		l.withCluster(func(c *preemption.Cluster) {
			if got, want := c.Pod("default", "web-00").TerminatesAt, deleted.Add(labGrace); !got.Equal(want) {
				l.t.Errorf("the victim is due at %v, want %v", got, want)
			}
		})
	})
}

func TestATrackersTimeRunsWithoutEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, err := kube.NewTracker(preemption.Release137)
		if err != nil {
			t.Fatal(err)
		}
		wantAfterAnHour := func(want time.Time) {
			t.Helper()
			time.Sleep(time.Hour)
			tracker.Do(func(c *preemption.Cluster) {
				if now := c.State().Now; !now.Equal(want) {
					t.Errorf("the time is %v, want %v", now, want)
				}
			})
		}
		wantAfterAnHour(time.Now().Add(time.Hour))
		n := nodeWith("n")
		n.CreationTimestamp.Time = time.Date(1990, 1, 1, 12, 0, 0, 0, time.UTC)
		tracker.OnAdd(n, true)
		wantAfterAnHour(time.Now().Add(time.Hour))
	})
}

// The urgent pod needs a whole node. Its victims end after 30 seconds, and the scheduler's own clock is five minutes ahead.
func TestScheduleWithAClockThatIsAheadClearsAtMostTwoNodes(t *testing.T) {
	inLab(t, "five minutes", func(l *lab) {
		l.schedulersServer, l.othersServer = -5*time.Minute, -5*time.Minute
		l.webs(20)
		urgent := l.pod("ReplicaSet", "api-0", 4, 0)
		*urgent.Spec.Priority = 1000
		l.put(urgent)
		for range 25 {
			var d *preemption.Decision
			l.withCluster(func(c *preemption.Cluster) {
				for first, err := range c.Schedule(l.t.Context(), time.Now(), nil) {
					l.check(err)
					d = first
					break // the others are the victims' replacements
				}
			})
			for _, p := range d.Nominated {
				l.change(p.Name, func(object *v1.Pod) { object.Status.NominatedNodeName = p.NominatedNode })
			}
			for _, p := range d.Stop {
				l.evict(p)
			}
			time.Sleep(time.Second)
		}
		if len(l.evicted) == 0 || len(l.evicted) > 2 {
			l.t.Errorf("the victims are %v", l.evicted)
		}
	})
}

// The urgent pod needs a whole node, and an old pod has just been deleted from one. The patience is by this machine's clock.
func TestATrackersPodWaitsWhateverTheClocks(t *testing.T) {
	withWrongClocks(t, func(l *lab) {
		if l.tracker == nil {
			return // nothing tells a snapshot when this machine saw the deletion
		}
		l.change("web-00", func(p *v1.Pod) {
			p.DeletionTimestamp, p.DeletionGracePeriodSeconds = new(metav1.NewTime(time.Now().Add(l.othersServer+labGrace))), new(int64(30))
		})
		l.arrive(1, 0)
		l.withCluster(func(c *preemption.Cluster) {
			e := preemption.Evaluator{WaitFor: preemption.EndingWithin(time.Now(), time.Minute)}
			r, err := e.Preempt(l.t.Context(), c, c.Pod("default", l.objects.Pods[len(l.objects.Pods)-1].Name))
			l.check(err)
			if len(r.Delete) > 0 || len(r.Waiting) != 1 {
				l.t.Errorf("the pod evicts %v and waits for %v, want only a wait for web-00", r.Delete, r.Waiting)
			}
		})
	})
}

// deleteAgain shortens a pod's grace period as the API server does. If the shorter one is over, the pod is due now, with one second.
func (l *lab) deleteAgain(name string, seconds int64) {
	l.change(name, func(p *v1.Pod) {
		due := p.DeletionTimestamp.Add(time.Duration(seconds-*p.DeletionGracePeriodSeconds) * time.Second)
		if now := time.Now().Add(l.othersServer); due.Before(now) {
			due, seconds = now, 1
		}
		p.DeletionTimestamp.Time, p.DeletionGracePeriodSeconds = due, &seconds
	})
}

// A pod has ten minutes to end. After three of them, somebody deletes it again with a shorter grace period.
func TestASecondDeletionIsAwaited(t *testing.T) {
	for seconds, left := range map[int64]time.Duration{1: 0, 30: 0, 200: 20 * time.Second} {
		for _, isVictim := range []bool{false, true} {
			t.Run(fmt.Sprint(seconds, " seconds, victim ", isVictim), func(t *testing.T) {
				withWrongClocks(t, func(l *lab) {
					if l.tracker == nil || l.schedulersServer != l.othersServer {
						return
					}
					l.hangs["web-09"] = true
					deletion := time.Now().Add(l.othersServer)
					if isVictim {
						l.arrive(1, 0)
						l.decide(l.objects.Pods[len(l.objects.Pods)-1])
					}
					l.change("web-09", func(p *v1.Pod) {
						p.DeletionTimestamp, p.DeletionGracePeriodSeconds = new(metav1.NewTime(deletion.Add(10*time.Minute))), new(int64(600))
					})
					time.Sleep(3 * time.Minute)
					l.deleteAgain("web-09", seconds)
					due := time.Now().Add(left)
					time.Sleep(labStep)
					l.change("web-09", func(p *v1.Pod) { p.Labels["step"] = "2" })
					if isVictim {
						l.play(time.Minute)
						if len(l.evicted) != 1 {
							l.t.Errorf("the victims are %v before any is stuck", l.evicted)
						}
						l.play(10 * time.Minute)
						l.want("web-09", "web-08")
						return
					}
					l.arrive(1, 0)
					l.withCluster(func(c *preemption.Cluster) {
						e := preemption.Evaluator{WaitFor: preemption.EndingWithinLimit(time.Now(), time.Minute, time.Now())}
						r, err := e.Preempt(l.t.Context(), c, c.Pod("default", l.objects.Pods[len(l.objects.Pods)-1].Name))
						l.check(err)
						if got := c.Pod("default", "web-09").TerminatesAt; !got.Equal(due) || len(r.Delete) > 0 {
							l.t.Errorf("the old pod is due %v late, and the new one evicts %v", got.Sub(due), r.Delete)
						}
					})
				})
			})
		}
	}
}
