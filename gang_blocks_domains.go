package preemption

import "slices"

// A job asks for its whole guarantee, and its workers avoid the zone of their launcher. Only a few sets of nodes take
// back exactly what each queue has borrowed, and only the search over sets finds those. But as the first block the workers
// may take a node in every zone, which leaves none to the launcher.
//
// So this attempt begins with the part that needs a domain, and tries it in each one. The other blocks follow as usual.

// tryBlocksFromEachDomain is that attempt. It returns the best plan that it finds before its steps are used up.
func tryBlocksFromEachDomain(in attemptInput) (finding, error) {
	s, first := newBlockSearch(in), in.parts()[0]
	var leading block
	var others [][]int
	for _, kind := range in.kindsCommonestFirst() {
		if slices.Contains(first.members, kind[0]) {
			leading = append(leading, kind)
		} else {
			others = append(others, kind)
		}
	}
	blocks := append([]block{leading}, in.joinAttracted(others)...)

	var best *gangPlan
	for _, nodes := range (&gangShape{together: []*domains{first.topologyDomains}}).split(in.domains) {
		if in.steps.usedUp() {
			break
		}
		p, err := s.placeFrom(domain{indices: nodes}, blocks)
		if best != nil && in.endsEarly(err) {
			break
		}
		if err != nil {
			return finding{}, err
		}
		if p != nil && p.canStart() {
			best = in.betterOf(best, p)
		}
	}
	return finding{plan: best}, nil
}

// placeFrom puts the first block into a domain, and adds the others. It returns nil if one finds no place.
func (s *blockSearch) placeFrom(d domain, blocks []block) (p *gangPlan, err error) {
	plan, domains := s.emptyPartialPlan(), []domain{d}
	for _, b := range blocks {
		plan, err = s.add(plan, b, domains, setSearch{steps: defaultSetSteps, allowance: s.steps, asksAccept: s.vetoed})
		if err != nil || plan == nil {
			return nil, err
		}
		domains = s.domainsLeftBy(plan.nodes)
	}
	return s.confirmBlocks(plan)
}
