package tenants

import (
	"strings"
	"testing"

	"example.com/preemption"
)

func queue(name, parent string, guarantee int64) *preemption.Queue {
	return &preemption.Queue{Name: name, Parent: parent, Guarantee: preemption.Resources{gpu: guarantee}}
}

// wantReason wants a pod to stay pending, and Examine to say why.
func wantReason(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod, reason string) {
	t.Helper()
	x, err := e.Examine(t.Context(), c, p)
	check(t, err)
	if x.Outcome != preemption.OutcomeUnhelpful || !strings.Contains(x.Explain(), reason) {
		t.Errorf("want a refusal with %q in:\n%s", reason, x.Explain())
	}
}

// The preemptor would need all of n0, where it may not evict its equal teammate either.
func TestARefusalNamesEachRuleThatIsInTheWay(t *testing.T) {
	queues := teams(4, 16)
	queues[0].Guarantee[preemption.CPU], queues[1].Guarantee[preemption.CPU] = 0, 8000
	for reason, small := range map[string]*preemption.Pod{
		"Rank rule: queue ads keeps these pods":     pod("small", "ads", 0, 1, "n1"),
		"Borrowed rule: queue ads keeps these pods": withCPUs(pod("small", "ads", 0, 0, "n1")),
	} {
		all := nodes(8, 1)
		all[0].Allocatable[preemption.CPU], all[1].Allocatable[preemption.CPU] = 8000, 8000
		c := cluster(t, all, queues, pod("urgent", "ads", 100, 4, "n0"), pod("peer", "web", 100, 4, "n0"), small)
		wantReason(t, byDefault, c, withCPUs(pod("new", "web", 100, 8, "")), reason)
	}
}

// Ml is guaranteed 4 GPUs, and would use 7. The lower teammate counts, because it cannot be evicted. CPUs are no obstacle.
func TestARefusalSaysByHowMuchAParentIsOver(t *testing.T) {
	queues := []*preemption.Queue{queue("ml", "", 4), queue("ads", "ml", 0), queue("research", "ml", 0), queue("web", "", 0)}
	queues[0].Limit = preemption.Resources{preemption.CPU: 8000}
	c := cluster(t, nodes(4, 3), queues, pod("borrower", "web", 0, 4, "n0"), pod("small", "ads", 0, 2, "n1"), pod("sibling", "research", 0, 1, "n1"))
	wantReason(t, sparing("small"), c, pod("new", "ads", 100, 4, ""), "Claim rule: queue ml would be over its guarantee of gpu by 3")
}

// Ads is guaranteed 2 GPUs, and would use 6 if its lower pod cannot be evicted. The refusal is certain without a look at that pod.
func TestARefusalDoesNotUnderstateByHowMuchATeamIsOver(t *testing.T) {
	const reason = "Claim rule: queue ads would be over its guarantee of gpu by "
	for priority, excess := range map[int32]string{0: "at least 2,", 100: "4,"} {
		c := cluster(t, nodes(4, 2), teams(2, 0), pod("borrower", "web", 0, 4, "n0"), pod("small", "ads", priority, 2, "n1"))
		wantReason(t, sparing("small"), c, pod("new", "ads", 100, 4, ""), reason+excess)
	}
}

// Evicting the borrower would keep org within its limit, but no eviction can give ads a claim against it.
func TestALimitIsTheReasonIfNoClaimCanBeEarned(t *testing.T) {
	for name, queues := range map[string][]*preemption.Queue{
		"the team uses its guarantee":         {queue("ads", "org", 4)},
		"the pod is too large for its parent": {queue("ml", "org", 3), queue("ads", "ml", 0)},
	} {
		t.Run(name, func(t *testing.T) {
			queues = append(queues, queue("web", "org", 0), &preemption.Queue{Name: "org", Limit: preemption.Resources{gpu: 8}})
			c := cluster(t, nodes(4, 4), queues, pod("borrower", "web", 0, 4, "n0"), pod("peer", "ads", 100, 4, "n1"))
			wantReason(t, byDefault, c, pod("new", "ads", 100, 4, ""), "preemption does not help: Limit rule: queue org would be over its limit of gpu by 4")
		})
	}
}
