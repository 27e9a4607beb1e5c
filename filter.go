package preemption

import (
	"fmt"
)

// A Filter decides whether a node takes a pod. It works in three beats, as
// kube-scheduler's filter plugins do: Prepare once a decision, Begin once a
// node, then Add, Remove and Fits on that node as often as it takes.
//
// The package preemptiontest checks a filter against the contracts of [Prepared] and [DryRun].
type Filter interface {
	// Name identifies the filter in statuses.
	Name() string
	// Prepare gets ready for one preemptor. It returns nil if the filter is not
	// concerned with this pod, whatever the node. It must not keep the view
	// beyond the decision.
	Prepare(preemptor *Pod, view View) (Prepared, error)
}

// Prepared is a filter ready for one preemptor. It may also be a [MonotoneFilter] or a [NodeOnlyFilter],
// which make decisions faster.
type Prepared interface {
	// Begin returns a dry run of the node with every pod bound to it in place. It
	// must be safe for concurrent use.
	Begin(node *Node) (DryRun, error)
}

// DryRun is what a filter knows about one node while pods are taken away and put
// back in thought. It is used by one goroutine.
//
// Add and Remove are exact inverses in whatever order they come. To remove a pod
// that is not there, or no longer, may be an error; for resources, ports and a
// [FilterFunc] it is one. The pod runs on the node on: the dry run's own node,
// or another one where a member of an atomic group is removed or added with it.
// Nominated pods are added to the dry run's own node although they are bound nowhere.
//
// Fits has no effect on later answers. A refusal is an answer; an error means
// that there is none, and ends the work on this node: nothing is called after it.
//
// A DryRun may also be a [ShortfallReporter] or a [CauseReporter], which improve explanations.
type DryRun interface {
	Add(p *Pod, on *Node) error
	Remove(p *Pod, on *Node) error
	Fits() (Status, error)
}

// A Shortfall says how much of a resource is missing.
type Shortfall struct {
	Resource    string
	Requested   int64 // by the preemptor
	Used        int64 // by the pods left on the node
	Allocatable int64
}

// DefaultFilters returns the built-in filters in kube-scheduler's order:
// [NodeUnschedulable], [TaintToleration], [NodeSelector], [NodePorts],
// [NodeResources], [PodTopologySpread], [InterPodAffinity]. The first that refuses a
// node decides its status.
func DefaultFilters() []Filter {
	return []Filter{NodeUnschedulable(), TaintToleration(), NodeSelector(), NodePorts(), NodeResources(), PodTopologySpread(), InterPodAffinity()}
}

func shortfalls(d DryRun) []Shortfall {
	if s, ok := d.(ShortfallReporter); ok {
		return s.Shortfalls()
	}
	return nil
}

// prepare readies the filters for a decision; the result is never nil.
func prepare(filters []Filter, preemptor *Pod, view View) (Prepared, error) {
	p, err := all(filters).Prepare(preemptor, view)
	if err != nil {
		return nil, fmt.Errorf("preemption: pod %s: prepare: %w", preemptor, err)
	}
	if p == nil {
		return fitsEverywhere{}, nil
	}
	return p, nil
}
