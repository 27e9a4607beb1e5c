package judge

import (
	"flag"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/conformance"
)

var (
	cases    = flag.Int("cases", 5000, "how many generated `cases` the library is held against the scheduler on")
	families = flag.String("families", "", "the `names` of the families to generate, separated by spaces; all by default")
)

// TestDifferential holds the library against the scheduler.
func TestDifferential(t *testing.T) {
	conformance.Differential(t, Release, Judge, *cases, strings.Fields(*families)...)
}
