package preemption

// Indexing a label costs about as much as matching a few PDBs against all pods. So the first PDBs go without the index,
// and so do those whose namespace has only a few of the pods.
const (
	pdbsBeforeIndexing = 16
	fewestIndexedPods  = 5
)

// A pdbIndex saves matching each of hundreds of PDBs against every pod of their namespace. It is filled on demand.
type pdbIndex struct {
	unindexed int // the PDBs that have gone without it
	byValue   map[namespacedLabel]map[string][]*Pod
}

type namespacedLabel struct{ namespace, key string }

// narrow takes the pods of a PDB's namespace, and leaves out some that the PDB cannot cover. It keeps those that have
// the rarest of the labels that the selector asks for.
func (x *pdbIndex) narrow(pods []*Pod, b *PodDisruptionBudget) []*Pod {
	if len(pods) < fewestIndexedPods || b.Selector == nil {
		return pods
	}
	if x.unindexed < pdbsBeforeIndexing {
		x.unindexed++
		return pods
	}
	fewest := pods
	require := func(key, value string) {
		if found := x.groupBy(namespacedLabel{b.Namespace, key}, pods)[value]; len(found) < len(fewest) {
			fewest = found
		}
	}
	for key, value := range b.Selector.MatchLabels {
		require(key, value)
	}
	for _, r := range b.Selector.MatchExpressions {
		if r.Operator == SelectorIn && len(r.Values) == 1 {
			require(r.Key, r.Values[0])
		}
	}
	return fewest
}

// groupBy returns the pods of a namespace by their value of a label.
func (x *pdbIndex) groupBy(label namespacedLabel, pods []*Pod) map[string][]*Pod {
	if groups, known := x.byValue[label]; known {
		return groups
	}
	groups := make(map[string][]*Pod)
	for _, p := range pods {
		if value, ok := p.Labels[label.key]; ok {
			groups[value] = append(groups[value], p)
		}
	}
	if x.byValue == nil {
		x.byValue = make(map[namespacedLabel]map[string][]*Pod)
	}
	x.byValue[label] = groups
	return groups
}
