package preemption

import (
	"maps"
	"slices"
)

// A grouping files pods under one key each, so that a decision finds the pods of a key without reading the others. It remembers
// each key, because a caller may change a pod in place. The zero value is empty.
type grouping[K comparable] struct {
	keyOf map[int32]K
	pods  map[K][]int32
}

// put files a pod, which may have had another key.
func (x *grouping[K]) put(id int32, key K) {
	if x.keyOf == nil {
		x.keyOf, x.pods = make(map[int32]K), make(map[K][]int32)
	}
	if was, isFiled := x.keyOf[id]; !isFiled || was != key {
		x.remove(id)
		x.keyOf[id], x.pods[key] = key, append(x.pods[key], id)
	}
}

func (x *grouping[K]) remove(id int32) {
	key, isFiled := x.keyOf[id]
	if !isFiled {
		return
	}
	delete(x.keyOf, id)
	if ids := x.pods[key]; len(ids) > 1 {
		i := slices.Index(ids, id)
		x.pods[key] = slices.Delete(ids, i, i+1)
	} else {
		delete(x.pods, key)
	}
}

func (x *grouping[K]) clone() grouping[K] {
	k := grouping[K]{maps.Clone(x.keyOf), maps.Clone(x.pods)}
	for key, ids := range k.pods {
		k.pods[key] = slices.Clone(ids)
	}
	return k
}
