// Dryrun decides on a preemption without a Cluster, over a DryRun of its own, as a plugin of a
// scheduling framework does. It is the first route of docs/four-functions.md.
package main

import (
	"fmt"
	"log"
	"slices"
	"time"

	"example.com/preemption"
)

func pod(name, on string, priority int32, gpus int64) *preemption.Pod {
	return &preemption.Pod{Namespace: "lab", Name: name, NodeName: on, Priority: priority, Requests: preemption.Resources{gpu: gpus}}
}

func main() {
	batch, train := pod("batch", "b", 10, 4), pod("train", "", 100, 4)
	nodes := []node{
		{Node: &preemption.Node{Name: "a", Allocatable: preemption.Resources{gpu: 4}}, pods: []*preemption.Pod{pod("notebook", "a", 50, 4)}},
		{Node: &preemption.Node{Name: "b", Allocatable: preemption.Resources{gpu: 4}}, pods: []*preemption.Pod{batch}},
	}
	try := func(when string, p *preemption.Pod) {
		outcome, c, err := preempt(p, time.Now(), nodes, nil)
		switch {
		case err != nil:
			log.Fatal(err)
		case c == nil:
			fmt.Printf("%s: %s\n", when, outcome)
		default:
			fmt.Printf("%s: %s on %s, victims %v\n", when, outcome, c.Node.Name, c.Pods())
		}
	}

	patient := pod("report", "", 100, 4)
	patient.PreemptionPolicy = preemption.PreemptNever
	try("with the policy Never", patient)
	try("with a low priority", pod("test", "", 10, 4))
	try("at first", train)

	batch.Termination, train.NominatedNode, nodes[1].nominated = preemption.TerminatingByPreemption, "b", []*preemption.Pod{train}
	try("while the victim terminates", train)

	nodes[1].pods = nil
	try("once it is gone", train)

	burst()
}

// burst sends three pods to three nodes. Each node runs a replica of a service whose PDB allows one eviction. The first
// two pods share the room of one victim, and the third stays pending.
func burst() {
	labels := map[string]string{"app": "serve"}
	pdbs := []*preemption.PodDisruptionBudget{{Namespace: "lab", Name: "serve", Allowed: 1, Selector: &preemption.Selector{MatchLabels: labels}}}
	var nodes []node
	for _, name := range []string{"a", "b", "c"} {
		replica := pod("serve-"+name, name, 10, 4)
		replica.Labels = labels
		nodes = append(nodes, node{Node: &preemption.Node{Name: name, Allocatable: preemption.Resources{gpu: 4}}, pods: []*preemption.Pod{replica}})
	}
	for i := range 3 {
		urgent := pod(fmt.Sprint("urgent-", i), "", 100, 2)
		outcome, c, err := preempt(urgent, time.Now(), nodes, pdbs)
		if err != nil {
			log.Fatal(err)
		}
		if outcome != preemption.OutcomePreempt {
			fmt.Printf("%s: %s\n", urgent.Name, outcome)
			continue
		}
		charge(pdbs, c.Pods())
		for _, victim := range c.Pods() {
			victim.Termination = preemption.TerminatingByPreemption
		}
		chosen := &nodes[slices.IndexFunc(nodes, func(n node) bool { return n.Node == c.Node })]
		urgent.NominatedNode, chosen.nominated = chosen.Name, append(chosen.nominated, urgent)
		fmt.Printf("%s: %s on %s, victims %v\n", urgent.Name, outcome, c.Node.Name, c.Pods())
	}
}
