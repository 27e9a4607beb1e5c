package preemption

import (
	"cmp"
	"slices"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/score"
)

// A dry run removes all pods of a job, so one on each of its nodes would take quadratic time. The table says what a node
// costs at least if it cannot do without a job (internal/columnar/groups.go). This file compares that with the
// candidates so far, and keeps the job's far pods out of the dry runs that remain.

// groupBounds has what one search of the table needs for that comparison.
type groupBounds struct {
	facts groupMemo[groupFacts]
	// rivals has the candidate to beat for victims that deplete so much or more. The first search ignores depletion.
	rivals [depletesDamaged]rival
}

// groupFacts are what the table does not know of a group.
type groupFacts struct {
	pinned int64
	harm   depletion // more victims never lessen it
}

// A rival is a candidate's node and score. The zero value stands for no candidate.
type rival struct {
	node  int
	score *score.Score
}

// beats reports whether a score is better than a rival's, or could win the tie.
func (f *fastSearch) beats(node int, s *score.Score, r rival) bool {
	if r.score == nil {
		return true
	}
	order := best.Compare(f.leading, s, r.score)
	return order < 0 || order == 0 && (f.search.Ties || node <= r.node)
}

func (f *fastSearch) addRival(harm depletion, node int, s *score.Score) {
	if harm != depletesDamaged && f.beats(node, s, f.groups.rivals[harm]) {
		f.groups.rivals[harm] = rival{node, s}
	}
}

// mayWinWith is [columnar.Query.MayWin].
func (f *fastSearch) mayWinWith(node int, ref int32, least score.Score) bool {
	if start := slices.Index(f.leading, best.Start); start >= 0 && !slices.Contains(f.leading[:start], best.Pods) {
		least.Start = score.Never // another victim might make it later
	}
	group := f.cluster.victimIn(f.cluster.engine.units[^ref])
	facts := f.groups.facts.of(group, f.readFacts)
	if facts.harm == depletesDamaged || f.respectsPDBs() && least.Violations > 0 {
		return false
	}
	least.Pinned += facts.pinned
	losesTo := func(r rival) bool { return !f.beats(node, &least, r) }
	return !slices.ContainsFunc(f.groups.rivals[:facts.harm+1], losesTo) && f.eligible(group)
}

func (f *fastSearch) readFacts(group *Victim) groupFacts {
	facts := groupFacts{pinned: countPinned(group.Pods...)}
	if f.others != nil {
		facts.harm, _ = f.others.losses.depletionBy(&Candidate{Victims: []*Victim{group}})
	}
	return facts
}

// visibleTo returns a function that gives the part of a group which some filters can see from a node. That is the pods
// on the node, or under anti-affinity by rack those in its rack. It returns nil if the filters may see any pod.
func visibleTo(filters []Prepared) func(*Victim, *Node) *Victim {
	key, limited := farthestKey(filters)
	if !limited {
		return nil
	}
	type place struct{ domain, node string }
	placeOf := func(n *Node) place {
		if value, labelled := n.Labels[key]; labelled {
			return place{domain: value}
		}
		return place{node: n.Name}
	}
	var parts groupMemo[map[place]*Victim]
	split := func(v *Victim) map[place]*Victim { return splitBy(v, placeOf) }
	nobody := &Victim{}
	return func(v *Victim, n *Node) *Victim {
		if len(v.Pods) <= smallGroup {
			return v
		}
		return cmp.Or(parts.of(v, split)[placeOf(n)], nobody)
	}
}

// farthestKey returns the one topology key across which the filters look, or "" if they see only their node.
func farthestKey(filters []Prepared) (key string, limited bool) {
	for _, p := range filters {
		if p == nil || seesOneNode(p) {
			continue
		}
		a, _ := p.(*preparedAffinity)
		if a == nil || len(a.affinity) > 0 {
			return "", false
		}
		for _, c := range slices.Concat(a.conflicts[:]...) {
			switch {
			case c.perNode():
			case key != "" && key != c.key:
				return "", false
			default:
				key = c.key
			}
		}
	}
	return key, true
}
