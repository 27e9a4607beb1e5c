// Package properties holds the library to its promises on random small clusters.
// It consists of tests alone.
//
// The package draw makes clusters and preemptors in which ties, clashes and near
// misses are common. A twin (twin_test.go) decides about them by the rules of the
// package naive, as the documentation says, and shares no code with
// the library. The properties compare the two, or state what has to hold of every
// decision: that nothing depends on the number of workers, on the order of input or on names, that
// updates lead to the same state as building afresh, and that inputs stay as they
// are.
//
// The invariants of the four functions are in the root's invariants_test.go.
//
// Each property is checked fifty times, or a thousand with FULL_TESTS; -rapid.checks
// sets another number.
package properties
