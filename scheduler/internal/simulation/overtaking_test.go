package simulation

import (
	"runtime"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/scheduler/plugin"
)

// wantWithin plays a scene with waits. Each pod whose name begins so has to be bound within so many seconds, and nobody may
// be evicted.
func (s scene) wantWithin(t *testing.T, prefix string, seconds float64) {
	t.Helper()
	s.play(t, pageArgs, func(p *play) {
		if longest := p.longestPending(prefix); longest > seconds || len(p.victims) > 0 {
			t.Errorf("%s is pending for %.1f s, want at most %.1f s and no victim:\n%s", prefix, longest, seconds, p.story())
		}
	})
}

// No scheduler runs when the room of the large db comes free. The higher api waits on another node.
func TestANewLeaderLeavesALowerNomineeItsRoom(t *testing.T) {
	scene(func(p *play) func() {
		p.fill("a", service("db", 1000, 4000, 30))
		p.fill("a", service("api", 2000, 1000, 60))
		p.fill("a", service("batch", 0, 1000, 5))
		return func() {
			p.terminate(p.pods["db-01"])
			p.in(2, func() { p.terminate(p.pods["api-01"]) })
			p.in(20, func() { p.restart() })
		}
	}).wantLikeStock(t, pageArgs, "db", 40)
}

// growingDB has one large pod of db replace two small ones, which are gone after 30 and 35 seconds. It has nobody to evict.
func growingDB(then func(p *play, api *workload)) scene {
	return func(p *play) func() {
		old, api := service("old", 1000, 2000, 35), service("api", 2000, 1000, 60)
		p.fill("a", old, old)
		p.fill("a", api)
		p.fill("a", service("batch", 0, 1000, 5))
		return func() {
			p.end("old-01", 30)
			p.end("old-02", 35)
			p.addPod(service("db", 1000, 4000, 30))
			then(p, api)
		}
	}
}

// In these two, a new pod of api arrives when half of db's room is free.
func restartAPI(p *play, _ *workload) { p.in(32, func() { p.terminate(p.pods["api-01"]) }) }
func growAPI(p *play, api *workload)  { p.in(32, func() { p.addPod(api) }) }

func TestAWaiterLeavesRoomThatTwoPodsFreeInTurn(t *testing.T) {
	growingDB(func(p *play, _ *workload) {
		p.in(2, func() { p.terminate(p.pods["api-01"]) })
	}).wantLikeStock(t, pageArgs, "db", 45)
}

// DefaultPreemption leaves db pending here.
func TestANewPodLeavesALowerNomineeItsRoom(t *testing.T) {
	growingDB(restartAPI).wantWithin(t, "db", 40)
}

// No pod of api is leaving, so the new one takes db's room. It must not evict the batch pod instead.
func TestAPodOvertakesIfNoWaitIsEnough(t *testing.T) {
	growingDB(growAPI).wantLikeStock(t, pageArgs, "api", 1)
}

// The room comes free in the moment when both pods are in the queue. If web got it first, api would evict web.
func TestAnOvertakerIsNotOvertaken(t *testing.T) {
	scene(func(p *play) func() {
		p.fill("a", service("web", 1000, 1000, 30))
		return func() {
			p.terminate(p.pods["web-01"])
			p.in(20, func() { p.restart() })
			p.in(32, func() { p.addPod(service("api", 2000, 1000, 30)) })
		}
	}).wantWithin(t, "api", 4)
}

// kube-scheduler tells no higher pod that a nominee is gone.
func TestAWaiterTakesTheRoomOfADeletedNominee(t *testing.T) {
	growingDB(func(p *play, _ *workload) {
		p.in(31, func() { p.terminate(p.pods["api-01"]) })
		p.in(32, func() { p.removePod("db-01") })
	}).wantWithin(t, "api", 2.5)
}

// On a single node no other plugin refuses api, so no other plugin's hint has it tried again.
func TestAPodThatOnlyThePluginRefusesIsWoken(t *testing.T) {
	for name, then := range map[string]func(*play){
		"a job ends":      func(p *play) { p.removePod("job-01") },
		"a node is added": func(p *play) { p.addNode(&node{name: "node2", milliCPU: 1000}) },
	} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				old := service("old", 1000, 1000, 60)
				p.fill("a", old, old, service("api", 2000, 1000, 10), service("job", 3000, 2000, 30))
				return func() {
					p.end("old-01", 5)
					p.end("old-02", 60)
					p.addPod(service("db", 1000, 2000, 30))
					p.in(10, func() { p.terminate(p.pods["api-01"]) })
					p.in(12, func() { then(p) })
				}
			}).wantWithin(t, "api", 3)
		})
	}
}

