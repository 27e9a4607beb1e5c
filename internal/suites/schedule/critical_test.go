package schedule_test

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
)

const critical = 2_000_000_000

// A deleted pod needs another minute, and is lower or higher than the running one.
func TestOnlyACriticalPodEvictsBesideASlowPod(t *testing.T) {
	for _, slow := range []int32{0, 5} {
		for priority, want := range map[int32]string{critical - 1: "", critical: "stop low"} {
			t.Run(fmt.Sprint(slow, " ", priority), func(t *testing.T) {
				withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
					prepare(newScene(t, 2, deleted(pod("slow", slow, "n0"), noon.Add(time.Minute)), pod("low", 1, "n1"), pod("agent", priority, ""))).expect(want)
				})
			})
		}
	}
}

func TestACriticalPodThatCannotEvictKeepsItsTurn(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		s := prepare(newScene(t, 1, deleted(pod("slow", 1, "n0"), noon.Add(time.Minute)), pod("agent", critical, "")))
		s.expect("")
		if len(s.NominatedTo("n0")) != 1 {
			t.Error("it is not nominated")
		}
	})
}

func TestACriticalGangEvictsOnceBesideSlowPods(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		due := noon.Add(time.Minute)
		s := prepare(newScene(t, 6, deleted(pod("slow0", 5, "n0"), due), deleted(pod("slow1", 5, "n1"), due),
			pod("a", 1, "n2"), pod("b", 1, "n3"), pod("c", 2, "n4"), pod("d", 2, "n5")))
		s.gang(preemption.PodGroup{Name: "agents"}, 2, critical)
		s.expect("stop a, stop b")
		s.after(5 * time.Second).expect("")
	})
}

// The deleted pod is due in five seconds, and the running one may take 30.
func TestACriticalPodWaitsIfThatIsSooner(t *testing.T) {
	for _, quick := range []int32{0, 5} {
		withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
			s := prepare(newScene(t, 2, deleted(pod("quick", quick, "n0"), noon.Add(5*time.Second)), pod("low", 1, "n1"), pod("agent", critical, "")))
			s.expect("")
			s.after(16 * time.Second).expect("stop low") // it hangs
		})
	}
}

func TestACriticalGangCountsOnADeletedPodThatItNeeds(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		s := prepare(newScene(t, 2, deleted(pod("slow", 1, "n0"), noon.Add(time.Minute)), pod("low", 1, "n1")))
		s.gang(preemption.PodGroup{Name: "agents"}, 2, critical)
		s.expect("stop low")
	})
}

// A platform has lost the victim's mark, so it looks like any deleted pod.
func TestACriticalPodDoesNotEvictAgainBesideItsUnmarkedVictim(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		prepare(newScene(t, 2, deleted(pod("victim", 1, "n0"), noon.Add(30*time.Second)), pod("low", 1, "n1"), pod("agent", critical, ""))).expect("")
	})
}

func TestACriticalPodPrefersAQuickDeletedPodToAVictim(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		s := prepare(newScene(t, 3, deleted(pod("slow", 0, "n0"), noon.Add(time.Minute)), deleted(pod("quick", 1, "n1"), noon.Add(5*time.Second)),
			pod("low", 2, "n2"), pod("agent", critical, "")))
		if s.expect(""); len(s.NominatedTo("n1")) != 1 {
			t.Error("it does not wait on n1")
		}
	})
}

// Evicting would place only one worker of the elastic job, so it keeps the plan that places both.
func TestACriticalElasticJobGivesUpNoWorkerToStartSooner(t *testing.T) {
	s := newScene(t, 2, deleted(pod("slow", 1, "n0"), noon.Add(time.Minute)), pod("low", 1, "n1"))
	s.gang(preemption.PodGroup{Name: "agents", MinCount: 1}, 2, critical)
	if s.expect("stop low"); len(s.NominatedTo("n0")) != 1 {
		t.Error("no worker waits on n0")
	}
}
