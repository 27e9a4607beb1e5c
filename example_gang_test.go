package preemption_test

import (
	"context"
	"fmt"
	"log"
	"math"
	"slices"
	"time"

	"example.com/preemption"
)

// trainingCluster has two nodes of four GPUs: one pod has all of one, four share
// the other.
func trainingCluster() *preemption.Cluster {
	var state preemption.ClusterState
	for _, name := range []string{"n1", "n2"} {
		state.Nodes = append(state.Nodes, &preemption.Node{
			Name: name, Allocatable: preemption.Resources{"gpu": 4, preemption.PodCount: 110},
		})
	}
	add := func(name, node string, priority int32, gpus int64) {
		state.Pods = append(state.Pods, &preemption.Pod{
			Namespace: "default", Name: name, UID: name, Priority: priority, NodeName: node,
			Requests: preemption.Resources{"gpu": gpus}, Start: time.Unix(int64(len(state.Pods)), 0),
		})
	}
	add("notebook", "n1", 20, 4)
	for i := range 4 {
		add(fmt.Sprint("batch-", i), "n2", 10, 1)
	}
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		panic(err)
	}
	return cluster
}

func trainingGang(workers int) *preemption.Gang {
	g := &preemption.Gang{Namespace: "default", Name: "training", Priority: 100}
	for i := range workers {
		name := fmt.Sprint("worker-", i)
		g.Members = append(g.Members, &preemption.Pod{
			Namespace: "default", Name: name, UID: name, Priority: 100, Requests: preemption.Resources{"gpu": 2},
		})
	}
	return g
}

func ExampleEvaluator_PreemptGroup() {
	var evaluator preemption.Evaluator
	result, err := evaluator.PreemptGroup(context.Background(), trainingCluster(), trainingGang(2), nil)
	if err != nil {
		panic(err)
	}
	fmt.Println(result.Message())
	for _, a := range result.Assignments {
		fmt.Println(a.Pod.Name, "on", a.Node.Name)
	}
	fmt.Print(result.Explain())
	// Output:
	// pod group preemption: found a placement for podgroup, preempting 4 victims
	// worker-0 on n2
	// worker-1 on n2
	// gang default/training: priority 100, 2 members, at least 2 to place
	// 4 pods evicted, 0 budget violations; no placement of as many members costs less
	//
	// node n2
	//   takes default/worker-0
	//   takes default/worker-1
	//   loses default/batch-0, priority 10
	//   loses default/batch-1, priority 10
	//   loses default/batch-2, priority 10
	//   loses default/batch-3, priority 10
}

// The placement comes from the caller's own scheduler; the result is what it
// costs.
func ExampleGivenPlacement() {
	spread := func(_ context.Context, view preemption.View, g *preemption.Gang) ([]*preemption.Node, error) {
		nodes := make([]*preemption.Node, len(g.Members))
		for i := range nodes {
			nodes[i] = view.Nodes()[i%len(view.Nodes())]
		}
		return nodes, nil
	}
	var evaluator preemption.Evaluator
	planner := preemption.GivenPlacement{Placer: spread}
	result, err := evaluator.PreemptGroup(context.Background(), trainingCluster(), trainingGang(2), planner)
	if err != nil {
		panic(err)
	}
	for _, v := range result.Victims {
		fmt.Println(v, "priority", v.Priority)
	}
	fmt.Println("exact:", result.Exact)
	// Output:
	// default/notebook priority 20
	// default/batch-2 priority 10
	// default/batch-3 priority 10
	// exact: false
}

// Three workers would do, and more than four find no room.
func ExampleGang_minCount() {
	gang := trainingGang(5)
	gang.MinCount = 3
	var evaluator preemption.Evaluator
	result, err := evaluator.PreemptGroup(context.Background(), trainingCluster(), gang, nil)
	if err != nil {
		panic(err)
	}
	for _, a := range result.Assignments {
		if a.Node == nil {
			fmt.Printf("%s is not placed: %s\n", a.Pod.Name, a.Reason)
			continue
		}
		fmt.Println(a.Pod.Name, "on", a.Node.Name)
	}
	// Output:
	// worker-0 on n1
	// worker-1 on n1
	// worker-2 on n2
	// worker-3 on n2
	// worker-4 is not placed: no node has room for more members
}

