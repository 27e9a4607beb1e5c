package schematest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// earlierAudit has the null that earlier releases printed on a cluster without a default class.
const earlierAudit = `{"kind": "Audit", "findings": [{"id": "no-global-default", "severity": "info",
	"problem": "", "why": "", "fix": "", "objects": null}]}`

func TestSavedAnswersAreValid(t *testing.T) {
	Check(t, earlierAudit)
	for _, pattern := range []string{"../command/testdata/*.json", "../../../explanation/testdata/*/*.json"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("no files match %s: %v", pattern, err)
		}
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if err := validate(string(data)); err != nil {
				t.Errorf("%s:\n%v", file, err)
			}
		}
	}
}

func TestBrokenAnswersAreInvalid(t *testing.T) {
	for want, answer := range map[string]string{
		"Audit.findings is null, want array":      `{"findings": null}`,
		"Audit.known is number, want integer":     `{"findings": [], "known": 1.5}`,
		"Audit.colour is not in the schema":       `{"findings": [], "colour": "red"}`,
		"Audit.findings[0] lacks fix":             strings.Replace(earlierAudit, `"fix": "",`, "", 1),
		"Audit.findings[0].objects[0] is integer": strings.Replace(earlierAudit, "null", "[1]", 1),
		"Audit.findings[0].objects is boolean":    strings.Replace(earlierAudit, "null", "true", 1),
	} {
		if err := validate(answer); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", answer, err, want)
		}
	}
}
