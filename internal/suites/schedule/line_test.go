package schedule_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// elasticJob adds copies of a pod, of which one is enough to start.
func (s *platform) elasticJob(like *preemption.Pod, size int, within string) []*preemption.Pod {
	workers := s.job(inGroup(like.Name, like), size)
	s.must(s.SetPodGroup(&preemption.PodGroup{Name: like.Name, DisruptionMode: preemption.DisruptAll, MinCount: 1, Within: within}))
	return workers
}

func (s *platform) wantRunning(count int, pods []*preemption.Pod) {
	s.Helper()
	if running := slices.DeleteFunc(slices.Clone(pods), func(p *preemption.Pod) bool { return s.nodesOf(p) == nil }); len(running) != count {
		s.Errorf("%v run, want %d", running, count)
	}
}

// Both teams borrow GPUs. Ads also has a small pod without a GPU, which is guaranteed.
func TestAClaimPromotesNoTeammates(t *testing.T) {
	for _, host := range []string{"n0", "gone"} {
		s, small := newPlatform(t, 4), on(host, of("ads", "small", 0, 0, ""))
		s.teams(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{preemption.PodCount: 1, gpu: 0}}, team("research", "", 0))
		s.add(small)
		s.job(of("ads", "batch", 1, 8, ""), 5)
		urgent := s.job(of("research", "urgent", 1000, 8, ""), 4)
		s.play(time.Minute)
		s.want(0, urgent...)
	}
}

// Each of eight nodes takes one pod. Research is guaranteed one node, and its elastic job asks for all.
func TestAnElasticJobsFurtherWorkersComeAfterOtherTeams(t *testing.T) {
	for name, tt := range map[string]struct {
		ads             int64
		add             func(s *platform) []*preemption.Pod
		workers, others int
	}{
		"guaranteed pods":         {56, func(s *platform) []*preemption.Pod { return s.job(of("ads", "task", 0, 8, ""), 7) }, 1, 7},
		"fewer of them":           {56, func(s *platform) []*preemption.Pod { return s.job(of("ads", "task", 0, 8, ""), 3) }, 5, 3},
		"another elastic job":     {24, func(s *platform) []*preemption.Pod { return s.elasticJob(of("ads", "other", 0, 8, ""), 8, "") }, 5, 3},
		"higher borrowers":        {0, func(s *platform) []*preemption.Pod { return s.job(of("ads", "task", 1000, 8, ""), 8) }, 1, 7},
		"but not lower borrowers": {0, func(s *platform) []*preemption.Pod { return s.job(of("ads", "task", 0, 8, ""), 8) }, 8, 0},
	} {
		for _, isFree := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", free at once: ", isFree), func(t *testing.T) {
				s := newPlatform(t, 8)
				if s.teams(team("ads", "", tt.ads), team("research", "", 8), team("old", "", 0)); !isFree {
					s.fill("old")
					s.stop(s.State().Pods...)
				}
				workers, others := s.elasticJob(of("research", "worker", 1, 8, ""), 8, ""), tt.add(s)
				s.play(time.Minute)
				s.want(0)
				s.wantRunning(tt.workers, workers)
				s.wantRunning(tt.others, others)
			})
		}
	}
}

// The small guaranteed pods would each take a node of their own.
func TestAnElasticJobsMinimumKeepsItsTurn(t *testing.T) {
	s := newPlatform(t, 2)
	s.teams(team("ads", "", 8), team("research", "", 8))
	workers := s.elasticJob(of("research", "worker", 100, 8, ""), 2, "")
	replicas := s.job(ofService("web", of("ads", "web", 0, 1, "")), 2)
	s.play(time.Minute)
	s.want(0, append(replicas, workers[0])...)
}

// The first zone has room for the guaranteed worker, but only the second for all.
func TestAnElasticJobTakesTheZoneThatHasRoomForItsFurtherWorkers(t *testing.T) {
	s := newPlatform(t, 1)
	for i := range 4 {
		s.addNode(fmt.Sprint("m", i), "large", preemption.Resources{gpu: 8})
	}
	s.teams(team("ads", "", 8), team("research", "", 8))
	workers, task := s.elasticJob(of("research", "worker", 1, 8, ""), 4, "zone"), of("ads", "task", 0, 8, "")
	s.add(task)
	s.play(time.Minute)
	s.want(0, append(workers, task)...)
}

