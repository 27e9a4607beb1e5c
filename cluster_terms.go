package preemption

import (
	"fmt"
	"iter"
	"maps"
	"slices"
)

// A termIndex finds the anti-affinity terms that may match a pod, without reading the pods that have them.
type termIndex struct {
	terms map[termFile]map[string]*sharedTerm // then by their text
	// filed says, by pod, where its terms are. The pod may no longer tell, if it was changed in place.
	filed map[int32][]termPlace
}

// A termFile is what a pod needs in order to match some terms. Empty fields require nothing.
type termFile struct {
	namespace string
	label
}

type termPlace struct {
	file termFile
	text string
}

// A sharedTerm is an anti-affinity term that several pods have, such as the replicas of a workload.
type sharedTerm struct {
	term      *PodAffinityTerm
	namespace string
	pods      map[int32]int // how often each pod has it
}

func (x *termIndex) add(id int32, namespace string, terms []PodAffinityTerm) {
	for i := range terms {
		file, text := fileTerm(&terms[i], namespace)
		if x.terms == nil {
			x.terms, x.filed = make(map[termFile]map[string]*sharedTerm), make(map[int32][]termPlace)
		}
		x.filed[id] = append(x.filed[id], termPlace{file, text})
		if x.terms[file] == nil {
			x.terms[file] = make(map[string]*sharedTerm)
		}
		if x.terms[file][text] == nil {
			x.terms[file][text] = &sharedTerm{&terms[i], namespace, make(map[int32]int)}
		}
		x.terms[file][text].pods[id]++
	}
}

func (x *termIndex) remove(id int32) {
	for _, at := range x.filed[id] {
		if shared := x.terms[at.file][at.text]; shared != nil {
			delete(shared.pods, id)
			if len(shared.pods) == 0 {
				delete(x.terms[at.file], at.text)
			}
		}
		if len(x.terms[at.file]) == 0 {
			delete(x.terms, at.file)
		}
	}
	delete(x.filed, id)
}

// thatMayMatch yields terms in no particular order, among them all that match the pod.
func (x *termIndex) thatMayMatch(p *Pod) iter.Seq[*sharedTerm] {
	return func(yield func(*sharedTerm) bool) {
		yieldFiledUnder := func(l label) bool {
			for _, namespace := range slices.Compact([]string{p.Namespace, ""}) {
				for _, t := range x.terms[termFile{namespace, l}] {
					if !yield(t) {
						return false
					}
				}
			}
			return true
		}
		if len(x.terms) == 0 || !yieldFiledUnder(label{}) {
			return
		}
		for key, value := range p.Labels {
			if key != anyLabel && !yieldFiledUnder(label{key, value}) {
				return
			}
		}
	}
}

func (x *termIndex) clone() termIndex {
	terms := cloneValues(x.terms, func(terms map[string]*sharedTerm) map[string]*sharedTerm {
		return cloneValues(terms, func(t *sharedTerm) *sharedTerm { return &sharedTerm{t.term, t.namespace, maps.Clone(t.pods)} })
	})
	return termIndex{terms, maps.Clone(x.filed)}
}

// fileTerm returns where a term is filed, and a text that only equal terms share.
func fileTerm(t *PodAffinityTerm, namespace string) (file termFile, text string) {
	if len(t.Namespaces) == 0 && t.NamespaceSelector == nil {
		file.namespace = namespace
	}
	if t.Selector != nil {
		file.label, _ = required(t.Selector)
	}
	// Selectors are valid, so they need no quotes. Maps are printed in the order of their keys.
	return file, fmt.Sprintf("%q %q %q %v %v", namespace, t.TopologyKey, t.Namespaces, t.Selector, t.NamespaceSelector)
}

type label struct{ key, value string }

// required returns a label that the selector requires to have one value: of
// several the one with the least key.
func required(s *Selector) (l label, ok bool) {
	if len(s.MatchLabels) > 0 {
		key := slices.Min(slices.Collect(maps.Keys(s.MatchLabels)))
		return label{key, s.MatchLabels[key]}, true
	}
	for _, r := range s.MatchExpressions {
		if r.Operator == SelectorIn && len(r.Values) == 1 {
			return label{r.Key, r.Values[0]}, true
		}
	}
	return label{}, false
}
