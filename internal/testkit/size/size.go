// Package size chooses how much work a test does. Tests run quick counts unless the
// environment variable FULL_TESTS is set, as it is in CI.
package size

import "os"

// Full reports whether tests run their full counts.
func Full() bool { return os.Getenv("FULL_TESTS") != "" }

// Of returns the quick count, or the full one if FULL_TESTS is set.
func Of(quick, full int) int {
	if Full() {
		return full
	}
	return quick
}
