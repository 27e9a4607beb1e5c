package command

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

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
		t.Errorf("scheduler/cmd/kubectl-preemption/README.md is stale; -update rewrites its output (-shown +printed):\n%s", diff)
	}
}

// helmPipeline matches the arguments of both commands.
var helmPipeline = regexp.MustCompile(`helm (template .*) \|\s+kubectl preemption (.*)`)

// Most charts write their namespace, which Helm takes from its own -n.
func TestPrintedHelmPipelines(t *testing.T) {
	programs := filepath.SplitList(os.Getenv("HELM_PROGRAMS"))
	if len(programs) == 0 {
		t.Skip("HELM_PROGRAMS is not set; .ci/helm installs them")
	}
	manual, err := os.ReadFile(docsFile)
	if err != nil {
		t.Fatal(err)
	}
	_, help, _ := run(nil, "audit", "--help")
	web := func(namespace string, replicas int) string {
		return strings.Replace(deploymentOf("web", replicas, 1, ""), "name: web", "name: web, namespace: "+namespace, 1)
	}
	dump := manifest(t, completeDump+web("shop", 1)+strings.Replace(podDoc("web-a", "Deployment", "a1", 0, 1, ""), "uid:", "namespace: shop, uid:", 1))
	// The PDB names no namespace, so it depends on kubectl's -n.
	objects := web(`"{{ .Release.Namespace }}"`, 2) + pdbDoc("web", "maxUnavailable: 0", 0)
	folder := t.TempDir()
	err = os.CopyFS(filepath.Join(folder, "chart"), fstest.MapFS{
		"Chart.yaml": {Data: []byte("{apiVersion: v2, name: shop, version: 1.0.0}")},
		// Without the comment, Helm would take an object in flow style for JSON.
		"templates/all.yaml": {Data: []byte(strings.ReplaceAll(objects, "---\n", "---\n# an object\n"))},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, text string
		code       int
		want       string
	}{
		{"the manual", string(manual), ExitYes, "Deployment shop/web exists and is scaled from 1 to 2"},
		{"the help of audit", help, ExitNo, "shop/web"},
	} {
		commands := helmPipeline.FindStringSubmatch(c.text)
		if commands == nil {
			t.Fatalf("%s has no pipeline", c.name)
		}
		for _, program := range programs {
			helm := exec.Command(program, shellWords(commands[1])...)
			helm.Dir, helm.Env, helm.Stderr = folder, []string{"HOME=" + folder}, t.Output()
			rendered, err := helm.Output()
			if err != nil {
				t.Fatalf("%s: %v", helm, err)
			}
			code, stdout, stderr := run(rendered, append(shellWords(commands[2]), "-f", dump)...)
			if printed := stdout + stderr; code != c.code || !strings.Contains(printed, c.want) || strings.Contains(printed, "default/web") {
				t.Errorf("%s, with %s: exit code %d, want %d and %q in:\n%s", c.name, program, code, c.code, c.want, printed)
			}
		}
	}
}

// With -n default, the answer would be about a new installation instead of the upgrade.
func TestAChartInTheWrongNamespaceIsSentBackToHelm(t *testing.T) {
	rendered := workloadDoc("Deployment", "web, namespace: default", "", templateOf("web", 1, ""))
	const advice = "Deployment default/web.*namespace shop: .*helm template, pass -n shop to helm too"
	runCases(t, []commandCase{
		{"simulate", completeDump, rendered, "simulate -n shop", 2, advice},
		{"audit", completeDump, rendered, "audit -n shop", 2, advice},
	})
	runSilentCases(t, []commandCase{{"no other question", completeDump, rendered, "simulate -n shop", 2, "-n default"}})
}

// shellWords splits a line at spaces that are not inside a quoted word.
func shellWords(line string) (words []string) {
	for _, m := range regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`).FindAllStringSubmatch(line, -1) {
		words = append(words, m[1]+m[2]+m[3])
	}
	return words
}
