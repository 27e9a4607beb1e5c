package situation

import (
	"strings"
	"testing"
)

func TestImportSaysWhatItLeavesOut(t *testing.T) {
	const required = `{"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "zone"}]}`
	for spec, want := range map[string]string{
		`"affinity": {"podAffinity": ` + required + `}`:                                                      "pod affinity is left out",
		`"affinity": {"podAntiAffinity": ` + required + `}`:                                                  "pod anti-affinity is left out",
		`"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {}}}`:               "node affinity is left out",
		`"topologySpreadConstraints": [{"whenUnsatisfiable": "DoNotSchedule"}]`:                              "topology spread is left out",
		`"volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]`:                                      "volumes are left out",
		`"volumes": [{"ephemeral": {}}]`:                                                                     "volumes are left out",
		`"volumes": [{"projected": {}}, {"emptyDir": {}}]`:                                                   "",
		`"resourceClaims": [{"name": "gpu"}]`:                                                                "device claims are left out",
		`"containers": [{"ports": [{"hostPort": 80}]}]`:                                                      "host ports are left out",
		`"topologySpreadConstraints": [{"whenUnsatisfiable": "ScheduleAnyway"}]`:                             "",
		`"affinity": {"podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 10}]}}`: "",
	} {
		_, notes, err := Import([]byte(`{"kind": "List", "items": [{"kind": "Node", "metadata": {"name": "n"}},
			{"kind": "Pod", "metadata": {"name": "p"}, "spec": {` + spec + `}}]}`))
		if got, _, _ := strings.Cut(strings.Join(notes, "; "), ","); err != nil || got != want {
			t.Errorf("%s: notes %q, %v; want %q", spec, notes, err, want)
		}
	}
}
