package preemption

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/exampletest"
)

// searchStats decides by the engine and returns how much it looked at.
func searchStats(t testing.TB, c *Cluster, p *Pod) (blocks, nodes, evaluated int) {
	t.Helper()
	var x Work
	if !x.Count(&Evaluator{}, c, p) {
		t.Fatal("the engine does not apply")
	}
	return x.Blocks, x.Nodes, x.Evaluated
}

// TestEnginePrunes writes down how much of 2,000 nodes in 32 blocks the engine looks at: into so
// many blocks (one at several levels counts as several), at so many nodes, and so many evaluated.
// After a change of the search run it with -rewrite and read the diff.
func TestEnginePrunes(t *testing.T) {
	var b strings.Builder
	clusters := map[workload]*Cluster{}
	for _, x := range benchCases {
		x.workload.nodes, x.workload.pods = 2000, 50
		c := clusters[x.workload]
		if c == nil {
			c = x.workload.cluster(benchSeed)
			clusters[x.workload] = c
		}
		writeWork(t, &b, x.name, c, x.preemptor)
	}
	exampletest.Golden(t, "effort-usual.txt", b.String())
}

// TestEnginePrunesWorst does the same where there is little to go by; see worstCases. Searches
// that go through many nodes find outcomes for later ones, so it counts the work of one of these
// too.
func TestEnginePrunesWorst(t *testing.T) {
	var b strings.Builder
	for _, x := range worstCases {
		c, err := NewCluster(x.state(2000, 50))
		if err != nil {
			t.Fatal(err)
		}
		for _, size := range worstSizes {
			writeWork(t, &b, x.name+"/"+size.name, c, size.preemptor)
			for range 100 {
				searchStats(t, c, size.preemptor)
			}
			writeWork(t, &b, "... later", c, size.preemptor)
		}
	}
	exampletest.Golden(t, "effort-worst.txt", b.String())
}

func writeWork(t *testing.T, b *strings.Builder, name string, c *Cluster, p *Pod) {
	t.Helper()
	blocks, nodes, evaluated := searchStats(t, c, p)
	fmt.Fprintf(b, "%-32s %4d blocks %5d nodes %5d evaluated\n", name, blocks, nodes, evaluated)
}
