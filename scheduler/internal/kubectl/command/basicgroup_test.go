package command

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

// From 1.37 on, kube-scheduler sends a group with the policy basic through its cycle for groups, with a minimum of one.

var basicGroup = doc("scheduling.k8s.io/v1beta1 PodGroup", "train", "spec: {priority: 100, schedulingPolicy: {basic: {}}}")

func largeNodeDoc(name string) string {
	return strings.Replace(nodeDoc(name), "cpu: 4, memory: 8Gi", "cpu: 16, memory: 32Gi", 1)
}

func on136(cluster string) string { return strings.ReplaceAll(cluster, "v1.37", "v1.36") }

// trainPods are pending members of the group train.
func trainPods(cpu int, more string, names ...string) (docs string) {
	for _, name := range names {
		docs += podDoc(name, "Job", "", 100, cpu, inTrain+more)
	}
	return docs
}

// The group is placed on the larger node, whatever has to be evicted there. A single pod would spare the PDB.
func TestBasicGroupCanBreakAPDB(t *testing.T) {
	full := nodeDoc("a1") + podDoc("batch-1", "Deployment", "a1", 10, 4, "") +
		largeNodeDoc("b1") + podDoc("db-0", "StatefulSet", "b1", 10, 16, "") + pdbDoc("db", "minAvailable: 1", 0)
	cluster := full + basicGroup + trainPods(3, "", "train-0")
	const choice, contrast = "What decides between nodes", "kube-scheduler would evict default/batch-1"
	runCases(t, []commandCase{
		{"simulate", cluster, "", "simulate", ExitYes, "1 evicted.*1 PDB broken"},
		{"the pod", cluster, "", "explain train-0", ExitYes, "together with its pod group train.*1 victim, 1 PDB violation.*db-0"},
		{"the group", cluster, "", "explain podgroup/train -o name", ExitYes, "^pod/db-0\n"},
		{"all pending pods", cluster, "", "explain --all-pending -o name", ExitYes, "^pod/db-0\n"},
		{"a manifest", full + basicGroup, doc("v1 Pod", "new", podSpec(100, 3, inTrain)), "explain -o name", ExitYes, "^pod/db-0\n"},
		{"the victim", cluster, "", "can-evict db-0", ExitNo, "evicted now, for the pod group default/train"},
		{"the pod on 1.36", on136(cluster), "", "explain train-0 -o name", ExitYes, "^pod/batch-1\n"},
		{"the page on 1.36", on136(cluster), "", "explain train-0 -o html", ExitYes, choice},
		{"another policy on 1.36", on136(cluster), "", "explain train-0 --budgets respected", ExitYes, contrast},
		{"the group on 1.36", on136(cluster), "", "explain podgroup/train", ExitError, "its pods are decided on one by one"},
	})
	runSilentCases(t, []commandCase{
		{"kube-scheduler is not said to spare the PDB", cluster, "", "explain train-0 --budgets respected", ExitYes, contrast},
		{"the page has no choice between nodes", cluster, "", "explain train-0 -o html", ExitYes, choice},
	})
}

// One by one, the second and third pod would join the first on its node.
func TestBasicGroupIsSpreadBeforeItsVictimsAreChosen(t *testing.T) {
	cluster := fullNodes + nodeDoc("c1") + podDoc("cache-1", "Deployment", "c1", 3, 4, "") +
		basicGroup + trainPods(1, "", "train-0", "train-1", "train-2")
	runCases(t, []commandCase{
		{"on 1.37", cluster, "", "simulate", ExitYes, "3 pods started, 3 evicted"},
		{"on 1.36", on136(cluster), "", "simulate", ExitYes, "3 pods started, 1 evicted"},
	})
}

func TestMembersThatFitKeepTheirNodes(t *testing.T) {
	three := trainPods(3, "", "train-0", "train-1", "train-2")
	equal := fullNodes + nodeDoc("c1") + nodeDoc("c2")
	larger := emptyNodes + largeNodeDoc("c1") + podDoc("db-0", "StatefulSet", "c1", 1, 8, "") + podDoc("batch-1", "Deployment", "c1", 2, 8, "")
	const oneVictim = "1 preemption, 1 eviction"
	runCases(t, []commandCase{
		{"a gang on equal nodes", equal + gangOfTwo + three, "", "simulate", ExitYes, oneVictim},
		{"a gang beside a larger node", larger + gangOfTwo + three, "", "simulate", ExitYes, oneVictim},
		{"a basic group", equal + basicGroup + three, "", "simulate", ExitYes, oneVictim},
		{"a drain", equal + nodeDoc("d1") + basicGroup + trainPod("train-0", "d1", 100, "") + trainPods(3, "", "train-1", "train-2"),
			"", "simulate --what-if node/d1=drain", ExitYes, oneVictim},
	})
}

// One pod fits, the second evicts db-0, and no node is left for the third.
var unevenGroup = emptyNodes + podDoc("db-0", "StatefulSet", "a1", 1, 4, "") + basicGroup + trainPods(3, "", "train-0", "train-1", "train-2")

