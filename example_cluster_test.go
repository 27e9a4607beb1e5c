package preemption_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"example.com/preemption"
)

// All that is wrong with the state is reported at once.
func ExampleNewCluster() {
	_, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "node-a"}, {Name: "node-a"}},
		Pods: []*preemption.Pod{
			{Namespace: "shop", Name: "web", NodeName: "node-b"},
			{Namespace: "shop", Name: "db", NodeName: "node-a", Requests: preemption.Resources{preemption.CPU: -1}},
		},
	})
	fmt.Println(err)

	// Output:
	// preemption: node node-a: there already is a node of that name
	// preemption: pod shop/web: it is bound to node node-b, which is unknown
	// preemption: pod shop/db: request for cpu is negative: -1
}

// emptyCluster has two nodes and nothing else.
func emptyCluster() *preemption.Cluster {
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{
			{Name: "node-a", Allocatable: preemption.Resources{preemption.PodCount: 110}},
			{Name: "node-b", Allocatable: preemption.Resources{preemption.PodCount: 110}},
		},
	})
	if err != nil {
		panic(err) // the example is wrong
	}
	return cluster
}

// nodeNames lists the nodes in order.
func nodeNames(c *preemption.Cluster) (names []string) {
	for _, n := range c.Nodes() {
		names = append(names, n.Name)
	}
	return names
}

func ExampleCluster_AddNode() {
	c := emptyCluster()
	err := c.AddNode(&preemption.Node{Name: "node-c"})
	fmt.Println(nodeNames(c), err)
	err = c.AddNode(&preemption.Node{Name: "node-a"})
	fmt.Println(nodeNames(c), err)

	// Output:
	// [node-a node-b node-c] <nil>
	// [node-a node-b node-c] preemption: node node-a: there already is a node of that name
}

// An update hands over a new node; its pods and its place stay.
func ExampleCluster_UpdateNode() {
	c := emptyCluster()
	cordoned := *c.Node("node-a")
	cordoned.Unschedulable = true
	err := c.UpdateNode(&cordoned)
	fmt.Println(nodeNames(c), c.Node("node-a").Unschedulable, err)

	// Output: [node-a node-b] true <nil>
}

func ExampleCluster_RemoveNode() {
	c := emptyCluster()
	err := c.RemoveNode("node-a")
	fmt.Println(nodeNames(c), err)

	// Output: [node-b] <nil>
}

func ExampleCluster_Nodes() {
	for _, n := range emptyCluster().Nodes() {
		fmt.Println(n.Name)
	}

	// Output:
	// node-a
	// node-b
}

func ExampleCluster_Node() {
	c := emptyCluster()
	fmt.Println(c.Node("node-b").Name, c.Node("node-z") == nil)

	// Output: node-b true
}

// A pod with a node name is bound; it must be known which node that is.
func ExampleCluster_AddPod() {
	c := emptyCluster()
	err := c.AddPod(&preemption.Pod{Namespace: "shop", Name: "web", NodeName: "node-a"})
	fmt.Println(c.PodsOn(c.Node("node-a")), err)
	err = c.AddPod(&preemption.Pod{Namespace: "shop", Name: "db", NodeName: "node-z"})
	fmt.Println(err)

	// Output:
	// [shop/web] <nil>
	// preemption: pod shop/db: it is bound to node node-z, which is unknown
}

// An update that names a node binds the pod.
func ExampleCluster_UpdatePod() {
	c := emptyCluster()
	web := preemption.Pod{Namespace: "shop", Name: "web", NominatedNode: "node-a"}
	if err := c.AddPod(&web); err != nil {
		fmt.Println(err)
	}
	fmt.Println("nominated:", c.NominatedTo("node-a"))
	bound := web
	bound.NodeName = "node-a"
	if err := c.UpdatePod(&bound); err != nil {
		fmt.Println(err)
	}
	fmt.Println("nominated:", c.NominatedTo("node-a"), "bound:", c.PodsOn(c.Node("node-a")))

	// Output:
	// nominated: [shop/web]
	// nominated: [] bound: [shop/web]
}

func ExampleCluster_RemovePod() {
	c := emptyCluster()
	if err := c.AddPod(&preemption.Pod{Namespace: "shop", Name: "web", NodeName: "node-a"}); err != nil {
		fmt.Println(err)
	}
	err := c.RemovePod("shop", "web")
	fmt.Println(c.PodsOn(c.Node("node-a")), err)

	// Output: [] <nil>
}