// By the rules of 1.38 members go first where the pods that may be evicted cost
// least: four pods of priority 10 cost less than one of priority 20. Without scores
// the first of equal nodes is taken.
func ExampleFirstNode() {
	planner := preemption.GivenPlacement{Placer: preemption.FirstNode(preemption.DefaultFilters()...)}
	var evaluator preemption.Evaluator
	result, err := evaluator.PreemptGroup(context.Background(), trainingCluster(), trainingGang(1), planner)
	if err != nil {
		panic(err)
	}
	fmt.Println(result.Assignments[0].Node.Name, "loses", result.Delete)
	// Output:
	// n2 loses [default/batch-2 default/batch-3]
}

// A team takes its guarantee back from one that has borrowed it, although its pod has the lower
// priority. The borrower's job is elastic, and only shrinks.
func ExampleQueue() {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
	state := preemption.ClusterState{
		Queues: []*preemption.Queue{{Name: "ads", Guarantee: gpus(4)}, {Name: "research", Guarantee: gpus(4)}},
		Nodes: []*preemption.Node{{
			Name: "n", Allocatable: preemption.Resources{"gpu": 8, preemption.PodCount: 110},
		}},
		PodGroups: []*preemption.PodGroup{{
			Namespace: "research", Name: "train", DisruptionMode: preemption.DisruptAll, MinCount: 2,
		}},
	}
	for i := range 4 {
		state.Pods = append(state.Pods, &preemption.Pod{
			Namespace: "research", Name: fmt.Sprint("train-", i), Queue: "research",
			Group: "train", NodeName: "n", Priority: int32(100 - i), Requests: gpus(2),
		})
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		log.Fatal(err)
	}
	pod := &preemption.Pod{Namespace: "ads", Name: "rank", Queue: "ads", Requests: gpus(2)}
	r, err := new(preemption.Evaluator).Preempt(context.Background(), c, pod)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.Outcome, r.Delete)
	fmt.Println(r.Borrowings[0])
	// Output:
	// preempt [research/train-3]
	// queue research is over its guarantee of gpu by 4: it uses 8 and is guaranteed 4
}

func gpus(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }

// gpuCluster returns a cluster of one node, named "n", with so many GPUs.
func gpuCluster(
	n int64, queues []*preemption.Queue, groups []*preemption.PodGroup, pods ...*preemption.Pod,
) *preemption.Cluster {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{"gpu": n, preemption.PodCount: math.MaxInt32}}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{node}, Queues: queues, PodGroups: groups, Pods: pods,
	})
	if err != nil {
		log.Fatal(err)
	}
	return c
}

// job returns a pod in its queue's namespace. It is pending if node is "".
func job(queue, name, node string, priority int32, n int64) *preemption.Pod {
	return &preemption.Pod{
		Namespace: queue, Name: name, Queue: queue, NodeName: node, Priority: priority, Requests: gpus(n),
	}
}

func printDecision(e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	r, err := e.Preempt(context.Background(), c, p)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(p.Name+":", r.Outcome, r.Delete)
	return r
}

// A scheduler that admits whole jobs by quota, and leaves nodes to another, makes up one node that has
// all of the quota. Each job is one pod on it.
func ExampleQueue_quotaWithoutNodes() {
	queues := []*preemption.Queue{{Name: "ads", Guarantee: gpus(60)}, {Name: "research", Guarantee: gpus(40)}}
	c := gpuCluster(60+40, queues, nil, job("research", "train", "n", 5, 40), job("research", "sweep", "n", 1, 50))
	printDecision(preemption.Evaluator{}, c, job("ads", "rank", "", 0, 30))
	// Output:
	// rank: preempt [research/sweep]
}

// Ads lends at most 2 of its 6 GPUs, so that the others are free at once. All other teams go below one
// parent, whose limit is the capacity less what ads keeps.
func ExampleQueue_lendingLimit() {
	const capacity, kept = 10, 6 - 2
	c := gpuCluster(capacity, []*preemption.Queue{
		{Name: "ads", Guarantee: gpus(6)},
		{Name: "others", Limit: gpus(capacity - kept)},
		{Name: "research", Parent: "others", Guarantee: gpus(4)},
	}, nil, job("research", "train", "n", 0, 4))
	printDecision(preemption.Evaluator{}, c, job("research", "small", "", 0, 2))
	printDecision(preemption.Evaluator{}, c, job("research", "large", "", 0, 3))
	// Output:
	// small: fits []
	// large: unhelpful []
}

