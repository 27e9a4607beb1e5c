package preemption

import "fmt"

// A Queue is a tenant, or a set of tenants, in a tree of quotas. Pods name a leaf in [Pod.Queue].
// A queue may use more than its guarantee while there is free capacity, and a queue that stays
// within its own may reclaim that, whatever the priorities. docs/tenants.md has the rules.
//
// Pods that name no queue share an implicit root leaf that is guaranteed nothing, so any queue may
// reclaim from them. To adopt queues in an existing cluster, put such pods in a leaf with
// ByPriority. System-critical pods, of priority 2,000,000,000 or more, are outside the quotas in
// any queue.
type Queue struct {
	Name string
	// Parent names the queue above this one, "" for a root.
	Parent string
	// Guarantee is what the queue may take back from others. For a resource that it does not name
	// it is the sum of the children's, zero for a leaf. Each pod counts as one of [PodCount].
	Guarantee Resources
	// Limit is the most that the queue may use. A resource that it does not name has no limit.
	Limit Resources
	// ByPriority puts the pods of a leaf outside the quotas. Only a strictly higher priority evicts
	// them, from any queue. They evict strictly lower priorities in any queue, but spare what a
	// queue holds within its guarantee. They count as use, and limits hold.
	ByPriority bool
}

// A Borrowing says that a queue which loses pods was over its guarantee before the decision.
type Borrowing struct {
	Queue, Resource string
	Use, Guarantee  int64
}

// String says who was over which guarantee by how much.
func (b Borrowing) String() string {
	return fmt.Sprintf("%s is over its guarantee of %s by %s: it uses %s and is guaranteed %s", queueName(b.Queue), b.Resource,
		formatAmount(b.Resource, b.Use-b.Guarantee), formatAmount(b.Resource, b.Use), formatAmount(b.Resource, b.Guarantee))
}

func queueName(name string) string {
	if name == "" {
		return "the implicit queue"
	}
	return "queue " + name
}

// inQueue is a clause that names a pod's queue, "" for none.
func inQueue(p *Pod) string {
	if p.Queue == "" {
		return ""
	}
	return ", " + queueName(p.Queue)
}

// quotaRequest is what a pod uses of a resource in its queue.
func quotaRequest(p *Pod, resource string) int64 {
	if resource == PodCount {
		return 1
	}
	return p.Requests[resource]
}

// elastic reports whether the group gives up pods down to a minimum.
func (g *PodGroup) elastic() bool {
	return g != nil && g.DisruptionMode == DisruptAll && g.MinCount > 0
}