func TestEachPodOfABasicGroupHasItsOwnAnswer(t *testing.T) {
	for _, c := range []struct {
		pod, state, outcome, node string
		victims, code             int
	}{
		{"train-0", explanation.StateFits, explanation.Fits, "b1", 0, ExitYes},
		{"train-1", explanation.StatePreempts, explanation.Preempt, "a1", 1, ExitYes},
		{"train-2", explanation.StateNoHelp, explanation.Unhelpful, "", 0, ExitNo},
	} {
		check := func(t *testing.T, e explanation.Explanation) {
			if e.State != c.state || e.Outcome != c.outcome || e.Node != c.node || len(e.Victims) != c.victims {
				t.Errorf("state %q, outcome %q, node %q and %d victims, want %+v", e.State, e.Outcome, e.Node, len(e.Victims), c)
			}
		}
		t.Run(c.pod, func(t *testing.T) {
			code, stdout, stderr := run([]byte(unevenGroup), "explain", c.pod, "-f", "-", "-o", "json")
			var e explanation.Explanation
			if err := json.Unmarshal([]byte(stdout), &e); err != nil || code != c.code {
				t.Fatalf("exit code %d, want %d: %v: %s", code, c.code, err, stderr)
			}
			check(t, e)
			if g := e.PodGroup; g == nil || g.MinCount != 1 || g.State != explanation.StatePreempts || len(g.Victims) != 1 {
				t.Errorf("the group has %+v, want a minimum of one and one victim", g)
			}
		})
		t.Run(c.pod+" among all pending pods", func(t *testing.T) {
			_, stdout, stderr := run([]byte(unevenGroup), "explain", "--all-pending", "-f", "-", "-o", "json")
			var list struct{ Items []explanation.Explanation }
			if err := json.Unmarshal([]byte(stdout), &list); err != nil {
				t.Fatalf("%v: %s", err, stderr)
			}
			i := slices.IndexFunc(list.Items, func(e explanation.Explanation) bool { return e.Pod.Name == c.pod })
			if i < 0 {
				t.Fatalf("it is not in %s", stdout)
			}
			check(t, list.Items[i])
		})
	}
}

func TestWhyAPodOfABasicGroupDoesNotRun(t *testing.T) {
	group := emptyNodes + basicGroup
	tooLarge := group + trainPods(3, "", "train-0") + trainPods(5, "", "train-1")
	noneFits := group + trainPods(5, "", "train-0")
	never := group + trainPods(3, neverPreempts, "train-0", "train-1", "train-2")
	cases := []commandCase{
		{"the others take the nodes", unevenGroup, "", "explain train-2", ExitNo, "Cause: it would get a node by itself, but .* PodGroup train"},
		{"the others have taken them", unevenGroup, "", "simulate", ExitNo, "train: 0/2 nodes are available: 2 Insufficient cpu"},
		{"without a change", unevenGroup, "", "explain train-2 --what-if cpu=1", ExitYes, "Without the change: preemption does not help"},
		{"it is too large", tooLarge, "", "explain train-1", ExitNo, "Cause: 0/2 nodes are available: 2 Insufficient cpu"},
		{"no pod fits", noneFits, "", "explain podgroup/train", ExitNo, "none of its pods finds a place.*for member train-0, 0/2 nodes"},
		{"no pod fits in the end", noneFits, "", "explain --all-pending", ExitNo, "train: 0/2 nodes are available: 2 Insufficient cpu"},
		{"the time line", noneFits, "", "simulate --steps", ExitNo, "waits: no place for its group"},
		{"the answer for programs", noneFits, "", "simulate -o json", ExitNo, `"reason": "no place for its group`},
		{"it may not preempt", never, "", "explain train-2", ExitNo, "It gets no node, and may not preempt"},
		{"it may not preempt in the end", never, "", "simulate", ExitNo, "its preemptionPolicy is Never"},
		{"it is gated", group + trainPods(3, hasGate, "train-0"), "", "explain train-0", 3, "does not try it: it has scheduling gates.*If it did"},
		{"the group is empty", group, "", "explain podgroup/train", 3, "none of its pods waits for a node"},
	}
	runCases(t, cases)
	for i := range cases {
		cases[i].want = "gang"
	}
	runSilentCases(t, cases)
}

func TestPodWithANodeNameBypassesItsBasicGroup(t *testing.T) {
	pinned := doc("v1 Pod", "new", podSpec(100, 3, inTrain+"nodeName: a1"))
	runCases(t, []commandCase{
		{"its kubelet rejects it", fullNodes + basicGroup, pinned, "explain", ExitNo, "It does not run on its node"},
		{"it takes no part in the group's plan", fullNodes + basicGroup + trainPods(3, "", "train-0"), pinned, "simulate", ExitNo, "1 pod started, 1 evicted"},
	})
}
