package tenants

import (
	"testing"

	"example.com/preemption"
)

// crowded has a small pod of ads on n0, and a borrower of priority 50 on n1. Only n1 has room for all 8 GPUs that ads is guaranteed.
func crowded(t *testing.T) *preemption.Cluster {
	return cluster(t, nodes(2, 8), teams(8, 0), pod("small", "ads", 0, 2, "n0"), pod("borrower", "web", 50, 8, "n1"))
}

func TestAClaimLeavesOutLowerTeammatesWithoutEvictingThem(t *testing.T) {
	wantAloneAndAsGang(t, byDefault, crowded(t), pod("urgent", "ads", 51, 8, ""), "borrower", "")
	wantAloneAndAsGang(t, byDefault, crowded(t), pod("urgent", "ads", 50, 8, ""), "", "")
}

func TestAClaimCountsTheTeammatesThatCannotBeEvicted(t *testing.T) {
	urgent := pod("urgent", "ads", 100, 8, "")
	wantAloneAndAsGang(t, sparing("small"), crowded(t), urgent, "", "")
	for allowed, victim := range []string{"", "borrower"} {
		c := crowded(t)
		protect(t, c, int32(allowed), "small")
		wantAloneAndAsGang(t, respectingPDBs, c, urgent, victim, "")
		wantAloneAndAsGang(t, byDefault, c, urgent, "borrower", "") // a PDB is only a preference
	}
}

func TestALimitStillCostsTheTeammate(t *testing.T) {
	c, limited := crowded(t), teams(8, 0)[0]
	limited.Limit = limited.Guarantee
	check(t, c.SetQueue(limited))
	wantAloneAndAsGang(t, byDefault, c, pod("urgent", "ads", 100, 8, ""), "borrower small", "")
}

func TestAClaimClearsNoLowerNomineeElsewhere(t *testing.T) {
	c, small := crowded(t), pod("small", "ads", 0, 2, "")
	small.NominatedNode = "n0"
	check(t, c.UpdatePod(small))
	r := decide(t, c, pod("urgent", "ads", 100, 8, ""))
	want(t, r, "borrower", "")
	if len(r.ClearNominations) > 0 {
		t.Errorf("it clears %v; want no nomination cleared", r.ClearNominations)
	}
}

// With a guarantee of 8 the team would come to borrow, so the borrower ranks like a teammate, and the lower priority goes.
func TestAVictimOfSuchAClaimIsALastResort(t *testing.T) {
	for guarantee, victim := range map[int64]string{8: "own", 16: "borrower"} {
		c := cluster(t, nodes(8, 8), teams(guarantee, 0), pod("own", "ads", 0, 8, "n0"), pod("borrower", "web", 50, 8, "n1"))
		wantAloneAndAsGang(t, byDefault, c, pod("urgent", "ads", 100, 8, ""), victim, "")
	}
}

// The claim is weighed as if the preemptor had no nomination yet, and a lower nominee is a lower teammate.
func TestNominationsDoNotChangeWhoIsALastResort(t *testing.T) {
	own, borrower := pod("own", "ads", 0, 8, "n0"), pod("borrower", "web", 50, 8, "n1")
	urgent := nominated("n0", pod("urgent", "ads", 100, 8, ""))
	want(t, decide(t, cluster(t, nodes(8, 8), teams(16, 0), own, borrower, urgent), urgent), "borrower", "")

	c := cluster(t, nodes(8, 8, 2), teams(8, 0), own, borrower, nominated("n2", pod("small", "ads", 0, 2, "")))
	wantAloneAndAsGang(t, byDefault, c, pod("urgent", "ads", 100, 8, ""), "own", "")
}

// The search for spare replicas rejects the teammate, which is a last replica too. That must not cost the claim.
func TestSparingALastReplicaCostsNoClaim(t *testing.T) {
	replica := func(service string, p *preemption.Pod) *preemption.Pod {
		p.Owner = preemption.Owner{Kind: "ReplicaSet", Name: service}
		return p
	}
	lone := replica("lone", pod("lone", "web", 0, 8, "n1"))
	lone.Start = noon
	c := cluster(t, nodes(2, 8, 8, 1), teams(8, 0), replica("small", pod("small", "ads", 0, 2, "n0")), lone,
		replica("shop", pod("shop-2", "web", 0, 8, "n2")), replica("shop", pod("shop-1", "web", 0, 1, "n3")))
	wantAloneAndAsGang(t, byDefault, c, pod("urgent", "ads", 100, 8, ""), "shop-2", "")
}

func withCPUs(p *preemption.Pod) *preemption.Pod {
	p.Requests[preemption.CPU] = 8000
	return p
}

// shortOfCPUs has one node, on which only one pod of withCPUs fits. The teams are guaranteed only GPUs.
func shortOfCPUs(t *testing.T, resident *preemption.Pod) *preemption.Cluster {
	n := nodes(4)
	n[0].Allocatable[preemption.CPU] = 8000
	return cluster(t, n, teams(2, 2), withCPUs(resident))
}

func TestPriorityDecidesWhereNoGuaranteeIsAtStake(t *testing.T) {
	for name, x := range map[string]struct {
		priority int32
		gpus     int64
		victim   string
	}{
		"a lower pod": {1, 0, "nightly"}, "an equal pod": {1000, 0, ""}, "a guaranteed GPU pod": {1, 2, ""}, "a borrowing GPU pod": {1, 4, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := shortOfCPUs(t, pod("nightly", "web", x.priority, x.gpus, "n0"))
			wantAloneAndAsGang(t, byDefault, c, withCPUs(pod("hotfix", "ads", 1000, 0, "")), x.victim, "")
		})
	}
}

func TestAByPriorityPodWithoutAGPUEvictsOnlyABorrower(t *testing.T) {
	for gpus, victim := range map[int64]string{2: "", 4: "nightly"} {
		c := shortOfCPUs(t, pod("nightly", "web", 1, gpus, "n0"))
		check(t, c.SetQueue(&preemption.Queue{Name: "old", ByPriority: true}))
		wantAloneAndAsGang(t, byDefault, c, withCPUs(pod("hotfix", "old", 1000, 0, "")), victim, "")
	}
}

func TestPriorityDecidesAmongNomineesWhereNoGuaranteeIsAtStake(t *testing.T) {
	for priority, cleared := range map[int32]string{1: "nightly", 1000: ""} {
		nightly := pod("nightly", "web", priority, 0, "")
		nightly.NominatedNode = "n0"
		r := decide(t, shortOfCPUs(t, nightly), withCPUs(pod("hotfix", "ads", 1000, 0, "")))
		if got := names(r.ClearNominations); got != cleared || (r.Outcome == preemption.OutcomeFits) != (cleared != "") {
			t.Errorf("beside priority %d the outcome is %v, and it clears [%s]; want [%s]", priority, r.Outcome, got, cleared)
		}
	}
}
