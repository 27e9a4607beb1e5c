package situation

import (
	"slices"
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

// Before 1.36 a pod has no field for its group.
func TestGroupsAndDisruptedPodsComeBack(t *testing.T) {
	for release, hasField := range map[string]bool{"1.35": false, "1.36": true} {
		s := awkward()
		s.Release = release
		text, err := s.Objects()
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text, "schedulingGroup") != hasField {
			t.Errorf("for %s, schedulingGroup is written: %t", release, !hasField)
		}
		got, err := Import([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if group, disrupted := got.Pods[0].Group, got.Budgets[0].Disrupted; group != "train" || !slices.Equal(disrupted, []string{"negative"}) {
			t.Errorf("for %s, the group is %q and the disrupted pods are %q", release, group, disrupted)
		}
	}
}

// Kubernetes counts a pod as healthy if it is ready and is not being deleted.
func TestTheStatusOfAnExportedPDB(t *testing.T) {
	web := map[string]string{"app": "web"}
	s := Situation{Pods: []Pod{
		{Labels: web}, {Labels: web}, {Labels: web},
		{Labels: web, NotReady: true}, {Labels: web, Terminating: true}, {Labels: web, Deleted: true}, {Name: "other"},
	}}
	got := s.budgetStatus(&Budget{Labels: web, Allowed: 1})
	if *got.CurrentHealthy != 3 || *got.DesiredHealthy != 2 || *got.ExpectedPods != 4 {
		t.Errorf("%d of %d pods are healthy and %d desired, want 3 of 4 and 2", *got.CurrentHealthy, *got.ExpectedPods, *got.DesiredHealthy)
	}
}

func TestAPlainPendingPodIsExportedWithoutExtras(t *testing.T) {
	if o := (&Pod{Name: "web"}).kubernetes(); o.Status.Conditions != nil || o.Metadata.Annotations != nil {
		t.Errorf("it has the conditions %v and the annotations %v", o.Status.Conditions, o.Metadata.Annotations)
	}
}

// The form refuses such owners, but a saved link may have them.
func TestAnIncompleteOwnerComesBack(t *testing.T) {
	for _, owner := range []string{"/x", "x/", "a/b/c"} {
		s := lastReplica()
		s.Pods[1].Owner = owner
		text, err := s.Objects()
		if err != nil {
			t.Fatal(err)
		}
		got, err := Import([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got.Pods[1].Owner != owner {
			t.Errorf("the owner %q comes back as %q", owner, got.Pods[1].Owner)
		}
	}
}
