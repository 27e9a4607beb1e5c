package dump

import (
	"iter"
	"slices"
	"strconv"

	v1 "k8s.io/api/core/v1"
)

// A dump is not taken at one moment. A pod may have ended before the next list was read, so only a stamp that was written
// before the pod was read can prove that it hangs. This file keeps what a dump shows of that order:
//
//   - The pods of one list are of one moment, even if they came in pages.
//   - kubectl get prints the kinds in the order in which it reads them. Single objects in a row count as read in order too.
//   - A list that has a resource version was read after each node of that version or an earlier one was written.
//
// The order of two lists or files says nothing, because anybody may have joined them.

// A reading is a list, or a row of single objects.
type reading struct {
	last        place // of its last object
	terminating []*v1.Pod
	version     uint64 // zero if the list has none

	// These were read no later than the terminating pods.
	nodes []*v1.Node
	pods  []*v1.Pod
	event Event // the latest
}

// noteOrder takes note of the next object of the input.
func (c *Contents) noteOrder(object any, at place) {
	r, inList := &c.reading, at.item > 0
	if at.source != r.last.source || inList != (r.last.item > 0) {
		c.endReading("")
	}
	r.last = at
	isEarlier := len(r.terminating) == 0
	switch x := object.(type) {
	case *v1.Pod:
		if isEarlier || inList {
			r.pods = append(r.pods, x)
		}
		if x.DeletionTimestamp != nil {
			r.terminating = append(r.terminating, x)
		}
	case *v1.Node:
		if isEarlier {
			r.nodes = append(r.nodes, x)
		}
	case Event:
		if isEarlier && x.When.After(r.event.When) {
			r.event = x
		}
	}
}

// endReading takes the resource version of the list that has just ended.
func (c *Contents) endReading(version string) {
	if c.reading.last.item > 0 {
		c.reading.version = parseVersion(version)
	}
	if len(c.reading.terminating) > 0 {
		c.readings = append(c.readings, c.reading)
	}
	c.reading = reading{}
}

// Readings yields the terminating pods of each list of a dump, with the nodes, pods and events that are known to be
// no later than they are.
func (c *Contents) Readings() iter.Seq2[[]*v1.Pod, *Contents] {
	return func(yield func([]*v1.Pod, *Contents) bool) {
		for _, r := range slices.Concat(c.readings, []reading{c.reading}) {
			known := &Contents{Events: []Event{r.event}}
			known.Cluster.Pods, known.Cluster.Nodes = r.pods, r.nodes
			if len(r.nodes) == 0 && r.version > 0 {
				known.Cluster.Nodes = slices.DeleteFunc(slices.Clone(c.Cluster.Nodes), func(n *v1.Node) bool {
					version := parseVersion(n.ResourceVersion)
					return version == 0 || version > r.version
				})
			}
			if !yield(r.terminating, known) {
				return
			}
		}
	}
}

// parseVersion is zero for what no API server has written.
func parseVersion(text string) uint64 {
	version, _ := strconv.ParseUint(text, 10, 64)
	return version
}
