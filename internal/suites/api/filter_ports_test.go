package api_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A port clashes with the same port and protocol on the same address, where no
// address is all of them.
func TestHostPortClashes(t *testing.T) {
	port := func(protocol, ip string, n int32) preemption.HostPort {
		return preemption.HostPort{Protocol: protocol, IP: ip, Port: n}
	}
	tests := []struct {
		want, claim preemption.HostPort
		clash       bool
	}{
		{port("", "", 80), port("", "", 80), true},
		{port("", "", 80), port("TCP", "0.0.0.0", 80), true},
		{port("TCP", "", 80), port("UDP", "", 80), false},
		{port("SCTP", "", 80), port("SCTP", "", 80), true},
		{port("", "", 80), port("", "", 81), false},
		{port("", "10.0.0.1", 80), port("", "10.0.0.1", 80), true},
		{port("", "10.0.0.1", 80), port("", "10.0.0.2", 80), false},
		{port("", "10.0.0.1", 80), port("", "", 80), true},
		{port("", "0.0.0.0", 80), port("", "10.0.0.1", 80), true},
		{port("", "::", 80), port("", "10.0.0.1", 80), false}, // as upstream: an address like any other
		{port("", "", 0), port("", "", 0), false},
		{port("", "", -1), port("", "", -1), false},
	}
	for _, test := range tests {
		c := fixture.NewCluster(t, preemption.ClusterState{
			Nodes: []*preemption.Node{{Name: "n"}},
			Pods:  []*preemption.Pod{{Name: "holder", NodeName: "n", HostPorts: []preemption.HostPort{test.claim}}},
		})
		e := preemption.Evaluator{Filters: []preemption.Filter{preemption.NodePorts()}}
		r, err := e.Preempt(t.Context(), c, &preemption.Pod{Name: "p", HostPorts: []preemption.HostPort{test.want}})
		if err != nil {
			t.Fatal(err)
		}
		if clash := r.Outcome != preemption.OutcomeFits; clash != test.clash {
			t.Errorf("%+v clashes with %+v: %v, want %v", test.want, test.claim, clash, test.clash)
		}
	}
}
