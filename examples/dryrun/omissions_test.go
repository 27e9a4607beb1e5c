package main

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// This compiles the example without one of its steps. Both the scenes and the worlds have to notice that.
func TestALeftOutStepIsNoticed(t *testing.T) {
	size.FullOnly(t)
	for _, tt := range []struct{ name, file, step, instead string }{
		{"the charge", "cycle.go", "s.charge(victim)", ""},
		{"the clearing of a nomination", "cycle.go", `s.nominate(pod, "") //`, "//"},
		{"the rule for stuck pods", "preempt.go", "s.now.Sub(p.TerminatesAt) > stuckAfter", "false"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			overlay := overlayWith(t, tt.file, tt.step, tt.instead)
			output, err := exec.CommandContext(t.Context(), "go", "test", "-overlay", overlay, "-run", "TestScenes|TestWorlds").CombinedOutput()
			for _, test := range []string{"TestScenes", "TestWorlds"} {
				if !strings.Contains(string(output), "--- FAIL: "+test) {
					t.Errorf("%s does not fail: %v\n%s", test, err, output)
				}
			}
		})
	}
}

// overlayWith returns a file for the flag -overlay, which replaces some code of a source file.
func overlayWith(t *testing.T, file, code, instead string) string {
	source, err := os.ReadFile(file)
	if err != nil || strings.Count(string(source), code) != 1 {
		t.Fatalf("%s does not have %q once: %v", file, code, err)
	}
	changed, overlay := filepath.Join(t.TempDir(), file), filepath.Join(t.TempDir(), "overlay.json")
	mapping, err := json.Marshal(map[string]map[string]string{"Replace": {file: changed}})
	err = errors.Join(err, os.WriteFile(overlay, mapping, 0o644))
	err = errors.Join(err, os.WriteFile(changed, []byte(strings.Replace(string(source), code, instead, 1)), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return overlay
}
