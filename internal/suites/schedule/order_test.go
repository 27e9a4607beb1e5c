package schedule_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// wantTurns runs a cycle, and compares the order of its decisions. Each is the name of its first pod, and how many pods it starts.
func (s *platform) wantTurns(want string, inLoop ...func(*preemption.Decision)) {
	s.Helper()
	var turns []string
	for d := range s.Schedule(s.Context(), s.now, nil) {
		turns = append(turns, fmt.Sprint(d.Pods[0].Name, ":", len(d.Start)))
		for _, f := range inLoop {
			f(d)
		}
	}
	if got := strings.Join(turns, " "); got != want {
		s.Errorf("the turns are %q, want %q", got, want)
	}
}

// The pod of legacy waits for a higher borrower only if that gets room on n0 which it does not hold yet.
func TestWhichHigherPodHoldsAByPriorityPodBack(t *testing.T) {
	leaving := func() *preemption.Pod { return deleted(of("lab", "first", 0, 8, "n0"), noon.Add(time.Second)) }
	for name, tt := range map[string]struct {
		prepare func(s *platform, higher *preemption.Pod)
		want    string
	}{
		"it begins to wait":         {func(s *platform, _ *preemption.Pod) { s.add(leaving()) }, "higher:0 old:1"},
		"it goes on waiting":        {func(s *platform, p *preemption.Pod) { s.add(leaving()); p.NominatedNode = "n0" }, "old:1 higher:0"},
		"it is nominated, and fits": {func(_ *platform, p *preemption.Pod) { p.NominatedNode = "n0" }, "higher:1 old:1"},
		"it is nominated, and evicts": {func(s *platform, p *preemption.Pod) {
			s.add(of("lab", "first", 0, 8, "n0"))
			p.NominatedNode = "n0"
		}, "higher:0 old:1"},
		"it has a mistake": {func(_ *platform, p *preemption.Pod) { p.Termination = preemption.TerminatingByPreemption }, "old:1 higher:0"},
	} {
		t.Run(name, func(t *testing.T) {
			s, higher := newPlatform(t, 2), on("n0", of("lab", "higher", 100, 8, ""))
			s.teams(&preemption.Queue{Name: legacy, ByPriority: true}, team("lab", "", 0))
			tt.prepare(s, higher)
			s.add(higher, on("n1", of(legacy, "old", 50, 8, "")))
			s.wantTurns(tt.want)
		})
	}
}

// The borrower holds back the lower pod of legacy, but neither a guaranteed pod nor one of its own priority.
func TestHoldingBackDelaysNoOtherPod(t *testing.T) {
	s := newPlatform(t, 4)
	s.teams(&preemption.Queue{Name: legacy, ByPriority: true}, &preemption.Queue{Name: "other", ByPriority: true}, team("ads", "", 8), team("lab", "", 0))
	s.add(of("lab", "borrower", 100, 8, ""), of(legacy, "lower", 50, 8, ""), of("ads", "guaranteed", 0, 8, ""), of("other", "equal", 100, 8, ""))
	s.wantTurns("equal:1 guaranteed:1 borrower:1 lower:1")
}

// Only the small pod has a claim. It passes its one higher teammate if the stay rule is sure to protect it.
func TestAClaimPassesOneHigherTeammateUnlessThatIsElastic(t *testing.T) {
	for isElastic, want := range map[bool]string{false: "small:1 high:1", true: "high-0:1 small:1"} {
		s, high := newPlatform(t, 2), of("ads", "high", 100, 8, "")
		if s.teams(team("ads", "", 2), team("lab", "", 0)); isElastic {
			s.elasticJob(high, 1, "")
		} else {
			s.add(high)
		}
		s.add(of("ads", "small", 0, 2, ""))
		s.wantTurns(want)
	}
}