func ExampleCluster_Pod() {
	c := emptyCluster()
	if err := c.AddPod(&preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000}); err != nil {
		fmt.Println(err)
	}
	fmt.Println(c.Pod("shop", "web").Priority, c.Pod("shop", "db") == nil)

	// Output: 1000 true
}

// Pods come in the order in which they were added.
func ExampleCluster_PodsOn() {
	c := emptyCluster()
	for _, name := range []string{"web", "db"} {
		if err := c.AddPod(&preemption.Pod{Namespace: "shop", Name: name, NodeName: "node-b"}); err != nil {
			fmt.Println(err)
		}
	}
	for _, n := range c.Nodes() {
		fmt.Println(n.Name, c.PodsOn(n))
	}

	// Output:
	// node-a []
	// node-b [shop/web shop/db]
}

// A scheduler nominates the preemptor to the node that it clears, and takes the
// nomination back when that leads nowhere.
func ExampleCluster_Nominate() {
	c := emptyCluster()
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000}
	if err := c.Nominate(web, "node-b"); err != nil {
		fmt.Println(err)
	}
	fmt.Println(c.NominatedTo("node-b"))
	if err := c.Nominate(web, ""); err != nil {
		fmt.Println(err)
	}
	fmt.Println(c.NominatedTo("node-b"))

	// Output:
	// [shop/web]
	// []
}

func ExampleCluster_NominatedTo() {
	c := emptyCluster()
	if err := c.AddPod(&preemption.Pod{Namespace: "shop", Name: "web", NominatedNode: "node-a"}); err != nil {
		fmt.Println(err)
	}
	fmt.Println(c.NominatedTo("node-a"), c.NominatedTo("node-b"))

	// Output: [shop/web] []
}

// With MinAvailable, the cluster counts the PDB's pods itself.
func ExampleCluster_SetBudget() {
	c := emptyCluster()
	web := map[string]string{"app": "web"}
	err := c.SetBudget(&preemption.PodDisruptionBudget{
		Namespace: "shop", Name: "web", Selector: &preemption.Selector{MatchLabels: web}, MinAvailable: &preemption.Amount{Value: 2},
	})
	for _, name := range []string{"web-1", "web-2", "web-3"} {
		err = errors.Join(err, c.AddPod(&preemption.Pod{Namespace: "shop", Name: name, Labels: web, NodeName: "node-a"}))
		fmt.Println("with", name, "it allows", c.DisruptionBudgets()[0].Allowed)
	}
	fmt.Println(err)

	// Output:
	// with web-1 it allows 0
	// with web-2 it allows 0
	// with web-3 it allows 1
	// <nil>
}

func ExampleCluster_RemoveBudget() {
	fmt.Println(emptyCluster().RemoveBudget("shop", "web"))

	// Output: preemption: disruption budget shop/web: there is no budget of that name to remove
}

// With its group set to mode all, a pod is evicted with the whole group.
func ExampleCluster_SetPodGroup() {
	c := emptyCluster()
	for _, node := range []string{"node-a", "node-b"} {
		if err := c.AddPod(&preemption.Pod{Namespace: "ml", Name: "worker-on-" + node, NodeName: node, Group: "training"}); err != nil {
			fmt.Println(err)
		}
	}
	training := &preemption.PodGroup{Namespace: "ml", Name: "training", DisruptionMode: preemption.DisruptAll}
	if err := c.SetPodGroup(training); err != nil {
		fmt.Println(err)
	}
	groups := preemption.NewGroups([]*preemption.PodGroup{training}, nil)
	for _, v := range c.Release().Victims(c.Node("node-a"), c, groups) {
		fmt.Println(v, v.Pods)
	}

	// Output: PodGroup ml/training [ml/worker-on-node-a ml/worker-on-node-b]
}

func ExampleCluster_RemovePodGroup() {
	fmt.Println(emptyCluster().RemovePodGroup("ml", "training"))

	// Output: preemption: pod group ml/training: there is no pod group of that name to remove
}

