// Package columnar is the engine below preemption.Evaluator: it finds, over all
// nodes and exactly, the node that is cheapest to clear, without looking at most
// of them. It knows nothing of pods: it sees nodes as rows of residents, each
// with a priority, a start and a vector of requests.
//
// # Layout
//
// A [Table] keeps, for each level of priority, what would be available on each
// node if every resident up to that level were evicted (a plane), and for each
// block of 64 nodes the maximum of that. Levels are distinct priorities as long
// as there are few of them, and ranges of priorities beyond.
//
// # Search
//
// [Table.Search] goes through the levels from the lowest up, and in each by the number of
// victims that a node takes at least: what is available with its one, two and more largest
// residents gone is known, in a code of which a block of nodes is compared in sixteen steps
// (prospects). Blocks without such a node are skipped unseen. Of the others only those that
// could beat the best so far are evaluated: the greedy reprieve, in plain arithmetic, which
// ends as soon as it comes to more victims than the best has. Where a caller's hooks have a say,
// [Query.Decide] has the last word on these nodes.
//
// # Why it is exact
//
// A node is skipped only if its bound and its index are behind the best so far, which only
// improves. So the result is the least score over all nodes, and the first of equals, in whatever
// order they are visited. That rests on two invariants:
//
//   - a plane is never less than what evictions up to its level can make available, so a node
//     that a plane rules out is out (enough.go);
//   - a bound is never greater than the score that evaluation would find, so a node that a bound
//     rules out cannot be the best (bound.go).
//
// Each shortcut has its proof beside it: within.go for the number of victims, lineup.go for the
// first victim, greedy.go for the early exit, outcomes.go for the victims that the reprieve takes
// beyond the fewest, alike.go for identical nodes, cost.go for eviction costs, and verify.go for a
// caller's hooks.
//
// Rounding and overflow only loosen a bound. The sums in tops.go are rounded up by more than
// float32 can lose, and sums over violations saturate. The caller refuses pods whose requests on a
// node do not sum to an int64. Sums of eviction costs have 128 bits.
package columnar
