package combinations

import (
	"testing"

	"example.com/preemption"
)

// Deleting the mirror of a static pod frees nothing, but kube-scheduler tries it.
func TestAStaticPodIsAVictimOnlyForKubeScheduler(t *testing.T) {
	static := whole("proxy", "a", 0)
	static.Owner = preemption.Owner{Kind: "Node", Name: "a"}
	agent := static.Clone()
	agent.Owner.Kind = "DaemonSet"
	with := func(p *preemption.Pod) state {
		return state{Nodes: machines("a", "b"), Pods: list(p, whole("batch", "b", 1))}
	}
	urgent := whole("urgent", "", 50)
	want := func(what string, c *preemption.Cluster, victim string) {
		t.Helper()
		if got := listed(askPod(t, byDefault, c, urgent).Delete); got != victim {
			t.Errorf("%s: a pod evicts %q, want %q", what, got, victim)
		}
		if got := listed(askGang(t, byDefault, c, gang("job", 50, urgent), preemption.BestPlacement{}).Delete); got != victim {
			t.Errorf("%s: a gang evicts %q, want %q", what, got, victim)
		}
	}
	want("by default", cluster(t, with(static)), "batch")
	want("as kube-scheduler", cluster(t, asKubeScheduler(with(static))), "proxy")

	tenants := with(static)
	tenants.Queues = list(queue("unused", nil))
	want("among tenants", cluster(t, tenants), "batch")

	c := cluster(t, with(agent))
	want("a DaemonSet's pod", c, "proxy")
	for _, next := range []struct {
		pod    *preemption.Pod
		victim string
	}{{static, "batch"}, {agent, "proxy"}, {static, "batch"}} {
		if err := c.UpdatePod(next.pod); err != nil {
			t.Fatal(err)
		}
		want("after an update", c, next.victim)
	}

	if r := askPod(t, preemption.Evaluator{Contrast: true}, c, urgent); listed(r.Contrast.Upstream.Delete) != "proxy" {
		t.Errorf("in the contrast kube-scheduler evicts %v, want the static pod", r.Contrast.Upstream.Delete)
	}
	if err := c.RemovePod(static.Namespace, "batch"); err != nil {
		t.Fatal(err)
	}
	if err := c.RemoveNode("b"); err != nil {
		t.Fatal(err)
	}
	want("without another victim", c, "")
}