// This is the price. The new pod of api fits at once, but db gets that room and the one of api's old pod.
func TestAHigherPodYieldsNoLongerThanItsLimit(t *testing.T) {
	scene(func(p *play) func() {
		old := service("old", 1000, 1000, 60)
		p.fill("a", old, old, service("api", 2000, 1000, 10))
		return func() {
			p.end("old-01", 5)
			p.end("old-02", 60)
			p.addPod(service("db", 1000, 2000, 30))
			p.in(10, func() { p.terminate(p.pods["api-01"]) })
		}
	}).wantWithin(t, "api", 70)
}

// This is a price too. db has started in the room that api has left to it, and then the old pod of api hangs.
func TestAPodThatHasYieldedInVainEvicts(t *testing.T) {
	growingDB(func(p *play, api *workload) {
		p.in(32, func() {
			p.end("api-01", never)
			p.addPod(api)
		})
	}).wantAtMost(t, pageArgs, tally{victims: 1, longestWait: 77})
}

func TestThePluginWaitsAtPostFilterAlone(t *testing.T) {
	profile := profileWith(t, pageArgs)
	off := []config.Plugin{{Name: plugin.Name}}
	profile.Plugins.PreEnqueue.Disabled, profile.Plugins.Filter.Disabled = off, off
	oneByOne(1, 12, 20, 30).playWith(t, profile, func(p *play) {
		if len(p.victims) > 0 || p.longestPending("web") > 35 {
			t.Errorf("%d victims:\n%s", len(p.victims), p.story())
		}
	})
}

var otherPool = map[string]string{"pool": "b"}

// addTraining adds a node in a pool of its own. The pod of the returned workload evicts two pods there. One is gone after five
// seconds, and the other takes an hour.
func (p *play) addTraining() *workload {
	train, quick, slow := service("train", 1000, 2000, 30), service("quick", 0, 1000, 5), service("slow", 0, 1000, 3600)
	train.nodeSelector, quick.nodeSelector, slow.nodeSelector = pool, pool, pool
	p.fill(pool["pool"], quick, slow)
	return train
}

// Five minutes after train's evictions, api restarts in another pool. A node is added there, which a batch pod wants too.
func TestALowerNomineeInAnotherPoolDelaysNobody(t *testing.T) {
	for name, oldPodEnds := range map[string]float64{"the old pod ends": 60, "it hangs": never} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				train, api, batch := p.addTraining(), service("api", 2000, 1000, 60), service("batch", 0, 1000, 30)
				api.nodeSelector = otherPool
				p.fill("b", api)
				p.fill("b", batch, batch)
				return func() {
					p.addPod(train)
					p.in(300, func() {
						p.end("api-01", oldPodEnds)
						p.addPod(api)
						p.addPod(batch)
					})
					p.in(303, func() { p.addNode(&node{name: "node3", milliCPU: 1000, labels: otherPool}) })
				}
			}).wantLikeStock(t, pageArgs, "api", 5)
		})
	}
}

// While api waits, a higher pod takes its node and clears its nomination.
func TestAWaiterThatLosesItsNodeDecidesAgain(t *testing.T) {
	scene(func(p *play) func() {
		train, api, batch := p.addTraining(), service("api", 2000, 1000, 60), service("batch", 0, 1000, 5)
		top := service("top", 3000, 2000, 30)
		api.nodeSelector, top.nodeSelector = otherPool, map[string]string{v1.LabelHostname: p.fill("b", api, batch).name}
		p.fill("b", batch, batch)
		return func() {
			p.addPod(train)
			p.terminate(p.pods["api-01"])
			p.in(8, func() { p.addPod(top) })
		}
	}).wantLikeStock(t, pageArgs, "api", 20)
}

// A lower nominee whose room is partly free must not multiply the work for 200 waiters. Virtual time does not show work,
// so this counts allocations.
func TestWaitersBesideALowerNomineeAreCheap(t *testing.T) {
	allocations := func(withNominee bool) uint64 {
		var before, after runtime.MemStats
		var train, api *workload
		stage(t, trouble{}, 0, withSlowCycles(profileWith(t, pageArgs)), func(p *play) {
			train, api, p.cycleTime = p.addTraining(), service("api", 2000, 1000, 60), 50*time.Millisecond
			batch := service("batch", 0, 1000, 30)
			api.nodeSelector = otherPool
			for range 50 {
				p.fill("b", api, api, api, api, batch)
			}
		}, func(p *play) {
			p.locked(func() {
				for i, old := range p.podsOf(api, healthy) {
					p.end(old.Name, 40+float64(i)/20)
					p.addPod(api)
				}
				if withNominee {
					p.in(20, func() { p.addPod(train) })
				}
			})
			time.Sleep(39 * time.Second)
			runtime.ReadMemStats(&before)
			time.Sleep(15 * time.Second)
			runtime.ReadMemStats(&after)
		})
		return after.Mallocs - before.Mallocs
	}
	alone, beside := allocations(false), allocations(true)
	t.Logf("200 old pods end: %d allocations without the nominee, and %d with it", alone, beside)
	if beside > 4*alone {
		t.Error("want at most four times as many with the nominee")
	}
}