// Composite groups are groups of groups; what counts is the highest one with
// mode all. Its pods are evicted together, in whatever group they are below it.
func ExampleCluster_SetCompositePodGroup() {
	c := emptyCluster()
	experiment := &preemption.CompositePodGroup{Namespace: "ml", Name: "experiment", DisruptionMode: preemption.DisruptAll}
	if err := c.SetCompositePodGroup(experiment); err != nil {
		fmt.Println(err)
	}
	var groups []*preemption.PodGroup
	for _, name := range []string{"trainer", "evaluator"} {
		groups = append(groups, &preemption.PodGroup{Namespace: "ml", Name: name, Parent: "experiment"})
		if err := c.SetPodGroup(groups[len(groups)-1]); err != nil {
			fmt.Println(err)
		}
		if err := c.AddPod(&preemption.Pod{Namespace: "ml", Name: name + "-0", UID: name, NodeName: "node-a", Group: name}); err != nil {
			fmt.Println(err)
		}
	}
	index := preemption.NewGroups(groups, []*preemption.CompositePodGroup{experiment})
	for _, v := range c.Release().Victims(c.Node("node-a"), c, index) {
		fmt.Println(v, v.Pods)
	}

	// Output: CompositePodGroup ml/experiment [ml/evaluator-0 ml/trainer-0]
}

func ExampleCluster_RemoveCompositePodGroup() {
	fmt.Println(emptyCluster().RemoveCompositePodGroup("ml", "experiment"))

	// Output: preemption: composite pod group ml/experiment: there is no composite pod group of that name to remove
}

// Warnings are for what is no error and likely not meant.
func ExampleCluster_Warnings() {
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "node-a", Allocatable: preemption.Resources{preemption.CPU: 4000}}},
		Pods:  []*preemption.Pod{{Namespace: "shop", Name: "web", NominatedNode: "node-b"}},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, w := range c.Warnings() {
		fmt.Println(w)
	}

	// Output:
	// pod shop/web: it is nominated to node node-b, which is unknown; the nomination counts once the node comes
}

func ExampleCluster_Release() {
	c, err := preemption.NewCluster(preemption.ClusterState{Release: preemption.Release137})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(c.Release())

	// Output: 1.37
}

// A cluster says what it was built from, for use with the functions.
func ExampleCluster_Groups() {
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "node-a"}, {Name: "node-b"}},
		Pods: []*preemption.Pod{
			{Namespace: "ml", Name: "worker-0", UID: "0", NodeName: "node-a", Group: "training"},
			{Namespace: "ml", Name: "worker-1", UID: "1", NodeName: "node-b", Group: "training"},
		},
		PodGroups: []*preemption.PodGroup{{Namespace: "ml", Name: "training", DisruptionMode: preemption.DisruptAll}},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, v := range cluster.Release().Victims(cluster.Node("node-a"), cluster, cluster.Groups()) {
		fmt.Println(v, v.Pods)
	}

	// Output: PodGroup ml/training [ml/worker-0 ml/worker-1]
}

func ExampleCluster_DisruptionBudgets() {
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "node-a"}},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{
			{Namespace: "shop", Name: "web", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "web"}}},
			{Namespace: "shop", Name: "db", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "db"}}},
		},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(cluster.DisruptionBudgets())

	// Output: [shop/web shop/db]
}

// The least allocated node takes the next member.
func ExampleLeastAllocated() {
	room := preemption.Resources{preemption.CPU: 4000, preemption.Memory: 8 << 30, preemption.PodCount: 110}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "node-a", Allocatable: room}, {Name: "node-b", Allocatable: room}},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	gang := &preemption.Gang{Namespace: "ml", Name: "training"}
	for i := range 3 {
		gang.Members = append(gang.Members, &preemption.Pod{Namespace: "ml", Name: fmt.Sprint("worker-", i),
			Requests: preemption.Resources{preemption.CPU: 1000}})
	}
	nodes, err := preemption.LeastAllocated(preemption.DefaultFilters()...)(context.Background(), cluster, gang)
	if err != nil {
		fmt.Println(err)
		return
	}
	for i, n := range nodes {
		fmt.Println(gang.Members[i], "on", n.Name)
	}

	// Output:
	// ml/worker-0 on node-a
	// ml/worker-1 on node-b
	// ml/worker-2 on node-a
}

