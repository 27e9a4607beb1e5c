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
		`"hostNetwork": true, "containers": [{"ports": [{"containerPort": 80}]}]`:                            "host ports are left out",
		`"hostNetwork": true, "containers": [{}]`:                                                            "",
		`"containers": [{"ports": [{"containerPort": 80}]}]`:                                                 "",
		`"schedulingGroup": {"podGroupName": "job"}`:                                                         "pod groups are left out",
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

func TestNotesOfAnImport(t *testing.T) {
	const mayDiffer = " left out, so the decision may differ from the cluster's"
	tainted := func(effect string) string {
		return objectWith("Node", "b", "", `"taints": [{"effect": "`+effect+`"}]`, "")
	}
	low := func(status string) string { return objectWith("Pod", "low", "", `"priority": 1`, status) }
	high := func(status string) string { return objectWith("Pod", "high", "", `"priority": 2`, status) }
	resized := func(spec, status string) string { return objectWith("Pod", "p", "", spec, status) }
	cordoned := objectWith("Node", "b", "", `"unschedulable": true`, "")
	tolerating := func(key, node string) string {
		return podWith("p", node, "", `"tolerations": [{"key": "`+key+`", "operator": "Exists"}],`)
	}
	member := podWith("p", "", "", `"schedulingGroup": {"podGroupName": "job"},`)
	const (
		nominated     = `"nominatedNodeName": "a"`
		ownRequests   = `"resources": {` + oneCPU + `}`
		twoContainers = `"containers": [{"name": "c", ` + ownRequests + `}, {"name": "d"}]`
	)
	for name, tt := range map[string]struct {
		items []string
		want  string
	}{
		"a taint":                          {[]string{tainted("NoSchedule")}, "taints are" + mayDiffer},
		"a soft taint":                     {[]string{tainted("PreferNoSchedule")}, ""},
		"the usual resources of a node":    {[]string{nodeWith("b", `"ephemeral-storage": "9Gi", "hugepages-2Mi": "2Mi", "amd.com/gpu": "0"`)}, ""},
		"a pending pod tolerates a cordon": {[]string{cordoned, tolerating("", "")}, "the toleration of a cordon is" + mayDiffer},
		"it tolerates something else":      {[]string{cordoned, tolerating("node.kubernetes.io/not-ready", "")}, ""},
		"a running pod tolerates a cordon": {[]string{cordoned, tolerating("", "a")}, ""},
		"no node is cordoned":              {[]string{tolerating("", "")}, ""},
		"the settings have a pod's group":  {[]string{member, settingsWith(`{"release": "1.37", "groups": [{"name": "job"}]}`)}, ""},
		"the settings have its gang":       {[]string{member, settingsWith(`{"release": "1.37", "gang": {"name": "job"}}`)}, ""},
		"each note stands once, in order": {
			[]string{nodeWith("b", `"b.io/fpga": 1`), nodeWith("c", `"a.io/fpga": 1, "b.io/fpga": 1`)},
			"resource a.io/fpga is left out; resource b.io/fpga is left out",
		},
		"a pod asks for storage":                     {[]string{podWith("p", "", `"requests": {"ephemeral-storage": "1Gi"}`, "")}, "resource ephemeral-storage is left out"},
		"a node without seats":                       {[]string{nodeWith("b", `"pods": "0"`)}, "node b takes no pod, but the page lets it take 110"},
		"another ConfigMap":                          {[]string{objectWith("ConfigMap", "other", "", "", "")}, "ConfigMap objects are left out"},
		"another kind with the name of the settings": {[]string{objectWith("Secret", settingsName, "", "", "")}, "Secret objects are left out"},
		"a deleted pending pod": {
			[]string{objectWith("Pod", "p", `, "deletionTimestamp": "2026-03-01T10:00:00Z"`, "", "")},
			"the pending pod p is left out, because it is being deleted",
		},
		"a PDB with expressions": {
			[]string{objectWith("PodDisruptionBudget", "web", "", `"selector": {"matchExpressions": [{"key": "app", "operator": "Exists"}]}`, "")},
			"budget web is left out: the page knows selectors of labels alone",
		},
		"another pod is nominated":                 {[]string{low(nominated), high("")}, ""},
		"the decided pod is nominated":             {[]string{low(""), high(nominated)}, ""},
		"a gang's member is nominated":             {[]string{low(nominated), high(""), settingsWith(`{"release": "1.37", "gang": {"name": "job"}}`)}, ""},
		"a whole pod is resized":                   {[]string{resized(ownRequests, `"allocatedResources": {"cpu": "2"}`)}, "the resize of pod p is" + mayDiffer},
		"a whole pod has its requests":             {[]string{resized(ownRequests, `"allocatedResources": {"cpu": "1"}`)}, ""},
		"the status has the sum of the containers": {[]string{resized(twoContainers, `"allocatedResources": {"cpu": "1"}`)}, ""},
		"containers of different sizes":            {[]string{resized(twoContainers, `"containerStatuses": [{"name": "c", `+ownRequests+`}]`)}, ""},
		"the first of two containers is resized": {
			[]string{resized(twoContainers, `"containerStatuses": [{"name": "c", "allocatedResources": {"cpu": "2"}}, {"name": "d"}]`)},
			"the resize of pod p is" + mayDiffer,
		},
	} {
		if got := strings.Join(mustImport(t, append(tt.items, nodeWith("a", ""))...).Notes, "; "); got != tt.want {
			t.Errorf("%s: the notes are %q, want %q", name, got, tt.want)
		}
	}
}
