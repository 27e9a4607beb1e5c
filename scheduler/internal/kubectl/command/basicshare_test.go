package command

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

// Each pod evicts the pod of one node. That on b1 has a PDB, and the node c1 could be cleared too.
func TestEachPodOfABasicGroupReportsItsShare(t *testing.T) {
	cluster := fullNodes + pdbDoc("batch", "minAvailable: 1", 0) + nodeDoc("c1") + podDoc("cache-1", "Deployment", "c1", 3, 4, "") +
		basicGroup + trainPods(3, "", "train-0", "train-1")
	want := []string{"train-0 a1 db-0 0", "train-1 b1 batch-1 1"}
	share := func(pod, node string, violations int, victims ...string) string {
		return fmt.Sprint(pod, " ", node, " ", strings.Join(victims, ","), " ", violations)
	}
	names := func(references []explanation.Reference) (list []string) {
		for _, r := range references {
			list = append(list, r.Name)
		}
		return list
	}
	victims := func(all []explanation.Victim) (list []string) {
		for _, v := range all {
			list = append(list, v.Name)
		}
		return list
	}
	got := map[string][]string{}
	add := func(field, share string) { got[field] = append(got[field], share) }
	addCandidates := func(field string, e explanation.Explanation) {
		if len(e.Candidates) != 2 || e.Candidates[1].Node != "c1" {
			t.Fatalf("%s has the candidates %v, want its own node and c1", e.Pod.Name, e.Candidates)
		}
		add(field, share(e.Pod.Name, e.Candidates[0].Node, e.Candidates[0].PDBViolations, names(e.Candidates[0].Victims)...))
	}

	list, _, _ := ask[explanation.List](t, cluster, "explain --all-pending")
	for _, e := range list.Items {
		add("victims", share(e.Pod.Name, e.Node, e.PDBViolations, victims(e.Victims)...))
		for _, a := range e.PodGroup.Assignments {
			add("podGroup", share(a.Name, a.Node, e.PodGroup.PDBViolations, victims(e.PodGroup.Victims)...))
		}
		addCandidates("candidates", e)
		own, _, _ := ask[explanation.Explanation](t, cluster, "explain "+e.Pod.Name)
		addCandidates("candidates of one pod", own)
		if !strings.HasSuffix(e.Message, "preempting 2 victims") || len(own.Victims) != 2 {
			t.Errorf("the event is %q, and the answer for the pod has %d victims: want those of the group", e.Message, len(own.Victims))
		}
	}
	played, _, _ := ask[explanation.Simulation](t, cluster, "simulate")
	for _, e := range played.Events {
		if e.Kind == "preempts" {
			add("events", share(e.Pod.Name, e.Node, e.PDBViolations, names(e.Pods)...))
		}
	}
	for i, p := range played.Preemptions {
		violations := slices.DeleteFunc(slices.Clone(played.Violations), func(v explanation.SimulatedViolation) bool { return v.Preemption != i })
		add("preemptions of "+p.PodGroup, share(p.By.Name, p.Node, len(violations), names(p.Victims)...))
	}
	for _, field := range []string{"victims", "podGroup", "candidates", "candidates of one pod", "events", "preemptions of train"} {
		if !slices.Equal(got[field], want) {
			t.Errorf("%s: %q, want %q", field, got[field], want)
		}
	}
	runCases(t, []commandCase{
		{"who evicts", cluster, "", "can-evict batch-1 -o name", ExitNo, "^pod/train-1\n"},
		{"where the victims go", cluster, "", "explain train-1", ExitYes, "would go: nowhere: default/db-0, default/batch-1"},
	})
}

func TestABasicGroupDoesNotInflateTheOutput(t *testing.T) {
	for name, c := range map[string]struct{ nodes, podsPerNode int }{"a node each": {40, 1}, "shared nodes": {10, 4}} {
		cluster := basicGroup
		for i := range c.nodes * c.podsPerNode {
			node := fmt.Sprint("a", i%c.nodes)
			if i < c.nodes {
				cluster += nodeDoc(node)
			}
			cluster += podDoc(fmt.Sprint("batch-", i), "Job", node, 1, 4/c.podsPerNode, "") + trainPods(4/c.podsPerNode, "", fmt.Sprint("train-", i))
		}
		for _, args := range []string{"simulate", "explain --all-pending"} {
			_, alone, _ := ask[any](t, withoutGroup(cluster), args)
			_, grouped, _ := ask[any](t, cluster, args)
			if grouped > alone*5/4 {
				t.Errorf("%s, %s: %d bytes, and %d without the group", name, args, grouped, alone)
			}
		}
	}
}

func TestAnswersSayThatTheyJudgeAMemberAlone(t *testing.T) {
	cases := func(group string) []commandCase {
		cluster := fullNodes + group + trainPods(3, "", "train-0", "train-1")
		running := emptyNodes + group + trainPod("train-0", "a1", 100, "")
		return []commandCase{
			{"capacity", running, doc("v1 Pod", "new", podSpec(100, 3, inTrain)), "capacity", ExitYes, "capacity judges the pod alone"},
			{"min-priority", cluster, "", "explain train-0 --min-priority", ExitYes, "--min-priority judges the pod alone"},
			{"steps", cluster, "", "explain train-0 --steps", ExitYes, "Node by node, for the pod alone"},
			{"steps of all pods", cluster, "", "explain --all-pending --steps", ExitYes, "Node by node, for the pod alone"},
		}
	}
	runCases(t, cases(basicGroup))
	runCases(t, cases(gangOfTwo))
	for _, change := range []func(string) string{withoutGroup, on136} {
		single := cases(basicGroup)
		for i, c := range single {
			single[i].cluster, single[i].manifest = change(c.cluster), change(c.manifest)
		}
		runSilentCases(t, single)
	}
}
