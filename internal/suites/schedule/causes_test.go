package schedule_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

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
