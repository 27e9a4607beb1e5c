package schedule_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

func (s *platform) teams(queues ...*preemption.Queue) {
	for _, q := range queues {
		s.must(s.SetQueue(q))
	}
}

func of(queue, name string, priority int32, gpus int64, node string) *preemption.Pod {
	return inQueue(queue, sized(gpus, name, priority, node))
}

func on(host string, p *preemption.Pod) *preemption.Pod {
	p.NodeSelector = map[string]string{"host": host}
	return p
}

// occupy lets research run an urgent pod of 1 GPU on each node, and fill the rest at a lower priority.
func (s *platform) occupy(urgent, low int32, group string) {
	for _, n := range s.Nodes() {
		s.add(inGroup(group, of("research", "serve-"+n.Name, urgent, 1, n.Name)), of("research", "batch-"+n.Name, low, 7, n.Name))
	}
}

// Each victim is replaced at once. The evictions have to end, and ads has to use so many GPUs then.
func TestATeamGetsItsGuarantee(t *testing.T) {
	t.Parallel()
	train := func(priority int32) *preemption.Pod { return of("ads", "train", priority, 8, "") }
	for name, tt := range map[string]struct {
		nodes              int
		ads, research, use int64
		add                func(s *platform)
	}{
		"an urgent pod on each node":  {2, 8, 8, 8, func(s *platform) { s.occupy(1000, 0, ""); s.add(train(100)) }},
		"an equal pod on each node":   {2, 8, 8, 8, func(s *platform) { s.occupy(0, -1, ""); s.add(train(0)) }},
		"an eighth of the guarantees": {16, 112, 16, 112, func(s *platform) { s.occupy(1000, 0, ""); s.job(train(100), 16) }},
		"a gang":                      {3, 16, 8, 16, func(s *platform) { s.occupy(1000, 0, ""); s.job(inGroup("job", train(100)), 2) }},
		"an elastic job that wants more": {4, 16, 16, 16, func(s *platform) {
			s.occupy(1000, 0, "")
			s.job(inGroup("job", train(100)), 4)
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "job", DisruptionMode: preemption.DisruptAll, MinCount: 1}))
		}},
		"an urgent job on all nodes": {6, 40, 8, 8, func(s *platform) {
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "serve", DisruptionMode: preemption.DisruptAll}))
			s.occupy(1000, 0, "serve")
			s.add(train(100))
		}},
		"an urgent pod in the only pool": {2, 8, 8, 1, func(s *platform) {
			s.add(of("research", "serve", 1000, 8, "n0"), of("research", "batch", 0, 8, "n1"), on("n0", of("ads", "train", 100, 1, "")))
		}},
		"behind its own job that is beyond the guarantee": {3, 8, 16, 8, func(s *platform) {
			s.occupy(1000, 0, "")
			s.job(inGroup("huge", of("ads", "huge", 500, 8, "")), 2)
			s.add(train(100))
		}},
		"beside a low teammate's PDB": {1, 8, 0, 8, func(s *platform) {
			s.add(ofService("web", of("ads", "small", 0, 1, "n0")), of("research", "batch", 0, 7, "n0"), train(1000))
			s.must(s.SetBudget(webPDB("", 0)))
		}},
		"the same on another node, which violates nothing": {2, 8, 0, 9, func(s *platform) {
			s.add(ofService("web", of("ads", "small", 0, 1, "n1")), of("research", "batch", 0, 8, "n0"), on("n0", train(1000)))
			s.must(s.SetBudget(webPDB("", 0)))
		}},
		"but not if that PDB is respected": {2, 8, 0, 1, func(s *platform) {
			s.add(ofService("web", of("ads", "small", 0, 1, "n1")), of("research", "batch", 0, 8, "n0"), on("n0", train(1000)))
			s.must(s.SetBudget(webPDB("", 0)))
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Budgets = preemption.BudgetsRespected }
		}},
		"nor if the other team would fall short": {2, 8, 9, 0, func(s *platform) {
			for _, node := range []string{"n0", "n1"} {
				s.add(of("research", "serve-"+node, 1000, 4, node), of("research", "batch-"+node, 0, 4, node))
			}
			s.add(train(100))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, tt.nodes)
			s.teams(team("ads", "", tt.ads), team("research", "", tt.research))
			s.replaces = true
			tt.add(s)
			s.play(3 * time.Minute)
			victims := len(s.victims)
			if s.play(3 * time.Minute); len(s.victims) > victims || s.QueueUse("ads")[gpu] != tt.use || s.stoppedAtOnce > 0 {
				t.Errorf("ads uses %d GPUs, want %d. The victims are %v, and then %v", s.QueueUse("ads")[gpu], tt.use, s.victims[:victims], s.victims[victims:])
			}
		})
	}
}

