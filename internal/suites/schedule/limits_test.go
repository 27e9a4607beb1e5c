package schedule_test

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// Ads may use 8 GPUs, and runs a low pod of 8. Four further nodes are empty.
func atItsLimit(t *testing.T) *platform {
	s := newPlatform(t, 5)
	s.teams(&preemption.Queue{Name: "ads", Limit: preemption.Resources{gpu: 8}})
	s.add(of("ads", "low", 0, 8, "n0"))
	return s
}

func (s *platform) wantUse(gpus int64) {
	s.Helper()
	if use := s.QueueUse("ads")[gpu]; use != gpus {
		s.Errorf("ads uses %d GPUs, want %d", use, gpus)
	}
}

// decisions runs one cycle, and returns the decisions that change something.
func (s *platform) decisions() (all []*preemption.Decision) {
	for d, err := range s.Schedule(s.Context(), s.now, nil) {
		if s.must(err); d.Refusal == "" {
			all = append(all, d)
		}
	}
	return all
}

func nominationsIn(d *preemption.Decision) map[string]string {
	nodes := make(map[string]string)
	for _, p := range d.Nominated {
		nodes[p.Name] = p.NominatedNode
	}
	return nodes
}

// The platform refuses each stop. Its scheduler restarts from the stored pods after each cycle.
func TestARefusedStopLiftsNoLimit(t *testing.T) {
	s := atItsLimit(t)
	s.job(of("ads", "urgent", 9, 8, ""), 4)
	stored := s.State()
	store := func(pods ...*preemption.Pod) {
		for _, p := range pods {
			stored.Pods[slices.IndexFunc(stored.Pods, func(old *preemption.Pod) bool { return old.Name == p.Name })] = p
		}
	}
	for range 6 {
		for d, err := range s.Schedule(t.Context(), s.now, nil) {
			s.must(err)
			store(slices.Concat(d.Start, d.Stop, d.Nominated)...)
			for _, p := range d.Stop {
				s.must(d.Undo(p))
				store(append(d.Nominated, s.Pod("", p.Name))...)
			}
		}
		s.rebuild(stored)
	}
	s.wantUse(8)
}

func TestTakingBackACommittedEvictionLiftsNoLimit(t *testing.T) {
	s := atItsLimit(t)
	r, err := new(preemption.Evaluator).Preempt(t.Context(), s.Cluster, of("ads", "urgent", 9, 8, ""))
	s.must(errors.Join(err, s.Commit(r), s.UpdatePod(r.Delete[0])))
	s.wantUse(8)
}

// The preemptor needs only the victim's room. Or it needs the quota, but another teammate has ended meanwhile.
func TestUndoLeavesANominationThatTheLimitAllows(t *testing.T) {
	for _, needsQuota := range []bool{false, true} {
		s := atItsLimit(t)
		s.teams(&preemption.Queue{Name: "ads", Limit: preemption.Resources{gpu: 16}})
		if s.add(on("n0", of("ads", "urgent", 9, 8, ""))); needsQuota {
			s.add(of("ads", "equal", 9, 8, "n1"))
		}
		d := s.decisions()[0]
		if needsQuota {
			s.must(s.RemovePod("", "equal"))
		}
		if s.must(d.Undo(d.Stop[0])); nominationsIn(d)["urgent"] != "n0" {
			t.Errorf("the nominations are %v", nominationsIn(d))
		}
		s.wantUse(16)
	}
}

// The first pod needs half of its victim's quota, and the second takes the rest.
func TestALateUndoReportsTheOtherNomineesThatLoseTheirQuota(t *testing.T) {
	s := atItsLimit(t)
	s.add(on("n0", of("ads", "first", 9, 4, "")), on("n0", of("ads", "second", 8, 4, "")))
	d := s.decisions()[0]
	s.must(d.Undo(d.Stop[0]))
	if got, want := nominationsIn(d), map[string]string{"first": "", "second": ""}; !maps.Equal(got, want) {
		t.Errorf("the nominations are %v, want %v", got, want)
	}
	s.wantUse(8)
}

func TestUndoIsStaleWhileAStartedPodHasTheVictimsQuota(t *testing.T) {
	s := atItsLimit(t)
	s.add(on("n1", of("ads", "first", 9, 4, "")), on("n2", of("ads", "second", 8, 4, "")))
	all := s.decisions()
	evicting, starting := all[0], all[1]
	if err := evicting.Undo(evicting.Stop[0]); !errors.Is(err, preemption.ErrStale) || !isLeaving(s.Pod("", "low")) {
		t.Fatalf("the error is %v", err)
	}
	s.must(errors.Join(starting.Undo(starting.Start[0]), evicting.Undo(evicting.Stop[0])))
	if s.wantUse(8); s.Pod("", "second").NominatedNode != "" {
		t.Error("the cluster's version of the second pod still names a node")
	}
}

// The quota that is left would be enough for one pod of the evicted job.
func TestUndoTakesBackNoHalfOfAnAtomicGroup(t *testing.T) {
	s := atItsLimit(t)
	s.must(s.RemovePod("", "low"))
	s.job(inGroup("job", of("ads", "job", 0, 4, "n0")), 2)
	s.add(on("n1", of("ads", "first", 9, 4, "")), on("n2", of("ads", "second", 8, 4, "")))
	d := s.decisions()[0]
	for _, p := range d.Stop {
		if err := d.Undo(p); !errors.Is(err, preemption.ErrStale) {
			t.Errorf("for %s the error is %v", p, err)
		}
	}
}

