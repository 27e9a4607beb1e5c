package preemption

import (
	"testing"

	"example.com/preemption/internal/testkit/size"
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

// A bound that is lost changes no answer, only how many of 2,000 nodes the engine looks at.
func TestEnginePrunes(t *testing.T) {
	t.Parallel()
	clusters := map[workload]*Cluster{}
	for _, x := range benchCases {
		x.workload.nodes, x.workload.pods = 2000, 50
		c := clusters[x.workload]
		if c == nil {
			c = x.workload.cluster(benchSeed)
			clusters[x.workload] = c
		}
		if _, nodes, _ := searchStats(t, c, x.preemptor); nodes > 40 {
			t.Errorf("%s: %d nodes looked at, want at most 40", x.name, nodes)
		}
	}
}

// Where there is little to go by, see worstCases, it looks at many and evaluates a part of them.
// Searches that go through many nodes leave outcomes to later ones.
func TestEnginePrunesWorst(t *testing.T) {
	t.Parallel()
	ceilings := map[string]int{"identical-nodes": 2, "spent-budgets": 360, "spent-budget-of-all": 380, "one-level": 290}
	for _, x := range worstCases {
		ceiling, ok := ceilings[x.name]
		if !ok {
			continue
		}
		c, err := NewCluster(x.state(size.Of(500, 2000), 50))
		if err != nil {
			t.Fatal(err)
		}
		for _, asked := range worstSizes {
			for range 10 {
				searchStats(t, c, asked.preemptor)
			}
			if _, _, evaluated := searchStats(t, c, asked.preemptor); evaluated > ceiling {
				t.Errorf("%s, %s: %d nodes evaluated, want at most %d", x.name, asked.name, evaluated, ceiling)
			}
		}
	}
}

// With a hook the engine still evaluates few of 1,000 nodes. Each setting has a filter that counts.
func TestHooksLeaveFewNodes(t *testing.T) {
	t.Parallel()
	c := gpuCluster(t, gpuState(1000, 0, false))
	for _, x := range cliffSettings() {
		begun := 0
		counting := hooked{hook: func(step string) {
			if step == "Begin" {
				begun++
			}
		}}
		x.evaluator.Filters = append(x.evaluator.filters(), counting)
		for _, p := range gpuPreemptors(0) {
			if r, err := x.evaluator.Preempt(t.Context(), c, p); err != nil || r.Outcome != OutcomePreempt {
				t.Fatalf("%s: %v, %v", x.name, r, err)
			}
		}
		if begun > 150 {
			t.Errorf("%s: %d dry runs for three decisions, want at most 150", x.name, begun)
		}
	}
}
