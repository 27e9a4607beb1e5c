package schedule_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

var causesByBeginning = map[string]preemption.RefusalCause{
	tooLarge:                                 preemption.RefusalNeverFits,
	needsCordoned:                            preemption.RefusalUnschedulableNodes,
	"its team's limit is in the way":         preemption.RefusalOverLimit,
	"its team's guarantee does not cover it": preemption.RefusalOverGuarantee,
	mustWait:                                 preemption.RefusalMustWait,
	"it evicts nobody more":                  preemption.RefusalStuckVictims,
}

// checkCause compares a decision's cause with its text. Each decision of a platform passes through it.
func checkCause(d *preemption.Decision) error {
	var want preemption.RefusalCause
	if d.Refusal != "" {
		want = preemption.RefusalOther
	}
	for beginning, cause := range causesByBeginning {
		if strings.HasPrefix(d.Refusal, beginning) {
			want = cause
		}
	}
	if d.Cause != want {
		return fmt.Errorf("%v have the refusal %q and the cause %q, want %q", d.Pods, d.Refusal, d.Cause, want)
	}
	return nil
}

// shrinkNodes gives the nodes from 2 to 8 GPUs, so that some jobs never fit.
func (w *world) shrinkNodes() {
	for i, n := range w.state.Nodes {
		n.Allocatable[gpu] = 2 + int64(w.seed+uint64(i))%int64(1+w.seed%7)
	}
	w.restart()
}

func TestTheCauseAgreesWithTheText(t *testing.T) {
	count := inLivelyWorlds(t, scheduler{}, "skips", func(w *world) {
		w.judge = func(d *preemption.Decision) {
			w.must(checkCause(d))
			w.count[string(d.Cause)]++
		}
		if w.seed%2 == 0 {
			w.shrinkNodes()
			w.setSchedulable("n0", false)
			w.undoes, w.busyCycles = true, 10
			w.play(nil)
			return
		}
		for _, p := range w.pods() {
			w.hanging[p.Name] = true
		}
		w.nothingEnds, w.busyCycles = true, 3
		w.play(nil).evictionsEnd()
	})
	for _, cause := range causesByBeginning {
		if count[string(cause)] == 0 {
			t.Errorf("no refusal has the cause %s", cause)
		}
	}
}

// The judge is a cycle on the same nodes, all of them empty and schedulable, and without teams.
func TestAJobThatNeverFitsDoesNotStartOnEmptyNodes(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "never fit", func(w *world) {
		w.shrinkNodes()
		w.setSchedulable("n0", w.seed%3 > 0)
		w.judge = func(d *preemption.Decision) {
			isPlainPod := len(d.Pods) == 1 && d.Pods[0].Group == "" && d.Pods[0].Constraints == nil
			neverFits := d.Cause == preemption.RefusalNeverFits
			if neverFits {
				w.count["never fit"]++
			}
			if (neverFits || d.Cause != "" && isPlainPod) && w.startsOnEmptyNodes(d.Pods) == neverFits {
				w.Fatalf("seed %d: %v start on empty nodes: %t, but %s", w.seed, d.Pods, neverFits, d.Refusal)
			}
		}
		w.busyCycles = 6
		w.play(nil)
	})
}

func (w *world) startsOnEmptyNodes(pods []*preemption.Pod) (starts bool) {
	state := preemption.ClusterState{CompositePodGroups: w.state.CompositePodGroups}
	for _, n := range w.state.Nodes {
		open := *n
		open.Unschedulable, state.Nodes = false, append(state.Nodes, &open)
	}
	for _, g := range w.state.PodGroups {
		rest := *g
		if g.MinCount > 0 { // its running pods count towards the minimum
			others := slices.DeleteFunc(w.pods(), func(p *preemption.Pod) bool { return p.Group != g.Name || !isRunning(p) })
			rest.MinCount = max(g.MinCount-len(others), 1)
		}
		state.PodGroups = append(state.PodGroups, &rest)
	}
	for _, p := range pods {
		p = p.Clone()
		p.Queue, p.NominatedNode, state.Pods = "", "", append(state.Pods, p)
	}
	empty, err := preemption.NewCluster(state)
	w.must(err)
	for d, err := range empty.Schedule(w.Context(), w.now, nil) {
		w.must(err)
		starts = starts || len(d.Start) > 0
	}
	return starts
}

