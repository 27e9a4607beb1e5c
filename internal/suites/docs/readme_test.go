package docs

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

// programOf returns one of the package's examples as a program, and what it prints.
func programOf(t *testing.T, example string) (program, output string) {
	t.Helper()
	code, comment := textOf(t, "example_"+example+"_test.go"), regexp.MustCompile(`\t// Output:\n((?:\t//.*\n)+)`)
	program = strings.NewReplacer("package preemption_test", "package main", "func Example_"+example, "func main").Replace(code)
	return comment.ReplaceAllString(program, ""), strings.ReplaceAll(comment.FindStringSubmatch(code)[1], "\t// ", "")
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

func TestTheReadmesProgramsRunInAnotherModule(t *testing.T) {
	for example, words := range map[string]string{"first": "SelectVictimsOnNode", "schedule": "cluster.Schedule"} {
		program, output := programOf(t, example)
		if program != readmeBlock(t, "go", words) {
			t.Errorf("the README's program differs from example_%s_test.go", example)
		}
		if printed := runAsTheReadmeSays(t, program); printed != output {
			t.Errorf("the README's program prints %q, want %q", printed, output)
		}
	}
}

func runAsTheReadmeSays(t *testing.T, program string) (printed string) {
	m := readersModule{t, t.TempDir()}
	m.write("main.go", program)
	for command := range strings.Lines(readmeBlock(t, "", "go mod init")) {
		args := strings.Fields(command)[1:]
		for i, arg := range args {
			args[i] = strings.Replace(arg, "../preemption", m.inClone(""), 1)
		}
		printed = m.goTool(args...)
	}
	return printed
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
