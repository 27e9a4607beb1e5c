package preemption_test

import (
	"fmt"
	"log"
	"slices"

	"example.com/preemption"
)

// chooseVictims returns the node and the victims for a pending pod. It returns nil if nobody should be
// evicted: the pod fits somewhere, may not preempt, still waits for its victims, or no eviction helps.
func chooseVictims(cluster *preemption.Cluster, pod *preemption.Pod, pdbs preemption.BudgetPolicy) (*preemption.Candidate, error) {
	if pod.PreemptionPolicy == preemption.PreemptNever {
		return nil, nil
	}
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(pod, cluster)
	if err != nil {
		return nil, err
	}
	var candidates []*preemption.Candidate
	for _, node := range cluster.Nodes() {
		c, err := cluster.NodeCase(pod, node, filters)
		if err != nil {
			return nil, err
		}
		asIs, err := preemption.FitsWithNominated(pod, node, c.DryRun, c.Nominated)
		switch {
		case err != nil:
			return nil, err
		case asIs.Code == preemption.Unresolvable: // no eviction helps here
			continue
		case asIs.Fits() || waitsOn(cluster, pod, node):
			return nil, nil
		}
		c.BudgetPolicy = pdbs
		s, err := preemption.SelectVictimsOnNode(c) // it sorts the victims and splits them by PDB
		if err != nil {
			return nil, err
		}
		if s.Status.Fits() {
			candidates = append(candidates, &preemption.Candidate{Node: node, Victims: s.Victims, Violations: s.Violations})
		}
	}
	best, _ := preemption.PickOneNode(candidates)
	return best, nil
}

// waitsOn reports whether the pod is nominated to the node, and its victims there are still terminating.
func waitsOn(cluster *preemption.Cluster, pod *preemption.Pod, node *preemption.Node) bool {
	nominated := pod.NominatedNode == node.Name
	if known := cluster.Pod(pod.Namespace, pod.Name); known != nil && known.UID == pod.UID {
		nominated = slices.Contains(cluster.NominatedTo(node.Name), known) // Commit may have changed it
	}
	return nominated && slices.ContainsFunc(cluster.PodsOn(node), func(p *preemption.Pod) bool {
		victim := cluster.Release().PodVictim(p, node, cluster.Groups())
		return p.Termination == preemption.TerminatingByPreemption && victim.Priority < pod.Priority
	})
}

// The four functions, composed into a decision with the checks that come before preemption. It is the
// decision of [Evaluator.Preempt] for a cluster without tenants.
func Example_loop() {
	size := preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}
	whole := preemption.Resources{preemption.CPU: 4000}
	batch := &preemption.Pod{Namespace: "shop", Name: "batch", NodeName: "a", Priority: 100, Requests: whole}
	cache := &preemption.Pod{Namespace: "shop", Name: "cache", NodeName: "b", Priority: 500, Requests: whole}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "a", Allocatable: size}, {Name: "b", Allocatable: size}},
		Pods:  []*preemption.Pod{batch, cache},
	})
	if err != nil {
		log.Fatal(err)
	}
	web := &preemption.Pod{Namespace: "shop", Name: "web", Priority: 1000, Requests: whole}

	best, err := chooseVictims(cluster, web, preemption.BudgetsAsUpstream)
	if err != nil {
		log.Fatal(err)
	}
	if best == nil {
		return
	}
	fmt.Println("evict", best.Pods(), "on node", best.Node.Name)

	// Record the decision before the next one, or that could use the same room and the same PDBs.
	// Commit marks the victims as terminating, charges their PDBs and nominates the pod.
	err = cluster.Commit(&preemption.Result{
		Preemptor: web, Outcome: preemption.OutcomePreempt, Nomination: preemption.SetNomination,
		Node: best.Node, Victims: best.Victims, Delete: best.Pods(),
	})
	if err != nil {
		log.Fatal(err)
	}
	again, err := chooseVictims(cluster, web, preemption.BudgetsAsUpstream)
	fmt.Println("while it terminates:", again, err)

	// Output:
	// evict [shop/batch] on node a
	// while it terminates: <nil> <nil>
}
