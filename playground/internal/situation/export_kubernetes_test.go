package situation

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"example.com/preemption/internal/testkit/controlplane"
)

func TestYAML(t *testing.T) {
	labels := map[string]string{"example.com/app": "no"}
	s := Situation{
		Pending: []Pod{{Name: "web", Priority: 10, CPU: 500, Labels: labels}},
		Budgets: []Budget{{Name: "web", Labels: labels, Allowed: 1, Min: "50%"}},
	}
	const want = `apiVersion: "v1"
items:
  - apiVersion: "scheduling.k8s.io/v1"
    kind: "PriorityClass"
    metadata:
      name: "priority-10"
    value: 10
  - apiVersion: "v1"
    kind: "Pod"
    metadata:
      labels:
        "example.com/app": "no"
      name: "web"
      namespace: "default"
    spec:
      containers:
        - image: "pause"
          name: "main"
          resources:
            requests:
              cpu: "500m"
      priority: 10
      priorityClassName: "priority-10"
  - apiVersion: "policy/v1"
    kind: "PodDisruptionBudget"
    metadata:
      name: "web"
      namespace: "default"
    spec:
      minAvailable: "50%"
      selector:
        matchLabels:
          "example.com/app": "no"
    status:
      currentHealthy: 0
      desiredHealthy: 0
      disruptionsAllowed: 1
      expectedPods: 0
kind: "List"
`
	got, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// awkward has the values that an API server accepts in one form only.
func awkward() Situation {
	labels := map[string]string{"on": "1", "null": "no", "007": "true"}
	return Situation{
		Title: "awkward values", Release: "1.34",
		Nodes: []Node{{Name: "a", CPU: 1000, GPU: 1, Cordoned: true, Labels: labels}},
		Pods: []Pod{
			{Name: "negative", Node: "a", Priority: -5, GPU: 1, Owner: "Job/train", Group: "train", Labels: labels},
			{Name: "critical", Node: "a", Priority: 2_000_001_000, Owner: "DaemonSet/agent", Terminating: true},
			{Name: "highest", Node: "a", Priority: 1_000_000_000},
		},
		Pending: []Pod{{Name: "eager", Nominated: "a", NodeSelector: labels}, {Name: "patient", Never: true}},
		Budgets: []Budget{{Name: "count", Labels: labels, Max: "1"}, {Name: "zero", Min: "0"}, {Name: "share", Min: "50%"}},
	}
}

func TestYAMLOfAwkwardValues(t *testing.T) {
	s := awkward()
	text, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		`maxUnavailable: 1`, `minAvailable: 0`, `"on": "1"`, `"007": "true"`, `limits:`, `value: 0`, `apiVersion: "batch/v1"`,
		`name: "priority-minus-5"`, `name: "priority-0-never"`, `priorityClassName: "system-node-critical"`,
	} {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("no line %s in:\n%s", line, text)
		}
	}
}

func TestAPIServerAcceptsYAML(t *testing.T) {
	plane := controlplane.Start(t)
	for _, s := range append(Presets(), awkward()) {
		t.Run(s.Title, func(t *testing.T) {
			s.Release = plane.Version[len("v"):strings.LastIndex(plane.Version, ".")]
			text, err := s.YAML()
			if err != nil {
				t.Fatal(err)
			}
			plane.Kubectl(t, text, "apply", "-f", "-")
			plane.Kubectl(t, text, "delete", "--force", "--wait=false", "-f", "-")
		})
	}
}
