package gangs

import (
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// Four members need four hosts, and one host is taken. With the zones alone the gang fits.
func TestRefusalNamesTheSpreadThatIsInTheWay(t *testing.T) {
	x := attemptCase{nodes: []string{"db 4 99", "web 1 0", "", ""}, members: []int64{1, 1, 1, 1}}.build(t)
	constrain(x.gang, &preemption.Constraints{TopologySpread: spreadOver("zone", 1)})
	if r := x.decide(t, x.cluster(t), preemption.BestPlacement{}); r.Outcome != preemption.OutcomeFits {
		t.Fatalf("with the zones alone the outcome is %v", r.Outcome)
	}
	for _, keys := range [][]string{{"host", "zone"}, {"zone", "host"}} {
		constrain(x.gang, &preemption.Constraints{TopologySpread: slices.Concat(spreadOver(keys[0], 1), spreadOver(keys[1], 1))})
		r := x.decide(t, x.cluster(t), preemption.BestPlacement{})
		if r.Outcome != preemption.OutcomeUnhelpful || !strings.Contains(r.Reason, "host") {
			t.Errorf("%v: got %v because %s, want a refusal that names the spread over host", keys, r.Outcome, r.Reason)
		}
	}
}

// A skew of 1 limits a host to one member only while some other host has none.
func TestTwoSpreadsAllowMoreMembersThanHosts(t *testing.T) {
	x := attemptCase{nodes: slices.Repeat([]string{"web 4 0"}, 4), members: slices.Repeat([]int64{2}, 8), queues: true}.build(t)
	constrain(x.gang, &preemption.Constraints{TopologySpread: slices.Concat(spreadOver("host", 1), spreadOver("zone", 1))})
	if r := x.decide(t, x.cluster(t), nil); placed(r) != 8 {
		t.Errorf("want two members on each node, got:\n%s", r.Explain())
	}
}
