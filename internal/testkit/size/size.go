// Package size chooses how much work a test does. Tests run quick counts unless the
// environment variable FULL_TESTS is set, as it is in CI.
package size

import (
	"os"
	"testing"
)

// Full reports whether tests run their full counts.
func Full() bool { return os.Getenv("FULL_TESTS") != "" }

// Of returns the quick count, or the full one if FULL_TESTS is set.
func Of(quick, full int) int {
	if Full() {
		return full
	}
	return quick
}

// FullOnly skips a test unless FULL_TESTS is set. It is for slow tests of test support and of the
// source's layout.
func FullOnly(t *testing.T) {
	t.Helper()
	if !Full() {
		t.Skip("runs with FULL_TESTS=1")
	}
}
