package command

import (
	"os"
	"slices"
	"testing"
)

// checkAgreement wants explain and simulate to give a manifest the same exit code. checkCases calls
// it for the manifest of every case.
func checkAgreement(t *testing.T, manifest string, flags ...string) {
	t.Helper()
	flags = slices.Concat(flags, []string{"--pod-file", "-"})
	explained, explanation, explainErr := run([]byte(manifest), append([]string{"explain"}, flags...)...)
	simulated, simulation, simulateErr := run([]byte(manifest), append([]string{"simulate"}, flags...)...)
	if explained != simulated {
		t.Errorf("explain exits with %d:\n%s%s\nsimulate exits with %d:\n%s%s",
			explained, explanation, explainErr, simulated, simulation, simulateErr)
	}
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
