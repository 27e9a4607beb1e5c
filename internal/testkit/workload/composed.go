package workload

import "example.com/preemption"

// A CaseMaker returns the case of one node, as [preemption.Cluster.NodeCase] does.
type CaseMaker func(*preemption.Pod, *preemption.Node, preemption.Prepared) (preemption.NodeCase, error)

// ByHand fills in cases as a caller without Cluster.NodeCase does: each gets all PDBs of the cluster.
func ByHand(c *preemption.Cluster) CaseMaker {
	budgets := c.DisruptionBudgets()
	return func(p *preemption.Pod, n *preemption.Node, filters preemption.Prepared) (preemption.NodeCase, error) {
		run, err := filters.Begin(n)
		return preemption.NodeCase{
			Preemptor: p, Node: n, DryRun: run, Nominated: c.NominatedTo(n.Name),
			Victims: c.Release().Victims(n, c, c.Groups()), Budgets: budgets, Release: c.Release(),
		}, err
	}
}

// VictimsOn prepares the filters for a pod, and returns the function that selects its victims on one node. That is
// the work of kube-scheduler's dry runs, so it leaves out the checks that come before preemption.
func VictimsOn(c *preemption.Cluster, p *preemption.Pod, caseOf CaseMaker) (func(*preemption.Node) (*preemption.Candidate, error), error) {
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(p, c)
	if err != nil {
		return nil, err
	}
	return func(node *preemption.Node) (*preemption.Candidate, error) {
		nodeCase, err := caseOf(p, node, filters)
		if err != nil {
			return nil, err
		}
		s, err := preemption.SelectVictimsOnNode(nodeCase)
		if err != nil || !s.Status.Fits() {
			return nil, err
		}
		return &preemption.Candidate{Node: node, Victims: s.Victims, Violations: s.Violations}, nil
	}, nil
}

// Candidates selects the victims on every node.
func Candidates(c *preemption.Cluster, p *preemption.Pod, caseOf CaseMaker) ([]*preemption.Candidate, error) {
	victimsOn, err := VictimsOn(c, p, caseOf)
	if err != nil {
		return nil, err
	}
	var candidates []*preemption.Candidate
	for _, node := range c.Nodes() {
		candidate, err := victimsOn(node)
		if err != nil {
			return nil, err
		}
		if candidate != nil {
			candidates = append(candidates, candidate)
		}
	}
	return candidates, nil
}
