package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/defaultpreemption"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
)

// These tests have more than 100 nodes, because kube-scheduler samples only then.

func allNodes(nodes int32) (offset, count int32) { return 0, nodes }

func inBothModes(t *testing.T, c cluster, test func(*testing.T, *cycle)) {
	t.Run("the sample", func(t *testing.T) { test(t, newCycle(t, c)) })
	t.Run("all nodes", func(t *testing.T) {
		y := newCycle(t, c)
		y.plugin.search.Sample = allNodes
		test(t, y)
	})
}

// wantOften repeats a decision that is good in at least 4 of 5 samples. Chance fails it less than once in 10^14 runs.
func (y *cycle) wantOften(what string, good func(victim *v1.Pod) bool) {
	y.t.Helper()
	count := 0
	for range 50 {
		if d := y.decide(y.plugin); len(d.victims) > 0 && good(d.victims[0]) {
			count++
		}
	}
	if count < 14 {
		y.t.Errorf("only %d of 50 decisions %s", count, what)
	}
}

func repel(pod *v1.Pod, app string) {
	term := v1.PodAffinityTerm{TopologyKey: "host", LabelSelector: selecting(app)}
	pod.Spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []v1.PodAffinityTerm{term}}}
}

func TestSampleVariesTheVictim(t *testing.T) {
	newCycle(t, onePodOnEach(500)).wantOften("spare the cheapest pod", func(p *v1.Pod) bool { return p.Name != "web-0" })
}

func TestNominatedPodLeavesAVictimThatWasNotDeleted(t *testing.T) {
	c := onePodOnEach(500)
	c.preemptor.Status.NominatedNodeName = "node-0"
	inBothModes(t, c, func(_ *testing.T, y *cycle) {
		y.wantOften("choose another victim", func(p *v1.Pod) bool { return p.Name != "web-0" })
	})
}

// After a PreFilter's refusal, the framework lists the nodes in the same order in every cycle.
func TestQuotaDoesNotBurdenTheFirstNodes(t *testing.T) {
	c := onePodOnEach(500)
	for _, p := range c.pods[:100] {
		*p.Spec.Priority = 900
	}
	inBothModes(t, c, func(_ *testing.T, y *cycle) {
		y.statuses = framework.NewDefaultNodeToStatus()
		y.statuses.SetAbsentNodesStatus(fwk.NewStatus(fwk.Unschedulable, "over quota").WithPlugin("Quota"))
		y.wantOften("spare the first nodes", func(p *v1.Pod) bool { return *p.Spec.Priority < 900 })
	})
}

func TestNodesThatOnlyLookCheapDoNotFillTheSample(t *testing.T) {
	c := onePodOnEach(500)
	repel(c.preemptor, "db")
	for i, n := range c.nodes[:150] {
		c.addRunning(newPod(fmt.Sprint("db-", i), "db", 900, nil), n.Name, 1000+i)
	}
	inBothModes(t, c, func(_ *testing.T, y *cycle) {
		y.wantOften("spare the databases", func(p *v1.Pod) bool { return *p.Spec.Priority < 900 })
	})
}

func TestSampleWithoutAMinimumPreempts(t *testing.T) {
	inBothModes(t, onePodOnEach(500), func(t *testing.T, y *cycle) {
		stock, err := defaultpreemption.New(y.ctx, &config.DefaultPreemptionArgs{MinCandidateNodesPercentage: 10}, y.handle, feature.Features{})
		check(t, err)
		stock.Evaluator = y.plugin.stock.Evaluator
		y.plugin.stock = stock
		if got := y.decide(y.plugin); got.node == "" {
			t.Errorf("the decision is %v", got)
		}
	})
}

// The framework counts the huge request as -1000 millicores.
func TestOverflowingRequestDoesNotStopPreemption(t *testing.T) {
	c := onePodOnEach(5)
	c.addRunning(newPod("huge", "huge", 0, v1.ResourceList{v1.ResourceCPU: resource.MustParse("9223372036854775807")}), "node-4", 10)
	c.addRunning(newPod("late", "web", 7, millicores(1000)), "node-4", 11)
	inBothModes(t, c, func(t *testing.T, y *cycle) {
		if got := y.compareWithStock(); got.node != "node-0" {
			t.Errorf("the decision is %v, want node-0", got)
		}
	})
}

func TestSampleGoesOnUntilNoPDBIsViolated(t *testing.T) {
	c := onePodOnEach(300)
	c.pdbs = []*policy.PodDisruptionBudget{newPDB("default", "web", 0)}
	c.pods[299].Labels["app"] = "batch"
	y := newCycle(t, c)
	for range 10 {
		if got := y.decide(y.plugin); got.node != "node-299" {
			t.Fatalf("the decision is %v, want node-299", got)
		}
	}
}

// inOrder lists the nodes in a given order, where the framework takes them from a map.
type inOrder struct {
	fwk.NodeToStatusReader
	nodes []fwk.NodeInfo
}

