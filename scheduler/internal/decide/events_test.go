package decide

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// A standby takes no notes away. It keeps a bounded number, and knows that it has dropped some.
func TestNotesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEvents()
		namespaces := e.names(func(c *changes) map[types.NamespacedName]bool { return c.namespaces })
		for i := range 10 * maxNotes {
			e.nomination(types.UID(fmt.Sprint(i)), "a", "b", &v1.Pod{})
			namespaces.OnDelete(&v1.Namespace{Name: fmt.Sprint(i)})
			time.Sleep(10 * time.Millisecond)
		}
		if n := e.take(); len(n.claims) > maxNotes || len(n.namespaces) > maxNotes || !n.lost {
			t.Errorf("%d claims and %d names, lost: %t", len(n.claims), len(n.namespaces), n.lost)
		}
	})
}
