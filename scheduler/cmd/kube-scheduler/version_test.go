package main

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"k8s.io/component-base/metrics/legacyregistry"
)

func TestVersion(t *testing.T) {
	mod, err := os.ReadFile("../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	want := string(regexp.MustCompile(`k8s.io/kubernetes (v\S+)`).FindSubmatch(mod)[1]) + "+preemption."
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), self, "--config=", "--version").Output()
	if err != nil || !strings.HasPrefix(string(out), "Kubernetes "+want) {
		t.Errorf("--version: %q, %v; want %s...", out, err, want)
	}

	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var metric string
	for _, family := range families {
		if family.GetName() == "kubernetes_build_info" {
			metric = family.String()
		}
	}
	if !strings.Contains(metric, want) {
		t.Errorf("kubernetes_build_info: %q, want %s...", metric, want)
	}
}
