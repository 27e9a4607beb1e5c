package preemption

import (
	"fmt"
	"math"
	"slices"
	"sync"

	"example.com/preemption/internal/columnar"
)

// This file keeps the censuses that filters have asked for; see filter_census.go. An update only marks its node, and the next
// query that needs a census reads that node again.

// mostCensuses bounds the memory, and what an update has to mark. Beyond it the oldest census is dropped.
const mostCensuses = 32

type censusIndex struct {
	mu   sync.Mutex
	kept []*keptCensus
}

type censusKey struct {
	pods              selectionKey
	rule, topologyKey string
}

// A selectionKey has either the text of a selector with its namespaces, or the term whose holders are selected.
type selectionKey struct {
	text    string
	holders *sharedTerm
}

type keptCensus struct {
	asked censusKey
	census
	onNode sparse[int32]
	// No selected pod has had a priority below lowest, which one had on the node lowestOn. A group counts as the lowest of all,
	// because its pods might be evicted at any priority.
	lowest   int64
	lowestOn int
	marked   columnar.NodeSet
	marks    int
}

// A podSelection is some bound pods, which can be found through an index or on their nodes.
type podSelection struct {
	key   selectionKey
	most  int // how many pods it may have
	pods  boundPods
	times func(*Pod) int // how often pods visits a pod
}

func (x *censusIndex) mark(node int) {
	for _, k := range x.kept {
		if !k.marked.Has(node) {
			k.marked.Set(node, true)
			k.marks++
		}
	}
}

func (c clusterTopology) censusOfSelected(t podTerm, q censusQuestion) *census {
	lists, _ := c.cluster.lookUp(&c.cluster.topology.labels, c.cluster.boundIDs, t.namespaces, t.selector)
	most := 0
	for _, list := range lists {
		most += len(list)
	}
	if most < manyPods {
		return nil
	}
	times := func(p *Pod) int {
		if t.matches(p) {
			return 1
		}
		return 0
	}
	var conditions []string
	for _, r := range t.selector.MatchExpressions {
		conditions = append(conditions, fmt.Sprintf("%q", r))
	}
	slices.Sort(conditions) // they may come from a map
	return c.cluster.censusOf(podSelection{selectionKey{text: fmt.Sprintf("%q %s", t.namespaces, conditions)}, most, t.pods(c), times}, q)
}

func (c clusterTopology) censusOfHolders(r repeller, q censusQuestion) *census {
	for t := range c.cluster.topology.ofBound.thatMayMatch(q.preemptor) {
		if t.term == r.term && t.namespace == r.namespace && len(t.pods) >= manyPods {
			times := func(p *Pod) int { return t.pods[c.cluster.pods.find(p.Namespace, p.Name)] }
			return c.cluster.censusOf(podSelection{selectionKey{holders: t}, len(t.pods), c.holders(t), times}, q)
		}
	}
	return nil
}

func (c *Cluster) censusOf(s podSelection, q censusQuestion) *census {
	key := censusKey{pods: s.key, topologyKey: q.domains.key}
	if q.counts != nil {
		key.rule = q.rule()
	}
	x := &c.engine.lazy.censuses
	x.mu.Lock()
	defer x.mu.Unlock()
	i := slices.IndexFunc(x.kept, func(k *keptCensus) bool { return k.asked == key })
	if i < 0 {
		x.kept = append(x.kept[max(len(x.kept)+1-mostCensuses, 0):], takeCensus(key, s, q))
		i = len(x.kept) - 1
	}
	const podsPerNode = 32 // reading a node takes about as long as visiting so many pods
	priority := int64(q.preemptor.Priority)
	switch k := x.kept[i]; {
	case k.domains != q.domains: // nodes have come or gone, or moved to another domain
		x.kept[i] = takeCensus(key, s, q)
	case k.lowest < priority && !k.marked.Has(k.lowestOn):
	case k.marked.Has(k.lowestOn) || k.marks*podsPerNode > s.most:
		x.kept[i] = takeCensus(key, s, q)
	case k.marks > 0:
		k.readMarked(c, s, q)
	}
	if k := x.kept[i]; k.lowest >= priority {
		return &k.census
	}
	return nil
}

func takeCensus(key censusKey, s podSelection, q censusQuestion) *keptCensus {
	k := &keptCensus{asked: key, lowest: math.MaxInt64}
	k.domains = q.domains
	s.pods(func(p *Pod, node int) {
		if k.admits(p, node, q) {
			*k.onNode.entry(int32(node), len(k.ofNode))++
			k.count(k.ofNode[node])
			k.total++
		}
	})
	for _, pods := range k.counts.values {
		k.levels.add(pods, 1)
	}
	return k
}

func (k *keptCensus) readMarked(c *Cluster, s podSelection, q censusQuestion) {
	for node := range k.marked.All {
		k.change(node, -k.onNode.get(int32(node)))
		for _, p := range c.slots[node].pods {
			for range s.times(p) {
				if k.admits(p, node, q) {
					k.change(node, 1)
				}
			}
		}
	}
	clear(k.marked)
	k.marks = 0
}

// admits notes a selected pod's priority, and reports whether it counts.
func (k *keptCensus) admits(p *Pod, node int, q censusQuestion) bool {
	priority := int64(p.Priority)
	if p.Group != "" {
		priority = math.MinInt64
	}
	if priority < k.lowest {
		k.lowest, k.lowestOn = priority, node
	}
	return k.ofNode[node] != noDomain && (q.counts == nil || q.counts(p, node))
}

func (k *keptCensus) change(node int, pods int32) {
	if pods == 0 {
		return
	}
	*k.onNode.entry(int32(node), len(k.ofNode)) += pods
	inDomain := k.counts.entry(k.ofNode[node], len(k.numbers))
	k.levels.add(*inDomain+pods, 1)
	k.levels.add(*inDomain, -1)
	*inDomain += pods
	k.total += int(pods)
}