// Each half minute api loses the room that it awaits to a higher pod, and another pod begins to leave. The room of train
// stays free for an hour.
func TestAPodThatOnlyThePluginRefusesStartsAtItsLimit(t *testing.T) {
	for name, crashAt := range map[string]float64{"one leader": never, "a crash": 45} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				train, old, top := p.addTraining(), service("old", 2000, 1000, 40), service("top", 3000, 1000, 30)
				top.nodeSelector = otherPool
				top.spec = func(spec *v1.PodSpec) { spec.PreemptionPolicy = new(v1.PreemptNever) }
				for range 5 {
					p.fill("b", old)
				}
				p.fill("c", service("batch", 0, 1000, 5))
				return func() {
					p.addPod(train)
					p.in(10, func() { p.addPod(service("api", 2000, 1000, 30)) })
					for i, pod := range p.podsOf(old, healthy) {
						p.in(float64(30*i), func() {
							p.end(pod.Name, 40)
							p.addPod(top)
						})
					}
					if crashAt != never {
						p.in(crashAt, func() { p.restart() })
					}
				}
			}).play(t, pageArgs, func(p *play) {
				if waited := p.pendingFor("api-01"); waited < 69 || waited > 72 || p.victims["batch-01"] != nil {
					t.Errorf("api is pending for %.1f s, want 70 s and no victim:\n%s", waited, p.story())
				}
			})
		})
	}
}

// A pod follows the arguments of its own profile, whichever profile has nominated the lower pod.
func TestOnlyAProfileThatWaitsLeavesAnotherProfilesNomineeItsRoom(t *testing.T) {
	for args, yields := range map[string]bool{pageArgs: true, plainArgs: false} {
		scene(func(p *play) func() {
			other := profileWith(t, args)
			other.SchedulerName = "other"
			p.moreProfiles = append(p.moreProfiles, other)
			return growingDB(func(p *play, api *workload) {
				api.scheduler = other.SchedulerName
				restartAPI(p, api)
			})(p)
		}).play(t, pageArgs, func(p *play) {
			if (p.pendingFor("db-01") < 40) != yields || (p.pendingFor("api-02") > 1) != yields || len(p.victims) > 0 {
				t.Errorf("%s: want no victim, and api to yield: %t\n%s", args, yields, p.story())
			}
		})
	}
}

func TestTheDelayChangesNeitherYieldingNorOvertaking(t *testing.T) {
	growingDB(restartAPI).wantAtMost(t, delayWith(allWaits), tally{longestWait: 61})
	growingDB(growAPI).wantLikeStock(t, delayWith(allWaits), "api", 1)
}

func TestAPodGroupOvertakesAtOnce(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	growingDB(func(p *play, api *workload) {
		p.addGroup(api, 1)
		restartAPI(p, api)
	}).wantLikeStock(t, pageArgs, "api", 1)
}

// On one node a pod of api restarts every seven seconds. The only pod of the large, lower web restarts once, and has
// nobody to evict.
func TestALowerNomineeStartsBesideHigherWaiters(t *testing.T) {
	scene(func(p *play) func() {
		api := service("api", 2000, 1000, 30)
		p.fill("a", append(slices.Repeat([]*workload{api}, 12), service("web", 1000, 3000, 30))...)
		return func() {
			for i := range 40 {
				p.in(float64(7*i), func() { p.terminate(p.podsOf(api, healthy)[0]) })
			}
			p.in(17, func() { p.terminate(p.pods["web-01"]) })
		}
	}).play(t, pageArgs, func(p *play) {
		if web, api := p.longestPending("web"), p.longestPending("api"); web > 35 || api > 40 {
			t.Errorf("web is pending for %.0f s and api for %.0f s, want at most 35 s and 40 s", web, api)
		}
	})
}

// The critical daemon fits after 15 seconds. If it let web go first, it would have to wait for 55.
func TestACriticalWaiterDoesNotStepAside(t *testing.T) {
	scene(func(p *play) func() {
		const critical = 2000000000
		p.fill("a", service("web", 1000, 1000, 5), service("early", critical, 2000, 15), service("late", critical, 1000, 55))
		return func() {
			p.terminate(p.pods["web-01"])
			p.in(1, func() {
				p.end("early-01", 15)
				p.end("late-01", 55)
				p.addPod(service("daemon", critical, 3000, 30))
			})
		}
	}).wantWithin(t, "daemon", 16)
}
