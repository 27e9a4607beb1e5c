package main

import "example.com/preemption"

// selectByHand finds the victims on one node without an Evaluator. It is for a pod that is known to need
// victims: the library's example "Loop" has the checks that come first.
func selectByHand(cluster *preemption.Cluster, node *preemption.Node, pending *preemption.Pod) (preemption.Selection, error) {
	prepared, err := preemption.All(filters()...).Prepare(pending, cluster)
	if err != nil {
		return preemption.Selection{}, err
	}
	c, err := cluster.NodeCase(pending, node, prepared)
	if err != nil {
		return preemption.Selection{}, err
	}
	return preemption.SelectVictimsOnNode(c)
}
