package command

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/cli-runtime/pkg/genericiooptions"
)

// prompt matches a command of the manual, with all lines up to the next command or the block's end.
var prompt = regexp.MustCompile("(?m)^\\$ (.*)\n((?:[^$`\n].*\n|\n)*)")

// The runs that the manual shows are real ones, with the files that it shows by cat and a dump
// of past preemptions. A last line "..." stands for the rest of the output.
func TestManualExample(t *testing.T) {
	file, err := filepath.Abs(docsFile)
	if err != nil {
		t.Fatal(err)
	}
	manual, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	past, err := os.ReadFile("testdata/past.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if err := os.WriteFile("dump.yaml", past, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("COLUMNS", "116")
	var codes []int
	fresh := prompt.ReplaceAllFunc(manual, func(shown []byte) []byte {
		parts := prompt.FindSubmatch(shown)
		line := string(parts[1])
		if name, isFile := strings.CutPrefix(line, "cat "); isFile {
			if err := os.WriteFile(name, parts[2], 0o600); err != nil {
				t.Fatal(err)
			}
			return shown
		}
		screen := bytes.NewBufferString("$ " + line + "\n")
		args := shellWords(strings.TrimPrefix(line, "kubectl preemption "))
		codes = append(codes, Run(t.Context(), args, genericiooptions.IOStreams{Out: screen, ErrOut: screen}))
		if beginning, isCut := bytes.CutSuffix(shown, []byte("...\n")); isCut {
			lines := slices.Collect(bytes.Lines(screen.Bytes()))
			lines = lines[:min(bytes.Count(beginning, []byte("\n")), len(lines))]
			return append(bytes.Join(lines, nil), "...\n"...)
		}
		return screen.Bytes()
	})
	if diff := cmp.Diff([]int{ExitNo, ExitYes, ExitNo}, codes); diff != "" {
		t.Errorf("exit codes (-want +got):\n%s", diff)
	}
	if *update {
		if err := os.WriteFile(file, fresh, 0o600); err != nil {
			t.Fatal(err)
		}
	} else if diff := cmp.Diff(string(manual), string(fresh)); diff != "" {
		t.Errorf("docs/kubectl.md is stale; -update rewrites its output (-shown +printed):\n%s", diff)
	}
}

// shellWords splits a line at spaces that are not inside a quoted word.
func shellWords(line string) (words []string) {
	for _, m := range regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`).FindAllStringSubmatch(line, -1) {
		words = append(words, m[1]+m[2]+m[3])
	}
	return words
}
