package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"example.com/preemption"
)

// queue reads "queue NAME parent=… guarantee=(…) limit=(…) by-priority".
func (l *line) queue() (*preemption.Queue, error) {
	f := l.fields()
	q := &preemption.Queue{Name: f.word("the queue's name"), Parent: f.text("parent")}
	q.Guarantee, q.Limit = f.amounts("guarantee"), f.amounts("limit")
	q.ByPriority = f.flag("by-priority")
	return q, f.done()
}

// amounts takes key=(RESOURCE=AMOUNT …).
func (f *fields) amounts(key string) preemption.Resources {
	sub, amounts := f.nested(key, f.text(key)), preemption.Resources{}
	if labels := sub.resourcesAndLabels(amounts); len(labels) > 0 {
		f.fail("%s: %v are no resources: write cpu=4, or a name with a slash", key, slices.Sorted(maps.Keys(labels)))
	}
	f.adopt(sub)
	return amounts
}

// inQueue takes "in QUEUE". It is no key=value, since that would be a label.
func (f *fields) inQueue() string { return f.wordAfter("in", "the queue's name") }

// cost takes "costs N".
func (f *fields) cost() int64 {
	word := f.wordAfter("costs", "a number")
	cost, err := strconv.ParseInt(cmp.Or(word, "0"), 10, 64)
	if err != nil {
		f.fail("costs %s: want a number", word)
	}
	return cost
}

// confine takes within=LABEL and required=N of a gang.
func (f *fields) confine(g *preemption.Gang) {
	g.Within, g.Required = f.text("within"), int(f.number("required", 32))
}

func setQueue(q *preemption.Queue) change {
	return change{
		func(c *preemption.Cluster) error { return c.SetQueue(q) },
		func(m *model) {
			m.queues = put(m.queues, q, func(o *preemption.Queue) bool { return o.Name == q.Name })
		},
	}
}

func removeQueue(name string) change {
	return change{
		func(c *preemption.Cluster) error { return c.RemoveQueue(name) },
		func(m *model) {
			m.queues = slices.DeleteFunc(m.queues, func(o *preemption.Queue) bool { return o.Name == name })
		},
	}
}

// describeQueues prints what each queue uses.
func describeQueues(c *preemption.Cluster, out *output) {
	for _, q := range c.Queues() {
		use, text := c.QueueUse(q.Name), "uses"
		for _, resource := range slices.Sorted(maps.Keys(use)) {
			text += fmt.Sprintf(" %s=%s", resource, formatQuantity(resource, use[resource]))
		}
		out.row("queue "+q.Name, text)
	}
}

func printBorrowings(list []preemption.Borrowing, out *output) {
	for _, b := range list {
		out.printf("  %s", b)
	}
}