// A committed decision counts in the next one: nobody spends the same disruption
// of a budget twice, and the preemptor waits for its victim.
func ExampleCluster_Commit() {
	cpu := preemption.Resources{preemption.CPU: 1000}
	node := func(name string) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}}
	}
	web := func(name, on string) *preemption.Pod {
		return &preemption.Pod{Name: name, NodeName: on, Requests: cpu, Labels: map[string]string{"app": "web"}, GracePeriod: 30 * time.Second}
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{node("n1"), node("n2")},
		Pods:  []*preemption.Pod{web("a", "n1"), web("b", "n2")},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{
			{Name: "web", Allowed: 1, Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "web"}}},
		},
	})
	if err != nil {
		panic(err)
	}
	var evaluator preemption.Evaluator
	first := &preemption.Pod{Name: "first", Priority: 10, Requests: cpu}
	second := &preemption.Pod{Name: "second", Priority: 10, Requests: cpu}
	for _, pod := range []*preemption.Pod{first, second, first} {
		result, err := evaluator.Preempt(context.Background(), cluster, pod)
		if err != nil {
			panic(err)
		}
		fmt.Println(pod.Name, result.Outcome, result.Node.Name, result.Victims, "violations:", result.Violations, "grace left:", result.GraceLeft(time.Now()))
		if err := cluster.Commit(result); err != nil {
			panic(err)
		}
	}
	// Output:
	// first preempt n1 [/a] violations: 0 grace left: 0s
	// second preempt n2 [/b] violations: 1 grace left: 0s
	// first waiting n1 [] violations: 0 grace left: 30s
}

// A scheduler scores the nodes that take a pod as it is.
func ExampleEvaluator_Fitting() {
	node := func(name string, cpu int64) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: cpu, preemption.PodCount: 110}}
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{node("small", 1000), node("large", 8000), node("medium", 4000)},
	})
	if err != nil {
		panic(err)
	}
	var evaluator preemption.Evaluator
	pod := &preemption.Pod{Name: "p", Requests: preemption.Resources{preemption.CPU: 2000}}
	for n, err := range evaluator.Fitting(context.Background(), cluster, pod) {
		fmt.Println(n.Name, err)
	}
	// Output:
	// large <nil>
	// medium <nil>
}

// fullNode is a cluster of one node with 4 CPUs, filled by two batch pods of
// priority 100 with 2 CPUs each.
func fullNode() *preemption.Cluster {
	cpu := preemption.Resources{preemption.CPU: 2000}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "node-a", Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}}},
		Pods: []*preemption.Pod{
			{Namespace: "shop", Name: "batch-1", UID: "1", NodeName: "node-a", Priority: 100, Requests: cpu},
			{Namespace: "shop", Name: "batch-2", UID: "2", NodeName: "node-a", Priority: 100, Requests: cpu},
		},
	})
	if err != nil {
		panic(err) // the example is wrong
	}
	return cluster
}

func ExampleEvaluator_Preempt() {
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 1000}}

	var e preemption.Evaluator
	result, err := e.Preempt(context.Background(), fullNode(), web)
	if err != nil {
		fmt.Println(err)
		return
	}
	switch result.Outcome {
	case preemption.OutcomeFits:
		fmt.Println("bind it to", result.Node.Name)
	case preemption.OutcomePreempt:
		fmt.Println("nominate it to", result.Node.Name, "and delete", result.Delete)
	default: // ineligible, unhelpful
		fmt.Println(result.Outcome, result.Reason)
	}
	fmt.Println("its nomination:", result.Nomination)

	// Output:
	// nominate it to node-a and delete [shop/batch-2]
	// its nomination: set
}

// Examine makes the same decision and keeps what it saw on each node.
func ExampleEvaluator_Examine() {
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 1000}}

	var e preemption.Evaluator
	x, err := e.Examine(context.Background(), fullNode(), web)
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, report := range x.Nodes {
		fmt.Println(report.Node.Name, "says:", report.Filter)
		fmt.Println("without", report.Removed, "the pod fits, and", report.Candidate.Victims, "has to go")
	}

	// Output:
	// node-a says: Unschedulable: Insufficient cpu
	// without [shop/batch-1 shop/batch-2] the pod fits, and [shop/batch-2] has to go
}

// Eligible protects pods that priority alone would give up: here all of a
// namespace.
func ExampleEvaluator_eligible() {
	e := preemption.Evaluator{
		Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return v.Pods[0].Namespace != "shop"
		},
	}
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 1000}}
	result, err := e.Preempt(context.Background(), fullNode(), web)
	fmt.Println(result.Outcome, err)

	// Output: unhelpful <nil>
}

