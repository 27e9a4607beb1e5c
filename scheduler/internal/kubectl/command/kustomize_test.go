package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestKustomizationIsRefused(t *testing.T) {
	const typed, bare = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n", "resources: [api.yaml]\n"
	api := workloadDoc("Deployment", "api", "", classTemplate("api", "", 1, ""))
	for _, c := range []struct {
		name, file, text string
		args             []string
		dir              string // in the advice, or "" if the manifest is read
	}{
		{"a folder", "app/kustomization.yaml", typed + bare, []string{"app"}, "app"},
		{"without a kind", "app/kustomization.yml", bare, []string{"app"}, "app"},
		{"without an extension", "app/Kustomization", bare, []string{"app"}, "app"},
		{"a subfolder", "app/my overlay/kustomization.yaml", bare, []string{"app", "-R"}, "'app/my overlay'"},
		{"the file itself", "app/kustomization.yaml", bare, []string{"app/kustomization.yaml"}, "app"},
		{"under another name", "app/z.yaml", typed + bare, []string{"app"}, "DIR"},
		{"a file beside it", "app/kustomization.yaml", typed + bare, []string{"app/api.yaml"}, ""},
		{"a subfolder that is not read", "app/overlay/kustomization.yaml", bare, []string{"app"}, ""},
		{"Flux's kind", "app/flux.yaml", doc("kustomize.toolkit.fluxcd.io/v1 Kustomization", "x", ""), []string{"app"}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for name, text := range map[string]string{"app/api.yaml": api, c.file: c.text} {
				if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			advice := "kubectl kustomize " + c.dir + " | kubectl preemption ... --pod-file -"
			for _, command := range []string{"explain", "simulate", "capacity", "audit"} {
				code, stdout, stderr := run([]byte(emptyNodes), append([]string{command, "-f", "-", "--pod-file"}, c.args...)...)
				if c.dir == "" && code != ExitYes || c.dir != "" && (code != ExitError || !strings.Contains(stderr, advice)) {
					t.Errorf("%s exits with %d:\n%s%s", command, code, stdout, stderr)
				}
			}
		})
	}
}
