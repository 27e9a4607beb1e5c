package api_test

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

func withoutLabel(key string) *preemption.Selector {
	return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: key, Operator: preemption.SelectorDoesNotExist}}}
}

// Each PDB selects the only pod and allows nothing. There has to be a warning exactly if its eviction is no violation.
func TestAPDBThatMissesASelectedPodGetsAWarning(t *testing.T) {
	web := map[string]string{"app": "web"}
	for name, test := range map[string]struct {
		selector  *preemption.Selector
		labels    map[string]string
		before138 string
	}{
		"an empty selector":                {&preemption.Selector{}, web, "give its pods a common label, and select that label"},
		"an empty selector and no labels":  {&preemption.Selector{}, nil, "its selector is empty"},
		"the advice for an empty selector": {&preemption.Selector{MatchLabels: web}, web, ""},
		"no labels":                        {withoutLabel("batch"), nil, "give each of them a label"},
		"the advice for no labels":         {withoutLabel("batch"), web, ""},
	} {
		for _, release := range append(preemption.Releases(), preemption.ReleaseNewest) {
			s := replicas(1)
			s.Release, s.AsKubeScheduler = release, true
			s.Pods[0].Labels = test.labels
			s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "all", Selector: test.selector}}
			c := fixture.NewCluster(t, s)
			violations := mustPreempt(t, new(preemption.Evaluator), c, oneCPU("urgent", 9)).Violations
			warnings, want := c.Warnings(), 0
			if test.before138 != "" && release.Before(preemption.Release138) {
				want = 1
			}
			if violations != 1-want || len(warnings) != want {
				t.Errorf("%s in %v: %d violations and the warnings %v, want %d warnings", name, release, violations, warnings, want)
			}
			if r := mustPreempt(t, &preemption.Evaluator{Budgets: preemption.BudgetsRespected}, c, oneCPU("urgent", 9)); len(r.Delete) > 0 {
				t.Errorf("%s in %v: %v are evicted under a respected PDB", name, release, r.Delete)
			}
			s.AsKubeScheduler = false
			if own := fixture.NewCluster(t, s); len(own.Warnings()) > 0 || mustPreempt(t, new(preemption.Evaluator), own, oneCPU("urgent", 9)).Violations != 1 {
				t.Errorf("%s in %v: by default the PDB does not cover the pod, or has the warnings %v", name, release, own.Warnings())
			}
			for _, w := range warnings {
				if w.Kind != preemption.WarnBadSelector || !strings.Contains(w.Problem, test.before138) {
					t.Errorf("%s in %v: got %#v, want WarnBadSelector with %q", name, release, w, test.before138)
				}
			}
		}
	}
}

func TestPodsWithoutLabelsGetAWarningOnlyIfAPDBSelectsThem(t *testing.T) {
	for name, test := range map[string]struct {
		namespace string
		selector  *preemption.Selector
		want      string
	}{
		"it selects them":     {"", withoutLabel("batch"), "such as /web-0,"},
		"another namespace":   {"shop", withoutLabel("batch"), ""},
		"it needs a label":    {"", &preemption.Selector{MatchLabels: map[string]string{"app": "web"}}, ""},
		"a nil selector":      {"", nil, ""},
		"an invalid selector": {"", withoutLabel("-"), "is not valid"},
	} {
		s := replicas(3)
		s.Release, s.AsKubeScheduler = preemption.Release137, true
		for _, p := range s.Pods {
			p.Labels = nil
		}
		s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Namespace: test.namespace, Name: "all", Selector: test.selector}}
		got := fixture.NewCluster(t, s).Warnings()
		if len(got) != min(len(test.want), 1) || !strings.Contains(fmt.Sprint(got), test.want) {
			t.Errorf("%s: the warnings are %v, want %q", name, got, test.want)
		}
	}
}