// The guarantees stay as configured, and are never touched. Beyond them a team may evict up to its fair
// share, from teams above theirs. The package fairshare computes such shares.
func ExampleQueue_guaranteeBesideFairShare() {
	queues := []*preemption.Queue{{Name: "ads", Guarantee: gpus(2)}, {Name: "research", Guarantee: gpus(2)}}
	c := gpuCluster(8, queues, nil,
		job("ads", "rank", "n", 0, 2), job("research", "train", "n", 9, 4), job("research", "sweep", "n", 1, 2))
	shares := map[string]int64{"ads": 4, "research": 4}
	eligible := func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		theirs := v.Pods[0].Queue
		if theirs == p.Queue || v.Pods[0].Termination != preemption.NotTerminating {
			return true // a terminating pod is in nobody's use, and has to be waited for
		}
		use := c.QueueUse(p.Queue)["gpu"]
		if p.NominatedNode == "" { // else its queue's use has it
			use += p.Requests["gpu"]
		}
		return use <= shares[p.Queue] && c.QueueUse(theirs)["gpu"] > shares[theirs]
	}
	e := preemption.Evaluator{AnyClaim: true, Eligible: eligible}
	printDecision(e, c, job("ads", "beyond", "", 0, 3))
	if err := c.Commit(printDecision(e, c, job("ads", "within", "", 0, 2))); err != nil {
		log.Fatal(err)
	}
	printDecision(e, c, c.Pod("ads", "within"))
	// Output:
	// beyond: unhelpful []
	// within: preempt [research/sweep]
	// within: waiting []
}

// An elastic group ends only if all its pods may be evicted. So sparing one lets it shrink, but never end.
func ExamplePodGroup_shrinkButNeverEnd() {
	var pods []*preemption.Pod
	for i := range 4 {
		pods = append(pods, job("", fmt.Sprint("train-", i), "n", int32(4-i), 1))
		pods[i].Group = "train"
	}
	groups := []*preemption.PodGroup{{Name: "train", DisruptionMode: preemption.DisruptAll, MinCount: 2}}
	c := gpuCluster(4, nil, groups, pods...)
	e := preemption.Evaluator{Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return v.Pods[0].Name != "train-0"
	}}
	printDecision(e, c, job("", "small", "", 9, 2))
	printDecision(e, c, job("", "large", "", 9, 3))
	// Output:
	// small: preempt [/train-2 /train-3]
	// large: unhelpful []
}

// Quotas count GPUs in thousandths. A filter adds that a share has to fit on one device: here 600 are
// free, but on two. A nominee holds its device, so that nobody else takes it. examples/devices has
// the whole cycle, with gangs and the check before binding.
func ExamplePodsFilter() {
	queues := []*preemption.Queue{{Name: "ads", Guarantee: gpus(1000)}, {Name: "research", Guarantee: gpus(1000)}}
	device := map[string]int{"notebook": 0, "sweep": 1} // of every bound or nominated pod
	c := gpuCluster(2000, queues, nil, job("research", "notebook", "n", 5, 700), job("research", "sweep", "n", 1, 700))
	choose := func(p *preemption.Pod, others []*preemption.Pod) int {
		free := []int64{1000, 1000}
		for _, other := range others {
			held, known := device[other.Name]
			if !known {
				log.Fatalf("%s has no device", other)
			}
			free[held] -= other.Requests["gpu"]
		}
		return slices.IndexFunc(free, func(amount int64) bool { return amount >= p.Requests["gpu"] })
	}
	oneDevice := func(p *preemption.Pod, _ *preemption.Node, others []*preemption.Pod) preemption.Status {
		if choose(p, others) < 0 {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"no device has room"}}
		}
		return preemption.Status{}
	}
	e := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), preemption.PodsFilter("OneDevice", true, oneDevice))}
	r := printDecision(e, c, job("ads", "rank", "", 0, 500))

	// The device is chosen among the pods that stay.
	gone := slices.Concat(r.Delete, r.Terminating, r.ClearNominations)
	others := slices.Concat(c.PodsOn(r.Node), c.NominatedTo(r.Node.Name))
	device["rank"] = choose(r.Preemptor, slices.DeleteFunc(others, func(p *preemption.Pod) bool { return slices.Contains(gone, p) }))
	fmt.Println("rank holds device", device["rank"])
	if err := c.Commit(r); err != nil {
		log.Fatal(err)
	}

	// The victim leaves. By the sums its replacement would fit.
	if err := c.RemovePod("research", "sweep"); err != nil {
		log.Fatal(err)
	}
	printDecision(e, c, job("research", "sweep-2", "", 1, 700))
	// Output:
	// rank: preempt [research/sweep]
	// rank holds device 1
	// sweep-2: unhelpful []
}

