package generate

import (
	"slices"

	"example.com/preemption/internal/testkit/golden"
)

const hostname = "kubernetes.io/hostname"

// constrain adds affinity and topology spread, with the labels that they refer to.
func (g *generator) constrain() {
	s := &g.shape
	if s.nodeAffinity+s.podAffinity+s.spread == 0 {
		return
	}
	g.c.Namespaces = []golden.Namespace{{Name: "default", Labels: map[string]string{"team": "a"}}}
	if g.chance(0.9) {
		g.c.Namespaces = append(g.c.Namespaces, golden.Namespace{Name: "other", Labels: pick(g, map[string]string{"team": "b"}, map[string]string{})})
	}
	for i := range g.c.Nodes {
		n := &g.c.Nodes[i]
		if g.chance(0.95) {
			n.Labels[hostname] = n.Name
		}
		if g.chance(0.8) {
			n.Labels["gen"] = pick(g, "1", "2", "3", "x")
		}
	}
	for i := range g.c.Pods {
		p := &g.c.Pods[i]
		if g.chance(s.podAffinity/6) || p.Node == "" && g.chance(s.podAffinity/2) {
			p.Affinity = &golden.Affinity{AntiPod: g.podTerms()}
		}
	}

	if len(g.c.Gang) == 0 {
		g.constrainPending(&g.c.Preemptor)
	}
	for i := range g.c.Gang {
		if m := &g.c.Gang[i].Pod; i == 0 || g.chance(0.2) {
			g.constrainPending(m)
		} else {
			like := &g.c.Gang[i-1]
			m.Labels, m.Affinity, m.Spread = like.Labels, like.Affinity, like.Spread
		}
	}
}

// constrainPending gives the preemptor, or a member of a gang, its labels and constraints.
func (g *generator) constrainPending(p *golden.Pod) {
	s := &g.shape
	p.Labels, p.Affinity = map[string]string{"app": pick(g, apps...)}, &golden.Affinity{}
	if g.chance(0.5) {
		p.Labels["tier"] = pick(g, tiers...)
	}
	if g.chance(s.nodeAffinity) {
		p.Affinity.Node = g.nodeAffinity()
	}
	if g.chance(s.podAffinity / 2) {
		p.Affinity.Pod = g.podTerms()
	}
	if g.chance(s.podAffinity / 2) {
		p.Affinity.AntiPod = g.podTerms()
	}
	for _, key := range []string{"zone", hostname} {
		if g.chance(s.spread * 0.7) {
			p.Spread = append(p.Spread, g.spreadOver(key))
		}
	}
}

func (g *generator) nodeAffinity() *golden.NodeAffinity {
	terms := make([]golden.NodeTerm, 1+g.rng.IntN(2))
	byName := pick(g, 0, 0.3, 1)
	for i := range terms {
		t := &terms[i]
		for range pick(g, 1, 1, 1, 2) {
			if g.chance(byName) {
				t.MatchFields = append(t.MatchFields, golden.Requirement{Key: "metadata.name", Operator: pick(g, "In", "In", "NotIn"), Values: []string{g.someNode()}})
			} else if g.chance(0.95) {
				t.MatchExpressions = append(t.MatchExpressions, pick(g,
					golden.Requirement{Key: "zone", Operator: pick(g, "In", "NotIn"), Values: []string{pick(g, zones...)}},
					golden.Requirement{Key: "gen", Operator: pick(g, "In", "NotIn"), Values: []string{"1", pick(g, "2", "3", "not a label")}},
					golden.Requirement{Key: pick(g, "zone", "gen"), Operator: pick(g, "Exists", "Exists", "DoesNotExist")},
					golden.Requirement{Key: "gen", Operator: pick(g, "Gt", "Lt"), Values: []string{pick(g, "1", "2", "3", "7.5", "-1")}},
				))
			}
		}
	}
	return &golden.NodeAffinity{Required: &golden.NodeSelector{Terms: terms}}
}

func (g *generator) podTerms() *golden.PodAffinity {
	terms := make([]golden.PodTerm, pick(g, 1, 1, 1, 2))
	for i := range terms {
		terms[i] = golden.PodTerm{TopologyKey: pick(g, hostname, hostname, "zone"), Selector: g.podSelector()}
		if g.chance(0.2) {
			terms[i].Namespaces = pick(g, []string{"other"}, []string{"other", "default"})
		}
		if g.chance(0.25) {
			terms[i].NamespaceSelector = pick(g, &golden.Selector{},
				&golden.Selector{MatchLabels: map[string]string{"team": pick(g, "a", "b")}},
				&golden.Selector{MatchExpressions: []golden.Requirement{{Key: "team", Operator: "NotIn", Values: []string{"a"}}}})
		}
	}
	return &golden.PodAffinity{Required: terms}
}

func (g *generator) podSelector() *golden.Selector {
	if g.chance(0.6) {
		return &golden.Selector{MatchLabels: map[string]string{"app": pick(g, apps...)}}
	}
	return pick(g, nil, &golden.Selector{},
		&golden.Selector{MatchLabels: map[string]string{"app": pick(g, apps...), "tier": pick(g, tiers...)}},
		&golden.Selector{MatchExpressions: []golden.Requirement{{Key: "app", Operator: pick(g, "In", "NotIn"), Values: []string{pick(g, apps...), pick(g, apps...)}}}},
		&golden.Selector{MatchExpressions: []golden.Requirement{{Key: "tier", Operator: pick(g, "Exists", "DoesNotExist")}}})
}

func (g *generator) spreadOver(key string) golden.SpreadConstraint {
	c := golden.SpreadConstraint{
		TopologyKey: key, MaxSkew: pick[int32](g, 1, 1, 1, 2), WhenUnsatisfiable: golden.DoNotSchedule,
		Selector: g.podSelector(), MinDomains: pick[int32](g, 0, 0, 0, 2, 3, 5),
		NodeAffinityPolicy: pick(g, "", "Honor", "Ignore"), NodeTaintsPolicy: pick(g, "", "Honor", "Ignore"),
	}
	if g.chance(0.3) {
		c.MatchLabelKeys = []string{pick(g, "tier", "tier", "absent")}
	}
	if g.chance(0.05) || g.groupsSpan(key) {
		c.WhenUnsatisfiable, c.MinDomains = "ScheduleAnyway", 0
	}
	return c
}

// groupsSpan reports whether pods in groups run in several domains. Upstream's spread then
// depends on map order.
func (g *generator) groupsSpan(key string) bool {
	var domains []string
	for _, n := range g.c.Nodes {
		if slices.ContainsFunc(g.c.Pods, func(p golden.Pod) bool { return p.Group != "" && p.Node == n.Name }) {
			domains = append(domains, n.Labels[key])
		}
	}
	return len(slices.Compact(domains)) > 1
}