// A scheduler that has run its filters already hands over what it found.
func ExampleEvaluator_statuses() {
	e := preemption.Evaluator{
		Statuses: func(n *preemption.Node) (preemption.Status, bool) {
			return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) had no available volume zone"}}, true
		},
	}
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000}
	x, err := e.Examine(context.Background(), fullNode(), web)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(x.Message())

	// Output:
	// 0/1 nodes are available: 1 node(s) had no available volume zone. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
}

// An extender has a say in which nodes may be cleared: this one keeps node-a.
func ExampleExtender() {
	e := preemption.Evaluator{
		Extenders: []preemption.Extender{{
			Name: "maintenance",
			Process: func(_ context.Context, _ *preemption.Pod, candidates []*preemption.Candidate) ([]*preemption.Candidate, error) {
				var kept []*preemption.Candidate
				for _, c := range candidates {
					if c.Node.Name != "node-a" {
						kept = append(kept, c)
					}
				}
				return kept, nil
			},
		}},
	}
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 1000}}
	result, err := e.Preempt(context.Background(), fullNode(), web)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(result.Outcome, "-", result.Reason)

	// Output: unhelpful - no candidate node for preemption
}

func ExampleExamination_Explain() {
	huge := &preemption.Pod{Namespace: "shop", Name: "huge", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 3000, preemption.Memory: 8 << 30}}

	var e preemption.Evaluator
	x, err := e.Examine(context.Background(), fullNode(), huge)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Print(x.Explain())

	// Output:
	// pod shop/huge: priority 1000, requests cpu 3000m, memory 8Gi
	//
	// node node-a: Insufficient cpu, Insufficient memory; no eviction helps
	//
	// preemption does not help: no eviction makes room anywhere
}

// The message is kube-scheduler's, to the letter.
func ExampleExamination_Message() {
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 50, Requests: preemption.Resources{preemption.CPU: 1000}}

	var e preemption.Evaluator
	x, err := e.Examine(context.Background(), fullNode(), web)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(x.Message())

	// Output:
	// 0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.
}

func ExampleExamination_PreemptionMessage() {
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, PreemptionPolicy: preemption.PreemptNever, Requests: preemption.Resources{preemption.CPU: 1000}}

	var e preemption.Evaluator
	x, err := e.Examine(context.Background(), fullNode(), web)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(x.PreemptionMessage())

	// Output: not eligible due to preemptionPolicy=Never.
}

// A trace is told what happens on each node.
func ExampleTrace() {
	cluster := fullNode()
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 1000}}
	filters, err := preemption.NodeResources().Prepare(web, cluster)
	if err != nil {
		log.Fatal(err)
	}
	c, err := cluster.NodeCase(web, cluster.Node("node-a"), filters)
	if err != nil {
		log.Fatal(err)
	}
	c.Trace = &preemption.Trace{
		Removed: func(n *preemption.Node, victims []*preemption.Victim, status preemption.Status, _ []preemption.Shortfall) {
			fmt.Println(n.Name, "without", victims, "is a", status)
		},
		Reprieved: func(n *preemption.Node, step preemption.Step) {
			fmt.Println(n.Name, "with", step.Victim, "back is a", step.Status, step.Shortfalls)
		},
	}
	if _, err := preemption.SelectVictimsOnNode(c); err != nil {
		log.Fatal(err)
	}

	// Output:
	// node-a without [shop/batch-1 shop/batch-2] is a Success
	// node-a with shop/batch-1 back is a Success []
	// node-a with shop/batch-2 back is a Unschedulable: Insufficient cpu [{cpu 1000 4000 4000}]
}

// Budgets as a promise, and what kube-scheduler would have done instead.
func ExampleContrast() {
	cpu := func(milli int64) preemption.Resources { return preemption.Resources{preemption.CPU: milli} }
	room := preemption.Resources{preemption.CPU: 2000, preemption.PodCount: 110}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "a", Allocatable: room}},
		Pods: []*preemption.Pod{
			{Namespace: "shop", Name: "batch", UID: "1", NodeName: "a", Priority: 200, Requests: cpu(1000)},
			{Namespace: "shop", Name: "cache", UID: "2", NodeName: "a", Priority: 100, Requests: cpu(1000), Labels: map[string]string{"app": "cache"}},
		},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{
			{Namespace: "shop", Name: "cache", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "cache"}}},
		},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	evaluator := preemption.Evaluator{Budgets: preemption.BudgetsRespected, Contrast: true}
	web := &preemption.Pod{Namespace: "shop", Name: "web", UID: "3", Priority: 1000, Requests: cpu(2000)}
	result, err := evaluator.Preempt(context.Background(), cluster, web)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(result.Outcome)
	fmt.Println(result.Contrast)

	// Output:
	// unhelpful
	// kube-scheduler would evict shop/batch, shop/cache from node a, 1 budget violation
}