// Each of four nodes takes one pod, and both teams ask for all. The queue legacy has the priority 50.
func TestAByPriorityPodGoesAfterAllHigherPods(t *testing.T) {
	for name, tt := range map[string]struct {
		guarantee int64
		priority  int32
		running   int
	}{
		"higher borrowers":                {0, 100, 0},
		"higher guaranteed pods":          {32, 100, 0},
		"but not after lower borrowers":   {0, 0, 4},
		"nor after lower guaranteed pods": {32, 0, 4},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 4)
			s.teams(&preemption.Queue{Name: legacy, ByPriority: true}, team("ads", "", tt.guarantee))
			old := s.job(of(legacy, "old", 50, 8, ""), 4)
			s.job(of("ads", "train", tt.priority, 8, ""), 4)
			s.play(time.Minute)
			s.want(0)
			s.wantRunning(tt.running, old)
		})
	}
}

// The small pod has two higher teammates that fit nowhere. If it waited for them, it would have to evict the borrower of lab.
func TestAClaimPassesHigherTeammatesToComeBeforeAnotherTeam(t *testing.T) {
	s, small := newPlatform(t, 1), of("ads", "small", 0, 2, "")
	s.teams(team("ads", "", 2), team("lab", "", 0))
	s.job(of("ads", "huge", 100, 16, ""), 2)
	s.add(small, of("lab", "borrower", 500, 8, ""))
	s.play(time.Minute)
	s.want(0, small)
}

// The pod of lab comes after both higher teammates, so the small pod need not pass them.
func TestAClaimPassesNoHigherTeammatesForALowerPodOfAnotherTeam(t *testing.T) {
	s := newPlatform(t, 2)
	s.teams(team("ads", "", 4), team("lab", "", 0))
	high := s.job(of("ads", "high", 1000, 8, ""), 2)
	s.add(of("ads", "small", 0, 2, ""), of("lab", "borrower", 5, 1, ""))
	s.play(time.Minute)
	s.want(0, high...)
}

// The job of lab is the highest, but cannot start. So the small pod need not pass its teammates, which would then evict it.
func TestAClaimPassesNoHigherTeammatesForAJobThatTakesNoRoom(t *testing.T) {
	for name, add := range map[string]func(*platform){
		"it never fits": func(s *platform) { s.add(of("lab", "huge", 1000, 16, "")) },
		"it is over its limit": func(s *platform) {
			s.teams(&preemption.Queue{Name: "lab", Limit: preemption.Resources{gpu: 8}})
			s.add(of("lab", "second", 1000, 4, ""))
		},
		"it waits for a second node": func(s *platform) { s.job(inGroup("gang", of("lab", "gang", 1000, 8, "")), 2) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 2)
			s.teams(team("ads", "", 2), team("lab", "", 0))
			s.add(of("lab", "first", 1000, 8, "n1"), of("ads", "small", 0, 1, ""))
			add(s)
			high := s.job(of("ads", "high", 10, 4, ""), 2)
			s.play(time.Minute)
			s.want(0, high...)
		})
	}
}

// One node is free. The higher pod cannot use it, so the pod of legacy keeps its turn before a lower guaranteed one.
func TestAHigherPodThatTakesNoRoomHoldsNoByPriorityPodBack(t *testing.T) {
	for _, waits := range []bool{false, true} {
		s, old, higher := newPlatform(t, 2), of(legacy, "old", 1000, 8, ""), on("n1", of("lab", "higher", 2000, 8, ""))
		s.teams(&preemption.Queue{Name: legacy, ByPriority: true}, team("ads", "", 8), team("lab", "", 0))
		if s.add(of("lab", "first", 2000, 8, "n1")); waits {
			s.stop(s.Pod("", "first"))
		}
		s.add(higher)
		s.play(time.Second)
		s.add(old, of("ads", "low", 0, 8, ""))
		s.play(time.Minute)
		s.wantRunning(1, []*preemption.Pod{old})
	}
}

// Both zones are empty, and each takes one team's pods.
func TestOtherTeamsLeaveAnElasticJobItsZone(t *testing.T) {
	for name, tt := range map[string]struct {
		guarantee int64
		priority  int32
	}{"guaranteed pods": {24, 0}, "higher borrowers": {0, 1000}} {
		s := newPlatform(t, 0)
		for i := range 8 {
			s.addNode(fmt.Sprint("n", i), fmt.Sprint(i/4), preemption.Resources{gpu: 8})
		}
		s.teams(team("ads", "", tt.guarantee), team("research", "", 8))
		pods := slices.Concat(s.elasticJob(of("research", "worker", 1, 8, ""), 4, "zone"), s.job(of("ads", name, tt.priority, 8, ""), 3))
		s.play(time.Second)
		s.want(0, pods...)
	}
}

