package situation

import (
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/controlplane"
)

// awkward has the values that an API server accepts in one form only.
func awkward() Situation {
	labels := map[string]string{"on": "1", "null": "no", "007": "true"}
	return Situation{
		Title: "awkward values", Release: "1.34",
		Nodes: []Node{{Name: "a", CPU: 1000, GPU: 1, Cordoned: true, Labels: labels}},
		Pods: []Pod{
			{Name: "negative", Node: "a", Priority: -5, GPU: 1, Owner: "Job/train", Group: "train", Labels: labels},
			{Name: "critical", Node: "a", Priority: 2_000_001_000, Owner: "DaemonSet/agent", Terminating: true},
			{Name: "highest", Node: "a", Priority: 1_000_000_000, Memory: 0.5, Deleted: true, Unique: true},
		},
		Pending: []Pod{{Name: "eager", Nominated: "a", NodeSelector: labels}, {Name: "patient", Never: true}},
		Budgets: []Budget{{Name: "count", Labels: labels, Max: "1", Disrupted: []string{"negative"}}, {Name: "zero", Min: "0"}, {Name: "share", Min: "50%"}},
	}
}

func TestObjectsOfAwkwardValues(t *testing.T) {
	s := awkward()
	text, err := s.Objects()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		`"maxUnavailable": 1`, `"minAvailable": 0`, `"limits": {`, `"value": 0`, `"apiVersion": "batch/v1"`,
		`"name": "priority-minus-5"`, `"name": "priority-0-never"`, `"priorityClassName": "system-node-critical"`,
	} {
		if !strings.Contains(text, line) {
			t.Errorf("no line %s in:\n%s", line, text)
		}
	}
}

func TestAPIServerAcceptsTheObjects(t *testing.T) {
	plane := controlplane.Start(t)
	for _, s := range append(Presets(), awkward()) {
		t.Run(s.Title, func(t *testing.T) {
			s.Release = plane.Version[len("v"):strings.LastIndex(plane.Version, ".")]
			text, err := s.Objects()
			if err != nil {
				t.Fatal(err)
			}
			plane.Kubectl(t, text, "apply", "-f", "-")
			plane.Kubectl(t, text, "delete", "--force", "--wait=false", "-f", "-")
		})
	}
}
