package dump

import "testing"

func TestResembles(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"nodeName", "NodeName", true},
		{"priorityClassName", "priority_class_name", true},
		{"replicas", "replica", true},
		{"replicas", "replcas", true},
		{"replicas", "repllicas", true},
		{"replicas", "replikas", true},
		{"replicas", "rpelicas", true},
		{"cpu", "cp", true},
		{"cpu", "pu", true},
		{"minReplicas", "maxReplicas", false},
		{"scheduling.k8s.io", "scheduling.x-k8s.io", false},
		{"requests", "limits", false},
		{"a", "", false},
	} {
		if resembles(c.a, c.b) != c.want || resembles(c.b, c.a) != c.want {
			t.Errorf("%q resembles %q, and the reverse: want %t", c.a, c.b, c.want)
		}
	}
}
