package plugin

import (
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
)

// withAgent has a DaemonSet's pod on n1. It has started last, so kube-scheduler would choose it.
func withAgent(s setup, webOn string, webPriority int32) setup {
	agent := pod("agent", "n1", 10, 2000, 2)
	agent.OwnerReferences = []metav1.OwnerReference{{Kind: "DaemonSet", Name: "agent", Controller: new(true)}}
	s.args.Budgets, s.args.SparePinned, s.budgets = "", true, nil
	s.pods = append([]*v1.Pod{agent, pod("web", webOn, webPriority, 2000, 1)}, s.pods[3:]...)
	s.nodes = []*v1.Node{node("n1", 4000), node("n3", 1)}
	if webOn == "n2" {
		s.nodes = []*v1.Node{node("n1", 2000), node("n2", 2000), node("n3", 1)}
	}
	return s
}

func TestSparePinned(t *testing.T) {
	eachPath(t, func(t *testing.T, s setup) {
		newPolicyBench(t, withAgent(s, "n1", 10)).wantEvicts(urgent("a"), "n1", "web")
		newPolicyBench(t, withAgent(s, "n2", 10)).wantEvicts(urgent("a"), "n2", "web")
		newPolicyBench(t, withAgent(s, "n1", 11)).wantEvicts(urgent("a"), "n1", "agent")

		protected := withAgent(s, "n1", 10)
		protected.args.NeverEvict = selecting("web")
		newPolicyBench(t, protected).wantEvicts(urgent("a"), "n1", "agent")

		off := withAgent(s, "n1", 10)
		off.args.SparePinned = false
		newPolicyBench(t, off).wantEvicts(urgent("a"), "n1", "agent")
	})
}

func TestSparePinnedBesideCustomHooks(t *testing.T) {
	for _, on := range []string{"n1", "n2"} {
		b := newPolicyBench(t, withAgent(guarded(), on, 10))
		b.plugin.Orders = []preemption.Order{preemption.FewestPods, preemption.LatestStart}
		b.plugin.MoreImportantVictim = func(x, y victim) bool {
			return x.Pods()[0].GetPod().Name > y.Pods()[0].GetPod().Name
		}
		b.wantEvicts(urgent("a"), on, "web")
	}
}

// The pods tie by kube-scheduler's criteria, but the policy would have chosen the other.
func TestSparePinnedInShadowMode(t *testing.T) {
	s := withAgent(guarded(), "n1", 10)
	s.args.Shadow, s.pods[1].Status.StartTime = true, s.pods[0].Status.StartTime
	b := newPolicyBench(t, s)
	b.plugin.MoreImportantVictim = func(x, _ victim) bool { return x.Pods()[0].GetPod().Name == "web" }
	shadowDecisions.Reset()
	b.wantEvicts(urgent("a"), "n1", "agent")
	if want := "shadow_decisions_total other_victims 1"; !slices.Contains(series(t, "test"), want) {
		t.Errorf("no series %q", want)
	}
}
