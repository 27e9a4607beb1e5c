package docs

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A pattern that matches nothing, as after a file was renamed, would silently keep a stage of CI from running.
func TestPatternsOfStagesMatchFiles(t *testing.T) {
	needNestedModules(t)
	script, err := fs.ReadFile(repository, ".ci/stages")
	if err != nil {
		t.Fatal(err)
	}
	var files []string
	err = fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files = append(files, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	joined := strings.ReplaceAll(string(script), "\\\n", " ")
	stages := regexp.MustCompile(`(?m)^stage (\w+) (.*)$`).FindAllStringSubmatch(joined, -1)
	if len(stages) == 0 {
		t.Fatal(".ci/stages names no stage")
	}
	// In the globs of git, only two stars match across folders.
	toRegexp := strings.NewReplacer(`\*\*/`, `(.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`)
	for _, stage := range stages {
		for pattern := range strings.FieldsSeq(strings.ReplaceAll(stage[2], "'", "")) {
			glob := regexp.MustCompile("^" + toRegexp.Replace(regexp.QuoteMeta(pattern)) + "$")
			if !slices.ContainsFunc(files, glob.MatchString) {
				t.Errorf("no file matches the pattern %s of the stage %s", pattern, stage[1])
			}
		}
	}
}