// An agent needs the whole node. The three replicas leave it one by one, and the batch pod goes with
// the last of them.
func ExampleCluster_InTurn() {
	web, oneCPU := map[string]string{"app": "web"}, preemption.Resources{preemption.CPU: 1000}
	pdb := &preemption.PodDisruptionBudget{
		Namespace: "shop", Name: "web", Selector: &preemption.Selector{MatchLabels: web}, Allowed: 1,
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{
			{Name: "a", Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}},
		},
		Pods: []*preemption.Pod{
			{Namespace: "shop", Name: "web-1", NodeName: "a", Priority: 1, Requests: oneCPU, Labels: web},
			{Namespace: "shop", Name: "web-2", NodeName: "a", Priority: 2, Requests: oneCPU, Labels: web},
			{Namespace: "shop", Name: "web-3", NodeName: "a", Priority: 3, Requests: oneCPU, Labels: web},
			{Namespace: "shop", Name: "batch", NodeName: "a", Requests: oneCPU},
		},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{pdb},
	})
	if err != nil {
		log.Fatal(err)
	}
	agent := &preemption.Pod{Name: "agent", Priority: 100, Requests: preemption.Resources{preemption.CPU: 4000}}
	var evaluator preemption.Evaluator
	// A scheduler would compare its clock with the preemptor's deadline here.
	beforeDeadline := func(*preemption.Pod, *preemption.PodDisruptionBudget) bool { return true }

	for {
		decision, err := evaluator.Preempt(context.Background(), cluster, agent)
		if err != nil {
			log.Fatal(err)
		}
		if decision.Outcome != preemption.OutcomePreempt {
			fmt.Println("the agent", decision.Outcome)
			return
		}
		turn, awaited := cluster.InTurn(decision, beforeDeadline)
		if err := cluster.Commit(turn); err != nil {
			log.Fatal(err)
		}
		fmt.Println("evict", turn.Delete, "and wait for", awaited)

		// The victims terminate, and the replacement becomes ready on another node.
		for _, pod := range turn.Delete {
			if err := cluster.RemovePod(pod.Namespace, pod.Name); err != nil {
				log.Fatal(err)
			}
		}
		if err := cluster.SetBudget(pdb); err != nil {
			log.Fatal(err)
		}
	}

	// Output:
	// evict [shop/web-1] and wait for [shop/web]
	// evict [shop/web-2] and wait for [shop/web]
	// evict [shop/web-3 shop/batch] and wait for []
	// the agent fits
}

// An urgent pod gives the autoscaler two minutes. If a node comes by then, nobody is evicted.
func ExampleResult_WorthDelaying() {
	check := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	size, oneCPU := preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}, preemption.Resources{preemption.CPU: 1000}
	for _, nodeComes := range []bool{true, false} {
		pod := &preemption.Pod{Namespace: "shop", Name: "urgent", Priority: 1000, Requests: oneCPU}
		cluster, err := preemption.NewCluster(preemption.ClusterState{
			Nodes: []*preemption.Node{{Name: "old", Allocatable: size}},
			Pods:  []*preemption.Pod{pod, {Namespace: "shop", Name: "batch", NodeName: "old", Requests: oneCPU}},
		})
		check(err)
		for sinceFirstRefusal := time.Duration(0); ; sinceFirstRefusal += 30 * time.Second {
			if nodeComes && sinceFirstRefusal == time.Minute {
				check(cluster.AddNode(&preemption.Node{Name: "new", Allocatable: size}))
			}
			result, err := new(preemption.Evaluator).Preempt(context.Background(), cluster, pod)
			check(err)
			if result.WorthDelaying() && sinceFirstRefusal < 2*time.Minute {
				check(cluster.Nominate(pod, "")) // in its status too, because autoscalers ignore nominees
				continue
			}
			check(cluster.Commit(result))
			fmt.Printf("after %v: node %s, victims %v\n", sinceFirstRefusal, result.Node.Name, result.Delete)
			break
		}
	}
	// Output:
	// after 1m0s: node new, victims []
	// after 2m0s: node old, victims [shop/batch]
}
