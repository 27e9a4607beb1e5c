package preemption

import (
	"context"
	"maps"
	"slices"
	"sync"
)

// The pod db avoids web, so it evicts the replica of web on node a. If the replacement then started on a, db would evict that
// too, and so on for ever. So a pod keeps out of the domain of a nominee that would have to evict it. [InterPodAffinity] applies
// this, and takes such a nominee for a bound pod. The nominee's spread counts as an anti-affinity if the pod would break it.

// A newcomer is a pod that is to be placed, together with the other members of its gang.
type newcomer struct {
	*Pod
	cluster     *Cluster
	shown       View
	priority    int32
	members     []*Pod
	isMember    func(*Pod) bool
	isNominated bool
	tenancy     func() *tenancy
}

// repellingNominees makes the cluster a [repellingView].
func (c *Cluster) repellingNominees(p *Pod, g *Gang, shown View) (avoided countedNominees, repellers []repeller) {
	return c.nomineesAgainst(p, g, shown, (*newcomer).givesWayTo)
}

// nomineesAgainst is repellingNominees for any rule that says which nominees count.
func (c *Cluster) nomineesAgainst(p *Pod, g *Gang, shown View, rule func(*newcomer, *Pod) bool) (avoided countedNominees, repellers []repeller) {
	avoidsOthers := len(p.constraints().PodAntiAffinity) > 0
	if len(c.nominations) == 0 || !c.follows(nomineesRepel) || !avoidsOthers && len(c.topology.ofNominees.terms) == 0 {
		return nil, nil
	}
	n := &newcomer{Pod: p, cluster: c, shown: shown, priority: c.nomineePriority(p), members: []*Pod{p}, isMember: func(other *Pod) bool { return samePod(p, other) }}
	if g != nil {
		n.priority, n.members = max(n.priority, g.Priority), g.Members
		membership := sync.OnceValue(g.membership)
		n.isMember = func(other *Pod) bool { return membership()(other) }
	}
	n.isNominated = c.nominationOf(n.members[0]) != ""
	n.tenancy = sync.OnceValue(func() *tenancy { // as within a team, it does not matter whether the pod may preempt
		return ruleSet{Evaluator: new(Evaluator)}.newTenancy(context.Background(), c, &Gang{Priority: n.priority, Policy: GangPreempts, Members: n.members})
	})
	counts := func(nominee *Pod) bool { return rule(n, nominee) }
	if avoidsOthers {
		avoided = n.nominees(avoidedBy(p), counts)
	}
	return avoided, n.repellers(counts)
}

// domainsOfOtherTeams returns those in which a pod would keep out a nominee of another team, which would then evict again.
func (c *Cluster) domainsOfOtherTeams(p *Pod, g *Gang) closedDomains {
	if len(c.queues.list) == 0 || len(c.nominations) == 0 {
		return nil
	}
	closed, _ := c.closedTo(p, g, func(n *newcomer, nominee *Pod) bool { return nominee.Queue != n.Queue }) // the filter reports an invalid term
	return closed
}

// givesWayTo reports whether a nominee repels the newcomer. A teammate has to be higher. A nominee of another team repels
// unless it would also have to yield its room, because the newcomer could evict it.
func (n *newcomer) givesWayTo(nominee *Pod) bool {
	c, isHigher := n.cluster, n.cluster.nomineePriority(nominee) > n.priority
	if nominee.Queue == n.Queue {
		return isHigher
	}
	if n.tenancy().yields(nominee, n.Pod, n.priority) {
		return false
	}
	// Of two nominees, only one that is higher or has the better claim repels, or each would keep the other from starting.
	return isHigher || !n.isNominated || c.hasBetterClaim(nominee, n.members[0])
}

