package podcycle

import (
	"context"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/groupcycle"
)

// A Route is one of the library's ways to decide for a pod.
type Route func(context.Context, *preemption.Cluster, *preemption.Pod) (*preemption.Result, error)

// A Deviation is a row of the table in conformance/README.md.
type Deviation struct {
	Row string // its first cell
	// undo gives a cluster what kube-scheduler sees. If the row is the cause of a difference, the library then agrees.
	undo func(t *testing.T, w *World, c *preemption.Cluster, preemptor *Pod)
}

// Deviations are the only causes for which an attempt may differ.
var Deviations = []Deviation{
	{"A terminating pod under a PDB is chosen again", forgetDisruptedPods},
	{"A finalizer keeps a deleted nominee", restoreDeletedNominees},
}

func forgetDisruptedPods(t *testing.T, _ *World, c *preemption.Cluster, _ *Pod) {
	for _, b := range slices.Clone(c.DisruptionBudgets()) {
		unlisted := *b
		unlisted.Disrupted = nil
		check(t, c.SetBudget(&unlisted))
	}
}

// Once kube-scheduler has dropped such a pod from its queue, it knows only its name. That still takes a pod slot, at the
// priority zero, and no preemptor clears its nomination.
func restoreDeletedNominees(t *testing.T, w *World, c *preemption.Cluster, preemptor *Pod) {
	for _, p := range w.podsThat(func(p *Pod) bool { return p.Deleted && p.Nominated != "" }) {
		switch {
		case !p.dropped:
			check(t, c.AddPod(p.Convert()))
		case preemptor.Priority <= 0:
			check(t, c.AddPod(&preemption.Pod{Namespace: groupcycle.Namespace, Name: p.Name, NominatedNode: p.Nominated}))
		}
	}
}

// A Tally counts attempts.
type Tally struct {
	Asked, Agreeing int
	ByRow           map[string]int // those that differ; one can have several rows
}

// Compare asks a route at each recorded attempt. It fails the test for each difference that no deviation explains.
func Compare(t *testing.T, records []Record, route Route) Tally {
	c := comparison{t: t, route: route, tally: Tally{ByRow: map[string]int{}}}
	for _, r := range records {
		c.replay(r)
	}
	t.Logf("%d of %d attempts agree in %d clusters; the others: %v", c.tally.Agreeing, c.tally.Asked, len(records), c.tally.ByRow)
	if c.tally.Asked == 0 {
		t.Error("there is no attempt to compare")
	}
	return c.tally
}

type comparison struct {
	t     *testing.T
	route Route
	tally Tally
}

func (c *comparison) replay(record Record) {
	w := record.World()
	m := newMirror(c.t, w)
	platform := NewPlatform(w, m)
	for _, theirs := range record.Attempts {
		platform.Advance(theirs.At)
		if w.Pod(theirs.Pod) == nil {
			c.t.Fatalf("seed %d: the pod of the attempt %v does not exist: record it again", record.Seed, theirs)
		}
		if theirs.Outcome != Dropped {
			m.refreshPDBs()
			ours, r := c.ask(w, m.cluster, theirs)
			c.tally.Asked++
			switch {
			case ours.String() == theirs.String():
				c.tally.Agreeing++
			case c.explain(w, m.cluster, theirs):
				r = m.resultOf(theirs)
			default:
				c.t.Errorf("seed %d: the library decides %v, but kube-scheduler %v", record.Seed, ours, theirs)
				return
			}
			check(c.t, m.cluster.Commit(r))
		}
		platform.Apply(theirs)
	}
}

// explain looks for deviations without which the library agrees, each alone and then all together. It counts their rows.
func (c *comparison) explain(w *World, cluster *preemption.Cluster, theirs Attempt) bool {
	for _, causes := range append(slices.Collect(slices.Chunk(Deviations, 1)), Deviations) {
		adjusted := cluster.Clone()
		for _, d := range causes {
			d.undo(c.t, w, adjusted, w.Pod(theirs.Pod))
		}
		if ours, _ := c.ask(w, adjusted, theirs); ours.String() == theirs.String() {
			for _, d := range causes {
				c.tally.ByRow[d.Row]++
			}
			return true
		}
	}
	return false
}

// ask decides for the pod of a recorded attempt. After an error, the result changes nothing.
func (c *comparison) ask(w *World, cluster *preemption.Cluster, recorded Attempt) (Attempt, *preemption.Result) {
	pod := cluster.Pod(groupcycle.Namespace, recorded.Pod)
	a := Attempt{At: recorded.At, Pod: pod.Name, Outcome: Failed, Node: w.Pod(pod.Name).Nominated}
	r, err := c.route(fixture.Strict(c.t), cluster, pod)
	if err != nil {
		return a, &preemption.Result{}
	}
	a.Outcome = Outcome(r.Outcome.String())
	a.Victims, a.Cleared = sortedNames((&preemption.Candidate{Victims: r.Victims}).Pods()), sortedNames(r.ClearNominations)
	switch {
	case a.Outcome == Fits && r.Node.Name != a.Node:
		a.Node = c.emptiest(cluster, pod)
	case r.Nomination == preemption.SetNomination:
		a.Node = r.Node.Name
	case r.Nomination == preemption.ClearNomination:
		a.Node = ""
	}
	return a, r
}

// emptiest gives the feasible nodes the score of the recorded scheduler: the share of cpu and memory that they have left.
func (c *comparison) emptiest(cluster *preemption.Cluster, pod *preemption.Pod) (best string) {
	highest := -1.0
	for n, err := range new(preemption.Evaluator).Fitting(c.t.Context(), cluster, pod) {
		check(c.t, err)
		score := 0.0
		for _, resource := range []string{preemption.CPU, preemption.Memory} {
			free := n.Allocatable[resource] - pod.Requests[resource]
			for _, p := range cluster.PodsOn(n) {
				free -= p.Requests[resource]
			}
			score += float64(free) / float64(n.Allocatable[resource])
		}
		if score > highest {
			best, highest = n.Name, score
		}
	}
	return best
}

func sortedNames(pods []*preemption.Pod) (names []string) {
	for _, p := range pods {
		names = append(names, p.Name)
	}
	slices.Sort(names)
	return names
}
