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
		`"schedulingGates": [{"name": "quota"}]`:                                                             "the pending pod p is left out",
		`"priorityClassName": "hihg"`:                                                                        "the priority class hihg is not among the objects",
		`"priorityClassName": "system-node-critical"`:                                                        "",
		`"schedulerName": "volcano"`:                                                                         "the pending pod p is for the scheduler volcano",
		`"resources": {"limits": {"cpu": "1"}}`:                                                              "a pod's own limits without requests are left out",
		`"resourceClaims": [{"name": "gpu"}]`:                                                                "device claims are left out",
		`"containers": [{"ports": [{"hostPort": 80}]}]`:                                                      "host ports are left out",
		`"topologySpreadConstraints": [{"whenUnsatisfiable": "ScheduleAnyway"}]`:                             "",
		`"affinity": {"podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 10}]}}`: "",
	} {
		s, err := Import([]byte(`{"kind": "List", "items": [{"kind": "Node", "metadata": {"name": "n"}},
			{"kind": "Pod", "metadata": {"name": "p"}, "spec": {` + spec + `}}]}`))
		if err != nil {
			t.Fatal(err)
		}
		if got, _, _ := strings.Cut(strings.Join(s.Notes, "; "), ","); got != want {
			t.Errorf("%s: notes %q; want %q", spec, s.Notes, want)
		}
	}
}

func TestImportTellsOfAResizeOnly(t *testing.T) {
	for allocated, notes := range map[string]int{"1000m": 0, "2": 1} {
		s, err := Import(listOf(nodeWith("a", ""), `{"kind": "Pod", "metadata": {"name": "p"},
			"spec": {"nodeName": "a", "containers": [{"name": "c", "resources": {`+oneCPU+`}}]},
			"status": {"containerStatuses": [{"name": "c", "allocatedResources": {"cpu": "`+allocated+`"}}]}}`))
		if err != nil || len(s.Notes) != notes {
			t.Errorf("with %s allocated: got %+v and %v, want %d notes", allocated, s, err, notes)
		}
	}
}
