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
func TestSavedAnswers(t *testing.T) {
	t.Run("0e043fd", reopenAll)
	for _, version := range []string{"703e857", "09f59b0", "70681f4", "c7d4427", "1603128", "fd020e1", "c4572e5", "b92a19e"} {
		t.Run(version, func(t *testing.T) {
			reopenAll(t)
			t.Run("state-queue", reopen[explanation.List])
		})
	}
}

func reopenAll(t *testing.T) {
	t.Run("audit", reopen[explanation.Audit])
	t.Run("can-evict", reopen[explanation.EvictionRisk])
	t.Run("capacity", reopen[explanation.Capacity])
	t.Run("example", reopen[explanation.Explanation])
	t.Run("gang", reopen[explanation.GroupExplanation])
	t.Run("policy-respected", reopen[explanation.Explanation])
	t.Run("queue", reopen[explanation.List])
	t.Run("simulate", reopen[explanation.Simulation])
	t.Run("state-gated", reopen[explanation.Explanation])
	t.Run("who", reopen[explanation.History])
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
