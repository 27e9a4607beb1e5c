package relocate

import (
	"slices"

	"example.com/preemption"
)

// limits lists, for each queue, the limits of that queue and of the queues above it. A move leaves a queue's use
// as it is, so only the job's members take from them.
type limits map[string][]*limit

// A limit is what a queue may still take of one resource. It is negative if the queue is over its limit.
type limit struct {
	resource string
	left     int64
}

func limitsOf(c *preemption.Cluster) limits {
	own, parent := make(limits), make(map[string]string)
	for _, q := range c.Queues() {
		parent[q.Name] = q.Parent
		use := c.QueueUse(q.Name)
		for resource, most := range q.Limit {
			own[q.Name] = append(own[q.Name], &limit{resource, most - use[resource]})
		}
	}
	all := make(limits)
	for _, q := range c.Queues() {
		for above := q.Name; above != ""; above = parent[above] {
			all[q.Name] = append(all[q.Name], own[above]...)
		}
	}
	return all
}

// allowRestart reports whether the replacement of a running pod would be within the limits.
func (l limits) allowRestart(p *preemption.Pod) bool {
	return !slices.ContainsFunc(l[p.Queue], func(x *limit) bool { return x.left < 0 && request(p, x.resource) > 0 })
}

// admit charges a member to the limits of its queue. It reports false, and charges nothing, if it exceeds one.
func (d *draft) admit(member *pod) bool {
	list := d.limits[member.Queue]
	if slices.ContainsFunc(list, func(x *limit) bool { return request(member.Pod, x.resource) > max(x.left, 0) }) {
		return false
	}
	for _, x := range list {
		amount := request(member.Pod, x.resource)
		x.left -= amount
		d.undo = append(d.undo, func() { x.left += amount })
	}
	return true
}
