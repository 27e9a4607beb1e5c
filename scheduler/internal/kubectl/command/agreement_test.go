package command

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

// checkAgreement wants explain and simulate to give a manifest the same exit code and the same victims.
// checkCases calls it for the manifest of every case.
func checkAgreement(t *testing.T, manifest string, flags ...string) {
	t.Helper()
	ask := func(args ...string) (code int, stdout, stderr string) {
		return run([]byte(manifest), slices.Concat(args, flags, []string{"--pod-file", "-"})...)
	}
	explained, names, explainErr := ask("explain", "-o", "name")
	simulated, victims, simulateErr := ask("simulate", "-o", "name")
	if explained != simulated {
		t.Errorf("explain exits with %d:\n%s\nsimulate exits with %d:\n%s", explained, explainErr, simulated, simulateErr)
	}
	if names+victims == "" {
		return
	}
	_, data, _ := ask("explain", "-o", "json")
	var answer struct {
		explanation.List
		Victims []explanation.Victim
	}
	if err := json.Unmarshal([]byte(data), &answer); err != nil {
		t.Fatal(err)
	}
	if answer.Kind == explanation.Kind && len(answer.Workloads) == 0 { // see TestOneNewPodIsOneCycle
		return
	}
	var inJSON []string
	for _, item := range answer.Items {
		answer.Victims = append(answer.Victims, item.Victims...)
	}
	for _, v := range answer.Victims {
		inJSON = append(inJSON, v.Name)
	}
	for _, v := range answer.OtherVictims {
		inJSON = append(inJSON, v.Name)
	}
	want := originals(strings.Fields(victims))
	if !slices.Equal(originals(strings.Fields(names)), want) || !slices.Equal(originals(inJSON), want) {
		t.Errorf("simulate evicts %q, but explain names %q, and in JSON %q", want, names, inJSON)
	}
	_, text, _ := ask("explain")
	for _, name := range want {
		if !strings.Contains(text, name) {
			t.Errorf("explain does not name the victim %s:\n%s", name, text)
		}
	}
}

// originals returns a sorted set of pod names, in which a replacement goes by the pod that it replaces.
func originals(names []string) (set []string) {
	for _, name := range names {
		name, _, _ = strings.Cut(strings.TrimPrefix(name, "pod/"), "~")
		set = append(set, name)
	}
	slices.Sort(set)
	return slices.Compact(set)
}

func TestManifestFilesAgree(t *testing.T) {
	for _, name := range []string{"deployment.yaml", "giant.yaml", "polite.yaml"} {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if name != "polite.yaml" { // see TestOneNewPodIsOneCycle
			checkAgreement(t, string(text), "--example")
		}
		for _, cluster := range []string{"eks.json", "gke.json", "kind.yaml", "openshift.yaml"} {
			checkAgreement(t, string(text), "-f", "testdata/clusters/"+cluster)
		}
	}
}

// For a single new pod, explain promises one scheduling cycle, whereas simulate lets the other
// pending pods act. This pod may not preempt, and later gets room that others' evictions leave.
func TestOneNewPodIsOneCycle(t *testing.T) {
	for command, want := range map[string]int{"explain": ExitNo, "simulate": ExitYes} {
		if code, stdout, stderr := run(nil, command, "--example", "--pod-file", "testdata/polite.yaml"); code != want {
			t.Errorf("%s exits with %d, want %d:\n%s%s", command, code, want, stdout, stderr)
		}
	}
}
