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