// Nothing runs, so each job is refused for a cause of its own. But each starts once that cause has passed.
func TestAPassingCauseIsNotTakenForTheJobsSize(t *testing.T) {
	cordon := func(s *platform, taints ...preemption.Taint) (lift func()) {
		s.must(s.UpdateNode(&preemption.Node{Name: "n2", Unschedulable: true, Taints: taints, Allocatable: preemption.Resources{gpu: 8}}))
		return func() { s.must(s.UpdateNode(&preemption.Node{Name: "n2", Allocatable: preemption.Resources{gpu: 8}})) }
	}
	for _, tt := range []struct {
		refuse func(*platform) (lift func())
		want   string
	}{
		{func(s *platform) func() {
			s.job(inGroup("new", sized(8, "new", 0, "")), 3)
			return cordon(s, preemption.Taint{Key: "node.kubernetes.io/unschedulable", Effect: preemption.NoSchedule})
		}, needsCordoned},
		{func(s *platform) func() {
			s.job(inGroup("new", sized(6, "new", 0, "")), 2)
			s.add(inGroup("new", sized(3, "new-head", 0, "")))
			return cordon(s)
		}, unplaced + "an unschedulable node may be the cause"},
		{func(s *platform) func() {
			closed := preemption.NodeFilter("maintenance", func(*preemption.Pod, *preemption.Node) preemption.Status {
				return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) are being serviced"}}
			})
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
				e.Filters = append(preemption.DefaultFilters(), closed)
			}
			s.add(sized(1, "new-0", 0, ""))
			return func() { s.adjust = nil }
		}, unplaced + "a filter may be the cause"},
		{func(s *platform) func() {
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
				e.Statuses = func(*preemption.Node) (preemption.Status, bool) {
					return preemption.Status{Code: preemption.Unresolvable}, true
				}
			}
			s.add(sized(1, "new-0", 0, ""))
			return func() { s.adjust = nil }
		}, unplaced + "a filter may be the cause"},
		{func(s *platform) func() { // the stand-ins of moved pods hold all nodes
			for _, n := range s.Nodes() {
				s.must(s.Nominate(sized(8, n.Name+"~moved", 9, ""), n.Name))
			}
			s.add(sized(8, "new-0", 0, ""))
			return func() { s.must(s.RemovePod("", "n0~moved")) }
		}, mustWait},
		{func(s *platform) func() { // either member is enough, and each exceeds another limit
			s.addNode("wide", "", preemption.Resources{gpu: 8, preemption.CPU: 8})
			s.teams(&preemption.Queue{Name: "ads", Limit: preemption.Resources{gpu: 4, preemption.CPU: 4}})
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "new", DisruptionMode: preemption.DisruptAll, MinCount: 1}))
			s.add(inGroup("new", withCores(1, of("ads", "new-0", 0, 8, ""))), inGroup("new", withCores(8, of("ads", "new-1", 0, 1, ""))))
			return func() { s.teams(&preemption.Queue{Name: "ads"}) }
		}, unplaced + "its team's limit may be the cause"},
	} {
		s := newPlatform(t, 3)
		lift := tt.refuse(s)
		if s.play(time.Second); !strings.HasPrefix(s.refusal["new-0"], tt.want) {
			t.Errorf("got %q, want %q", s.refusal["new-0"], tt.want)
		}
		lift()
		s.play(time.Second)
		s.want(0, s.Pod("", "new-0"))
	}
}

// Each node is cut into three pods, so the gang fills the nodes exactly. The search does not always find that plan.
func TestAGangThatASearchGivesUpOnMayFit(t *testing.T) {
	refused := 0
	for seed := range uint64(5) {
		s, rng := newPlatform(t, 0), rand.New(rand.NewPCG(seed, 2))
		for i := range 12 {
			s.addNode(fmt.Sprint("n", i), "", preemption.Resources{gpu: 1000})
			a, b := 250+rng.Int64N(150), 250+rng.Int64N(150)
			for j, gpus := range []int64{a, b, 1000 - a - b} {
				s.job(inGroup("new", sized(gpus, fmt.Sprint("new", j, "-", i), 0, "")), 1)
			}
		}
		for d, err := range s.Schedule(s.Context(), noon, nil) {
			if s.must(err); d.Cause == preemption.RefusalNeverFits {
				t.Errorf("seed %d: %s", seed, d.Refusal)
			}
			if d.Refusal != "" && !strings.Contains(d.Refusal, "cut short") {
				t.Errorf("seed %d: it is not told that a plan may exist: %s", seed, d.Refusal)
			}
			refused += min(len(d.Refusal), 1)
		}
	}
	if refused == 0 {
		t.Error("no gang is refused, so the check is idle")
	}
}

// Two elastic jobs have a pod that is too large and one that fits. Only the first job needs its large pod.
func TestAJobThatRequiresAnotherPodDoesNotShareARefusal(t *testing.T) {
	s := newPlatform(t, 1)
	for _, job := range []string{"a", "b"} {
		s.must(s.SetPodGroup(&preemption.PodGroup{Name: job, DisruptionMode: preemption.DisruptAll, MinCount: 1}))
		large, small := inGroup(job, sized(16, job+"-large", 0, "")), inGroup(job, sized(1, job+"-small", 0, ""))
		large.Required, small.Required = job == "a", job == "b"
		s.add(large, small)
	}
	s.expect("b-small on n0")
}
