// Package preemption selects the pods to evict for a pending pod that fits on no
// node. It is kube-scheduler's victim selection as composable functions, without
// Kubernetes.
//
// On each node, all pods of lower priority are removed, the preemptor is tested,
// and as many as possible are added back (reprieved): first those whose eviction
// would violate a PodDisruptionBudget (PDB), and the most important first. The
// rest are the victims. Among nodes the fewest PDB violations win, then the lowest
// priority of the most important victim, the smallest sum of priorities, the
// fewest pods, and the latest start.
//
// # Where to start
//
// Fill a [ClusterState] with [Node], [Pod] and [PodDisruptionBudget] values,
// index it with [NewCluster], and ask an [Evaluator]. [Evaluator.Preempt] makes
// the decision. [Evaluator.Examine] makes the same one and keeps every node's
// result for [Examination.Explain]. [Evaluator.PreemptGroup] decides for a gang.
// With a [Queue] for each tenant, all three also reclaim borrowed quota and keep limits.
//
// The steps are also functions of their own:
//
//   - [Release.Victims] groups the pods of a node into units of eviction.
//   - [MoreImportantVictim] and [CompareImportance] order the units.
//   - [FilterVictimsWithPDBViolation] splits them by whether they violate a PDB.
//   - [SelectVictimsOnNode] removes, tests and reprieves on one node.
//   - [PickOneNode] chooses among nodes, by any [Order].
//   - [Sampling] limits the number of candidates, as kube-scheduler does.
//
// A [Filter] decides whether a node is feasible: the built-in ones
// ([DefaultFilters]), a function ([FilterFunc]), a custom type, or several
// together ([All]).
//
// # Guarantees
//
// Nothing here reads a clock, depends on chance, logs, keeps global state
// or leaves a goroutine behind, and no result depends on map order or on the
// number of workers. Inputs are never modified. An infeasible node is a status;
// a failure is an error that names the node, the pod and the step. Bad data never
// panics. A panic in a caller's function is not recovered, and a nil argument
// where a value is required panics.
//
// # Units
//
// CPU is in millicores, memory in bytes, every other resource in its own unit.
// A priority is an int32 as in Kubernetes; sums of them are int64 and exact. A
// zero start time means "not started yet" and is younger than any other.
//
// # Releases
//
// The rules differ in detail between Kubernetes minors. [Release] selects one;
// the zero value is the newest. Where kube-scheduler leaves the answer to chance
// (ties between pods or nodes, the order of a group's pods, the sampling offset)
// this package defines it: the lower UID, the first node in order, the offset
// that the caller gives.
package preemption

// Deprecated: Use [SelectorIn].
const In = SelectorIn

// Deprecated: Use [SelectorNotIn].
const NotIn = SelectorNotIn

// Deprecated: Use [SelectorExists].
const Exists = SelectorExists

// Deprecated: Use [SelectorDoesNotExist].
const DoesNotExist = SelectorDoesNotExist

// Deprecated: Use [ReasonNoVictims].
const NoVictims = ReasonNoVictims

// Deprecated: Use [ReasonNotHelpful].
const NotHelpful = ReasonNotHelpful
