package docs

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// The manual promises seeded properties in every module.
func TestEveryPackageWithPropertiesIsSeeded(t *testing.T) {
	property := regexp.MustCompile(`\brapid\.(Make)?Check\(`)
	sources := texts(t, ".go")
	seeded := make(map[string]bool)
	for name, text := range sources {
		if strings.Contains(text, "seed.Check(t)") {
			seeded[path.Dir(name)] = true
		}
	}
	for name, text := range sources {
		if property.MatchString(text) && !seeded[path.Dir(name)] {
			t.Errorf("%s has properties, but no test of its package calls Check of internal/testkit/seed", name)
		}
	}
}
