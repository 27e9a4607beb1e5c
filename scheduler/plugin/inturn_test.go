package plugin

import (
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/scheduler/internal/decide"
)

// inTurn has three replicas and a batch pod on one node. The PDB allows one eviction, and urgent pods may
// violate it.
func inTurn() setup {
	s := fourOfWeb()
	s.args.ViolateBudgetsFromPriority, s.args.EvictInTurn = new(int32(100)), "1h"
	s.pods[0], s.budgets[0] = pod("batch", "n1", 5, 500, 0), pdb("web", 3, 1)
	return s
}

func createdAgo(age time.Duration, p *v1.Pod) *v1.Pod {
	p.CreationTimestamp = metav1.NewTime(time.Now().Add(-age))
	return p
}

// wantAwaitsTurn checks that the pod evicts nobody, and returns the node that it is nominated to.
func (b *policyBench) wantAwaitsTurn(p *v1.Pod) string {
	b.t.Helper()
	b.wantHeld(p, decide.RuleBudgets, byWeb)
	return b.result.NominatedNodeName
}

func TestVictimsGoAtThePaceOfTheirPDB(t *testing.T) {
	for name, change := range map[string]func(*setup){
		"an exempt preemptor": func(*setup) {},
		"exact":               func(s *setup) { s.args = Args{EvictInTurn: "1h"} },
		"cross-check":         paths["cross-check"],
		"custom filter":       paths["custom filter"],
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := inTurn()
			change(&s)
			b, a := newPolicyBench(t, s), createdAgo(0, urgent("a"))
			pods := slices.Clone(s.pods)
			for i := 3; i > 1; i-- {
				b.wantEvicts(a, "n1", pods[i].Name)
				b.wantActivated("a")
				if node := b.wantAwaitsTurn(a); node != "n1" {
					t.Fatalf("nominated to %q", node)
				}
				// The victim terminates for long, and its replacement becomes ready elsewhere.
				pods[i] = preempted(pods[i].DeepCopy())
				b.replacePods(s.nodes, pods...)
				b.fatal(b.pods.Add(ready(pod("new-"+pods[i].Name, "elsewhere", 10, 500, 9), "web")))
				b.fatal(b.pdbs.Update(pdb("web", 3, 1)))
				b.wantActivated("a")
			}
			b.wantEvicts(a, "n1", "batch", "web-1")
		})
	}
}

func TestPreemptorsShareTheTurns(t *testing.T) {
	s := guarded()
	s.args, s.nodes, s.pods, s.budgets[0] = inTurn().args, s.nodes[:2], s.pods[:2], pdb("web", 2, 1)
	b := newPolicyBench(t, s)
	b.wantEvicts(createdAgo(0, urgent("a")), "n1", "web-1")
	if node := b.wantAwaitsTurn(createdAgo(0, urgent("b"))); node != "n2" {
		t.Errorf("the second is nominated to %q, want n2", node)
	}
}

// The first pod has its room soon. With the second's nomination beside it, it would wait for the PDB too.
func TestPodThatAwaitsItsTurnDelaysNoEqual(t *testing.T) {
	s := inTurn()
	s.budgets[0] = pdb("web", 3, 0)
	b := newPolicyBench(t, s)
	b.wantEvicts(createdAgo(0, pod("first", "", 100, 500, 0)), "n1", "batch")
	if node := b.wantAwaitsTurn(createdAgo(0, pod("second", "", 100, 500, 0))); node != "" {
		t.Errorf("the second is nominated to %s", node)
	}
}

// This process has not seen the pod before.
func TestRestIsEvictedAtTheDeadline(t *testing.T) {
	t.Parallel()
	s := inTurn()
	s.budgets[0] = pdb("web", 3, 0)
	b := newPolicyBench(t, s)
	a := createdAgo(time.Hour-2*time.Second, urgent("a"))
	b.wantAwaitsTurn(a)
	b.wantActivated("a")
	b.wantEvicts(a, "n1", "batch", "web-1", "web-2", "web-3")
}

func TestWhoIsEvictedInTurn(t *testing.T) {
	all := []string{"batch", "web-1", "web-2", "web-3"}
	since := func(status metav1.ConditionStatus, age time.Duration, allowed int32) func(*setup) {
		return func(s *setup) {
			s.budgets[0] = pdb("web", 3, allowed)
			s.budgets[0].Status.Conditions = []metav1.Condition{
				{Type: policyv1.DisruptionAllowedCondition, Status: status, LastTransitionTime: metav1.NewTime(time.Now().Add(-age))},
			}
		}
	}
	for name, c := range map[string]struct {
		change func(*setup)
		want   []string
	}{
		"the PDB has allowed nothing for long":    {since(metav1.ConditionFalse, 2*time.Hour, 0), all},
		"the PDB has allowed nothing for a while": {since(metav1.ConditionFalse, time.Minute, 0), nil},
		"the PDB has allowed one for long":        {since(metav1.ConditionTrue, 2*time.Hour, 1), []string{"web-3"}},
		"the PDB allows all":                      {func(s *setup) { s.budgets[0] = pdb("web", 3, 3) }, all},
		"the argument is not set":                 {func(s *setup) { s.args.EvictInTurn = "" }, all},
		"the preemptor is not exempt":             {func(s *setup) { s.args.ViolateBudgetsFromPriority = new(int32(101)) }, nil},
		"a victim is protected":                   {func(s *setup) { ready(s.pods[0], "kept") }, nil},
		"the policy is a shadow":                  {func(s *setup) { s.args.Shadow = true }, all},
		"kube-scheduler decides":                  {paths["extender"], all},
		"another scheduler places the replicas": {func(s *setup) {
			for _, p := range s.pods {
				p.Spec.SchedulerName = "other"
			}
		}, all},
	} {
		t.Run(name, func(t *testing.T) {
			s := inTurn()
			c.change(&s)
			newPolicyBench(t, s).wantDeleted("library", createdAgo(0, urgent("a")), c.want...)
		})
	}
}

func TestDeadlineOverridesNoProtection(t *testing.T) {
	s := inTurn()
	b, a := newPolicyBench(t, s), createdAgo(0, urgent("a"))
	b.wantEvicts(a, "n1", "web-3")
	b.replacePods(s.nodes, s.pods[0], s.pods[1], ready(s.pods[2].DeepCopy(), "kept"))
	message := b.wantDeleted("library", createdAgo(2*time.Hour, a))
	if !strings.Contains(message, "neverEvict") || b.result.NominatedNodeName != "" {
		t.Errorf("%q, nominated to %q; want it to give the node back", message, b.result.NominatedNodeName)
	}
}
