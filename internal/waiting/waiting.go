// Package waiting has what the library's waits share with the simulation, the checks and the plugins. The library
// imports it, so the type of a pod is a parameter here.
package waiting

import "time"

// CleanUp is how long after its grace period a pod is still awaited. A kubelet kills the pod when that period ends, and
// reports it a little later.
const CleanUp = 10 * time.Second

// StuckAfter is how long a pod may outlast its grace period before it counts as stuck.
const StuckAfter = 2 * time.Minute

// StandInSuffix ends the name of a pending pod that only holds the room for a moved pod's replacement. It cannot be part of the
// name of a Kubernetes pod.
const StandInSuffix = "~moved"

// A Claim names a PersistentVolumeClaim.
type Claim struct{ Namespace, Name string }

// A VolumeFilter is a filter that tells the library of a pod's claims, because the library knows no volumes.
type VolumeFilter[Pod comparable] interface {
	VolumeClaims(Pod) []Claim
}

// A GateFilter is a filter that tells the library which pending pods the scheduler will not try, because the library knows no
// scheduling gates.
type GateFilter[Pod comparable] interface {
	IsGated(Pod) bool
}

// A NomineeView is a view in which spreads and pod affinity count some nominees as if they were bound.
type NomineeView[Pod comparable] interface {
	CountsNominee(Pod) bool
}

// Counted is a set of nominees. A view that embeds it is a [NomineeView].
type Counted[Pod comparable] map[Pod]bool

var _ NomineeView[int] = Counted[int]{}

// CountsNominee reports whether the pod is in the set.
func (c Counted[Pod]) CountsNominee(p Pod) bool { return c[p] }

// CriticalPriority is the lowest priority of a system-critical pod.
const CriticalPriority = 2_000_000_000

// MayDelay reports whether a preemptor may be delayed until an autoscaler has added a node. A system-critical one is too
// urgent. And no new node helps one that needs its own node, because it is pinned to it or is resized there.
func MayDelay(priority int32, needsOwnNode bool) bool {
	return priority < CriticalPriority && !needsOwnNode
}