// Ads runs 16 GPUs in four pods, and its limit has been lowered to 8. Each of two urgent pods evicts one teammate.
func TestUndoUnderALoweredLimitCostsOnlyThePreemptorItsNomination(t *testing.T) {
	s := newPlatform(t, 4)
	s.teams(&preemption.Queue{Name: "ads", Limit: preemption.Resources{gpu: 8}})
	s.job(of("ads", "a", 0, 4, "n0"), 2)
	s.job(of("ads", "b", 0, 4, "n1"), 2)
	s.job(of("ads", "urgent", 9, 4, ""), 2)
	d := s.decisions()[1]
	s.must(d.Undo(d.Stop[0]))
	if got, want := nominationsIn(d), map[string]string{"urgent-1": ""}; !maps.Equal(got, want) {
		t.Errorf("the nominations are %v, want %v", got, want)
	}
	s.wantUse(16)
}

// The gang's evicted pod is still stopping, so its replacement only holds room. It needs the quota of low, which still runs.
func TestAGangThatOnlyHoldsRoomTakesNoQuotaThatItHasNotFreed(t *testing.T) {
	s, old := atItsLimit(t), inGroup("job", deleted(of("ads", "old", 9, 8, "n1"), noon.Add(30*time.Second)))
	next := s.job(inGroup("job", of("ads", "new", 9, 8, "")), 1)
	old.Termination = preemption.TerminatingByPreemption
	s.add(old)
	s.play(2 * time.Minute)
	s.want(1, next...)
	s.wantUse(8)
}

// The first pod of the evicted job runs again. Then a teammate starts, and takes the quota that the second one needs.
func TestUndoChecksTheLimitAgainAfterAnUpdate(t *testing.T) {
	s := atItsLimit(t)
	s.must(s.RemovePod("", "low"))
	s.job(inGroup("job", of("ads", "job", 0, 4, "n0")), 2)
	s.add(on("n1", of("ads", "urgent", 9, 8, "")))
	d := s.decisions()[0]
	s.must(d.Undo(d.Stop[0]))
	s.add(of("ads", "teammate", 9, 4, "n2"))
	if err := d.Undo(d.Stop[1]); !errors.Is(err, preemption.ErrStale) {
		t.Errorf("the error is %v", err)
	}
}

// One decision evicts two jobs. The quota that is left is enough for either of them, but not for both.
func TestUndoTakesBackOneOfTwoAtomicGroups(t *testing.T) {
	s := atItsLimit(t)
	s.must(s.RemovePod("", "low"))
	s.job(inGroup("a", of("ads", "a", 0, 4, "n0")), 1)
	s.job(inGroup("b", of("ads", "b", 0, 4, "n0")), 1)
	s.add(on("n1", of("ads", "urgent", 9, 8, "")))
	d := s.decisions()[0]
	s.add(of("ads", "teammate", 9, 4, "n2"))
	s.must(d.Undo(d.Stop[0]))
	if err := d.Undo(d.Stop[1]); !errors.Is(err, preemption.ErrStale) {
		t.Errorf("the error is %v", err)
	}
}

// Ads may use 12 GPUs. Its victim of 8 runs again, and only one of the three nominees of 4 can keep its quota. Two further
// nominees need none of that quota.
func TestUndoTakesTheQuotaOfThePreemptorAndThenOfTheLowestNominee(t *testing.T) {
	s := atItsLimit(t)
	s.teams(&preemption.Queue{Name: "ads", Limit: preemption.Resources{gpu: 12}}, team("lab", "", 0))
	s.add(on("n0", of("ads", "preemptor", 9, 4, "")))
	d := s.decisions()[0]
	for _, p := range []*preemption.Pod{of("ads", "lower", 5, 4, ""), of("ads", "higher", 7, 4, ""), of("ads", "without GPUs", 1, 0, ""), of("lab", "theirs", 1, 4, "")} {
		s.must(s.Nominate(p, map[string]string{"ads": "n1", "lab": "n2"}[p.Queue]))
	}
	s.must(d.Undo(d.Stop[0]))
	if got, want := nominationsIn(d), map[string]string{"preemptor": "", "lower": ""}; !maps.Equal(got, want) {
		t.Errorf("the nominations are %v, want %v", got, want)
	}
	s.wantUse(12)
}

// Ads is over its lowered limit of GPUs. The victim has none, so it may run again whatever the others use.
func TestALimitOfAnotherResourceDoesNotConcernUndo(t *testing.T) {
	s := atItsLimit(t)
	s.addNode("plain", "", preemption.Resources{preemption.CPU: 1})
	s.add(withCores(1, of("ads", "victim", 0, 0, "plain")), withCores(1, of("ads", "urgent", 9, 0, "")))
	d := s.decisions()[0]
	s.add(of("ads", "late", 9, 8, "n1"))
	s.must(d.Undo(d.Stop[0]))
}

// The gang's evicted pod is still stopping. Its replacement needs the room of low, but not its quota.
func TestAGangThatOnlyHoldsRoomMayUseAllOfItsLimit(t *testing.T) {
	s, old := atItsLimit(t), inGroup("job", deleted(of("ads", "old", 9, 8, "n1"), noon.Add(30*time.Second)))
	s.teams(&preemption.Queue{Name: "ads", Limit: preemption.Resources{gpu: 16}})
	s.job(inGroup("job", on("n0", of("ads", "new", 9, 8, ""))), 1)
	old.Termination = preemption.TerminatingByPreemption
	s.add(old)
	if s.play(time.Second); len(s.NominatedTo("n0")) != 1 {
		t.Error("it holds no room")
	}
	s.want(0)
}