// Web uses all of its guarantee, so its pending pod borrows. After the first borrower's turn, the loop may change that.
func TestQuotaThatTheLoopFreesCountsInTheSameCycle(t *testing.T) {
	const asBorrower, withClaim = "first:1 b:1 c:1 d:1 e:1 last:1", "first:1 last:1 b:1 c:1 d:1 e:1"
	for name, tt := range map[string]struct {
		change func(*platform)
		want   string
	}{
		"a teammate ends":         {func(s *platform) { s.must(s.RemovePod("", "running")) }, withClaim},
		"another team's pod ends": {func(s *platform) { s.must(s.RemovePod("", "first")) }, asBorrower},
		"it needs no claim any more": {func(s *platform) {
			s.teams(&preemption.Queue{Name: "web", ByPriority: true})
		}, withClaim},
		"it gets more, in a new department": {func(s *platform) {
			s.teams(team("all", "", 16), team("web", "all", 16))
		}, withClaim},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 7)
			s.teams(team("lab", "", 0), team("web", "", 8))
			s.add(of("web", "running", 9, 8, "n0"), of("lab", "first", 9, 8, ""), of("web", "last", 8, 8, ""))
			for _, name := range []string{"b", "c", "d", "e"} {
				s.teams(team(name, "", 0))
				s.add(of(name, name, 8, 8, ""))
			}
			s.wantTurns(tt.want, inTurnOf("first", func() { tt.change(s) }))
		})
	}
}

// The job has four pods, and a higher pod of lab borrows. All of them fit.
func TestWhichWorkersOfAnElasticJobGoBeforeAHigherBorrower(t *testing.T) {
	withMinimum := func(count int) func(*platform) {
		return func(s *platform) {
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "w", DisruptionMode: preemption.DisruptAll, MinCount: count}))
		}
	}
	withLauncher := func(s *platform) {
		s.change("w-0", func(p *preemption.Pod) { p.Required, p.Requests = true, nil })
	}
	for name, tt := range map[string]struct {
		guarantee int64
		change    func(*platform)
		want      string
	}{
		"one is guaranteed":                     {8, withMinimum(1), "w-0:1 borrower:1 w-1:3"},
		"three are guaranteed":                  {24, withMinimum(1), "w-0:3 borrower:1 w-3:1"},
		"all are guaranteed":                    {32, withMinimum(1), "w-0:4 borrower:1"},
		"one is guaranteed, and two are needed": {8, withMinimum(2), "borrower:1 w-0:4"},
		"one is guaranteed, beside a launcher":  {8, withLauncher, "w-0:2 borrower:1 w-2:2"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 5)
			s.teams(team("lab", "", 0), team("research", "", tt.guarantee))
			s.elasticJob(of("research", "w", 1, 8, ""), 4, "")
			tt.change(s)
			s.add(of("lab", "borrower", 1000, 8, ""))
			s.wantTurns(tt.want)
		})
	}
}

// Only the last two nodes are free, and the others will be soon. The guarantee covers one worker, which starts in the job's first turn.
func TestAnElasticJobThatWaitsStartsOnlyItsClaimedWorkers(t *testing.T) {
	for _, hasEvicted := range []bool{false, true} {
		s, task := newPlatform(t, 4), of("ads", "task", 0, 8, "")
		s.teams(team("ads", "", 8), team("research", "", 8))
		s.fill("research")
		s.stop(s.State().Pods...)
		workers := s.elasticJob(of("research", "worker", 1, 8, ""), 4, "")
		if s.play(time.Second); hasEvicted {
			for _, name := range []string{"low-n0", "low-n1"} {
				s.change(name, func(p *preemption.Pod) { p.Termination = preemption.TerminatingByPreemption })
			}
		}
		s.must(s.RemovePod("", "low-n2"))
		s.must(s.RemovePod("", "low-n3"))
		s.add(task)
		s.wantTurns("worker-0:1 task:1 worker-0:0")
		s.wantRunning(1, workers)
	}
}

// All nodes are full. One plan evicts for the whole job, although another team is waiting.
func TestAnElasticJobThatEvictsForItsMinimumIsNotCutDown(t *testing.T) {
	s := newPlatform(t, 3)
	s.teams(team("lab", "", 0), team("research", "", 8))
	s.fill("research")
	s.elasticJob(of("research", "w", 5, 8, ""), 2, "")
	s.add(of("lab", "borrower", 1000, 8, ""))
	s.wantTurns("w-0:0 borrower:0")
}

// The claim of the small pod holds only against lower teammates, so the stay rule would not protect it from the higher one.
func TestAWeakerClaimPassesNoHigherTeammate(t *testing.T) {
	s := newPlatform(t, 3)
	s.teams(team("ads", "", 2), team("lab", "", 0))
	s.add(of("ads", "lowest", 0, 8, "n0"), of("ads", "high", 100, 8, ""), of("ads", "small", 5, 2, ""))
	s.wantTurns("high:1 small:1")
}
