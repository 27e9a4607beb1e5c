package bursts

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

func tiesIn(count int, seed uint64) *preemption.Sampling {
	return &preemption.Sampling{Min: count, TiesOnly: true, Offset: rand.New(rand.NewPCG(seed, 6)).IntN}
}

// In a random sample of k among n candidates, the youngest has the mean rank (n+1)/(k+1).
func TestTiesAreBrokenInARandomSampleOfCandidates(t *testing.T) {
	const nodes, count, decisions = 300, 20, 500
	for _, candidates := range []int{nodes, 100, count} {
		var pods []string
		for i := range nodes {
			pods = append(pods, fmt.Sprintf("job-%d Job/%d", i, i))
		}
		state := onePerNode(pods...)
		for _, p := range state.Pods[candidates:] {
			p.Priority = 2000
		}
		c, e, ranks := fixture.NewCluster(t, state), preemption.Evaluator{Sampling: tiesIn(count, 1)}, 0
		for range decisions {
			r, err := e.Preempt(t.Context(), c, urgent(0, 1000))
			check(t, err)
			ranks += candidates - slices.Index(state.Pods, r.Delete[0])
		}
		if got, want := float64(ranks)/decisions, float64(candidates+1)/(count+1); math.Abs(got/want-1) > 0.1 {
			t.Errorf("among %d candidates the victim's mean rank is %.1f, want %.1f", candidates, got, want)
		}
	}
}

func TestSampleOfTiesDoesNoMoreHarmThanTheBestOfAllNodes(t *testing.T) {
	t.Parallel()
	moved := 0
	for seed := range uint64(size.Of(150, 2000)) {
		r := rand.New(rand.NewPCG(seed, 7))
		c, e := fixture.NewCluster(t, tiedCluster(r)), anyEvaluator(r)
		e.SpareLastReplicas = seed%2 == 0
		for step := range uint64(6) {
			pod := urgent(0, 1000+1000*r.Int64N(2))
			e.Sampling = nil
			best, err := e.Preempt(t.Context(), c, pod)
			check(t, err)
			e.Sampling = tiesIn(3, step)
			got, err := e.Preempt(t.Context(), c, pod)
			check(t, err)
			e.Sampling = tiesIn(3, step)
			examined, err := e.Examine(t.Context(), c, pod)
			check(t, err)
			if world.Decision(got, nil) != world.Decision(&examined.Result, nil) || got.Outcome != best.Outcome || isWorse(e, c, got, best) {
				t.Fatalf("seed %d, step %d: Preempt evicts %v, Examine %v, and the best of all nodes %v", seed, step, got.Delete, examined.Delete, best.Delete)
			}
			if got.Node != best.Node {
				moved++
			}
			e.RecentVictims = append(e.RecentVictims, got.Delete...)
			for _, victim := range got.Delete {
				follow(t, r, c, victim)
			}
		}
	}
	if moved < 50 {
		t.Errorf("the sample has changed only %d decisions", moved)
	}
}

func isWorse(e preemption.Evaluator, c *preemption.Cluster, got, best *preemption.Result) bool {
	if got.Outcome != preemption.OutcomePreempt {
		return false
	}
	is := &preemption.Candidate{Node: got.Node, Victims: got.Victims, Violations: got.Violations}
	was := &preemption.Candidate{Node: best.Node, Victims: best.Victims, Violations: best.Violations}
	recent, replicas := definition{c, e.RecentVictims, e.Orders}, newLastReplicas(c, e.RecentVictims)
	depletes, again := recent.depleted(is)
	bestDepletes, bestAgain := recent.depleted(was)
	outages, bestOutages := replicas.outages(got.Delete), replicas.outages(best.Delete)
	return !recent.equallyCheap(is, was) || depletes && !bestDepletes || again && !bestAgain ||
		len(outages) > len(bestOutages) || top(outages) > top(bestOutages)
}

func TestContrastKeepsToTheSample(t *testing.T) {
	state := onePerNode("sampled Job/a", "cheapest Job/b")
	state.Pods[0].Priority = 1
	e := preemption.Evaluator{Sampling: &preemption.Sampling{Min: 1, TiesOnly: true}, Contrast: true}
	r, err := e.Preempt(t.Context(), fixture.NewCluster(t, state), urgent(0, 1000))
	check(t, err)
	if r.Delete[0].Name != "cheapest" || r.Contrast.Upstream.Delete[0].Name != "sampled" {
		t.Errorf("%v is evicted, and %v", r.Delete, r.Contrast)
	}
}
