package decide

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOnlyARejectionOnAClearedNodeCounts(t *testing.T) {
	for name, change := range map[string]func(*v1.Pod){
		"rejected":           func(*v1.Pod) {},
		"rejected elsewhere": func(p *v1.Pod) { p.Spec.NodeName = "other" },
		"ended":              func(p *v1.Pod) { p.Status.StartTime = new(metav1.Now()) },
		"deleted":            func(p *v1.Pod) { p.DeletionTimestamp = new(metav1.Now()) },
		"never bound":        func(p *v1.Pod) { p.Spec.NodeName, p.Status.NominatedNodeName = "", "cleared" },
	} {
		d := &Decider{}
		d.cleared.byName, d.refills.byName = map[string]time.Time{"cleared": time.Now()}, map[string]time.Time{}
		pod := &v1.Pod{Spec: v1.PodSpec{NodeName: "cleared"}}
		change(pod)
		d.noteRejection(pod)
		if nodes := d.refills.names(); (len(nodes) > 0) != (name == "rejected") {
			t.Errorf("%s: the nodes %v are passed over", name, nodes)
		}
	}
}
