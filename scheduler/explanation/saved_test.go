package explanation_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"example.com/preemption/scheduler/explanation"
)

// Answers that released versions printed lose nothing when today's types read and write them.
// A release has a file only if it differs from those of the earlier releases.
func TestSavedAnswers(t *testing.T) {
	tests := map[string]func(*testing.T){
		"audit":            reopen[explanation.Audit],
		"can-evict":        reopen[explanation.EvictionRisk],
		"cannot-start":     reopen[explanation.Explanation],
		"capacity":         reopen[explanation.Capacity],
		"drain-blocked":    reopen[explanation.Simulation],
		"drain-stuck":      reopen[explanation.Simulation],
		"example":          reopen[explanation.Explanation],
		"gang":             reopen[explanation.GroupExplanation],
		"policy-respected": reopen[explanation.Explanation],
		"queue":            reopen[explanation.List],
		"simulate":         reopen[explanation.Simulation],
		"state-gated":      reopen[explanation.Explanation],
		"state-queue":      reopen[explanation.List],
		"unhelpful":        reopen[explanation.Explanation],
		"wait":             reopen[explanation.Explanation],
		"who":              reopen[explanation.History],
	}
	for name, test := range tests {
		files, err := filepath.Glob("testdata/*/" + name + ".json")
		if err != nil || len(files) == 0 {
			t.Fatalf("no release has saved %s: %v", name, err)
		}
		for _, file := range files {
			t.Run(filepath.Base(filepath.Dir(file))+"/"+name, test)
		}
	}
}

func reopen[T any](t *testing.T) {
	saved, err := os.ReadFile(filepath.Join("testdata", strings.TrimPrefix(t.Name(), "TestSavedAnswers/")+".json"))
	if err != nil {
		t.Fatal(err)
	}
	again, err := json.Marshal(decode[T](t, saved))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(decode[map[string]any](t, saved), decode[map[string]any](t, again)); diff != "" {
		t.Errorf("-saved +written again:\n%s", diff)
	}
}

func decode[T any](t *testing.T, data []byte) (x T) {
	t.Helper()
	if err := json.Unmarshal(data, &x); err != nil {
		t.Fatal(err)
	}
	return x
}
