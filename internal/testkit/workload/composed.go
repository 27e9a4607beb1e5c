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

// Candidates selects the victims on every node. It is the work that kube-scheduler's dry runs do, so it
// leaves out the checks that come before preemption.
func Candidates(c *preemption.Cluster, p *preemption.Pod, caseOf CaseMaker) ([]*preemption.Candidate, error) {
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(p, c)
	if err != nil {
		return nil, err
	}
	var candidates []*preemption.Candidate
	for _, node := range c.Nodes() {
		nodeCase, err := caseOf(p, node, filters)
		if err != nil {
			return nil, err
		}
		s, err := preemption.SelectVictimsOnNode(nodeCase)
		if err != nil {
			return nil, err
		}
		if s.Status.Fits() {
			candidates = append(candidates, &preemption.Candidate{Node: node, Victims: s.Victims, Violations: s.Violations})
		}
	}
	return candidates, nil
}
