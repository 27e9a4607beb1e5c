// Package relocate starts a pending job by restarting running pods on other nodes.
//
// Two nodes have 8 GPUs each, and each runs one pod of 4 GPUs. A job of 8 GPUs fits on neither, and may have no
// right to evict. If one of the pods restarts beside the other, the job can start and nobody loses a place.
// [Mover.Plan] finds such moves:
//
//   - Every pod that is stopped has a destination, so priorities and guarantees are no obstacle.
//   - Only pods that [Mover.Movable] accepts move. System-critical pods and the job's own group never do.
//   - PDBs hold over all moves together.
//   - An atomic group restarts whole. An elastic group keeps its minimum and its required pods running, or it
//     restarts whole too.
//   - When the plan is done, every placed pod passes the filters and is within its queue's limits, and no
//     nominee has lost its room. The plan breaks no affinity or topology spread of the pods that stay.
//
// A scheduler uses a plan in four steps:
//
//  1. It calls [Plan.Commit], which reserves all destinations.
//  2. It evicts the moved pods.
//  3. When the replacement of a moved pod appears, it calls [Move.Replace], which hands the reservation over.
//  4. It asks [preemption.Evaluator.Preempt] or [preemption.Evaluator.PreemptGroup] about the planned pods as
//     usual. They wait until their nodes are free, and then they fit there. In each cycle it binds those that
//     fit before it acts on any other answer, because a pod's affinity or spread may need another to be bound.
//
// A moved pod loses the work that it has not saved. docs/relocation.md says when that is worth it.
package relocate
