package plugin

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/scheme"
)

// A scheduler that wins the default scheduler's lease has to serve its pods, or nobody schedules them.
func TestNoConfigurationTakesTheDefaultLease(t *testing.T) {
	shown := shownConfigurations(t)
	if len(shown["scheduler/plugin/README.md"]) == 0 || len(shown["scheduler/examples/postfilter/config.yaml"]) == 0 {
		t.Fatalf("the search has missed a configuration, and found only %v", shown)
	}
	for file, texts := range shown {
		for _, text := range texts {
			object, _, err := scheme.Codecs.UniversalDecoder().Decode([]byte(text), nil, nil)
			if err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			c := object.(*config.KubeSchedulerConfiguration)
			isDefault := func(p config.KubeSchedulerProfile) bool { return p.SchedulerName == v1.DefaultSchedulerName }
			if lease := c.LeaderElection; lease.LeaderElect && lease.ResourceName == "kube-scheduler" && !slices.ContainsFunc(c.Profiles, isDefault) {
				t.Errorf("%s competes for the default scheduler's lease: set leaderElection.resourceName", file)
			}
		}
	}
}

// shownConfigurations returns the whole configurations in the repository's pages and YAML files, by file.
func shownConfigurations(t *testing.T) map[string][]string {
	root, shown := os.DirFS("../.."), map[string][]string{}
	border := regexp.MustCompile("(?m)^ *(```.*|---)$")
	err := fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == ".git"):
			return fs.SkipDir
		case !slices.Contains([]string{".md", ".yaml", ".yml"}, path.Ext(file)):
			return nil
		}
		text, err := fs.ReadFile(root, file)
		for _, part := range border.Split(string(text), -1) {
			if strings.Contains(part, "kind: KubeSchedulerConfiguration") {
				shown[file] = append(shown[file], part)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return shown
}
