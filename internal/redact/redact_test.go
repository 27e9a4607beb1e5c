package redact_test

import (
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/redact"
)

const protected = preemption.ReasonProtectedBy

func TestOnlyPDBsOfOtherNamespacesAreHidden(t *testing.T) {
	for text, want := range map[string]string{
		protected + "shop/web":        protected + "shop/web",
		protected + "payroll/db":      redact.ForeignPDB,
		protected + "shop-test/web":   redact.ForeignPDB,
		protected + "payroll/db.v2.":  redact.ForeignPDB + ".",
		protected + "payroll/db; cut": redact.ForeignPDB + "; cut",
		"1 " + protected + "payroll/shop, 2 " + protected + "shop/payroll.": "1 " + redact.ForeignPDB + ", 2 " + protected + "shop/payroll.",
		"1 Insufficient example.com/gpu.":                                   "1 Insufficient example.com/gpu.",
	} {
		if got := redact.Text(text, "shop"); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestOnlyWorkloadsOfOtherNamespacesAreHidden(t *testing.T) {
	victim := &preemption.Pod{Namespace: "payroll", Name: "db-0", Owner: preemption.Owner{Kind: "StatefulSet", Name: "db"}}
	accept := preemption.VictimsPerOwner(func(string, preemption.Owner) int { return 0 })
	reason := accept(nil, nil, []*preemption.Victim{preemption.NewPodVictim(victim, &preemption.Node{})}).Message() + "."
	for reader, want := range map[string]string{"payroll": reason, "pay": "Victims would be more than 0 of a workload in another namespace."} {
		if got := redact.Text(reason, reader); got != want {
			t.Errorf("the readers of %s see %q, want %q", reader, got, want)
		}
	}
}

func TestHiddenReasonsOfANodeAreListedOnce(t *testing.T) {
	got := redact.Reasons([]string{protected + "a/x", protected + "shop/web", protected + "b/y"}, "shop")
	if want := []string{redact.ForeignPDB, protected + "shop/web"}; !slices.Equal(got, want) {
		t.Errorf("the reasons are %q, want %q", got, want)
	}
}
