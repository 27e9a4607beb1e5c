package command

import "testing"

func TestSeveralPodFiles(t *testing.T) {
	deployment := func(name string, cpu int) string {
		return workloadDoc("Deployment", name, "", templateOf(name, cpu, ""))
	}
	first := " --pod-file " + manifest(t, deployment("big", 9))
	budget := " --pod-file " + manifest(t, pdbDoc("web", "minAvailable: 1", 0))
	web := deployment("web", 1)
	runCases(t, []commandCase{
		{"simulate", emptyNodes, web, "simulate" + first, 1, "^1 pod started.*Deployment default/big: "},
		{"explain", emptyNodes, web, "explain" + first, 1, "2 pending pods"},
		{"audit", emptyNodes, web, "audit" + budget, 1, "never allow"},
		{"capacity", emptyNodes, web, "capacity" + first, 2, "exactly one pod template"},
		{"the later object wins", emptyNodes, deployment("big", 1), "simulate" + first, 0, "^1 pod started"},
		{"a missing file", emptyNodes, web, "simulate --pod-file nowhere", 2, `"nowhere" does not exist`},
		{"an empty file", emptyNodes, "\n", "simulate" + first, 2, "-: want a pod or workload, found no objects"},
		{"an empty value", emptyNodes, "", "simulate --pod-file=", 0, "^0 pods started"},
	})
}

func TestRepeatedFlags(t *testing.T) {
	const capacity, twice = "capacity --priority 0 --requests cpu=1", " is given more than once"
	pod := doc("v1 Pod", "p", podSpec(0, 1, ""))
	runCases(t, []commandCase{
		{"a selector", fullNodes, "", "explain --all-pending -l a=b --selector c=d", 0, "--selector" + twice},
		{"a number", emptyNodes, "", capacity + " --priority=5", 0, "priority 5,.*--priority" + twice},
		{"a request", emptyNodes, "", capacity + ",memory=1,cpu=2", 0, "Room for 4 .*--requests cpu" + twice},
		{"a change", emptyNodes, pod, "explain --what-if cpu=9 --what-if cpu=2", 0, "--what-if cpu" + twice},
	})
	runSilentCases(t, []commandCase{
		{"the same value", emptyNodes, "", capacity + " --priority 0", 0, twice},
		{"two resources", emptyNodes, "", capacity + " --requests memory=1", 0, twice},
		{"two files", nodeDoc("c1"), "", capacity + " -f " + manifest(t, emptyNodes), 0, twice},
		{"one node", emptyNodes, "", "simulate --what-if node/a1=add --what-if node/a1=drain", 0, twice},
	})
}
