package combinations

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// adding returns an extender that adds pods to the victims of node a, as one that frees a GPU card does.
func adding(ignorable bool, added ...*preemption.Pod) []preemption.Extender {
	process := func(_ context.Context, _ *preemption.Pod, shown []*preemption.Candidate) (kept []*preemption.Candidate, _ error) {
		for _, k := range shown {
			changed := *k
			for _, p := range added {
				if k.Node.Name == "a" {
					changed.Victims = append(slices.Clone(changed.Victims), &preemption.Victim{Pods: list(p), Nodes: list(k.Node)})
				}
			}
			kept = append(kept, &changed)
		}
		return kept, nil
	}
	return list(preemption.Extender{Name: "cards", Ignorable: ignorable, Process: process})
}

// Without an extender, batch is evicted from node a. Node b is the second choice.
func besideADatabase(queues []*preemption.Queue) (s state, batch, db *preemption.Pod) {
	batch, db = pod("batch", "", "a", 1, gpus(4)), pod("db", "", "a", 20, gpus(4))
	db.UID, db.Labels = "db-2", map[string]string{"app": "db"}
	return state{Nodes: machines("a", "b"), Queues: queues, Pods: list(batch, db, pod("web", "", "b", 50, gpus(8)))}, batch, db
}

var withAndWithoutTenants = [][]*preemption.Queue{nil, list(queue("unused", nil))}

// wantDecision asks both ways, and commits the decision. want is the pods to delete with the violations, or a part of the error.
func wantDecision(t *testing.T, what string, e preemption.Evaluator, s state, want string) {
	t.Helper()
	for way, decide := range fixture.BothWays(&e) {
		c := cluster(t, s)
		r, err := decide(t.Context(), c, pod("train", "", "", 100, gpus(4)))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(r.Delete, r.Violations, c.Commit(r) == nil)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s, %d queues, %s: %s, want %s", what, len(s.Queues), way, got, want)
		}
	}
}

func TestExtendersVictimsPassEligibleAndAccept(t *testing.T) {
	for _, queues := range withAndWithoutTenants {
		s, _, db := besideADatabase(queues)
		unlabelled := db.Clone()
		unlabelled.Labels, unlabelled.Priority = nil, 0
		noDatabase := func(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) preemption.Status {
			if slices.Contains((&preemption.Candidate{Victims: victims}).Pods(), db) {
				return preemption.Status{Code: preemption.Unschedulable}
			}
			return preemption.Status{}
		}
		sparesPriority20 := func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool { return v.Priority != 20 }
		for _, named := range list(db, unlabelled) {
			wantDecision(t, "no protection", preemption.Evaluator{Extenders: adding(false, named)}, s, "[ns/batch ns/db] 0 true")
			for what, e := range map[string]preemption.Evaluator{
				"SpareSelected": {Eligible: preemption.SpareSelected(&preemption.Selector{MatchLabels: db.Labels})},
				"by priority":   {Eligible: sparesPriority20},
				"Accept":        {Accept: noDatabase},
			} {
				e.Extenders = adding(false)
				wantDecision(t, what+" with nothing added", e, s, "[ns/batch] 0 true")
				e.Extenders = adding(false, named)
				wantDecision(t, what, e, s, "[ns/web] 0 true")
			}
		}
	}
}

func TestExtenderThatNamesAStalePodHasMadeAnError(t *testing.T) {
	for _, queues := range withAndWithoutTenants {
		s, _, db := besideADatabase(queues)
		earlier, moved, pending := db.Clone(), pod("web", "", "a", 50, gpus(8)), pod("pending", "", "", 1, gpus(1))
		earlier.UID, s.Pods = "db-1", append(s.Pods, pending)
		for _, stale := range list(pod("gone", "", "a", 1, gpus(1)), earlier, moved, pending) {
			wantDecision(t, stale.Name, preemption.Evaluator{Extenders: adding(false, stale)}, s, "extender cards: it returned the victim "+stale.String())
			wantDecision(t, stale.Name+", ignorable", preemption.Evaluator{Extenders: adding(true, stale)}, s, "[ns/batch] 0 true")
		}
	}
}

func TestExtendersVictimsAreCountedOnceAndExactly(t *testing.T) {
	for _, queues := range withAndWithoutTenants {
		s, batch, db := besideADatabase(queues)
		s.Nodes, s.Pods = s.Nodes[:1], s.Pods[:2]
		s.DisruptionBudgets = list(&preemption.PodDisruptionBudget{Namespace: db.Namespace, Name: "db", Selector: &preemption.Selector{MatchLabels: db.Labels}})
		e := preemption.Evaluator{Budgets: preemption.BudgetsExact, Extenders: adding(false, db, batch, db)}
		wantDecision(t, "twice", e, s, "[ns/batch ns/db] 1 true")
	}
}

func TestExtenderWithoutProcessIsAnError(t *testing.T) {
	s, _, _ := besideADatabase(nil)
	wantDecision(t, "nil", preemption.Evaluator{Extenders: list(preemption.Extender{Ignorable: true})}, s, "Extenders[0].Process is nil")
}

func TestExtenderCannotSplitAnAtomicGroup(t *testing.T) {
	for _, queues := range withAndWithoutTenants {
		s, _, db := besideADatabase(queues)
		replica := pod("replica", "", "b", 20, gpus(0))
		inGroup("db", db, replica)
		s.Pods, s.PodGroups = append(s.Pods, replica), list(group("db", 0))
		wantDecision(t, "a part", preemption.Evaluator{Extenders: adding(false, db)}, s, "[ns/web] 0 true")
		wantDecision(t, "the whole", preemption.Evaluator{Extenders: adding(false, db, replica)}, s, "[ns/batch ns/db ns/replica] 0 true")
		replica.Termination = preemption.TerminatingOther
		wantDecision(t, "all that runs", preemption.Evaluator{Extenders: adding(false, db)}, s, "[ns/batch ns/db] 0 true")
		wantDecision(t, "nothing that runs", preemption.Evaluator{Extenders: adding(false, replica)}, s, "[ns/batch] 0 true")
	}
}

func TestRefusalByAnExtenderIsNotCutShort(t *testing.T) {
	s, _, _ := besideADatabase(nil)
	keepNone := func(context.Context, *preemption.Pod, []*preemption.Candidate) ([]*preemption.Candidate, error) {
		return nil, nil
	}
	e := preemption.Evaluator{Victims: preemption.VictimsBest, Extenders: list(preemption.Extender{Process: keepNone})}
	r, err := e.Preempt(t.Context(), cluster(t, s), pod("train", "", "", 100, gpus(4)))
	if err != nil || r.CutShort || r.Reason != preemption.ReasonNoCandidate {
		t.Errorf("the result is %+v and the error %v, want the extenders' refusal", r, err)
	}
}
