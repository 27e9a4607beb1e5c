package stable

import (
	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
)

// QueueByLabel returns a function for [Tracker.SetQueueOf] or a [PodHook] that reads a pod's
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

// SetQueueOf says which queue a pod is in, for the pods known and those to come. The function must
// not call the tracker, and a [PodHook] runs after it. Until [Tracker.SetQueue] adds a pod's queue,
// [Tracker.Err] reports the pod: so add the queues first.
func (t *Tracker) SetQueueOf(queueOf func(*v1.Pod) string) {
	t.changePods(func() { t.queueOf = queueOf })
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
	t.retry()
	t.retryDue = true
	return change()
}
