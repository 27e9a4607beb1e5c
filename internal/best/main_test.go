package best

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"example.com/preemption/internal/testkit/seed"
)

// Problems are small and cheap, so that there can be more of them than rapid's hundred.
func TestMain(m *testing.M) {
	flag.Parse()
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "rapid.checks" })
	if !given {
		if err := flag.Set("rapid.checks", "1000"); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
	}
	os.Exit(m.Run())
}

func TestSeed(t *testing.T) { seed.Check(t) }
