package docs

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

// firstProgram returns the package's example "First" as a program.
func firstProgram(t *testing.T) string {
	t.Helper()
	code := regexp.MustCompile(`\t// Output:\n(\t//.*\n)+`).ReplaceAllString(textOf(t, "example_first_test.go"), "")
	return strings.NewReplacer("package preemption_test", "package main", "func Example_first", "func main").Replace(code)
}

func textOf(t *testing.T, file string) string {
	t.Helper()
	text, err := fs.ReadFile(repository, file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// readmeBlock returns the README's first block of code in a language that contains some words.
func readmeBlock(t *testing.T, language, words string) string {
	t.Helper()
	for _, block := range regexp.MustCompile("(?s)```(\\w*)\n(.*?)```").FindAllStringSubmatch(textOf(t, "README.md"), -1) {
		if block[1] == language && strings.Contains(block[2], words) {
			return block[2]
		}
	}
	t.Fatalf("the README has no block of the language %q with %q", language, words)
	return ""
}

func TestTheReadmesProgramRunsInAnotherModule(t *testing.T) {
	program := readmeBlock(t, "go", "package main")
	if program != firstProgram(t) {
		t.Error("the README's program differs from example_first_test.go")
	}

	m := readersModule{t, t.TempDir()}
	m.write("main.go", program)
	var printed string
	for command := range strings.Lines(readmeBlock(t, "", "go mod init")) {
		args := strings.Fields(command)[1:]
		for i, arg := range args {
			args[i] = strings.Replace(arg, "../preemption", m.inClone(""), 1)
		}
		printed = m.goTool(args...)
	}
	if want := readmeBlock(t, "output", ""); printed != want {
		t.Errorf("the README's program prints %q, want %q", printed, want)
	}
}

func TestTheReadmesCodeIsTheOneThatIsTestedAndTimed(t *testing.T) {
	needNestedModules(t)
	fits := regexp.MustCompile(`(?s)// fits .*?\nfunc fits\(.*?\n}\n`).FindString(readmeBlock(t, "go", "package main"))
	if fits == "" {
		t.Fatal("the README's program has no function fits")
	}
	for _, file := range []string{"examples/functions/main.go", "conformance/_judge/snippet_test.go"} {
		for _, code := range []string{fits, readmeBlock(t, "go", "func choose(")} {
			if !strings.Contains(textOf(t, file), code) {
				t.Errorf("%s lacks this code of the README:\n%s", file, code)
			}
		}
	}
}
