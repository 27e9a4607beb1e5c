package preemption

import "slices"

// Suppose that 256 workers need one rack, and that their launcher can run only outside it. The search over sets finds no
// plan, because it keeps the launcher in the workers' rack. Trying each rack member by member, as gang_roles.go does,
// takes seconds on 5,000 nodes.
//
// So this attempt lets the search over sets place the workers' part alone, and adds only the other parts member by member.

// tryRolesApart is that attempt. If it fails, for example because a custom filter refuses the workers' nodes, it places
// the workers member by member too. All this ends with its few steps, because the gang has a plan already.
func tryRolesApart(in attemptInput) (finding, error) {
	p, err := placeWorkersBySets(in)
	if p == nil && err == nil {
		return tryRoleByRole(in)
	}
	return findingOf(p, err)
}

// placeWorkersBySets returns a plan for all members, or nil. The workers are the members of the commonest kind, whose
// constraints the search over sets knows.
func placeWorkersBySets(in attemptInput) (*gangPlan, error) {
	problem := in.problems[true]
	if problem == nil {
		return nil, nil
	}
	var workers []int
	var otherParts []gangPart
	for _, part := range in.parts() {
		switch {
		case slices.Contains(part.members, problem.worker):
			workers = part.members
		case part.hasAffinity:
			otherParts = append(otherParts, part)
		default: // It need not try single domains, which only serves to leave the others to the workers.
			otherParts = append(otherParts, gangPart{members: part.members})
		}
	}
	first, found := problem.solve(workers, setSearch{steps: bestSetSteps, allowance: &in.effort[setSteps]})
	if !found {
		return nil, nil
	}

	// With Within, the other parts have to join the workers in their domain.
	workersNode := in.cluster.indexOf(first.nodes[problem.worker])
	within := in.domains[slices.IndexFunc(in.domains, func(d domain) bool { return d.has(workersNode) })]
	begun := &partialPlan{nodes: first.nodes, evictions: first.evictions, cost: first.cost}
	p, err := in.addParts(begun, otherParts, within, in.steps, len(in.gang.Members))
	if err != nil || !p.canStart() {
		return nil, err
	}
	return p, nil
}