// nominee returns a nominated pod with its node among those shown. It reports false for a member, and for one that will not start.
func (n *newcomer) nominee(id int32, passes func(*Pod) bool) (countedNominee, bool) {
	c := n.cluster
	p := c.pods.at(id).pod
	if !passes(p) || p.Termination != NotTerminating || n.isMember(p) {
		return countedNominee{}, false
	}
	s, nodes := c.byName[c.nominations[id]], n.shown.Nodes()
	if s == nil || !slices.Contains(n.shown.NominatedTo(s.name), p) {
		return countedNominee{}, false
	}
	node := s.index
	if node >= len(nodes) || nodes[node] != s.node {
		node = slices.Index(nodes, s.node)
	}
	return countedNominee{p, node}, node >= 0
}

// avoidedBy returns a pod's anti-affinity for all namespaces, because the filter's view may have other ones than the cluster.
func avoidedBy(p *Pod) (terms []podTerm) {
	for _, t := range p.constraints().PodAntiAffinity {
		term := podTerm{key: t.TopologyKey}
		if t.Selector != nil {
			term.selector = t.Selector.listed()
		}
		if t.NamespaceSelector == nil && len(t.Namespaces) == 0 {
			term.namespaces = []string{p.Namespace}
		}
		terms = append(terms, term)
	}
	return terms
}

func (n *newcomer) nominees(terms []podTerm, passes func(*Pod) bool) (found countedNominees) {
	for _, id := range n.cluster.nomineesSelectedBy(terms) {
		if x, ok := n.nominee(id, passes); ok {
			found = append(found, x)
		}
	}
	return found
}

// repellers returns terms of nominees, among them all that the newcomer must not match in their domains.
func (n *newcomer) repellers(counts func(*Pod) bool) (found []repeller) {
	var spreads []*preparedSpread // siblings share these, because preparing one reads all nodes
	for shared := range n.cluster.topology.ofNominees.thatMayMatch(n.Pod) {
		for id := range shared.pods {
			x, ok := n.nominee(id, counts)
			if !ok {
				continue
			}
			found = appendRepellers(found, x.pod, x.node)
			for k, spread := range x.pod.constraints().TopologySpread {
				term := spread.termFor(x.pod)
				if !term.matches(n.Pod) {
					continue
				}
				i := slices.IndexFunc(spreads, func(s *preparedSpread) bool { return s.servesFor(x.pod) })
				if i < 0 {
					started := n.nominees(n.cluster.termsOf(x.pod), func(*Pod) bool { return true }).addedTo(topologyOf(n.shown))
					i, spreads = len(spreads), append(spreads, newPreparedSpread(x.pod, n.shown, started))
				}
				if spreads[i].spreads[k].breaksWith(len(keep(n.members, term.matches)), x.node) {
					found = append(found, repeller{new(spread.asAntiAffinityOf(x.pod)), x.pod.Namespace, func(visit func(*Pod, int)) { visit(x.pod, x.node) }})
				}
			}
		}
	}
	return found
}

// breaksWith reports whether so many more pods in a node's domain would keep out a nominee that the spread counts already.
func (s *spread) breaksWith(pods, node int) bool {
	domain := s.ofNode[node]
	return s.countsPods && domain != noDomain && s.skew(domain, []domainChange{{domain, int32(pods - s.self)}}) > int(s.constraint.MaxSkew)
}

// The scheduler plugin has to judge nodes without the library's filters, so it asks for the outcome of the rule above.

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
		} else if closed[i], err = c.closedTo(p, g, (*newcomer).givesWayTo); err != nil {
			return nil, err
		}
	}
	return closed, nil
}

func areRepelledAlike(a, b *Pod) bool {
	return a.Namespace == b.Namespace && a.Priority == b.Priority && maps.Equal(a.Labels, b.Labels) && a.Constraints.equal(b.Constraints)
}

func (c *Cluster) closedTo(p *Pod, g *Gang, rule func(*newcomer, *Pod) bool) (closedDomains, error) {
	avoided, repellers := c.nomineesAgainst(p, g, c, rule)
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
