package plugin

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/scheduler/internal/decide"
)

func spreadReplica(name string) *v1.Pod {
	p := urgent(name)
	p.Labels = map[string]string{"app": "web"}
	p.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
		{TopologyKey: "zone", MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selecting("web")},
	}
	return p
}

// besideASibling has a replica on n1, so the first new one evicts on n2. Each node is a zone, and n1 has these other pods.
func besideASibling(t *testing.T, onN1 ...*v1.Pod) *policyBench {
	s := setup{args: Args{CrossCheck: CrossCheckFull}, nodes: []*v1.Node{node("n1", 2000), node("n2", 4000)}}
	s.nodes[0].Labels["zone"], s.nodes[1].Labels["zone"] = "a", "b"
	s.pods = append(onN1, ready(pod("web", "n1", 100, 0, 1), "web"), pod("cheap", "n2", 1, 2000, 1), pod("next", "n2", 2, 2000, 1))
	b, first := newPolicyBench(t, s), spreadReplica("first")
	b.wantEvicts(first, "n2", "cheap")
	b.nominated["n2"] = []*v1.Pod{first}
	b.client.ClearActions()
	return b
}

func TestTheEventOfAWaitForSiblings(t *testing.T) {
	if message := besideASibling(t).wantWaits(spreadReplica("second"), "n1"); !strings.Contains(message, "waiting on node n1 for other pods") {
		t.Errorf("the event says %q", message)
	}
}

// Without the sibling, the filters would refuse n1.
func TestFiltersConfirmAnEvictionBesideNominees(t *testing.T) {
	b := besideASibling(t, pod("batch", "n1", 0, 2000, 1))
	b.wantEvicts(spreadReplica("second"), "n1", "batch")
	b.wantAgreement()
}

// Each zone has a nominated sibling, and n1 has room for a further replica. A nomination there would keep its sibling from
// starting, and an eviction on n3 would be needless.
func TestAReplicaEvictsNobodyBesideFreeRoom(t *testing.T) {
	s := setup{nodes: []*v1.Node{node("n1", 4000), node("n2", 2000), node("n3", 2000)}}
	s.nodes[0].Labels["zone"], s.nodes[1].Labels["zone"], s.nodes[2].Labels["zone"] = "a", "b", "a"
	s.pods = []*v1.Pod{preempted(pod("leaving", "n2", 1, 2000, 1)), pod("batch", "n3", 1, 2000, 1)}
	b := newPolicyBench(t, s)
	b.nominate(nominatedTo("n1", spreadReplica("first")), "n1")
	b.nominate(nominatedTo("n2", spreadReplica("second")), "n2")
	for range 2 {
		b.schedule(spreadReplica("third"))
		if deleted := b.deleted(); len(deleted) > 0 || b.last().Outcome != decide.Waits || b.result.NominatedNodeName != "" {
			t.Errorf("it evicts %v, with the outcome %s and the nomination %q", deleted, b.last().Outcome, b.result.NominatedNodeName)
		}
	}
	b.wantAgreement()
}
