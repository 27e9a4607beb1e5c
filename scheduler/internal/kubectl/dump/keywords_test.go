package dump

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A keyword that a new version of the API adds must not be refused as a typing mistake.
func TestVocabulariesAreComplete(t *testing.T) {
	sources := map[string]string{}
	for typ, known := range vocabularies {
		if typ.Kind() == reflect.Struct { // the API has no constants for kinds
			continue
		}
		if sources[typ.PkgPath()] == "" {
			sources[typ.PkgPath()] = sourceOfTypes(t, typ.PkgPath())
		}
		name := typ.Name()
		if typ.Kind() == reflect.Map {
			name = typ.Key().Name()
		}
		var constants []string
		declaration := regexp.MustCompile(`(?m)^\s*(?:const )?\w+\s*(?: ` + name + `\s*= |= ` + name + `\()"(.+?)"`)
		for _, m := range declaration.FindAllStringSubmatch(sources[typ.PkgPath()], -1) {
			constants = append(constants, m[1])
			if mistakes := (keywordSearch{}).inWord(typ, m[1]); len(mistakes) > 0 {
				t.Errorf("%v%s", typ, mistakes[0])
			}
		}
		for _, word := range known.words {
			if !slices.Contains(constants, word) {
				t.Errorf("the API has no %v %q", typ, word)
			}
		}
	}
}

func sourceOfTypes(t *testing.T, importPath string) string {
	dir, err := exec.Command("go", "list", "-find", "-f", "{{.Dir}}", importPath).Output()
	if err != nil {
		t.Fatalf("go list %s: %v", importPath, err)
	}
	source, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "types.go"))
	if err != nil {
		t.Fatal(err)
	}
	return string(source)
}
