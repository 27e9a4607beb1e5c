package situation

import (
	"fmt"
	"strings"
	"testing"
)

// importShop imports three full nodes of one pod each. A PDB of the namespace shop allows no disruption.
func importShop(t *testing.T, kubelet, selector string) (*Situation, []string) {
	t.Helper()
	pod := func(namespace, app, node string, priority int) string {
		return fmt.Sprintf(`{"kind": "Pod", "metadata": {"namespace": %q, "name": %q, "labels": {"app": %[2]q}},
			"spec": {"nodeName": %q, "priority": %d, "containers": [{"resources": {"requests": {"cpu": "1"}}}]},
			"status": {"startTime": "2025-03-04T05:06:07Z"}}`, namespace, app, node, priority)
	}
	items := []string{
		pod("shop", "web", "a", 1), pod("staging", "web", "b", 2), pod("shop", "cache", "c", 3), pod("shop", "api", "", 9),
		`{"kind": "PodDisruptionBudget", "metadata": {"namespace": "shop", "name": "web"}, "spec": {"selector": ` + selector + `}}`,
	}
	for _, node := range []string{"a", "b", "c"} {
		items = append(items, fmt.Sprintf(`{"kind": "Node", "metadata": {"name": %q},
			"status": {"allocatable": {"cpu": "1"}, "nodeInfo": {"kubeletVersion": %q}}}`, node, kubelet))
	}
	s, err := Import([]byte(`{"kind": "List", "items": [` + strings.Join(items, ",") + `]}`))
	if err != nil {
		t.Fatal(err)
	}
	s.Rules = ""
	return s, s.Notes
}

func TestImportedPDBCoversItsOwnNamespace(t *testing.T) {
	for _, tc := range []struct {
		kubelet, selector, victim string
		notes                     int
	}{
		{"v1.34.3", `{"matchLabels": {"app": "web"}}`, "staging.web", 0},
		{"v1.34.3", `{"matchLabels": {"app": "cache"}}`, "web", 0},
		{"v1.34.3", `{}`, "web", 1},
		{"v1.38.0", `{}`, "staging.web", 1},
	} {
		s, notes := importShop(t, tc.kubelet, tc.selector)
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if strings.Join(d.Victims, " ") != tc.victim || d.Violations > 0 || len(notes) != tc.notes {
			t.Errorf("%+v: victims %v, %d violations, notes %q", tc, d.Victims, d.Violations, notes)
		}
		checkScenario(t, s.Scenario(), d.Outcome, d.Victims)
	}
}

func TestImportFollowsTheKubelets(t *testing.T) {
	for _, tc := range []struct {
		kubelet, release string
		notes            int
	}{{"v1.33.5-eks-113cf36", "1.33", 0}, {"v1.9.0", "1.32", 1}, {"v1.99.0", newestRelease, 1}, {"", newestRelease, 0}} {
		if s, notes := importShop(t, tc.kubelet, `{"matchLabels": {"app": "web"}}`); s.Release != tc.release || len(notes) != tc.notes {
			t.Errorf("%+v: release %s, notes %q", tc, s.Release, notes)
		}
	}
}

func TestImportedStartIsADate(t *testing.T) {
	s, _ := importShop(t, "", "null")
	d, err := s.Decide(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := d.Candidates[0].Start; got != "2025-03-04 05:06:07" {
		t.Errorf("the start is %q", got)
	}
}

func TestImportReadsEveryFormOfAFile(t *testing.T) {
	node, pod := nodeWith("a", ""), podWith("web", "a", "", "")
	for name, text := range map[string]string{
		"objects one after another":          node + "\n" + pod,
		"a byte order mark":                  "\ufeff" + string(listOf(node, pod)),
		"a list whose items state no kind":   `{"kind": "NodeList", "items": [{"metadata": {"name": "a"}}]}` + pod,
		"a Service has a different selector": node + pod + objectWith("Service", "web", "", `"selector": {"matchLabels": "web"}`, ""),
	} {
		if s, err := Import([]byte(text)); err != nil || len(s.Nodes) != 1 || len(s.Pods) != 1 {
			t.Errorf("%s: got %+v and %v, want a node and a pod", name, s, err)
		}
	}
}

func TestOnlyATrueConditionMakesAPodReady(t *testing.T) {
	for status, notReady := range map[string]bool{"True": false, "False": true, "Unknown": true} {
		conditions := `"conditions": [{"type": "Initialized", "status": "True"}, {"type": "Ready", "status": "` + status + `"}]`
		s := mustImport(t, nodeWith("a", ""), objectWith("Pod", "web", "", `"nodeName": "a"`, conditions))
		if s.Pods[0].NotReady != notReady {
			t.Errorf("with the status %s, NotReady is %t", status, s.Pods[0].NotReady)
		}
	}
}

func TestWhichImportedPodsAreUnique(t *testing.T) {
	const doNotDisrupt = "karpenter.sh/do-not-disrupt"
	for _, tt := range []struct {
		controller, annotation, value string
		want                          bool
	}{
		{controller: "ReplicaSet"},
		{controller: "Job"},
		{controller: "StatefulSet", want: true},
		{"StatefulSet", safeToEvict, "true", false},
		{"ReplicaSet", safeToEvict, "false", true},
		{"Job", safeToEvict, "on-completion", true},
		{"ReplicaSet", doNotDisrupt, "true", true},
		{"ReplicaSet", doNotDisrupt, "30m", true},
		{"ReplicaSet", doNotDisrupt, "false", false},
	} {
		metadata := fmt.Sprintf(`, "annotations": {%q: %q},
			"ownerReferences": [{"kind": "Backup", "name": "daily"}, {"kind": %q, "name": "web", "controller": true}]`, tt.annotation, tt.value, tt.controller)
		s := mustImport(t, nodeWith("a", ""), objectWith("Pod", "web", metadata, `"nodeName": "a"`, ""))
		if p := s.Pods[0]; p.Unique != tt.want || p.Owner != tt.controller+"/web" {
			t.Errorf("%+v: Unique is %t, and the owner %s", tt, p.Unique, p.Owner)
		}
	}
}
