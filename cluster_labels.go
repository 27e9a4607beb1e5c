package preemption

import (
	"iter"
	"maps"
	"slices"
)

// This file indexes pods by their labels. The bound pods have one such index, and the nominees another.

// labelIndexes are by key.
type labelIndexes map[string]*labelIndex

func (x labelIndexes) add(id int32, p *Pod) {
	if len(x) > 0 {
		for _, l := range x {
			l.add(id, p)
		}
	}
}

// remove drops an index that has lost track of the pod. It is built again when a query needs it.
func (x labelIndexes) remove(id int32, p *Pod) {
	if len(x) > 0 {
		maps.DeleteFunc(x, func(_ string, l *labelIndex) bool { return !l.remove(id, p) })
	}
}

func (x labelIndexes) clone() labelIndexes {
	return cloneValues(x, func(l *labelIndex) *labelIndex {
		pods := cloneValues(l.pods, func(lists map[string][]int32) map[string][]int32 { return cloneValues(lists, slices.Clone) })
		return &labelIndex{l.key, pods, slices.Clone(l.places)}
	})
}

// A labelIndex lists the bound pods, or the nominees, that have one label key.
type labelIndex struct {
	key    string                        // anyLabel lists every pod
	pods   map[string]map[string][]int32 // by value, then by namespace
	places []int32                       // by pod: 1 + its place in its list, zero if it is in none
}

// anyLabel is not a valid key.
const anyLabel = ""

// has reports whether a pod is indexed by the labels that it has now.
func (x labelIndexes) has(id int32, p *Pod) bool {
	for _, l := range x {
		value, labelled := l.valueOf(p)
		if int(id) >= len(l.places) || l.places[id] == 0 {
			if labelled {
				return false
			}
			continue
		}
		if list := l.pods[value][p.Namespace]; !labelled || int(l.places[id]) > len(list) || list[l.places[id]-1] != id {
			return false
		}
	}
	return true
}

func (l *labelIndex) valueOf(p *Pod) (value string, ok bool) {
	if l.key == anyLabel {
		return "", true
	}
	value, ok = p.Labels[l.key]
	return value, ok
}

func (l *labelIndex) add(id int32, p *Pod) {
	value, ok := l.valueOf(p)
	if !ok {
		return
	}
	lists := l.pods[value]
	if lists == nil {
		lists = make(map[string][]int32)
		l.pods[value] = lists
	}
	if missing := int(id) + 1 - len(l.places); missing > 0 {
		l.places = append(l.places, make([]int32, missing)...)
	}
	list := lists[p.Namespace]
	l.places[id], lists[p.Namespace] = int32(len(list)+1), append(list, id)
}

// remove reports false if the pod is not where its label says, because that was changed in place.
func (l *labelIndex) remove(id int32, p *Pod) bool {
	if int(id) >= len(l.places) || l.places[id] == 0 {
		return true
	}
	value, _ := l.valueOf(p)
	lists := l.pods[value]
	list, place := lists[p.Namespace], l.places[id]
	end := len(list) - 1
	if int(place) > len(list) || list[place-1] != id {
		return false
	}
	list[place-1], l.places[list[end]] = list[end], place
	l.places[id] = 0
	if end > 0 {
		lists[p.Namespace] = list[:end]
	} else if delete(lists, p.Namespace); len(lists) == 0 {
		delete(l.pods, value)
	}
	return true
}

// find returns the pods with one of the values in one of the namespaces, or in any if there are none.
func (l *labelIndex) find(values, namespaces []string) (lists [][]int32, pods int) {
	for i, value := range values {
		if slices.Contains(values[:i], value) {
			continue
		}
		if len(namespaces) == 0 {
			lists = slices.AppendSeq(lists, maps.Values(l.pods[value]))
		}
		for _, namespace := range namespaces {
			lists = append(lists, l.pods[value][namespace])
		}
	}
	for _, list := range lists {
		pods += len(list)
	}
	return lists, pods
}

// labelIndex builds an index of some pods when it is first needed.
func (c *Cluster) labelIndex(indexes *labelIndexes, pods iter.Seq[int32], key string) *labelIndex {
	c.topology.mu.Lock()
	defer c.topology.mu.Unlock()
	if (*indexes)[key] == nil {
		l := &labelIndex{key, make(map[string]map[string][]int32), make([]int32, len(c.pods.entries))}
		for id := range pods {
			l.add(id, c.pods.at(id).pod)
		}
		if *indexes == nil {
			*indexes = make(labelIndexes)
		}
		(*indexes)[key] = l
	}
	return (*indexes)[key]
}

func (c *Cluster) boundIDs(yield func(int32) bool) {
	for id, e := range c.pods.entries {
		if e.pod != nil && e.home != none && !yield(int32(id)) {
			return
		}
	}
}

// lookUp starts from the In requirement that leaves the fewest pods. It returns those, and the requirements that are left to test.
func (c *Cluster) lookUp(indexes *labelIndexes, pods iter.Seq[int32], namespaces []string, s *Selector) (lists [][]int32, rest *Selector) {
	chosen, fewest := -1, 0
	for i, r := range s.MatchExpressions {
		if r.Operator != SelectorIn {
			continue
		}
		if found, count := c.labelIndex(indexes, pods, r.Key).find(r.Values, namespaces); chosen < 0 || count < fewest {
			lists, chosen, fewest = found, i, count
		}
	}
	if chosen < 0 {
		lists, _ = c.labelIndex(indexes, pods, anyLabel).find([]string{""}, namespaces)
		return lists, s
	}
	return lists, &Selector{MatchExpressions: slices.Concat(s.MatchExpressions[:chosen], s.MatchExpressions[chosen+1:])}
}

// nomineesSelectedBy returns each nominee that one of the terms matches once.
func (c *Cluster) nomineesSelectedBy(terms []podTerm) (ids []int32) {
	for _, t := range terms {
		if t.selector == nil {
			continue
		}
		lists, rest := c.lookUp(&c.topology.nominated, maps.Keys(c.nominations), t.namespaces, t.selector)
		for _, id := range slices.Concat(lists...) {
			if rest.empty() || rest.matches(c.pods.at(id).pod.Labels) {
				ids = append(ids, id)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