func (o inOrder) NodesForStatusCode(fwk.NodeInfoLister, fwk.Code) ([]fwk.NodeInfo, error) {
	return o.nodes, nil
}

// fixedOffset takes the chance out of a plugin's sample.
type fixedOffset struct{ upstream.Interface }

func (f fixedOffset) GetOffsetAndNumCandidates(nodes int32) (int32, int32) {
	_, count := f.Interface.GetOffsetAndNumCandidates(nodes)
	return nodes / 2, count
}

// Both sides get the same seeded samples. A victim's priority is its rank among all pods.
func TestVictimsAreAsGoodAsDefaultPreemptions(t *testing.T) {
	for name, spoil := range map[string]func(c *cluster, node int){
		"every node is feasible": func(*cluster, int) {},
		"most have no victim":    func(c *cluster, node int) { *c.pods[node].Spec.Priority = 2000 },
		"most have a PDB":        func(c *cluster, node int) { c.pods[node].Labels["app"] = "guarded" },
		"anti-affinity refuses most": func(c *cluster, node int) {
			c.addRunning(newPod(fmt.Sprint("db-", node), "db", 2000, nil), c.nodes[node].Name, 1000+node)
		},
		"the refused nodes are never the cheapest": func(c *cluster, node int) {
			*c.pods[node].Spec.Priority = 999
			c.addRunning(newPod(fmt.Sprint("db-", node), "db", 2000, nil), c.nodes[node].Name, 1000+node)
		},
		"a port refuses most": func(c *cluster, node int) {
			holder := newPod(fmt.Sprint("proxy-", node), "proxy", 2000, nil)
			holder.Spec.Containers[0].Ports = port
			c.addRunning(holder, c.nodes[node].Name, 1000+node)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, rng := onePodOnEach(900), rand.New(rand.NewPCG(1, 2))
			c.pdbs = []*policy.PodDisruptionBudget{newPDB("default", "guarded", 0)}
			c.preemptor.Spec.Containers[0].Ports = port
			repel(c.preemptor, "db")
			for _, node := range rng.Perm(900)[:650] {
				spoil(&c, node)
			}
			y := newCycle(t, c)
			y.sampling.Evaluator.Interface = fixedOffset{y.sampling}
			y.plugin.search.Sample = y.sampling.Evaluator.GetOffsetAndNumCandidates
			rankOfVictim := func(pl fwk.PostFilterPlugin) int32 {
				_, status := pl.PostFilter(y.ctx, y.state, y.preemptor, inOrder{y.statuses, y.potential})
				if !status.IsSuccess() || y.decided.victims[0].Labels["app"] != "web" {
					t.Fatalf("%s decides %v, with the status %v", pl.Name(), y.decided, status)
				}
				return *y.decided.victims[0].Spec.Priority
			}
			var ours, theirs int32
			for range 100 {
				rng.Shuffle(len(y.potential), func(i, j int) { y.potential[i], y.potential[j] = y.potential[j], y.potential[i] })
				ours += rankOfVictim(y.plugin)
				theirs += rankOfVictim(y.sampling)
			}
			t.Logf("the ranks add up to %d, and to %d for DefaultPreemption", ours, theirs)
			if ours > theirs+theirs/10 {
				t.Error("the victims are worse by more than a tenth")
			}
		})
	}
}

// Three pods arrive together. The three cheapest victims are replicas whose PDB allows one eviction, and its status lags.
func TestBurstWithoutASampleOverspendsNoMoreThanDefaultPreemption(t *testing.T) {
	const bursts, replicas = 100, 3
	c := onePodOnEach(500)
	for _, p := range c.pods[:replicas] {
		p.Labels["app"] = "guarded"
	}
	c.pdbs = []*policy.PodDisruptionBudget{newPDB("default", "guarded", 1)}
	y := newCycle(t, c)
	y.plugin.search.Sample = nil
	overspent := func(pl fwk.PostFilterPlugin) (count int) {
		for range bursts {
			left, spent := slices.Clone(y.potential), 0
			rand.Shuffle(len(left), func(i, j int) { left[i], left[j] = left[j], left[i] })
			for range replicas {
				if _, status := pl.PostFilter(y.ctx, y.state, y.preemptor, inOrder{y.statuses, left}); !status.IsSuccess() {
					t.Fatal(status)
				}
				left = slices.DeleteFunc(left, func(n fwk.NodeInfo) bool { return n.Node().Name == y.decided.node })
				if y.decided.victims[0].Labels["app"] == "guarded" {
					spent++
				}
			}
			if spent > 1 {
				count++
			}
		}
		return count
	}
	ours, theirs := overspent(y.plugin), overspent(y.sampling)
	t.Logf("of %d bursts, %d overspend, and %d with DefaultPreemption", bursts, ours, theirs)
	if ours > theirs+35 { // five standard deviations of the difference
		t.Error("want no more than DefaultPreemption")
	}
}