// There is only one zone, so the guaranteed pods need the room of the further workers.
func TestAClaimTakesTheRoomThatAnElasticJobHoldsInItsZone(t *testing.T) {
	s := newPlatform(t, 0)
	for i := range 4 {
		s.addNode(fmt.Sprint("n", i), "only", preemption.Resources{gpu: 8})
	}
	s.teams(team("ads", "", 16), team("research", "", 8))
	workers, tasks := s.elasticJob(of("research", "worker", 1, 8, ""), 4, "zone"), s.job(of("ads", "task", 0, 8, ""), 2)
	s.play(time.Second)
	s.want(0, tasks...)
	s.wantRunning(2, workers)
}

// withLauncher adds an elastic job that is guaranteed its launcher and one worker. Another team has a guaranteed task.
func (s *platform) withLauncher(workers int, within string) []*preemption.Pod {
	s.teams(team("ads", "", 8), team("research", "", 8))
	job := s.elasticJob(of("research", "train", 100, 8, ""), 1+workers, within)
	s.change("train-0", func(p *preemption.Pod) { p.Required, p.Requests = true, nil })
	s.add(of("ads", "task", 0, 8, ""))
	return job
}

// The launcher would rather go to the node without GPUs, which is in another zone.
func TestTheFirstPodsOfAnElasticJobStayInItsZone(t *testing.T) {
	s := newPlatform(t, 0)
	for i := range 3 {
		s.addNode(fmt.Sprint("n", i), "gpu", preemption.Resources{gpu: 8})
	}
	s.addNode("plain", "plain", preemption.Resources{preemption.CPU: 8})
	job := s.withLauncher(2, "zone")
	s.play(time.Second)
	if s.want(0, job...); slices.Contains(s.nodesOf(job...), "plain") {
		t.Errorf("it runs on %v", s.nodesOf(job...))
	}
}

// The minimum is only the launcher, which has no GPU and so no claim. The worker has one, and would evict whoever came first.
func TestAnElasticJobGetsItsTurnByItsFirstWorker(t *testing.T) {
	for name, others := range map[string][]*preemption.Pod{
		"a borrower":           {of("lab", "borrower", 1000, 8, "")},
		"and a lower teammate": {of("lab", "borrower", 1000, 8, ""), of("research", "low", 0, 4, "")},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 1)
			s.teams(team("lab", "", 0), team("research", "", 16))
			job := s.elasticJob(of("research", "train", 100, 8, ""), 2, "")
			s.change("train-0", func(p *preemption.Pod) { p.Required, p.Requests = true, nil })
			s.add(others...)
			s.play(time.Minute)
			s.want(0, job...)
		})
	}
}

func TestNoFurtherWorkerStartsAfterItsLauncherWasTakenBack(t *testing.T) {
	s := newPlatform(t, 6)
	job := s.withLauncher(4, "")
	for d, err := range s.Schedule(t.Context(), s.now, nil) {
		if s.must(err); d.Pods[0].Required {
			for _, p := range d.Start {
				s.must(d.Undo(p))
			}
		}
	}
	s.wantRunning(0, job)
	s.play(time.Second)
	s.want(0, job...)
}

// The manual warns of this. Each job of ads arrives before the previous one ends, so the guarantee never covers the gang.
func TestLaterTeammatesKeepAGangWithoutAClaimWaiting(t *testing.T) {
	s := newPlatform(t, 3)
	s.teams(team("ads", "", 16), team("lab", "", 8))
	running := of("ads", "job0", 0, 8, "n0")
	s.add(running, of("lab", "theirs", 0, 8, "n1"))
	gang := s.job(inGroup("gang", of("ads", "gang", 0, 8, "")), 2)
	s.play(time.Second)
	for i := range 5 {
		later := of("ads", fmt.Sprint("job", i+1), 0, 8, "")
		s.add(later)
		s.play(time.Second)
		s.want(0, later)
		s.must(s.RemovePod("", running.Name))
		s.play(time.Second)
		running = later
	}
	if nodes := s.nodesOf(gang...); nodes != nil {
		t.Errorf("the gang runs on %v, so the manual's warning is out of date", nodes)
	}
}
