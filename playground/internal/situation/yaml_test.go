package situation

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestYAML(t *testing.T) {
	labels := map[string]string{"example.com/app": "no"}
	s := Situation{
		Pending: []Pod{{Name: "web", Priority: 10, CPU: 500, Labels: labels}},
		Budgets: []Budget{{Name: "web", Labels: labels, Allowed: 1, Min: "50%"}},
	}
	const want = `apiVersion: "v1"
items:
  - apiVersion: "v1"
    kind: "Pod"
    metadata:
      labels:
        "example.com/app": "no"
      name: "web"
      namespace: "default"
    spec:
      containers:
        - name: "main"
          resources:
            requests:
              cpu: "500m"
      priority: 10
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
      disruptionsAllowed: 1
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
