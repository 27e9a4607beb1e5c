package ledger

import (
	"testing"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
)

func TestOneForEachScheduler(t *testing.T) {
	ours, other := informers.NewSharedInformerFactory(fake.NewSimpleClientset(), 0), informers.NewSharedInformerFactory(fake.NewSimpleClientset(), 0)
	if err := For(t.Context(), ours).Enable(); err != nil {
		t.Fatal(err)
	}
	if !For(t.Context(), ours).Enabled() || For(t.Context(), other).Enabled() {
		t.Error("want one ledger for each scheduler")
	}
}
