package decide

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/cache"
)

// A podIndex finds the informer's pods. Unlike the snapshot, it may be read outside the scheduling cycle.
type podIndex struct{ cache.Indexer }

const (
	indexName      = "preemption-nodes"
	terminatingKey = "/terminating" // no node has that name
)

// newPodIndex adds the index to the informer, unless another profile has.
func newPodIndex(informer cache.SharedIndexInformer) (podIndex, error) {
	index := podIndex{informer.GetIndexer()}
	if index.GetIndexers()[indexName] != nil {
		return index, nil
	}
	return index, informer.AddIndexers(cache.Indexers{indexName: indexKeys})
}

func indexKeys(object any) ([]string, error) {
	switch pod := object.(*v1.Pod); {
	case terminating(pod):
		return []string{terminatingKey}, nil
	case pod.Spec.NodeName != "":
		return []string{pod.Spec.NodeName}, nil
	case pod.Status.NominatedNodeName != "":
		return []string{pod.Status.NominatedNodeName}, nil
	}
	return nil, nil
}

// claiming returns the pods that are bound or nominated to a node, and are not terminating.
func (x podIndex) claiming(node string) []*v1.Pod { return x.withKey(node) }

func (x podIndex) terminating() []*v1.Pod { return x.withKey(terminatingKey) }

func (x podIndex) withKey(key string) []*v1.Pod {
	objects, _ := x.ByIndex(indexName, key) // it fails only for an unknown index
	pods := make([]*v1.Pod, len(objects))
	for i, object := range objects {
		pods[i] = object.(*v1.Pod)
	}
	return pods
}
