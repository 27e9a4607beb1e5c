package preemption

import (
	"cmp"
	"fmt"
	"slices"
)

// A spread or an anti-affinity reads each pod that it selects, so placing a service of 10,000 pods would take quadratic time.
// But mostly the preemptor can evict none of those pods, and then only their numbers matter. This file asks a cluster for those.

// manyPods is from how many pods on a selection has a census. Fewer are read in a few microseconds.
const manyPods = 256

// A census counts some bound pods by domain. None of them is in a group, or has a lower priority than the preemptor.
// Like the view that it came from, it is valid until the next update. It must not be modified.
type census struct {
	domainCounts
	levels spreadLevels // without the empty domains
	total  int
}

// A censusQuestion says how to count the selected pods.
type censusQuestion struct {
	domains   *domains
	preemptor *Pod
	// counts may be nil, and then every pod counts. Otherwise rule returns a text that only equal functions share.
	counts func(p *Pod, node int) bool
	rule   func() string
}

// A censusTaker is a topology that keeps censuses. It returns nil if the pods are few, or if one of them might be evicted.
type censusTaker interface {
	censusOfSelected(podTerm, censusQuestion) *census
	censusOfHolders(repeller, censusQuestion) *census
}

// censusOf returns nil if the pods have to be read.
func (f *preparedSpread) censusOf(s *spread, t topology, isCounted func(node int) bool) *census {
	taker, ok := t.(censusTaker)
	if !ok {
		return nil
	}
	p, c := f.preemptor, s.constraint
	return taker.censusOfSelected(podTerm{s.key, s.selector, []string{p.Namespace}}, censusQuestion{
		domains: s.domains, preemptor: p,
		counts: func(bound *Pod, node int) bool { return s.countsBound(bound) && isCounted(node) },
		rule: func() string {
			var keys []string
			for _, o := range f.spreads {
				keys = append(keys, o.key)
			}
			return fmt.Sprintf("%v %v %v %q %q %q %q",
				s.countsPods, c.NodeAffinityPolicy, c.NodeTaintsPolicy, keys, p.NodeSelector, p.Constraints.NodeAffinity, p.Tolerations)
		},
	})
}

// censusOfTerm returns nil if the pods have to be read.
func (f *preparedAffinity) censusOfTerm(term podTerm, t topology) *census {
	if taker, ok := t.(censusTaker); ok && term.selector != nil {
		return taker.censusOfSelected(term, censusQuestion{domains: t.domains(term.key), preemptor: f.preemptor})
	}
	return nil
}

// censusOfRepellers takes those of one topology key. It returns nil if their pods have to be read.
func (f *preparedAffinity) censusOfRepellers(repellers []repeller, t topology) *census {
	if taker, ok := t.(censusTaker); ok && len(repellers) == 1 {
		r := repellers[0]
		return taker.censusOfHolders(r, censusQuestion{domains: t.domains(r.term.TopologyKey), preemptor: f.preemptor})
	}
	return nil
}

// spreadLevels say how many domains have each number of pods, lowest first.
type spreadLevels []spreadLevel

type spreadLevel struct{ pods, domains int32 }

// add changes the number of domains that have so many pods. It leaves out the empty domains.
func (levels *spreadLevels) add(pods, domains int32) {
	if pods == 0 {
		return
	}
	i, found := slices.BinarySearchFunc(*levels, pods, func(l spreadLevel, pods int32) int { return cmp.Compare(l.pods, pods) })
	if !found {
		*levels = slices.Insert(*levels, i, spreadLevel{pods: pods})
	}
	if (*levels)[i].domains += domains; (*levels)[i].domains == 0 {
		*levels = slices.Delete(*levels, i, i+1)
	}
}
