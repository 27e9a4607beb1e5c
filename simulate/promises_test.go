package simulate_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/promises"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/simulate"
)

func TestPromises(t *testing.T) { promises.Check(t, promises.Scenes(), playPromise) }

func TestPromisesAtRealSize(t *testing.T) {
	size.Slow(t)
	promises.Check(t, promises.LargeScenes(), playPromise)
}

func playPromise(t *testing.T, s *promises.Scene) (o promises.Outcome) {
	if len(s.Restarts) > 0 {
		t.Skip("a simulated scheduler never restarts")
	}
	report, err := simulate.Run(t.Context(), worldOfScene(t, s))
	if err != nil {
		t.Fatal(err)
	}
	if report.End == simulate.Repeats {
		t.Errorf("the evictions repeat every %v", report.Cycle.Period)
	}
	for _, e := range report.Events {
		switch e.Kind {
		case simulate.Evicted:
			o.Victims++
		case simulate.Placed:
			o.Started(e.Pod.Object.(*promises.Batch), e.At)
		}
	}
	return o
}

// worldOfScene gives each pod its batch as its Object.
func worldOfScene(t *testing.T, s *promises.Scene) simulate.World {
	w := simulate.World{Now: promises.Beginning, Horizon: s.Length, Recreate: recreateVictims}
	state, hangs := s.EmptyCluster(), map[string]bool{}
	for _, b := range s.Gangs() {
		w.Gangs = append(w.Gangs, &preemption.Gang{Namespace: promises.Namespace, Name: b.Group, Priority: b.Priority, MinCount: b.Size()})
	}
	for _, b := range s.Batches {
		for i := range b.Size() {
			p := b.Pod(b.PodName(i))
			p.Object = b
			if i < len(b.RunsOn) {
				node := s.Nodes[b.RunsOn[i]]
				p.NodeName, p.Start = node.Name, w.Now.Add(-promises.Age(b.RunsOn[i]))
				state.Pods, hangs[p.Name] = append(state.Pods, p), node.Hangs
			} else {
				w.Arrivals = append(w.Arrivals, simulate.Arrival{At: b.Arrives, Pod: p})
			}
			if b.Deleted > 0 {
				w.Deletions = append(w.Deletions, simulate.Deletion{At: b.Deleted, Namespace: p.Namespace, Name: p.Name})
			}
			if b.Finishes > 0 {
				w.Departures = append(w.Departures, simulate.Departure{At: b.Finishes, Namespace: p.Namespace, Name: p.Name})
			}
		}
	}
	w.Condition = func(p *preemption.Pod) simulate.Condition {
		if hangs[p.Name] {
			return simulate.Stuck
		}
		return 0
	}
	var err error
	if w.Cluster, err = preemption.NewCluster(state); err != nil {
		t.Fatal(err)
	}
	return w
}

// recreateVictims does not replace the pods that a scene deletes.
func recreateVictims(original, evicted *preemption.Pod, life int) simulate.Recreation {
	if evicted.Termination == preemption.TerminatingOther {
		return simulate.Recreation{}
	}
	return simulate.Recreate(original, evicted, life)
}