// inSlice keeps a worker in one rack with the others of its slice, and out of the racks of the job's other slices.
func inSlice(worker *preemption.Pod, job, slice string) {
	worker.Labels = map[string]string{"job": job, "slice": slice}
	own := &preemption.Selector{MatchLabels: map[string]string{"job": job, "slice": slice}}
	others := &preemption.Selector{
		MatchLabels: map[string]string{"job": job},
		MatchExpressions: []preemption.Requirement{
			{Key: "slice", Operator: preemption.SelectorExists}, // a launcher may go anywhere
			{Key: "slice", Operator: preemption.SelectorNotIn, Values: []string{slice}},
		},
	}
	worker.Constraints = &preemption.Constraints{
		PodAffinity:     []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: own}},
		PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: others}},
	}
}

// Two slices of two workers each need a rack of their own. Rack a has the cheapest node, but no second one.
func ExampleBestPlacement_slices() {
	gpus := preemption.Resources{"nvidia.com/gpu": 8}
	var state preemption.ClusterState
	for i, node := range []string{"a1", "b1", "b2", "b3", "b4", "c1", "c2"} {
		state.Nodes = append(state.Nodes, &preemption.Node{
			Name: node, Labels: map[string]string{"rack": node[:1]}, Allocatable: preemption.Resources{"nvidia.com/gpu": 8, preemption.PodCount: 110},
		})
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ml", Name: "on-" + node, NodeName: node, Priority: int32(i), Requests: gpus})
	}
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		log.Fatal(err)
	}
	gang := &preemption.Gang{Namespace: "ml", Name: "train", Priority: 100}
	for i := range 4 {
		worker := &preemption.Pod{Namespace: "ml", Name: fmt.Sprint("worker-", i), Priority: 100, Requests: gpus}
		inSlice(worker, "train", fmt.Sprint(i/2))
		gang.Members = append(gang.Members, worker)
	}

	var evaluator preemption.Evaluator
	for _, planner := range []preemption.Planner{preemption.GivenPlacement{}, preemption.BestPlacement{}} {
		result, err := evaluator.PreemptGroup(context.Background(), cluster, gang, planner)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(result.Outcome, result.Delete)
	}
	// Output:
	// unhelpful []
	// preempt [ml/on-c2 ml/on-c1 ml/on-b2 ml/on-b1]
}

// A gang is declared, decided and committed. The page on gangs begins with this example.
func Example_gang() {
	gpus := preemption.Resources{"nvidia.com/gpu": 8}
	size := preemption.Resources{"nvidia.com/gpu": 8, preemption.PodCount: 110}
	workers := []*preemption.Pod{
		{Namespace: "ml", Name: "worker-0", Group: "train", Priority: 100, Requests: gpus},
		{Namespace: "ml", Name: "worker-1", Group: "train", Priority: 100, Requests: gpus},
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		PodGroups: []*preemption.PodGroup{{Namespace: "ml", Name: "train", Priority: 100, DisruptionMode: preemption.DisruptAll}},
		Nodes:     []*preemption.Node{{Name: "a", Allocatable: size}, {Name: "b", Allocatable: size}, {Name: "c", Allocatable: size}},
		Pods: append([]*preemption.Pod{
			{Namespace: "ml", Name: "notebook", NodeName: "a", Priority: 10, Requests: gpus},
			{Namespace: "ml", Name: "report", NodeName: "b", Priority: 20, Requests: gpus},
			{Namespace: "ml", Name: "serving", NodeName: "c", Priority: 200, Requests: gpus},
		}, workers...),
	})
	if err != nil {
		log.Fatal(err)
	}
	gang := &preemption.Gang{Namespace: "ml", Name: "train", Priority: 100, Members: workers}

	var evaluator preemption.Evaluator
	result, err := evaluator.PreemptGroup(context.Background(), cluster, gang, nil)
	if err != nil {
		log.Fatal(err)
	}
	if err := cluster.CommitGroup(result); err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Outcome, result.Delete)
	for _, a := range result.Assignments {
		if a.Node != nil {
			fmt.Println(a.Pod.Name, "goes to", a.Node.Name)
		}
	}

	// The victims are now terminating, so the gang waits for them and evicts nobody else.
	if result, err = evaluator.PreemptGroup(context.Background(), cluster, gang, nil); err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Outcome, result.Delete)
	// Output:
	// preempt [ml/report ml/notebook]
	// worker-0 goes to a
	// worker-1 goes to b
	// waiting []
}
