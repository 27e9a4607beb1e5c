package kube

import (
	"maps"
	"reflect"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
)

// QueueByLabel returns a function for [Objects.QueueOf] and [Tracker.SetQueueOf] that reads a pod's
// queue from a label, such as kueue.x-k8s.io/queue-name. A pod without the label is in the fallback
// queue, which may be "".
func QueueByLabel(key, fallback string) func(*v1.Pod) string {
	return func(p *v1.Pod) string {
		if name := p.Labels[key]; name != "" {
			return name
		}
		return fallback
	}
}

func podInQueue(release preemption.Release, p *v1.Pod, classes *PriorityClasses, queueOf func(*v1.Pod) string) (*preemption.Pod, error) {
	out, err := PodForRelease(release, p, classes)
	if err == nil && queueOf != nil {
		out.Queue = queueOf(p)
	}
	return out, err
}

// SetQueueOf says which queue a pod is in, for the pods known and those to come. The function must
// not call the tracker. A pod whose queue is unknown is left out of the cluster, and [Tracker.Err]
// reports it, until [Tracker.SetQueue] adds the queue: so add the queues first.
func (t *Tracker) SetQueueOf(queueOf func(*v1.Pod) string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queueOf = queueOf
	for _, k := range t.inOrder(maps.Keys(t.objects)) {
		if k.kind == reflect.TypeFor[*v1.Pod]() {
			t.sync(k)
		}
	}
	t.retry() // the first pods of a group were refused while the others were in the old queue
}

// SetQueue is [preemption.Cluster.SetQueue], and takes in the pods that were waiting for the queue.
func (t *Tracker) SetQueue(q *preemption.Queue) error {
	return t.changeQueues(func() error { return t.cluster.SetQueue(q) })
}

// RemoveQueue is [preemption.Cluster.RemoveQueue].
func (t *Tracker) RemoveQueue(name string) error {
	return t.changeQueues(func() error { return t.cluster.RemoveQueue(name) })
}

func (t *Tracker) changeQueues(change func() error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	defer t.retry()
	return change()
}
