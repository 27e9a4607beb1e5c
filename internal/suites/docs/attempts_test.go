package docs

import (
	"regexp"
	"strings"
	"testing"
)

// The cases of TestAttemptsAreEachNeeded explain why each attempt exists, so none may be missing.
func TestEachAttemptHasACase(t *testing.T) {
	const table = "internal/suites/gangs/attempts_test.go"
	sources := texts(t, ".go")
	names := regexp.MustCompile(`name: (".*?")`).FindAllStringSubmatch(sources["gang_strategy.go"], -1)
	if len(names) == 0 {
		t.Fatal("gang_strategy.go names no attempt")
	}
	for _, name := range names {
		if !strings.Contains(sources[table], "attempt: "+name[1]) {
			t.Errorf("%s has no case for %s", table, name[1])
		}
	}
}
