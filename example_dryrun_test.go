package preemption_test

import (
	"fmt"
	"log"
	"math/rand/v2"
	"slices"

	"example.com/preemption"
)

// A task and a machine are the types of a scheduler that knows nothing of this library.
type task struct {
	name     string
	priority int32
	gpus     int
}

type machine struct {
	name  string
	gpus  int
	tasks []*task
}

func (m *machine) free() int {
	free := m.gpus
	for _, t := range m.tasks {
		free -= t.gpus
	}
	return free
}

// asPod wraps a task. Object carries it through the library, and back to the dry run.
func asPod(t *task) *preemption.Pod {
	return &preemption.Pod{Namespace: "lab", Name: t.name, UID: t.name, Priority: t.priority, Object: t}
}

// caseOf describes a machine to SelectVictimsOnNode. The dry run changes only its own count.
func caseOf(m *machine, pending *task) preemption.NodeCase {
	free := m.free()
	add := func(p *preemption.Pod, _ *preemption.Node) error {
		free -= p.Object.(*task).gpus
		return nil
	}
	remove := func(p *preemption.Pod, _ *preemption.Node) error {
		free += p.Object.(*task).gpus
		return nil
	}
	fits := func() (preemption.Status, error) {
		if free < pending.gpus {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"too few GPUs"}}, nil
		}
		return preemption.Status{}, nil
	}
	c := preemption.NodeCase{
		Preemptor: asPod(pending), Node: &preemption.Node{Name: m.name}, DryRun: preemption.NewDryRun(add, remove, fits),
		Release:  preemption.Release137,
		Monotone: true, // a further task never makes room, so a few fit tests are enough
	}
	for _, t := range m.tasks {
		c.Victims = append(c.Victims, preemption.NewPodVictim(asPod(t), c.Node))
	}
	return c
}

// A scheduler with its own types selects victims without a Cluster. This one stops its victims at once. If
// yours take time to terminate, follow examples/dryrun, which also has nominations and waits.
func ExampleNewDryRun() {
	machines := []*machine{
		{"a", 8, []*task{{"serve", 500, 4}, {"tune", 100, 2}, {"test", 10, 2}}},
		{"b", 8, []*task{{"index", 200, 8}}},
	}
	pending := &task{"train", 1000, 4}
	if slices.ContainsFunc(machines, func(m *machine) bool { return m.free() >= pending.gpus }) {
		fmt.Println("it fits without an eviction")
		return
	}

	victimsOn := func(m *machine) (*preemption.Candidate, error) {
		c := caseOf(m, pending)
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil || !s.Status.Fits() {
			return nil, err
		}
		return &preemption.Candidate{Node: c.Node, Victims: s.Victims, Violations: s.Violations}, nil
	}
	candidates, err := preemption.SampleNodes(machines, preemption.DefaultSampling(rand.IntN), 1, victimsOn)
	if err != nil {
		log.Fatal(err)
	}
	if best, _ := preemption.PickOneNode(candidates); best != nil {
		fmt.Println("stop", best.Pods(), "on", best.Node.Name)
	}

	// Output: stop [lab/tune lab/test] on a
}

// A scheduler with its own eligibility and order. Here a team has borrowed 4 GPUs. Its tasks may be stopped whatever
// their priority, but only until those GPUs are back, and the scheduler lists them with the most important first.
func ExampleNewDryRun_ownEligibilityAndOrder() {
	m := &machine{"a", 8, []*task{{"serve", 10, 4}, {"tune", 900, 2}, {"test", 900, 2}}}
	borrowed := 4
	for _, pending := range []*task{{"small", 100, 2}, {"large", 100, 6}} {
		c := caseOf(m, pending)

		// Eligible is asked before anything is removed, so count on a copy of the quota.
		reclaimable, left := make(map[*task]bool), borrowed
		for _, t := range slices.Backward(m.tasks) {
			reclaimable[t] = left > 0
			left -= t.gpus
		}
		c.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return reclaimable[v.Pods[0].Object.(*task)]
		}
		c.AnyPriority = true                                       // or only lower priorities could be evicted
		c.Compare = func(_, _ *preemption.Victim) int { return 0 } // keeps the order of c.Victims
		c.Release = preemption.Release136                          // whose PDB rules your own copy had

		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(pending.name+":", s.Status, s.Victims)
	}

	// Output:
	// small: Success [lab/test]
	// large: Unschedulable: too few GPUs []
}

// Machine b cannot free enough without a task of a higher priority than the victim on machine a. Its outline shows that,
// so it gets no dry run.
func ExampleSearchNodes() {
	machines := []*machine{{"a", 8, []*task{{"serve", 500, 4}, {"test", 10, 4}}}, {"b", 8, []*task{{"index", 200, 8}}}}
	pending := &task{"train", 1000, 4}
	outline := func(m *machine, o *preemption.Outline) {
		o.Lacks(int64(pending.gpus - m.free()))
		for _, t := range m.tasks {
			if t.priority < pending.priority {
				o.Add(t.priority, asPod(t).Start, int64(t.gpus))
			}
		}
	}
	best, err := preemption.SearchNodes(machines, outline, func(m *machine) (*preemption.Candidate, error) {
		fmt.Println("a dry run on", m.name)
		c := caseOf(m, pending)
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil || !s.Status.Fits() {
			return nil, err
		}
		return &preemption.Candidate{Node: c.Node, Victims: s.Victims, Violations: s.Violations}, nil
	})
	if err != nil {
		log.Fatal(err)
	}
	if best != nil {
		fmt.Println("stop", best.Pods(), "on", best.Node.Name)
	}

	// Output:
	// a dry run on a
	// stop [lab/test] on a
}

// A job has 4 GPUs on each of two nodes, and is evicted whole. That frees only 4 on node a, so tune has to go too.
func ExampleNewGroupVictim() {
	a, b := &preemption.Node{Name: "a"}, &preemption.Node{Name: "b"}
	workers := []*preemption.Pod{asPod(&task{"sweep-0", 10, 4}), asPod(&task{"sweep-1", 10, 4})}
	sweep := preemption.NewGroupVictim("sweep", workers, []*preemption.Node{a, b})
	tune := preemption.NewPodVictim(asPod(&task{"tune", 100, 4}), a)
	pending := &task{"train", 1000, 8}

	free := map[*preemption.Node]int{} // by node, because the dry run hears of the job's pod on b too
	add := func(p *preemption.Pod, on *preemption.Node) error { free[on] -= p.Object.(*task).gpus; return nil }
	remove := func(p *preemption.Pod, on *preemption.Node) error { free[on] += p.Object.(*task).gpus; return nil }
	fits := func() (status preemption.Status, err error) {
		if free[a] < pending.gpus {
			status.Code = preemption.Unschedulable
		}
		return status, nil
	}
	s, err := preemption.SelectVictimsOnNode(preemption.NodeCase{
		Preemptor: asPod(pending), Node: a, Victims: []*preemption.Victim{sweep, tune}, DryRun: preemption.NewDryRun(add, remove, fits),
	})
	if err != nil {
		log.Fatal(err)
	}
	for _, v := range s.Victims {
		fmt.Println("stop", v.Pods)
	}

	// Output:
	// stop [lab/tune]
	// stop [lab/sweep-0 lab/sweep-1]
}
