// Package seed makes property tests repeatable. Importing it seeds rapid with RAPID_SEED, or else
// with 1. The flag -rapid.seed is parsed later, and wins.
package seed

import (
	"cmp"
	"flag"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	_ "pgregory.net/rapid" // It defines the flag.
)

const flagName = "rapid.seed"

func fromEnvironment() string { return cmp.Or(os.Getenv("RAPID_SEED"), "1") }

func init() {
	if err := flag.Set(flagName, fromEnvironment()); err != nil {
		panic(err)
	}
}

// Value returns the seed, for a test that draws without rapid.
func Value() uint64 {
	value, err := strconv.ParseUint(fromEnvironment(), 0, 64)
	if err != nil {
		panic(err) // init has parsed it already
	}
	return value
}

// Check fails if the seed has been overwritten. Every package with properties calls it in a test,
// because go test notices only variables that are read there. It would otherwise answer for a fresh
// seed from its cache.
func Check(t *testing.T) {
	t.Helper()
	if slices.ContainsFunc(os.Args, func(arg string) bool { return strings.Contains(arg, "-"+flagName) }) {
		t.Skip("the command line sets the seed")
	}
	want, err := strconv.ParseUint(fromEnvironment(), 0, 64)
	if err != nil {
		t.Fatal(err)
	}
	if got := flag.Lookup(flagName).Value.String(); got != strconv.FormatUint(want, 10) {
		t.Errorf("the seed is %s, want %d", got, want)
	}
}
