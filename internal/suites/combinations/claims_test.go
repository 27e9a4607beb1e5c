package combinations

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// scatteredSibling has a team "ads" that uses none of its 8 GPUs. Its sibling "lab" borrows one GPU on
// each of many nodes, and a stranger borrows the whole first node.
func scatteredSibling(nodes int, parent resources) state {
	s := state{Nodes: manyMachines(nodes+1, 1), Queues: list(
		queue("ml", parent), below("ml", queue("ads", gpus(8))), below("ml", queue("lab", resources{gpu: 0})),
		queue("steady", gpus(int64(8*nodes))), queue("stranger", nil),
	)}
	s.Pods = slices.Concat(onEach(s.Nodes[:1], 1, "stranger", 0, gpus(8)),
		onEach(s.Nodes[1:], 1, "steady", 0, gpus(7)), onEach(s.Nodes[1:], 1, "lab", 0, gpus(1)))
	return s
}

func TestOwnGuaranteeIsEnoughToReclaim(t *testing.T) {
	for _, nodes := range list(24, 48) {
		c := cluster(t, scatteredSibling(nodes, gpus(8)))
		wantDeleted(t, askEveryWay(t, byDefault, c, pod("train", "ads", "", 0, gpus(8))), "stranger")
	}
}

func TestSiblingThatSharesNodesDoesNotBlockAGuarantee(t *testing.T) {
	s := state{Nodes: manyMachines(12, 1), Queues: list(
		queue("ml", gpus(16)), below("ml", queue("ads", gpus(8))), below("ml", queue("lab", gpus(8))),
		queue("spare", nil),
	)}
	s.Pods = slices.Concat(onEach(s.Nodes, 4, "lab", 0, gpus(1)), onEach(s.Nodes, 4, "spare", 0, gpus(1)))
	answers := askEveryWay(t, byDefault, cluster(t, s), pod("train", "ads", "", 100, gpus(8)))
	wantDeleted(t, answers, slices.Concat(times(4, "lab"), times(4, "spare"))...)
}

func TestNoClaimPassesAParentThatCaps(t *testing.T) {
	for _, parent := range list(gpus(4), resources{gpu: 0}) {
		c := cluster(t, scatteredSibling(2, parent))
		wantNoPlan(t, askEveryWay(t, byDefault, c, pod("train", "ads", "", 0, gpus(8))))
	}
}

// The team asks for more than its own guarantee, and its idle sibling's guarantee covers the rest.
func TestParentsGuaranteeGivesAClaim(t *testing.T) {
	s := state{Nodes: machines("a1"), Queues: list(
		queue("ml", nil), below("ml", queue("ads", gpus(4))), below("ml", queue("lab", gpus(4))), queue("web", nil),
	)}
	s.Pods = onEach(s.Nodes, 1, "web", 0, gpus(8))
	wantDeleted(t, askEveryWay(t, byDefault, cluster(t, s), pod("train", "ads", "", 0, gpus(8))), "web")
}

func TestChildrenAboveTheirParentAreWarnedOf(t *testing.T) {
	for parent, warnings := range map[int64]int{16: 0, 15: 1, 8: 1, 7: 2} {
		got := cluster(t, state{Queues: list(
			queue("ml", gpus(parent)), below("ml", queue("ads", gpus(8))), below("ml", queue("lab", gpus(8))),
		)}).Warnings()
		if len(got) != warnings || warnings == 1 && !strings.Contains(got[0].String(), "guaranteed 16 of "+gpu) {
			t.Errorf("a parent with %d GPUs: got %v, want %d warnings", parent, got, warnings)
		}
	}
}

// overLimit has a queue that uses 400 GPUs, and whose limit has been lowered since.
func overLimit(limit int64) state {
	s := state{Nodes: manyMachines(51, 1), Queues: list(queue("ads", gpus(0)))}
	s.Queues[0].Limit = resources{gpu: limit}
	s.Pods = onEach(s.Nodes[1:], 8, "ads", 0, gpus(1))
	return s
}

func TestOnePodDoesNotPayForALoweredLimit(t *testing.T) {
	c, urgent := cluster(t, overLimit(200)), pod("urgent", "ads", "", 100, gpus(1))
	wantDeleted(t, askEveryWay(t, byDefault, c, urgent), "ads")
	wantNoPlan(t, askEveryWay(t, byDefault, c, pod("ordinary", "ads", "", 0, gpus(1))))

	// Its nomination keeps the quota that its victim has freed, so it does not evict a second pod.
	commit(t, c, urgent)
	wantDeleted(t, askEveryWay(t, byDefault, c, urgent))
}

func TestLimitOfZeroAdmitsNobody(t *testing.T) {
	c := cluster(t, overLimit(0))
	want(t, "outcome", askPod(t, byDefault, c, pod("urgent", "ads", "", 100, gpus(1))).Outcome,
		preemption.OutcomeUnhelpful)
}

// The team's parent caps it, and has a claim to node b once the sibling's pods on node a are evicted. Pending pods
// make that look like many evictions, which must not end in a refusal that is called exact.
func TestPendingPodsDoNotHideAClaimFromTheExactSearch(t *testing.T) {
	for _, pending := range list(0, 200) {
		s := state{
			Nodes: machines("a", "b"), Queues: list(
				queue("ml", gpus(1)), below("ml", queue("ads", gpus(8))), below("ml", queue("search", nil)), queue("lab", nil),
			),
			Pods: append(pods(2, "sibling", "search", "a", 1, gpus(4)), pod("borrower", "lab", "b", 5, gpus(8))),
		}
		s.Pods = append(s.Pods, pods(pending, "waiting", "ads", "", 1, gpus(1))...)
		train := pod("train", "ads", "", 10, gpus(1))
		train.NodeSelector = map[string]string{"host": "b"}
		r := askGang(t, byDefault, cluster(t, s), gang("job", 10, train), preemption.BestPlacement{})
		want(t, "the number of victims in "+r.Explain(), len(r.Delete), 3)
	}
}

// Lab has taken the parent of ads far over its guarantee, and the PDB of its pods allows nothing. Evicting the borrower would
// save one of them, but the claim to it would cost eight more.
func TestNoClaimIsEarnedIfFewerSiblingsPodsWillDo(t *testing.T) {
	for _, elsewhere := range list(10, 0) {
		s := state{Nodes: list(node("large", gpus(int64(13-elsewhere)))), Queues: list(
			queue("ml", justGPUs(5)), below("ml", queue("ads", justGPUs(8))), below("ml", queue("lab", nil)), queue("web", nil),
		)}
		for i := range elsewhere {
			s.Nodes = append(s.Nodes, node(fmt.Sprint("small", i), gpus(1)))
		}
		s.Pods = append(onEach(s.Nodes[1:], 1, "lab", 0, gpus(1)), pods(12-elsewhere, "lab", "lab", "large", 0, gpus(1))...)
		for _, p := range s.Pods {
			p.Namespace, p.Labels = "apps", map[string]string{"app": "0"}
		}
		s.Pods, s.DisruptionBudgets = append(s.Pods, pod("borrower", "web", "large", 0, gpus(1))), list(appPDB(0, 0))
		wantDeleted(t, askEveryWay(t, byDefault, cluster(t, s), pod("urgent", "ads", "", 100, gpus(2))), "lab", "lab")
	}
}
