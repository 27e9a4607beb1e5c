package command

import (
	"slices"
	"strings"
	"testing"

	"example.com/preemption/scheduler/internal/kubectl/schematest"
)

// checkJSON asks a question again with -o json in the place of its own format, and validates the answer.
func checkJSON(t *testing.T, stdin []byte, args ...string) {
	t.Helper()
	if i := slices.Index(args, "-o"); i >= 0 {
		args = slices.Concat(args[:i], args[i+2:])
	}
	code, stdout, _ := run(stdin, slices.Concat(args, []string{"-o", "json"})...)
	if code == ExitError && stdout == "" {
		return
	}
	schematest.Check(t, stdout)
	if strings.Contains(stdout, `"objects": null`) { // the schema allows it only for saved answers
		t.Errorf("a finding has null for its objects:\n%s", stdout)
	}
}

func TestVersionFollowsTheSchema(t *testing.T) {
	_, stdout, _ := run(nil, "version", "-o", "json")
	schematest.Check(t, stdout)
}
