package preemption

import "maps"

// The scheduler plugin has to judge nodes without the library's filters, so it asks for the outcome of tenant_repelling.go.

// closedDomains are those that nominees close to a pod: by topology key, the values of that label.
type closedDomains map[string]map[string]bool

// Has reports whether a node with these labels is in one of the domains.
func (d closedDomains) Has(nodeLabels map[string]string) bool {
	for key, values := range d {
		if value, labelled := nodeLabels[key]; labelled && values[value] {
			return true
		}
	}
	return false
}

func (d closedDomains) add(key string, n *Node) {
	value, labelled := n.Labels[key]
	if !labelled {
		return
	}
	if d[key] == nil {
		d[key] = make(map[string]bool)
	}
	d[key][value] = true
}

// closedToEach returns the closed domains of each member, in their order.
func (c *Cluster) closedToEach(members []*Pod) (closed []closedDomains, err error) {
	closed = make([]closedDomains, len(members))
	g := &Gang{Priority: members[0].Priority, Members: members}
	for i, p := range members {
		if i > 0 && areRepelledAlike(members[i-1], p) {
			closed[i] = closed[i-1]
		} else if closed[i], err = c.closedTo(p, g); err != nil {
			return nil, err
		}
	}
	return closed, nil
}

func areRepelledAlike(a, b *Pod) bool {
	return a.Namespace == b.Namespace && a.Priority == b.Priority && maps.Equal(a.Labels, b.Labels) && a.Constraints.equal(b.Constraints)
}

func (c *Cluster) closedTo(p *Pod, g *Gang) (closedDomains, error) {
	avoided, repellers := c.repellingNominees(p, g, c)
	closed, f := closedDomains{}, &preparedAffinity{preemptor: p, namespaces: c.NamespaceLabels()}
	for _, r := range repellers {
		if repels, err := f.repels(r.term, r.namespace); err != nil {
			return nil, err
		} else if repels {
			r.pods(func(_ *Pod, node int) { closed.add(r.term.TopologyKey, c.nodes[node]) })
		}
	}
	terms, err := f.compile("podAntiAffinity", p.constraints().PodAntiAffinity)
	for _, term := range terms {
		for _, x := range avoided {
			if term.matches(x.pod) {
				closed.add(term.key, c.nodes[x.node])
			}
		}
	}
	return closed, err
}