func TestRisingPrioritiesDoNotLiftADepartmentsCap(t *testing.T) {
	s := newPlatform(t, 4)
	s.teams(team("ml", "", 8), team("ads", "ml", 8), team("research", "ml", 8), team("web", "", 0))
	s.fill("web")
	for i := range int32(4) {
		s.add(on(fmt.Sprint("n", i), of("ads", fmt.Sprint("ads-", i), 10+i, 8, "")))
		s.play(time.Minute)
	}
	s.want(1, s.Pod("", "ads-0"))
}

func TestWhoeverCouldEvictAPodGoesBeforeIt(t *testing.T) {
	ads := func(gpus int64) []*preemption.Queue {
		return []*preemption.Queue{team("ads", "", gpus), team("lab", "", 4)}
	}
	type pods = []*preemption.Pod
	for name, tt := range map[string]struct {
		queues []*preemption.Queue
		pods   pods
		want   []string // the order of the turns
	}{
		"a pod that is guaranteed without its lower teammate": {
			ads(6), pods{of("ads", "old", 0, 2, "n0"), of("ads", "small", 0, 2, ""), of("ads", "urgent", 100, 6, "")}, []string{"urgent", "small"},
		},
		"a pod with its parent's claim": {
			[]*preemption.Queue{{Name: "ml"}, team("ads", "ml", 4), team("research", "ml", 4), team("spare", "", 0)},
			pods{of("spare", "filler", 10, 8, ""), of("ads", "train", 0, 8, "")}, []string{"train", "filler"},
		},
		"another team's pod, before a higher borrower": {
			ads(4), pods{of("ads", "held", 200, 4, "n0"), of("ads", "more", 200, 4, ""), of("lab", "owner", 0, 4, "")}, []string{"owner", "more"},
		},
		"another team's pod, before one for which the rank rule would yield": {
			ads(4), pods{of("ads", "low", 0, 4, "n0"), of("ads", "urgent", 200, 4, ""), of("lab", "owner", 0, 4, "")}, []string{"owner", "urgent"},
		},
		"a pod that the stay rule protects, before a higher teammate that borrows": {
			ads(4), pods{of("ads", "large", 100, 8, ""), of("ads", "small", 0, 2, "")}, []string{"small", "large"},
		},
		"but not before two, of which one could make the team a borrower": {
			ads(2), pods{of("ads", "a", 100, 3, ""), of("ads", "b", 100, 4, ""), of("ads", "small", 0, 2, "")}, []string{"a", "b", "small"},
		},
		"a pod with a claim, before any number of equals without one": {
			ads(2), pods{of("ads", "a", 0, 3, ""), of("ads", "b", 0, 4, ""), of("ads", "small", 0, 2, "")}, []string{"small", "a", "b"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 1)
			s.teams(tt.queues...)
			s.add(tt.pods...)
			var turns []string
			s.adjust = func(d *preemption.Decision, _ *preemption.Evaluator) { turns = append(turns, d.Pods[0].Name) }
			if s.play(time.Second); !slices.Equal(turns, tt.want) || s.stoppedAtOnce > 0 {
				t.Errorf("the turns are %v, and the victims %v", turns, s.victims)
			}
		})
	}
}

// The minimum of the elastic job is guaranteed, although the whole job is not. Decision.Borrows is about the whole job.
func TestAnElasticJobGoesByTheClaimOfItsMinimum(t *testing.T) {
	s := newPlatform(t, 1)
	s.teams(team("lab", "", 8))
	s.job(inGroup("elastic", of("lab", "elastic", 200, 2, "")), 6)
	s.must(s.SetPodGroup(&preemption.PodGroup{Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 2}))
	s.job(of("lab", "small", 100, 1, ""), 8)
	s.expect("elastic-0 on n0, elastic-1 on n0, elastic-2 on n0, elastic-3 on n0", func(d *preemption.Decision) {
		if !d.Borrows {
			t.Errorf("%v do not borrow", d.Pods)
		}
	})
}

// A large job waits for one of its own priority to end, and small lower jobs wait behind it.
func TestSmallJobsDoNotStartOnlyToBeEvictedByAGuaranteedTeammate(t *testing.T) {
	s, large := newPlatform(t, 1), of("lab", "large", 200, 8, "")
	s.teams(team("lab", "", 8))
	s.add(of("lab", "first", 200, 7, "n0"), large)
	s.job(of("lab", "small", 100, 1, ""), 8)
	s.play(time.Minute)
	s.must(s.RemovePod("", "first"))
	s.play(time.Minute)
	s.want(1, large)
}
