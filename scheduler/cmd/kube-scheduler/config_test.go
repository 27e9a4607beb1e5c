package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMisspeltEntryIsRefused(t *testing.T) {
	const correct = "{name: Preemption, args: {budgets: Respected}}, "
	for _, c := range []struct {
		name, args string
		refused    bool
	}{
		{"Preemptoin", "{neverEvict: {matchLabels: {keep: me}}}", true},
		{"Preemptoin", "{neverevict: keep}", true},
		{"Preemptoin", "{budgets: Respected, minRunTme: 10m}", true},
		{"Preemptoin", "{minRunTime: 10m, shadow: true}", true},
		{"preemption", "{budgets: respected}", true},
		{"preemption", "{budget: Respected}", true},
		{"DefaultPreemption", "{budgets: Respected}", true},
		{"DefaultPreemption", "{minCandidateNodesAbsolute: 5}", false},
		{"PreemptionToleration", "{kind: PreemptionTolerationArgs, minCandidateNodesPercentage: 5}", false},
		{"Coscheduling", "{permitWaitingTimeSeconds: 10, limits: {budgets: 2}}", false},
		{"Other", "[budgets]", false},
		{"Other", "null", false},
	} {
		for _, beside := range []string{"", correct} {
			file := filepath.Join(t.TempDir(), "config.yaml")
			config := fmt.Sprintf("profiles: [{}, {pluginConfig: [%s{name: %s, args: %s}]}]", beside, c.name, c.args)
			if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := readConfig(file)
			named := err != nil && strings.Contains(err.Error(), fmt.Sprintf("profiles[1]: no plugin reads the arguments of %q", c.name))
			if c.refused && !named || !c.refused && err != nil {
				t.Errorf("%s: %v, want refused to be %t", config, err, c.refused)
			}
		}
	}
}

func TestSavedConfigurationsAreAccepted(t *testing.T) {
	files, err := filepath.Glob("../../plugin/testdata/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, file := range files {
		if _, err := readConfig(file); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}
